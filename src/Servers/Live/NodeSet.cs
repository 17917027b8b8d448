using k8s.Models;

namespace GitOpsOperator.Servers.Live;

/// <summary>
/// Agents on each node are a DaemonSet. What decides and compares sees it as a StatefulSet with one replica for each node, so that all that
/// holds for replicas holds for them; only where it is written and read it is what it is.
/// </summary>
public static class NodeSet
{
    public const string Kind = "DaemonSet";

    private const string NameOfStatefulSetPod = "statefulset.kubernetes.io/pod-name";

    public static V1DaemonSet ToDaemonSet(V1StatefulSet rendered) =>
        new()
        {
            ApiVersion = "apps/v1",
            Kind = Kind,
            Metadata = rendered.Metadata,
            Spec = new V1DaemonSetSpec
            {
                MinReadySeconds = rendered.Spec.MinReadySeconds,
                RevisionHistoryLimit = rendered.Spec.RevisionHistoryLimit,
                Selector = rendered.Spec.Selector,
                Template = rendered.Spec.Template,
                UpdateStrategy = new V1DaemonSetUpdateStrategy { Type = rendered.Spec.UpdateStrategy.Type },
            },
        };

    /// <param name="live">
    /// As Kubernetes has it. Its controller counts the nodes, and beside them those that would get no pod now and keep the one that they
    /// have, as while they are silent. Of one that is not ours no more than its metadata may be known.
    /// </param>
    public static V1StatefulSet AsStatefulSet(V1DaemonSet live) =>
        new()
        {
            Metadata = live.Metadata,
            Spec = live.Spec is not { } spec
                ? null
                : new V1StatefulSetSpec
                {
                    Replicas = live.Status?.ObservedGeneration is > 0
                        ? live.Status.DesiredNumberScheduled + live.Status.NumberMisscheduled
                        : 1,
                    Selector = spec.Selector,
                    Template = spec.Template,
                },
        };

    /// <summary>
    /// Whether a DaemonSet's controller has made a pod, and not a StatefulSet's, which labels each with its name. Owners do not tell: there
    /// is none while pods run on without a DaemonSet.
    /// </summary>
    public static bool Has(V1Pod pod) => pod.GetLabel(NameOfStatefulSetPod) is null;
}
