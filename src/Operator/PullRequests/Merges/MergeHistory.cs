namespace GitOpsOperator.Operator.PullRequests.Merges;

/// <summary>What earlier polls observed about the rollout of one commit.</summary>
/// <param name="SeenAt">When the commit was first evaluated. A fix must not inherit the age of the problem that it fixes.</param>
internal sealed record MergeHistory(DateTimeOffset SeenAt)
{
    /// <summary>Whether each cluster made progress without a problem until a later commit changed it. Absent if never observed.</summary>
    public Dictionary<ClusterKey, bool> RanWell { get; } = [];
}
