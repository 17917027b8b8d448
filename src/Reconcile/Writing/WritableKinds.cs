using GitOpsOperator.Drift.Cache;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Writing;

/// <summary>The kinds of Kubernetes objects that the operator writes for its clusters.</summary>
public sealed class WritableKinds(IKubernetes client, KubernetesView view)
{
    public WritableKind<V1StatefulSet> StatefulSets => Writable(view.StatefulSets);

    public WritableKind<V1DaemonSet> DaemonSets => Writable(view.DaemonSets);

    public WritableKind<V1Pod> Pods => Writable(view.Pods);

    public WritableKind<V1PersistentVolumeClaim> Claims => Writable(view.Claims);

    public WritableKind<V1ConfigMap> ConfigMaps => Writable(view.ConfigMaps);

    public WritableKind<V1Secret> Secrets => Writable(view.Secrets);

    public WritableKind<V1Service> Services => Writable(view.Services);

    public WritableKind<V1NetworkPolicy> NetworkPolicies => Writable(view.NetworkPolicies);

    public WritableKind<V1PodDisruptionBudget> DisruptionBudgets => Writable(view.DisruptionBudgets);

    private WritableKind<T> Writable<T>(CachedKind<T>? copy)
        where T : class, IKubernetesObject<V1ObjectMeta> =>
        new(client, copy ?? throw new InvalidOperationException($"Cannot write {typeof(T).Name}: this view does not watch that kind"));
}
