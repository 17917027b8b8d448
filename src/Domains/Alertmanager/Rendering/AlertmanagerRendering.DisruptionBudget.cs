using GitOpsOperator.Domains.Alertmanager.Live;
using GitOpsOperator.Reconcile.Rendering;
using k8s.Models;

namespace GitOpsOperator.Domains.Alertmanager.Rendering;

public static partial class AlertmanagerRendering
{
    /// <summary>
    /// Renders a PodDisruptionBudget that allows one eviction at a time. The remaining replicas receive all alerts and already have the
    /// evicted replica's silences.
    /// </summary>
    public static V1PodDisruptionBudget DisruptionBudget(AlertmanagerDesired desired) =>
        RenderedHash.WithHash(
            new V1PodDisruptionBudget
            {
                ApiVersion = "policy/v1",
                Kind = "PodDisruptionBudget",
                Metadata = Metadata(desired, desired.Names.DisruptionBudget(0)),
                Spec = new V1PodDisruptionBudgetSpec
                {
                    MaxUnavailable = 1,
                    Selector = new V1LabelSelector { MatchLabels = PodSelector(desired) },
                },
            }
        );

    public static string DisruptionBudgetHash(AlertmanagerDesired desired) => RenderedHash.HashOf(DisruptionBudget(desired));
}
