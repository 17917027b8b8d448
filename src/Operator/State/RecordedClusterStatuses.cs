namespace GitOpsOperator.Operator.State;

/// <summary>The cluster statuses that were read back from the status branch.</summary>
/// <param name="ByCluster">The statuses, keyed by the string form of <see cref="ClusterKey"/>.</param>
internal sealed record RecordedClusterStatuses(ImmutableDictionary<string, RecordedClusterStatus> ByCluster)
{
    public static readonly RecordedClusterStatuses None = new(ImmutableDictionary<string, RecordedClusterStatus>.Empty);

    /// <summary>Parses a cluster's full report. Returns null if the branch has no readable report for the cluster.</summary>
    public Func<ClusterKey, ClusterReport?> FindReport { get; init; } = _ => null;

    /// <summary>The UIDs of the clusters that have backups outside their namespace, or null if they are unknown.</summary>
    public ImmutableSortedDictionary<string, string>? BackedUpUids { get; init; }

    /// <summary>Returns the evidence that a cluster has existed, or null if it is new.</summary>
    public RecordedClusterStatus? FindIdentity(ClusterKey cluster) =>
        Find(cluster) ?? (BackedUpUids?.GetValueOrDefault($"{cluster}") is { } uid ? new(uid, NextMember: null) : null);

    /// <summary>Returns a cluster's status from the status branch, or null if the branch has no UID for the cluster.</summary>
    public RecordedClusterStatus? Find(ClusterKey cluster) => ByCluster.GetValueOrDefault(cluster.ToString());
}
