using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Operator.Webhooks;

namespace GitOpsOperator.Operator.Requests;

/// <summary>
/// Has a repository looked at as soon as what became of a cluster, or a soak time that is over, may let the next ones begin. Without it
/// that would wait for the next poll.
/// </summary>
/// <param name="rollouts">Of each repository, by its name.</param>
internal sealed class RolloutWaker(
    IReadOnlyDictionary<string, RepositoryRollout> rollouts,
    OperatorState state,
    PollHints hints,
    TimeProvider time
)
{
    private readonly ChangeSignal _news = new();

    /// <summary>Until cancelled.</summary>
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

    /// <summary>Until something may be new. What was asked for just now is given the time to be done.</summary>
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
