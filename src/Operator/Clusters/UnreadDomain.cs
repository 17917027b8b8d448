using System.Collections.Frozen;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Operator.Clusters;

/// <summary>
/// Replaces the implementation of a workload type, such as Alertmanager, if the user lacks the permission to read the Secrets that it
/// needs. Every operation on a cluster of that type throws an exception.
/// </summary>
/// <param name="reason">The reason from <see cref="DomainServices.SecretsDeniedReason"/>.</param>
internal sealed class UnreadDomain(string domain, string reason) : IClusterDomain
{
    public string Domain => domain;

    public ViewAge? StaleView => null;

    public IReadOnlyDictionary<ClusterKey, ClusterOrigin> ManagedClusters => FrozenDictionary<ClusterKey, ClusterOrigin>.Empty;

    public IReadOnlyDictionary<ClusterKey, ClusterOrigin> KnownOrigins => ManagedClusters;

    public Task WaitSyncedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task<PlanDraft> PlanAsync(ClusterManifest manifest, ManifestRevision manifestRevision, CancellationToken cancellationToken) =>
        throw CreateException(manifest.Key);

    public IClusterControl CreateControl(ClusterKey cluster, Action onChanged) => throw CreateException(cluster);

    public Task TakeOverAsync(ClusterKey cluster, ClusterOrigin origin, CancellationToken cancellationToken) =>
        throw CreateException(cluster);

    private SecretsDeniedException CreateException(ClusterKey cluster) => new(cluster, "its configuration is", reason);
}
