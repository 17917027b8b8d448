using static GitOpsOperator.Reconcile.Objects.Writing.RenderedHash;

namespace GitOpsOperator.Domains.Etcd.Rendering;

public static partial class EtcdRendering
{
    /// <summary>
    /// Renders the PodDisruptionBudget for the voters. The budget sets minAvailable to a fixed number, because a percentage or
    /// maxUnavailable would depend on the current number of pods. With either of those settings, a node drain could break quorum during a
    /// member replacement.
    /// </summary>
    public static V1PodDisruptionBudget RenderDisruptionBudget(EtcdTarget desired, int minAvailable) =>
        AddHashAnnotation(RenderUnhashedDisruptionBudget(desired, minAvailable));

    private static V1PodDisruptionBudget RenderUnhashedDisruptionBudget(EtcdTarget desired, int minAvailable) =>
        new()
        {
            ApiVersion = "policy/v1",
            Kind = "PodDisruptionBudget",
            Metadata = RenderMetadata(desired, new EtcdNames(desired.Cluster).DisruptionBudget, GetClusterLabels(desired)),
            Spec = new V1PodDisruptionBudgetSpec
            {
                MinAvailable = minAvailable,
                Selector = new V1LabelSelector { MatchLabels = GetVoterSelector(desired) },
            },
        };
}
