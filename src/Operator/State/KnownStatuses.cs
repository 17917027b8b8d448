using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.State;

/// <summary>What the status branch last said of each cluster, as far as it is read back.</summary>
/// <param name="ByCluster">By <see cref="ClusterKey"/> as text.</param>
internal sealed record KnownStatuses(ImmutableDictionary<string, KnownStatus> ByCluster)
{
    public static readonly KnownStatuses None = new(ImmutableDictionary<string, KnownStatus>.Empty);

    /// <summary>Reads a cluster's whole report; null where there is none.</summary>
    public Func<ClusterKey, ClusterReport?> ReportOf { get; init; } = _ => null;

    /// <summary>Null where it spoke of no life of the cluster.</summary>
    public KnownStatus? Find(ClusterKey cluster) => ByCluster.GetValueOrDefault(cluster.ToString());
}
