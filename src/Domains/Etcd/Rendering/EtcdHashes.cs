using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Objects.Caching;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>
/// Computes the hashes that a cluster's objects would have if they were rendered now. The planner compares only hashes, so the planner's
/// rules can be tested without rendering.
/// </summary>
/// <param name="StatefulSet">Returns the hash of a member's StatefulSet, excluding the voter label.</param>
/// <param name="MemberSettings">
/// Returns the hash of the manifest settings that affect a member. This hash is stable across operator versions.
/// </param>
/// <param name="Shared">
/// Returns the hashes of the Services and the PodDisruptionBudget for a given minAvailable. If minAvailable is null, the
/// PodDisruptionBudget is omitted.
/// </param>
public sealed record EtcdHashes(
    Func<EtcdTarget, int, string> StatefulSet,
    Func<EtcdTarget, int, string> MemberSettings,
    Func<EtcdTarget, int?, SharedObjectsLive> Shared
)
{
    public static readonly EtcdHashes Rendered = new(
        EtcdRendering.HashStatefulSet,
        EtcdRendering.HashMemberSettings,
        EtcdRendering.HashSharedObjects
    );

    public Func<EtcdTarget, string> NetworkPolicy { get; init; } = EtcdRendering.HashNetworkPolicy;

    /// <summary>Returns a thread-safe copy that caches each hash.</summary>
    public EtcdHashes WithCache(ResultCache? cache = null)
    {
        cache ??= new();
        return new EtcdHashes(
            StatefulSet: (target, index) => GetCachedStatefulSetHash(cache, target, index),
            MemberSettings: (target, index) => GetCachedSettingsHash(cache, target, index),
            Shared: (target, minAvailable) => GetCachedSharedHashes(cache, target, minAvailable)
        )
        {
            NetworkPolicy = target => GetCachedNetworkPolicyHash(cache, target),
        };
    }

    private string GetCachedStatefulSetHash(ResultCache cache, EtcdTarget target, int memberIndex) =>
        cache.GetOrCompute(MemberInputs.Create(target, memberIndex), inputs: null, () => StatefulSet(target, memberIndex));

    private string GetCachedSettingsHash(ResultCache cache, EtcdTarget target, int memberIndex)
    {
        var keyForAllMembers = MemberInputs.Create(target, memberIndex) with { Index = null };
        return cache.GetOrCompute(keyForAllMembers, inputs: null, () => MemberSettings(target, memberIndex));
    }

    private SharedObjectsLive GetCachedSharedHashes(ResultCache cache, EtcdTarget target, int? minAvailable)
    {
        var key = new SharedInputs(target.Cluster, target.Owner, target.Spec.ClientService, minAvailable);
        return cache.GetOrCompute(key, inputs: null, () => Shared(target, minAvailable));
    }

    private string GetCachedNetworkPolicyHash(ResultCache cache, EtcdTarget target) =>
        cache.GetOrCompute(PolicyInputs.Create(target), inputs: null, () => NetworkPolicy(target));

    /// <summary>
    /// All inputs that affect the hash of a member's StatefulSet. The object's annotations are omitted, because the hash excludes them.
    /// </summary>
    /// <param name="Index">
    /// The member's index. Null when caching the settings hash, because that hash is the same for all members with the same TLS
    /// settings.
    /// </param>
    private readonly record struct MemberInputs(
        ClusterKey Cluster,
        OwnerId Owner,
        EtcdSpec Spec,
        EtcdDefaults Defaults,
        string? Trust,
        TlsMode Clients,
        bool HasPeerCertificates,
        bool IsEncrypted,
        int? Index
    )
    {
        public static MemberInputs Create(EtcdTarget desired, int memberIndex) =>
            new(
                desired.Cluster,
                desired.Owner,
                desired.Spec,
                desired.Defaults,
                desired.Transport.TrustBundle,
                desired.Transport.Clients,
                desired.Transport.HasPeerCertificates,
                desired.Transport.IsEncrypted(memberIndex),
                memberIndex
            );

        /// <summary>
        /// Hashes only the member index. The cache is small and its entries mostly share one spec, so comparing specs is cheaper than
        /// hashing them.
        /// </summary>
        public override int GetHashCode() => Index ?? -1;
    }

    private readonly record struct SharedInputs(ClusterKey Cluster, OwnerId Owner, ClientServiceSettings? ClientService, int? MinAvailable);

    private readonly record struct PolicyInputs(
        ClusterKey Cluster,
        OwnerId Owner,
        EtcdSpec Spec,
        EtcdDefaults Defaults,
        string? OperatorNamespace,
        NamespaceIsolation Isolation,
        bool HasForeignPeers
    )
    {
        public static PolicyInputs Create(EtcdTarget desired) =>
            new(
                desired.Cluster,
                desired.Owner,
                desired.Spec,
                desired.Defaults,
                desired.OperatorNamespace,
                desired.Isolation,
                desired.HasForeignPeers
            );

        /// <summary>The cache rarely has more than one entry, so hashing the spec would only add cost.</summary>
        public override int GetHashCode() => 0;
    }
}
