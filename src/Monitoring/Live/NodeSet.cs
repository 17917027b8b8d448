namespace GitOpsOperator.Monitoring.Live;

/// <summary>
/// Converts between a DaemonSet of per-node agents and a StatefulSet with one replica for each node. The planner sees only the StatefulSet,
/// so the same rules apply to agents and to other replicas. Only API reads and writes use the DaemonSet.
/// </summary>
public static class NodeSet
{
    public const string Kind = "DaemonSet";

    private const string PodNameLabel = "statefulset.kubernetes.io/pod-name";

    public static V1DaemonSet ToDaemonSet(V1StatefulSet statefulSet) =>
        new()
        {
            ApiVersion = "apps/v1",
            Kind = Kind,
            Metadata = statefulSet.Metadata,
            Spec = new V1DaemonSetSpec
            {
                MinReadySeconds = statefulSet.Spec.MinReadySeconds,
                RevisionHistoryLimit = statefulSet.Spec.RevisionHistoryLimit,
                Selector = statefulSet.Spec.Selector,
                Template = statefulSet.Spec.Template,
                UpdateStrategy = new V1DaemonSetUpdateStrategy { Type = statefulSet.Spec.UpdateStrategy.Type },
            },
        };

    /// <param name="daemonSet">
    /// The DaemonSet in Kubernetes. Some nodes, such as unresponsive nodes, keep their pod but would not get a new pod. The DaemonSet's
    /// status counts those nodes separately. If the DaemonSet has another owner, only its metadata may be available.
    /// </param>
    public static V1StatefulSet AsStatefulSet(V1DaemonSet daemonSet)
    {
        var nodeCount = daemonSet.Status?.ObservedGeneration is > 0
            ? daemonSet.Status.DesiredNumberScheduled + daemonSet.Status.NumberMisscheduled
            : 1;
        var spec = daemonSet.Spec is null
            ? null
            : new V1StatefulSetSpec
            {
                Replicas = nodeCount,
                Selector = daemonSet.Spec.Selector,
                Template = daemonSet.Spec.Template,
            };
        return new() { Metadata = daemonSet.Metadata, Spec = spec };
    }

    /// <summary>
    /// Returns true if a DaemonSet created the pod. The method checks that the pod lacks the pod-name label, which only the StatefulSet
    /// controller sets. Owner references are unreliable here, because a pod that outlives its DaemonSet has no owner.
    /// </summary>
    public static bool IsDaemonSetPod(V1Pod pod) => pod.GetLabel(PodNameLabel) is null;
}
