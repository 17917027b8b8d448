using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Certificates;
using GitOpsOperator.Specs.Kubernetes;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>A point-in-time view of the Kubernetes objects that belong to one cluster.</summary>
internal sealed class EtcdObjects(KubernetesView view, ClusterKey cluster, OwnerId owner)
{
    private readonly string _ownerLabel = owner.Label;
    private readonly EtcdNames _names = new(cluster);
    private readonly ObjectsByName<V1StatefulSet> _statefulSets = view.StatefulSets.Objects;
    private readonly ObjectsByName<V1Pod> _pods = view.Pods.Objects;
    private readonly ObjectsByName<V1PersistentVolumeClaim> _claims = view.Claims.Objects;
    private readonly ObjectsByName<V1ConfigMap> _configMaps = view.ConfigMaps.Objects;
    private readonly ObjectsByName<V1Service> _services = view.Services.Objects;
    private readonly ObjectsByName<V1PodDisruptionBudget> _budgets = view.DisruptionBudgets.Objects;

    private readonly ObjectsByName<V1NetworkPolicy>? _policies = view.NetworkPolicies?.Objects;

    /// <summary>The state of the NetworkPolicy, or null if the operator does not manage NetworkPolicies.</summary>
    public NetworkPolicyLive? NetworkPolicy
    {
        get
        {
            if (_policies is null)
            {
                return null;
            }

            var policy = FindOwned(_policies, _names.NetworkPolicy);
            return new(GetSpecHash(policy), FindOperatorNamespace(policy));
        }
    }

    private static string? FindOperatorNamespace(V1NetworkPolicy? policy)
    {
        var operatorLabel = KeyValuePair.Create(ObjectLabels.Application, ObjectLabels.FieldManager);
        var peers = (policy?.Spec?.Ingress ?? []).SelectMany(rule => rule.FromProperty ?? []);
        var operatorPeer = peers.FirstOrDefault(peer => peer.PodSelector?.MatchLabels?.Contains(operatorLabel) == true);
        return operatorPeer?.NamespaceSelector?.MatchLabels?.AsReadOnly().GetValueOrDefault(NamespaceLabels.Name);
    }

    public V1ConfigMap? Record => FindOwned(_configMaps, _names.Record);

    public SharedObjectsLive Shared =>
        new(
            GetSpecHash(FindOwned(_services, _names.PeerService)),
            GetSpecHash(FindOwned(_services, _names.ClientService)),
            GetSpecHash(FindOwned(_budgets, _names.DisruptionBudget))
        );

    /// <summary>The indexes of all members that have at least one Kubernetes object.</summary>
    public ImmutableSortedSet<int> Indexes =>
        field ??= [
            .. ListIndexes(_statefulSets, "", "", IsOwned),
            .. ListIndexes(_pods, "", "-0", IsOwned),
            .. ListIndexes(_claims, "data-", "-0", IsOwned),
            .. ListIndexes(_configMaps, "", "-boot", IsOwned),
        ];

    /// <summary>
    /// Returns the objects whose names conflict with this cluster's objects and that the operator does not own. The names of removed
    /// members are ignored, because the operator never reuses those names.
    /// </summary>
    /// <param name="ownIndexes">
    /// The indexes of the members that are in the etcd member list or have an object that the operator owns.
    /// </param>
    public ImmutableArray<string> ListForeignObjects(int nextIndex, IReadOnlySet<int> ownIndexes)
    {
        var conflicts = ImmutableArray.CreateBuilder<string>();
        AddSharedConflict(_configMaps, "ConfigMap", _names.Record);
        AddSharedConflict(_services, "Service", _names.PeerService);
        AddSharedConflict(_services, "Service", _names.ClientService);
        AddSharedConflict(_budgets, "PodDisruptionBudget", _names.DisruptionBudget);
        if (_policies is not null)
        {
            AddSharedConflict(_policies, "NetworkPolicy", _names.NetworkPolicy);
        }

        AddMemberConflicts(_statefulSets, "StatefulSet", "", "", _names.GetMemberName);
        AddMemberConflicts(_configMaps, "ConfigMap", "", "-boot", _names.GetBootName);
        AddMemberConflicts(_claims, "PersistentVolumeClaim", "data-", "-0", _names.GetClaimName);
        AddMemberConflicts(_pods, "Pod", "", "-0", _names.GetPodName);
        return conflicts.ToImmutable();

        void AddSharedConflict<T>(ObjectsByName<T> objects, string kind, string name)
            where T : class, IKubernetesObject<V1ObjectMeta>
        {
            if (objects.TryGetValue(new(cluster.Namespace, name), out var item) && !IsOwned(item))
            {
                conflicts.Add($"{kind}/{name}");
            }
        }

        void AddMemberConflicts<T>(ObjectsByName<T> objects, string kind, string prefix, string suffix, Func<int, string> name)
            where T : class, IKubernetesObject<V1ObjectMeta> =>
            conflicts.AddRange(
                ListIndexes(objects, prefix, suffix, item => !IsOwned(item))
                    .Where(index => index >= nextIndex || ownIndexes.Contains(index))
                    .Order()
                    .Select(index => $"{kind}/{name(index)}")
            );
    }

