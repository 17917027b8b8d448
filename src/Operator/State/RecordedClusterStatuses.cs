using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.State;

/// <summary>What the status branch last said of each cluster, as far as it is read back.</summary>
/// <param name="ByCluster">By <see cref="ClusterKey"/> as text.</param>
internal sealed record RecordedClusterStatuses(ImmutableDictionary<string, RecordedClusterStatus> ByCluster)
{
    public static readonly RecordedClusterStatuses None = new(ImmutableDictionary<string, RecordedClusterStatus>.Empty);

    /// <summary>Reads a cluster's whole report; null where there is none.</summary>
    public Func<ClusterKey, ClusterReport?> ReportOf { get; init; } = _ => null;

    /// <summary>Null where it spoke of no life of the cluster.</summary>
    public RecordedClusterStatus? Find(ClusterKey cluster) => ByCluster.GetValueOrDefault(cluster.ToString());
}
