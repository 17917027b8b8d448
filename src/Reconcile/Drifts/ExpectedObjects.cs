using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Drifts;

/// <summary>The objects that a cluster should have now. Drift is both detected and reverted from this list.</summary>
public sealed record ExpectedObjects(ClusterKey Cluster, ImmutableArray<Expectation> Items)
{
    /// <summary>Renders the state to which an object is reverted. Returns null if the object is missing or no longer expected.</summary>
    /// <param name="target">The kind and name, as in <see cref="DriftFact.Target"/>.</param>
    public IKubernetesObject<V1ObjectMeta>? Render(KubernetesView view, string target) =>
        Items.FirstOrDefault(item => item.Target == target && item.SkipReason is null) switch
        {
            ExpectedObject item when FindLive(view, item) is { } live => item.Render(live),
            ExpectedPod pod when FindLive(view, pod.Workload) is { } live => RenderLabels(pod.Name, pod.Workload.Render(live)!, live),
            _ => null,
        };

    internal IKubernetesObject<V1ObjectMeta>? FindLive(KubernetesView view, ExpectedObject item) =>
        item.Kind switch
        {
            V1StatefulSet.KubeKind => view.StatefulSets.Find(Cluster.Namespace, item.Name),
            V1DaemonSet.KubeKind => view.DaemonSets?.Find(Cluster.Namespace, item.Name),
            V1Service.KubeKind => view.Services.Find(Cluster.Namespace, item.Name),
            V1ConfigMap.KubeKind => view.ConfigMaps.Find(Cluster.Namespace, item.Name),
            V1Secret.KubeKind => view.Secrets?.Find(Cluster.Namespace, item.Name),
            V1PodDisruptionBudget.KubeKind => view.DisruptionBudgets.Find(Cluster.Namespace, item.Name),
            V1NetworkPolicy.KubeKind => view.NetworkPolicies?.Find(Cluster.Namespace, item.Name),
            _ => throw new NotSupportedException($"Cannot detect drift in objects of kind {item.Kind}"),
        };

    /// <summary>
    /// Returns a pod with only the labels on which Git and the live template agree. Any other label is reported for the workload, as either
    /// drift or a pending change.
    /// </summary>
    internal static V1Pod RenderLabels(string name, IKubernetesObject<V1ObjectMeta> rendered, IKubernetesObject<V1ObjectMeta> live)
    {
        var liveLabels = PodRevision.FindTemplate(live)?.Metadata.Labels;
        var labels = PodRevision.FindTemplate(rendered)!.Metadata.Labels.Where(label => liveLabels?.Contains(label) == true);
        var pod = ObjectDrift.CreateExpectedPod(rendered, name);
        pod.Metadata.Labels = labels.ToDictionary();
        return pod;
    }
}
