using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Operator.PullRequests.Merges;

/// <summary>What earlier polls observed about the rollout of one commit.</summary>
/// <param name="SeenAt">When the commit was first evaluated. A fix must not inherit the age of the problem that it fixes.</param>
internal sealed record MergeHistory(DateTimeOffset SeenAt)
{
    /// <summary>Whether each cluster made progress without a problem until a later commit changed it. Absent if never observed.</summary>
    public Dictionary<ClusterKey, bool> RanWell { get; } = [];

    /// <summary>The final result of each cluster, with a digest of the paths of the fields that the result covers.</summary>
    public Dictionary<ClusterKey, (string Scope, ClusterProgress Progress)> Results { get; } = [];
}

/// <summary>
/// Gives a commit's status and its pull request's comment the same history. They are updated one after the other, and the operator can
/// apply the next commit in between.
/// </summary>
internal sealed class MergeHistories(TimeProvider time)
{
    private const int MaxCommits = 200;

    private readonly OrderedDictionary<string, MergeHistory> _historiesByCommit = [];

    public MergeHistory GetOrAdd(string commit)
    {
        _historiesByCommit.TryAdd(commit, new(time.GetUtcNow()));
        if (_historiesByCommit.Count > MaxCommits)
        {
            _historiesByCommit.RemoveAt(0);
        }

        return _historiesByCommit[commit];
    }
}
