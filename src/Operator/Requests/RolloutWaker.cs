using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Operator.Webhooks;

namespace GitOpsOperator.Operator.Requests;

/// <summary>
/// Triggers a repository sync so that a rollout can advance without waiting for the next poll. The sync runs when a cluster's rollout
/// outcome changes, for example to healthy or failed, or when a wave's soak time ends.
/// </summary>
/// <param name="rollouts">The rollout of each repository, keyed by repository name.</param>
internal sealed class RolloutWaker(
    IReadOnlyDictionary<string, RepositoryRollout> rollouts,
    OperatorState state,
    PollHints hints,
    TimeProvider time
)
{
    private readonly ChangeSignal _changes = new();

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        state.Clusters.Changed += OnClusterChanged;
        state.Repositories.Polled += OnPolled;
        try
        {
            while (true)
            {
                var changeCount = _changes.Count;
                foreach (var (name, rollout) in rollouts)
                {
                    if (rollout.HasOutcomeChanged || rollout.DueAt <= time.GetUtcNow())
                    {
                        await hints.RequestPollAsync(name, cancellationToken);
                    }
                }

                await WaitForChangeAsync(changeCount, cancellationToken);
            }
        }
        finally
        {
            state.Clusters.Changed -= OnClusterChanged;
            state.Repositories.Polled -= OnPolled;
        }
    }

    /// <summary>
    /// Waits until a cluster changes or the next rollout timer expires. A minimum delay applies, so that a sync that was just triggered has
    /// time to run.
    /// </summary>
    private async Task WaitForChangeAsync(long changeCount, CancellationToken cancellationToken)
    {
        var timeUntilDue = rollouts.Values.Select(rollout => rollout.DueAt).Min() - time.GetUtcNow();
        if (timeUntilDue is null)
        {
            await _changes.WaitAsync(changeCount, cancellationToken);
            return;
        }

        var delay = timeUntilDue > PollHints.MinInterval ? timeUntilDue.Value : PollHints.MinInterval;
        using var waitCancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await Task.WhenAny(Task.Delay(delay, time, waitCancellation.Token), _changes.WaitAsync(changeCount, waitCancellation.Token));
        await waitCancellation.CancelAsync();
        cancellationToken.ThrowIfCancellationRequested();
    }

    private void OnClusterChanged(ClusterChangeNotice change)
    {
        if (rollouts.TryGetValue(change.Repository, out var rollout) && rollout.DependsOn(change.Cluster))
        {
            _changes.Notify();
        }
    }

    private void OnPolled(string repository) => _changes.Notify();
}
