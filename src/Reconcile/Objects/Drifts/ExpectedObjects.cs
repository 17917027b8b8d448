using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Reconcile.Objects.Drifts;

/// <summary>The objects that a cluster should have now. Drift is both detected and reverted from this list.</summary>
public sealed record ExpectedObjects(ClusterKey Cluster, ImmutableArray<Expectation> Items)
{
    /// <summary>Renders the state to which an object is reverted. Returns null if the object is missing or no longer expected.</summary>
    /// <param name="target">The kind and name, as in <see cref="DriftFact.Target"/>.</param>
    public IKubernetesObject<V1ObjectMeta>? RenderRevertTarget(KubernetesView view, string target)
    {
        var expectation = Items.FirstOrDefault(candidate => candidate.Target == target && candidate.SkipReason is null);
        if (expectation is ExpectedObject expectedObject && FindLiveObject(view, expectedObject) is { } liveObject)
        {
            return expectedObject.Render(liveObject);
        }

        if (expectation is ExpectedPod pod && FindLiveObject(view, pod.Workload) is { } liveWorkload)
        {
            return RenderPodWithAgreedLabels(pod.Name, pod.Workload.Render(liveWorkload)!, liveWorkload);
        }

        return null;
    }

    internal IKubernetesObject<V1ObjectMeta>? FindLiveObject(KubernetesView view, ExpectedObject expected) =>
        view.Find(expected.Kind, Cluster.Namespace, expected.Name);

    /// <summary>
    /// Returns a pod with only the labels on which Git and the live template agree. Any other label is reported for the workload, as either
    /// drift or a pending change.
    /// </summary>
    internal static V1Pod RenderPodWithAgreedLabels(
        string podName,
        IKubernetesObject<V1ObjectMeta> renderedWorkload,
        IKubernetesObject<V1ObjectMeta> liveWorkload
    )
    {
        var liveLabels = PodRevision.FindTemplate(liveWorkload)?.Metadata.Labels;
        var agreedLabels = PodRevision.FindTemplate(renderedWorkload)!.Metadata.Labels.Where(label => liveLabels?.Contains(label) == true);
        var pod = ObjectDrift.CreateExpectedPod(renderedWorkload, podName);
        pod.Metadata.Labels = agreedLabels.ToDictionary();
        return pod;
    }
}
