using GitOpsOperator.Domains.Etcd.Live.Observing;
using GitOpsOperator.Domains.Etcd.Spec.Pods;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Members;

namespace GitOpsOperator.Domains.Etcd.Live.Desired;

/// <summary>
/// Everything from which Kubernetes objects are rendered: one manifest, adapted to the cluster's current state.
/// <see cref="EtcdDesired.GetEffectiveTarget"/> returns the cluster's target. During a rollout, each member can have its own target.
/// </summary>
public sealed record EtcdTarget(ClusterKey Cluster, OwnerId Owner, string Repository, AcceptedSpec Source)
{
    public EtcdSpec Spec => Source.Spec;

    /// <summary>
    /// The spec that members run while they wait for their rolling restart, or the cluster's spec if no member is waiting. It comes from
    /// Git if possible, and otherwise from the cluster record.
    /// </summary>
    public EtcdSpec PreviousSpec { get; init; } = Source.Spec;

    /// <summary>
    /// The TLS configuration that members should use now. During a migration to or from TLS, this configuration can differ from the
    /// manifest, because the migration has several stages.
    /// </summary>
    public EtcdTransport Transport { get; init; } = EtcdTransport.Plain;

    /// <summary>The defaults with which new and restarted members are rendered.</summary>
    public EtcdDefaults Defaults { get; init; } = EtcdDefaults.Latest;

    /// <summary>The namespace of the operator's pods. An empty string matches any namespace. Null if the namespace is unknown.</summary>
    public string? OperatorNamespace { get; init; }

    public NamespaceIsolation Isolation { get; init; } = NamespaceIsolation.None;

    public string? AdmittedClients => Isolation.ResolveClients(Spec.Clients, Spec.Pods, Spec.ClientService);

    /// <summary>
    /// True while an import is in progress, so the imported cluster's original members must be able to reach the operator's members.
    /// </summary>
    public bool HasForeignPeers { get; init; }

    /// <summary>True if a restart must preserve manual edits. See <see cref="EtcdDesired.KeepsManualEdits(EtcdLive)"/>.</summary>
    public bool KeepsManualEdits { get; init; }

    /// <summary>The database size in bytes at which members reject writes.</summary>
    public long Quota => ComputeQuota(Spec);

    public long ComputeQuota(EtcdSpec spec) => EtcdVolumeSizing.GetQuota(spec, Defaults.FitsQuota);

    /// <summary>Compares by value. <c>Equals</c> compares the collections in <see cref="Transport"/> by reference.</summary>
    public bool HasSameValues(EtcdTarget other)
    {
        var hasSameCollections =
            Transport.IndexesToSwitch.SetEquals(other.Transport.IndexesToSwitch)
            && Transport.IsEncryptedByIndex.Count == other.Transport.IsEncryptedByIndex.Count
            && Transport.IsEncryptedByIndex.All(other.Transport.IsEncryptedByIndex.Contains);
        if (!hasSameCollections)
        {
            return false;
        }

        var transportWithSharedCollections = other.Transport with
        {
            IsEncryptedByIndex = Transport.IsEncryptedByIndex,
            IndexesToSwitch = Transport.IndexesToSwitch,
        };
        return this == other with { Transport = transportWithSharedCollections };
    }

    public EtcdTarget WithDefaults(EtcdDefaults defaults) => Defaults == defaults ? this : this with { Defaults = defaults };

    /// <summary>Returns a copy for another manifest, with the next stage of any migration to that manifest's TLS settings.</summary>
    public EtcdTarget WithManifest(AcceptedSpec source, EtcdLive live) =>
        this with
        {
            Source = source,
            Transport = EtcdTransport.ChooseNextStage(source.Spec, live),
        };

    /// <summary>
    /// Returns a copy that uses the storage settings of an existing StatefulSet, because those settings are immutable. Changing the storage
    /// class or shrinking the volume requires a replacement member.
    /// </summary>
    public EtcdTarget WithStorageFrom(StatefulSetLive set) => WithStorage(set.Storage);

    public EtcdTarget WithStorage(MemberStorage storage) =>
        Spec.Storage == storage ? this : this with { Source = Source with { Spec = Spec with { Storage = storage } } };

    public EtcdTarget WithSwitchedPeerUrl(int memberIndex) =>
        Transport.IndexesToSwitch.Contains(memberIndex) ? this with { Transport = Transport.WithSwitchedPeerUrl(memberIndex) } : this;

    public EtcdTarget WithTrustFrom(V1StatefulSet statefulSet)
    {
        var template = statefulSet.Spec.Template.Metadata;
        return this with
        {
            Transport = Transport with
            {
                TrustBundle = EtcdObjects.GetAnnotation(template, EtcdNames.TrustAnnotation),
                TrustedKeys = TrustSet.Parse(EtcdObjects.GetAnnotation(template, EtcdNames.TrustedKeysAnnotation)),
            },
        };
    }
}
