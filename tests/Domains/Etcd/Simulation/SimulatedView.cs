using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>The operator's Kubernetes cache, with one watch for each kind. The simulation controls the lag of each watch.</summary>
internal sealed class SimulatedView : IDisposable
{
    /// <param name="secrets">Whether the operator has permission to read Secrets, which it needs to manage certificates.</param>
    public SimulatedView(Store store, TimeProvider time, TimeSpan maxAge, bool secrets = true, bool networkPolicies = false)
    {
        var sets = new LaggingKind<V1StatefulSet>(store, Kinds.StatefulSet, time);
        var pods = new LaggingKind<V1Pod>(store, Kinds.Pod, time);
        var claims = new LaggingKind<V1PersistentVolumeClaim>(store, Kinds.Find("", "v1", "persistentvolumeclaims")!, time);
        var configMaps = new LaggingKind<V1ConfigMap>(store, Kinds.Find("", "v1", "configmaps")!, time);
        var services = new LaggingKind<V1Service>(store, Kinds.Find("", "v1", "services")!, time);
        var budgets = new LaggingKind<V1PodDisruptionBudget>(store, Kinds.PodDisruptionBudget, time);
        var readable = secrets ? new LaggingKind<V1Secret>(store, Kinds.Find("", "v1", "secrets")!, time) : null;
        var policies = networkPolicies
            ? new LaggingKind<V1NetworkPolicy>(store, Kinds.Find("networking.k8s.io", "v1", "networkpolicies")!, time)
            : null;
        Watches = [.. new ILaggingKind?[] { sets, pods, claims, configMaps, services, budgets, readable, policies }.OfType<ILaggingKind>()];
        ICachedKind?[] kinds =
        [
            sets.Copy,
            pods.Copy,
            claims.Copy,
            configMaps.Copy,
            services.Copy,
            budgets.Copy,
            readable?.Copy,
            policies?.Copy,
        ];
        Kubernetes = new(
            new("default"),
            new CachedKinds([.. kinds.OfType<ICachedKind>()], maxAge, time),
            sets.Copy,
            pods.Copy,
            claims.Copy,
            configMaps.Copy,
            services.Copy,
            budgets.Copy,
            readable?.Copy,
            policies?.Copy
        );
    }

    public IReadOnlyList<ILaggingKind> Watches { get; }

    public KubernetesView Kubernetes { get; }

    public void Dispose()
    {
        foreach (var watch in Watches)
        {
            watch.Dispose();
        }
    }
}