    public string? Namesake
    {
        get
        {
            var key = new ObjectKey(cluster.Namespace, cluster.Name);
            if (_services.ContainsKey(key))
            {
                return $"Service/{cluster.Name}";
            }

            return _statefulSets.ContainsKey(key) ? $"StatefulSet/{cluster.Name}" : null;
        }
    }

    public StatefulSetLive? ReadStatefulSet(int index)
    {
        if (FindOwned(_statefulSets, _names.GetMemberName(index)) is not { } set)
        {
            return null;
        }

        var claimOwners = FindOwned(_claims, _names.GetClaimName(index))?.OwnerReferences() ?? [];
        var ownsClaim = claimOwners.Any(reference => reference.Uid == set.Uid());
        return new(
            set.Metadata.Uid,
            GetSpecHash(set),
            VoterRole: HasVoterRole(set.Spec.Template.Metadata),
            Terminating: set.Metadata.DeletionTimestamp is not null
        )
        {
            DesiredHash = set.GetAnnotation(ObjectLabels.DesiredHashAnnotation),
            Image = EtcdPod.GetImage(set.Spec.Template.Spec),
            IsScaledToZero = set.Spec.Replicas == 0,
            // The controller removes the PVC's owner reference only some time after the policy has changed.
            DeletesClaim = set.Spec.PersistentVolumeClaimRetentionPolicy?.WhenDeleted == "Delete" || ownsClaim,
            ClaimSize = ClaimRequest.GetSize(set.Spec.VolumeClaimTemplates?.FirstOrDefault()),
            StorageClass = set.Spec.VolumeClaimTemplates?.FirstOrDefault()?.Spec?.StorageClassName,
            HasPeerCertificates = EtcdPod.HasPeerCertificates(set.Spec.Template.Spec),
            Clients = EtcdPod.GetClientTlsMode(set.Spec.Template.Spec),
            Trusted = TrustSet.Parse(GetAnnotation(set.Spec.Template.Metadata, EtcdNames.TrustedKeysAnnotation)),
            TrustDigest = EtcdTransport.ComputeDigest(GetAnnotation(set.Spec.Template.Metadata, EtcdNames.TrustAnnotation)),
            Trust = GetAnnotation(set.Spec.Template.Metadata, EtcdNames.TrustAnnotation),
        };
    }

    /// <summary>The distinct PEM trust bundles in the members' pods and pod templates. Empty if no member uses TLS.</summary>
    public IReadOnlyCollection<string> TrustBundles =>
        [
            .. Indexes
                .SelectMany(index =>
                    new[]
                    {
                        FindOwned(_statefulSets, _names.GetMemberName(index))?.Spec.Template.Metadata,
                        FindOwned(_pods, _names.GetPodName(index))?.Metadata,
                    }
                )
                .Select(metadata => GetAnnotation(metadata, EtcdNames.TrustAnnotation))
                .OfType<string>()
                .Distinct(),
        ];

    internal static string? GetAnnotation(V1ObjectMeta? metadata, string name) =>
        metadata?.Annotations?.TryGetValue(name, out var value) == true ? value : null;

    public BootLive? ReadBoot(int index) =>
        FindOwned(_configMaps, _names.GetBootName(index)) is { } configMap ? EtcdBoot.Read(_names, index, configMap.Data) : null;

    public ClaimLive? ReadClaim(int index) => ReadClaim(_names.GetClaimName(index));

