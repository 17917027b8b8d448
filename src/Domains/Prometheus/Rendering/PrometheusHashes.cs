using GitOpsOperator.Monitoring.Rendering;

namespace GitOpsOperator.Domains.Prometheus.Rendering;

public sealed record PrometheusHashes()
    : ServerHashes(
        (desired, existing) => PrometheusRendering.RenderGoverningService((PrometheusDesired)desired, existing),
        (desired, shard) => PrometheusRendering.CreateWorkload((PrometheusDesired)desired, shard)
    )
{
    public static readonly PrometheusHashes Rendered = new();
}
