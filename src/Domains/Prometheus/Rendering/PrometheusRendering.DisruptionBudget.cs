using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Drift.Owners;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Rendering;

public static partial class PrometheusRendering
{
    /// <summary>
    /// Renders a PodDisruptionBudget that allows one replica of a shard to be evicted at a time. During a node drain, the other replicas
    /// continue to scrape targets and evaluate rules.
    /// </summary>
    public static V1PodDisruptionBudget DisruptionBudget(PrometheusDesired desired, int shard) =>
        RenderedHash.WithHash(
            new V1PodDisruptionBudget
            {
                ApiVersion = "policy/v1",
                Kind = "PodDisruptionBudget",
                Metadata = Metadata(desired, desired.Names.DisruptionBudget(shard)),
                Spec = new V1PodDisruptionBudgetSpec
                {
                    MaxUnavailable = 1,
                    Selector = new V1LabelSelector { MatchLabels = SelectorLabels(desired, shard) },
                },
            }
        );

    public static string DisruptionBudgetHash(PrometheusDesired desired, int shard) => SpecHash(DisruptionBudget(desired, shard));

    private static string SpecHash(V1PodDisruptionBudget budget) => budget.GetAnnotation(ObjectLabels.SpecHashAnnotation);
}