    public ClaimLive? SnapshotClaim => ReadClaim(_names.SnapshotClaim);

    private ClaimLive? ReadClaim(string name) =>
        FindOwned(_claims, name) is { } claim
            ? new(claim.Metadata.Uid, Terminating: claim.Metadata.DeletionTimestamp is not null)
            {
                IsLost = claim.Status?.Phase == "Lost",
                Size = ClaimRequest.GetSize(claim),
                Capacity = ClaimRequest.GetCapacity(claim),
                StorageClass = claim.Spec?.StorageClassName,
                ExpansionError =
                    ClaimRequest.FindExpansionError(claim) is { } error && ClaimRequest.GetSize(claim) is { } size
                        ? new(error, size)
                        : null,
            }
            : null;

    public string? RequestedSnapshot => SnapshotRequest.ReadFileName(FindOwned(_configMaps, _names.SnapshotRequest));

    public SnapshotLive? Snapshot => FindOwned(_pods, _names.SnapshotPod) is { } pod ? SnapshotLive.Read(pod) : null;

    public SnapshotLive? Restore => FindOwned(_pods, _names.RestorePod) is { } pod ? SnapshotLive.Read(pod) : null;

    public string? FindNode(string pod) => FindOwned(_pods, pod)?.Spec?.NodeName;

    public PodLive? ReadPod(int index) =>
        FindOwned(_pods, _names.GetPodName(index)) is { } pod ? EtcdPod.Read(pod, FindSealTime(index)) : null;

    /// <summary>
    /// Returns the time at which the operator last wrote the member's sealed boot ConfigMap (see <c>BootLive.Sealed</c>). The time comes
    /// from the ConfigMap's managed fields. Returns null if the ConfigMap is not sealed or the managed fields were removed. Without this
    /// time, the operator cannot determine whether a container started before the ConfigMap was sealed.
    /// </summary>
    private DateTime? FindSealTime(int index) =>
        FindOwned(_configMaps, _names.GetBootName(index)) is { } boot && EtcdBoot.Read(_names, index, boot.Data).Sealed
            ? FindDataWriteTime(boot.Metadata)
            : null;

    /// <summary>
    /// Returns the time at which the operator last wrote the data of a ConfigMap or Secret, according to the managed fields. A patch counts
    /// if it reverted the data, but not if it only added annotations.
    /// </summary>
    internal static DateTime? FindDataWriteTime(V1ObjectMeta metadata) =>
        metadata
            .ManagedFields?.Where(entry => entry.Manager == ObjectLabels.FieldManager)
            .Where(entry => entry.Operation != "Update" || $"{entry.FieldsV1}".Contains("\"f:data\"", StringComparison.Ordinal))
            .Max(entry => entry.Time);

    internal static bool HasVoterRole(V1ObjectMeta? metadata) =>
        metadata?.Labels is { } labels && labels.TryGetValue(ObjectLabels.Role, out var role) && role == EtcdNames.VoterRole;

    private bool IsOwned(IKubernetesObject<V1ObjectMeta> item) =>
        Ownership.IsOwned(item.Metadata, _ownerLabel) && (item.GetLabel(ObjectLabels.Cluster) ?? cluster.Name) == cluster.Name;

    private T? FindOwned<T>(ObjectsByName<T> objects, string name)
        where T : class, IKubernetesObject<V1ObjectMeta> =>
        objects.TryGetValue(new(cluster.Namespace, name), out var item) && IsOwned(item) ? item : null;

    private IEnumerable<int> ListIndexes<T>(ObjectsByName<T> objects, string prefix, string suffix, Predicate<T> predicate)
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var namePrefix = $"{prefix}{cluster.Name}-";
        foreach (var (key, item) in objects.ListByPrefix(cluster.Namespace, namePrefix))
        {
            var matchesPattern = key.Name.EndsWith(suffix, StringComparison.Ordinal) && key.Name.Length > namePrefix.Length + suffix.Length;
            if (matchesPattern && _names.ParseMemberIndex(key.Name[prefix.Length..^suffix.Length]) is { } index && predicate(item))
            {
                yield return index;
            }
        }
    }

    internal static string? GetSpecHash(IKubernetesObject<V1ObjectMeta>? item) => item?.GetAnnotation(ObjectLabels.SpecHashAnnotation);
}
