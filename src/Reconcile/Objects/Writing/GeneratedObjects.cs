namespace GitOpsOperator.Reconcile.Objects.Writing;

/// <summary>Finds the cached objects that were generated for one cluster, except for its pods.</summary>
/// <param name="isOwnApplication">Recognizes the values of the <c>app.kubernetes.io/name</c> label that the cluster's domain uses.</param>
internal sealed class GeneratedObjects(KubernetesView view, OwnerId owner, ClusterKey cluster, Predicate<string?> isOwnApplication)
{
    private List<V1StatefulSet> Sets => field ??= [.. ListInNamespace(view.StatefulSets).Where(HasClusterLabels)];

    /// <summary>A PVC gets its labels from a template, so it may lack those of the operator.</summary>
    public IEnumerable<V1PersistentVolumeClaim> Claims =>
        ListInNamespace(view.Claims).Where(claim => HasClusterLabels(claim) || Sets.Exists(set => IsClaimOf(set, claim.Name())));

    public IEnumerable<IKubernetesObject<V1ObjectMeta>> All =>
        [
            .. Sets,
            .. Claims,
            .. ListInNamespace(view.DaemonSets).Where(HasClusterLabels),
            .. ListInNamespace(view.ConfigMaps).Where(HasClusterLabels),
            .. ListInNamespace(view.Secrets).Where(HasClusterLabels),
            .. ListInNamespace(view.Services).Where(service => HasClusterLabels(service) || IsSharedService(service)),
            .. ListInNamespace(view.DisruptionBudgets).Where(HasClusterLabels),
            .. ListInNamespace(view.NetworkPolicies).Where(HasClusterLabels),
        ];

    /// <summary>The PVCs that the StatefulSet controller is about to create for its missing pods.</summary>
    public IEnumerable<V1PersistentVolumeClaim> MissingClaims =>
        from set in Sets
        from ordinal in Enumerable.Range(0, set.Spec?.Replicas ?? 0)
        where view.Pods.Find(cluster.Namespace, $"{set.Name()}-{ordinal}") is null
        from template in set.Spec.VolumeClaimTemplates ?? []
        let name = $"{template.Name()}-{set.Name()}-{ordinal}"
        where view.Claims.Find(cluster.Namespace, name) is null
        select RenderClaim(set, template, name);

    /// <summary>A shared object keeps the metadata of the cluster that has labeled it, so that two clusters do not take turns.</summary>
    public List<IKubernetesObject<V1ObjectMeta>> ListOutdated(ObjectMetadata metadata) =>
        [
            .. from item in All
            where item.GetAnnotation(ObjectMetadata.Annotation) != metadata.Stored
            let source = ObjectMetadata.FromObject(item).Cluster
            where source is "" || source == metadata.Cluster || item.GetLabel(ObjectLabels.Application) is not null
            select item,
        ];

    /// <summary>Renders a PVC as the StatefulSet controller does.</summary>
    public static V1PersistentVolumeClaim RenderClaim(V1StatefulSet set, V1PersistentVolumeClaim template, string name)
    {
        var claim = ObjectCopy.Rename(template, name).Initialize();
        claim.Metadata.NamespaceProperty = set.Namespace();
        foreach (var (label, value) in set.Spec.Selector.MatchLabels)
        {
            claim.SetLabel(label, value);
        }

        // The policy in deploy/admission lets the operator create only objects with this label.
        claim.SetLabel(ObjectLabels.Owner, set.GetLabel(ObjectLabels.Owner));
        return claim;
    }

    private static bool IsClaimOf(V1StatefulSet set, string name) =>
        set.Spec?.VolumeClaimTemplates?.Any(template => $"{template.Name()}-{set.Name()}-" == name.TrimEnd([.. "0123456789"])) == true;

    private bool IsSharedService(V1Service service) =>
        Ownership.IsOwned(service.Metadata, owner) && Sets.Exists(set => set.Spec?.ServiceName == service.Name());

    private bool HasClusterLabels(IKubernetesObject<V1ObjectMeta> item) =>
        item.GetLabel(ObjectLabels.Cluster) == cluster.Name
        && isOwnApplication(item.GetLabel(ObjectLabels.Application))
        && Ownership.IsOwned(item.Metadata, owner);

    private IEnumerable<T> ListInNamespace<T>(CachedKind<T>? kind)
        where T : class, IKubernetesObject<V1ObjectMeta> =>
        kind?.Objects.ListByPrefix(cluster.Namespace, "").Select(entry => entry.Value).Where(item => item.DeletionTimestamp() is null)
        ?? [];
}
