using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Monitoring.Spec.Pods;
using GitOpsOperator.Reconcile.Decisions.Approvals;

namespace GitOpsOperator.Monitoring.Live.Observing;

/// <summary>Lists the objects that belong to one cluster alone. The governing Service is not listed, because servers share it.</summary>
internal sealed class ServerInventory(KubernetesView view, ServersDesired desired, OwnObjects ownObjects)
{
    private readonly ServerNames _names = desired.Names;

    private string ClaimPrefix => $"{StorageFields.GetClaimName(desired.Spec["storage"], _names.ClaimTemplate)}-";

    /// <summary>Adds the cluster's UID to an observation. If the manifest has a tombstone, also adds the objects to delete.</summary>
    public TLive AddTo<TLive>(TLive live)
        where TLive : ServersLive
    {
        var objects = ListInDeletionOrder();
        var uid = ComputeUid(objects);
        if (desired.Tombstone is null)
        {
            return live with { Uid = uid };
        }

        return live with
        {
            Uid = uid,
            DeletableObjects = objects,
            HasUnrecordedDeletion = LacksStoredTombstone() || live.ReachedHash is not null,
        };
    }

    private ImmutableArray<ServerObject> ListInDeletionOrder()
    {
        var statefulSets = ListOwned(view.StatefulSets).Select(set => Describe(set) with { OwnsClaims = OwnsClaims(set) });
        var podsWithoutController = ListOwned(view.Pods).Where(pod => pod.GetController() is null);
        var replicaClaims = ListNamed(view.Claims, ClaimPrefix + _names.GetShardName(0)).Where(IsReplicaClaim);

        // The Secret with the stored manifest comes last.
        var secrets = ListOwned(view.Secrets).OrderBy(secret => secret.Name() == _names.ConfirmedSecret);
        return
        [
            .. statefulSets,
            .. ListOwned(view.DaemonSets).Select(Describe),
            .. podsWithoutController.Select(Describe),
            .. ListOwned(view.DisruptionBudgets).Select(Describe),
            .. replicaClaims.Select(DescribeClaim),
            .. ListOwned(view.ConfigMaps).Select(Describe),
            .. secrets.Select(Describe),
        ];
    }

    /// <summary>The object that is deleted last identifies the cluster, so the UID remains valid during the deletion.</summary>
    private static string? ComputeUid(ImmutableArray<ServerObject> objects) =>
        objects.LastOrDefault(candidate => !candidate.IsClaim) is { } lastObject ? ContentDigest.Compute([lastObject.Uid]) : null;

    private bool LacksStoredTombstone() =>
        StoredManifest.Read(ownObjects.ConfirmedSecret, desired.Cluster, desired.Owner) is { } storedManifest
        && !storedManifest.Annotations.ContainsKey(ClusterManifest.TombstoneAnnotation);

    private IEnumerable<T> ListOwned<T>(CachedKind<T>? kind)
        where T : class, IKubernetesObject<V1ObjectMeta> =>
        kind is null ? [] : ListNamed(kind, _names.GetShardName(0)).Where(HasClusterLabels).Where(ownObjects.IsOwned);

    private IEnumerable<T> ListNamed<T>(CachedKind<T> kind, string namePrefix)
        where T : class, IKubernetesObject<V1ObjectMeta> =>
        kind
            .Objects.ListByPrefix(desired.Cluster.Namespace, namePrefix)
            .Select(entry => entry.Value)
            .OrderBy(resource => resource.Name(), StringComparer.Ordinal);

    private bool HasClusterLabels(IKubernetesObject<V1ObjectMeta> resource) =>
        resource.GetLabel(ObjectLabels.Application) == _names.Application
        && resource.GetLabel(ObjectLabels.Instance) == desired.Cluster.Name;

    /// <summary>A PVC has no owner label, but Kubernetes copies the StatefulSet's selector to each PVC that it creates.</summary>
    private ServerObject DescribeClaim(V1PersistentVolumeClaim claim) =>
        Describe(claim) with
        {
            IsForeign = !HasClusterLabels(claim),
            IsOwnedBySet = claim.OwnerReferences()?.Any(owner => owner.Kind == V1StatefulSet.KubeKind) == true,
        };

    private bool IsReplicaClaim(V1PersistentVolumeClaim claim)
    {
        var podName = claim.Name()[ClaimPrefix.Length..];
        var setName = podName[..podName.LastIndexOf('-')];
        return _names.ParseShardIndex(setName) is not null && SetReader.ParseOrdinal(podName, $"{setName}-") is not null;
    }

    private static bool OwnsClaims(V1StatefulSet set) =>
        set.Spec is { PersistentVolumeClaimRetentionPolicy.WhenDeleted: "Delete", VolumeClaimTemplates.Count: > 0 };

    private static ServerObject Describe<T>(T resource)
        where T : class, IKubernetesObject<V1ObjectMeta> =>
        new(resource.GetKubernetesTypeMetadata().Kind, resource.Name(), resource.Uid())
        {
            IsTerminating = resource.DeletionTimestamp() is not null,
        };
}
