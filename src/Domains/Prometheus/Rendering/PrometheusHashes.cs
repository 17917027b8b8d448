using GitOpsOperator.Domains.Prometheus.Live;

namespace GitOpsOperator.Domains.Prometheus.Rendering;

/// <summary>The functions that hash rendered objects. Model checks substitute their own functions to avoid rendering.</summary>
/// <param name="Template">Hashes the settings that require a pod restart.</param>
/// <param name="Desired">Hashes the spec from Git. The result is stable across operator versions.</param>
public sealed record PrometheusHashes(
    Func<PrometheusDesired, string?, string> Service,
    Func<PrometheusDesired, int, string> StatefulSet,
    Func<PrometheusDesired, int, string> Template,
    Func<PrometheusDesired, int, string> DisruptionBudget,
    Func<PrometheusDesired, string> Desired
)
{
    public static readonly PrometheusHashes Rendered = new(
        PrometheusRendering.ServiceHash,
        PrometheusRendering.StatefulSetHash,
        PrometheusRendering.TemplateHash,
        PrometheusRendering.DisruptionBudgetHash,
        PrometheusRendering.DesiredHash
    );
}
