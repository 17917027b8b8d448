using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Operator.State;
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
    private readonly ChangeSignal _news = new();

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        state.Clusters.Changed += Note;
        state.Repositories.Polled += NotePolled;
        try
        {
            while (true)
            {
                var seen = _news.Count;
                foreach (var (name, rollout) in rollouts)
                {
                    if (rollout.IsNews || rollout.Due <= time.GetUtcNow())
                    {
                        await hints.HintAsync(name, cancellationToken);
                    }
                }

                await WaitAsync(seen, cancellationToken);
            }
        }
        finally
        {
            state.Clusters.Changed -= Note;
            state.Repositories.Polled -= NotePolled;
        }
    }

    /// <summary>
    /// Waits until a cluster changes or the next rollout timer expires. A minimum delay applies, so that a sync that was just triggered has
    /// time to run.
    /// </summary>
    private async Task WaitAsync(long seen, CancellationToken cancellationToken)
    {
        var due = rollouts.Values.Select(rollout => rollout.Due).Min() - time.GetUtcNow();
        if (due is not { } left)
        {
            await _news.WaitAsync(seen, cancellationToken);
            return;
        }

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await Task.WhenAny(Task.Delay(left > PollHints.Gap ? left : PollHints.Gap, time, stop.Token), _news.WaitAsync(seen, stop.Token));
        await stop.CancelAsync();
        cancellationToken.ThrowIfCancellationRequested();
    }

    private void Note(ClusterChangeNotice news)
    {
        if (rollouts.TryGetValue(news.Repository, out var rollout) && rollout.Concerns(news.Cluster))
        {
            _news.Notify();
        }
    }

    private void NotePolled(string repository) => _news.Notify();
}
