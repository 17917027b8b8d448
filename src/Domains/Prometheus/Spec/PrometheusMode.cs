using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>
/// What a Prometheus is run as: a server, which keeps what it scrapes and evaluates rules on it, or an agent, which sends it on and keeps
/// nothing (https://prometheus.io/docs/prometheus/latest/prometheus_agent/).
/// </summary>
/// <param name="Prefix">Before the names of its objects, as prometheus-operator names them.</param>
/// <param name="Application">The label <c>app.kubernetes.io/name</c> of its objects and pods.</param>
/// <param name="GoverningService">Shared by all of a namespace.</param>
public sealed record PrometheusMode(string Prefix, string Application, string GoverningService)
{
    public static readonly PrometheusMode Server = new("prometheus", "prometheus", "prometheus-operated");
    public static readonly PrometheusMode Agent = new("prom-agent", "prometheus-agent", "prometheus-agent-operated");

    /// <summary>The first release that can be an agent.</summary>
    public static readonly PrometheusVersion AgentSince = PrometheusVersion.Parse("2.32.0");

    public bool IsAgent => this == Agent;

    public static PrometheusMode FromKey(ClusterKey cluster) => cluster.Domain == MonitoringKind.PrometheusAgent.Domain ? Agent : Server;
}
