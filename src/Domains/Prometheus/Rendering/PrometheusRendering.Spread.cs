using GitOpsOperator.Domains.Prometheus.Live;
using k8s.Models;
using static GitOpsOperator.Reconcile.Rendering.KubernetesFields;

namespace GitOpsOperator.Domains.Prometheus.Rendering;

public static partial class PrometheusRendering
{
    private const string ShardLabel = "operator.prometheus.io/shard";

    /// <summary>
    /// Renders the topology spread constraints. If <c>additionalLabelSelectors</c> is set, the constraint counts only the pods of this
    /// Prometheus or of this shard.
    /// </summary>
    private static List<V1TopologySpreadConstraint>? SpreadConstraints(PrometheusDesired desired, int shard)
    {
        var given = desired.Spec["topologySpreadConstraints"];
        var constraints = Own<List<V1TopologySpreadConstraint>>(given);
        foreach (var (constraint, field) in (constraints ?? []).Zip(given.Items))
        {
            if (field["additionalLabelSelectors"].Text is not { } counted)
            {
                continue;
            }

            constraint.LabelSelector ??= new();
            constraint.LabelSelector.MatchLabels ??= new Dictionary<string, string>();
            foreach (var (label, value) in SelectorLabels(desired, shard).Where(entry => counted == "OnShard" || entry.Key != ShardLabel))
            {
                constraint.LabelSelector.MatchLabels[label] = value;
            }
        }

        return constraints;
    }
}
