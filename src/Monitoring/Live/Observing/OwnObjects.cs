using GitOpsOperator.Drift.Owners;

namespace GitOpsOperator.Monitoring.Live.Observing;

/// <summary>A snapshot of the cached objects that this operator owns for one cluster, keyed by name.</summary>
public sealed class OwnObjects(KubernetesView view, ServersDesired desired)
{
    public IReadOnlyDictionary<string, V1Secret> Secrets =>
        field ??= IndexOwnedObjects(
            view.Secrets ?? throw new InvalidOperationException("Cannot read configurations: Secrets are not being watched")
        );

    public IReadOnlyDictionary<string, V1ConfigMap> ConfigMaps => field ??= IndexOwnedObjects(view.ConfigMaps);

    public IReadOnlyDictionary<string, V1Pod> Pods => field ??= IndexOwnedObjects(view.Pods);

    public IReadOnlyDictionary<string, V1PodDisruptionBudget> Budgets => field ??= IndexOwnedObjects(view.DisruptionBudgets);

    /// <summary>The Secret that stores the last known good state, or null if it does not exist.</summary>
    public V1Secret? ConfirmedSecret => Secrets.GetValueOrDefault(desired.Names.ConfirmedSecret);

    public bool IsOwned(IKubernetesObject<V1ObjectMeta> resource) =>
        resource.Metadata.NamespaceProperty == desired.Cluster.Namespace
        && Ownership.IsOwned(resource.Metadata, desired.Owner)
        && resource.GetLabel(ObjectLabels.Cluster) == desired.Cluster.Name;

    private Dictionary<string, T> IndexOwnedObjects<T>(CachedKind<T> kind)
        where T : class, IKubernetesObject<V1ObjectMeta> =>
        kind.ListByCluster(desired.Cluster.Namespace, desired.Cluster.Name).Where(IsOwned).ToDictionary(resource => resource.Metadata.Name);
}
