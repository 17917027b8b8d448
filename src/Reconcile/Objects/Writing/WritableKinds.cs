namespace GitOpsOperator.Reconcile.Objects.Writing;

/// <summary>The kinds of Kubernetes objects that the operator writes for its clusters.</summary>
public sealed class WritableKinds(IKubernetes client, KubernetesView view)
{
    public WritableKind<V1StatefulSet> StatefulSets => CreateWritable(view.StatefulSets);

    public WritableKind<V1DaemonSet> DaemonSets => CreateWritable(view.DaemonSets);

    public WritableKind<V1Pod> Pods => CreateWritable(view.Pods);

    public WritableKind<V1PersistentVolumeClaim> Claims => CreateWritable(view.Claims);

    public WritableKind<V1ConfigMap> ConfigMaps => CreateWritable(view.ConfigMaps);

    public WritableKind<V1Secret> Secrets => CreateWritable(view.Secrets);

    public WritableKind<V1Service> Services => CreateWritable(view.Services);

    public WritableKind<V1NetworkPolicy> NetworkPolicies => CreateWritable(view.NetworkPolicies);

    public WritableKind<V1PodDisruptionBudget> DisruptionBudgets => CreateWritable(view.DisruptionBudgets);

    private WritableKind<T> CreateWritable<T>(CachedKind<T>? cache)
        where T : class, IKubernetesObject<V1ObjectMeta> =>
        new(client, cache ?? throw new InvalidOperationException($"Cannot write {typeof(T).Name}: this view does not watch that kind"));
}
