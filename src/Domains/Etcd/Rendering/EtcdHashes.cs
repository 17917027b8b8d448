using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>
/// What the objects of a cluster would hash to if they were rendered now. The planner compares hashes and never sees a manifest, so its
/// rules are tested without rendering anything.
/// </summary>
/// <param name="StatefulSet">Hash of a member's StatefulSet by index, without the voter role.</param>
/// <param name="Desired">Hash of what git asks of a member, which no version of this operator changes.</param>
/// <param name="Shared">Hashes of the shared objects for a disruption budget's minAvailable; null: without a budget.</param>
public sealed record EtcdHashes(
    Func<EtcdDesired, int, string> StatefulSet,
    Func<EtcdDesired, int, string> Desired,
    Func<EtcdDesired, int?, SharedObjectsLive> Shared
)
{
    public static readonly EtcdHashes Rendered = new(EtcdRendering.StatefulSetHash, EtcdRendering.DesiredHash, EtcdRendering.SharedHashes);

    /// <summary>The same, rendering each thing once: for whoever asks again and again, and by one thread.</summary>
    public EtcdHashes Remembering()
    {
        var sets = new Dictionary<MemberInputs, string>();
        var desired = new Dictionary<MemberInputs, string>();
        var shared = new Dictionary<SharedInputs, SharedObjectsLive>();
        return new(
            (of, index) => Once(sets, MemberInputs.Create(of, index), () => StatefulSet(of, index)),
            (of, index) => Once(desired, MemberInputs.Create(of, index) with { Index = null }, () => Desired(of, index)),
            (of, least) => Once(shared, new(of.Cluster, of.Owner, of.Spec.ClientService, least), () => Shared(of, least))
        );
    }

    private static T Once<TInputs, T>(Dictionary<TInputs, T> known, TInputs inputs, Func<T> render)
        where TInputs : notnull => known.TryGetValue(inputs, out var rendered) ? rendered : known[inputs] = render();

    /// <summary>All that a member's StatefulSet is rendered from but annotations, which its hash leaves out.</summary>
    /// <param name="Index">Null for what git asks of every member that connects in the same way.</param>
    private readonly record struct MemberInputs(
        ClusterKey Cluster,
        OwnerId Owner,
        EtcdSpec Spec,
        string? Trust,
        TlsMode Clients,
        bool HasPeerCertificates,
        bool IsEncrypted,
        int? Index
    )
    {
        public static MemberInputs Create(EtcdDesired desired, int index) =>
            new(
                desired.Cluster,
                desired.Owner,
                desired.Spec,
                desired.Transport.Trust,
                desired.Transport.Clients,
                desired.Transport.HasPeerCertificates,
                desired.Transport.IsEncrypted(index),
                index
            );

        /// <summary>There are few at a time, mostly of one spec: comparing two is cheaper than hashing one.</summary>
        public override int GetHashCode() => Index ?? -1;
    }

    /// <summary>All that the shared objects are rendered from.</summary>
    private readonly record struct SharedInputs(ClusterKey Cluster, OwnerId Owner, EtcdClientService? ClientService, int? MinAvailable);
}
