namespace GitOpsOperator.Reconcile.Objects.Writing;

/// <summary>Finds the cached objects that were generated for one cluster, except for its pods.</summary>
/// <param name="isOwnApplication">Recognizes the values of the <c>app.kubernetes.io/name</c> label that the cluster's domain uses.</param>
internal sealed class GeneratedObjects(KubernetesView view, OwnerId owner, ClusterKey cluster, Predicate<string?> isOwnApplication)
{
    private List<V1StatefulSet> Sets => field ??= [.. ListLabeled(view.StatefulSets)];

    /// <summary>A PVC gets its labels from a template, so it may lack those of the operator.</summary>
    public IEnumerable<V1PersistentVolumeClaim> Claims =>
        ListLabeled(view.Claims)
            .UnionBy(Sets.SelectMany(ListClaims), claim => claim.Name())
            .OrderBy(claim => claim.Name(), StringComparer.Ordinal);

    public IEnumerable<IKubernetesObject<V1ObjectMeta>> All =>
        [
            .. Sets,
            .. Claims,
            .. ListLabeled(view.DaemonSets),
            .. ListLabeled(view.ConfigMaps),
            .. ListLabeled(view.Secrets),
            .. ListLabeled(view.Services).UnionBy(GoverningServices, service => service.Name()),
            .. ListLabeled(view.DisruptionBudgets),
            .. ListLabeled(view.NetworkPolicies),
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

    private IEnumerable<V1PersistentVolumeClaim> ListClaims(V1StatefulSet set) =>
        from template in set.Spec?.VolumeClaimTemplates ?? []
        let prefix = $"{template.Name()}-{set.Name()}-"
        from entry in view.Claims.Objects.ListByPrefix(cluster.Namespace, prefix)
        where entry.Key.Name[prefix.Length..].All(char.IsAsciiDigit) && entry.Value.DeletionTimestamp() is null
        select entry.Value;

    /// <summary>Several clusters can share the Service of their StatefulSets, so it may lack this cluster's labels.</summary>
    private IEnumerable<V1Service> GoverningServices =>
        Sets.Select(set => view.Services.Find(cluster.Namespace, set.Spec?.ServiceName ?? "")).OfType<V1Service>().Where(IsOwnedAndLasting);

    private IEnumerable<T> ListLabeled<T>(CachedKind<T>? kind)
        where T : class, IKubernetesObject<V1ObjectMeta> =>
        (kind?.ListByCluster(cluster.Namespace, cluster.Name) ?? []).Where(item =>
            isOwnApplication(item.GetLabel(ObjectLabels.Application)) && IsOwnedAndLasting(item)
        );

    private bool IsOwnedAndLasting(IKubernetesObject<V1ObjectMeta> item) =>
        item.DeletionTimestamp() is null && Ownership.IsOwned(item.Metadata, owner);
}
