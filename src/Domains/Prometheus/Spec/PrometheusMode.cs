namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>
/// The mode in which Prometheus runs. A server stores samples and evaluates rules. An agent only forwards samples
/// (https://prometheus.io/docs/prometheus/latest/prometheus_agent/).
/// </summary>
/// <param name="Prefix">The prefix of object names, as in prometheus-operator.</param>
/// <param name="Application">The value of the <c>app.kubernetes.io/name</c> label on objects and pods.</param>
/// <param name="GoverningService">The name of the Service that all instances of this mode share within a namespace.</param>
public sealed record PrometheusMode(string Prefix, string Application, string GoverningService)
{
    public static readonly PrometheusMode Server = new("prometheus", "prometheus", "prometheus-operated");
    public static readonly PrometheusMode Agent = new("prom-agent", "prometheus-agent", "prometheus-agent-operated");

    public static readonly PrometheusVersion AgentSince = PrometheusVersion.Parse("2.32.0");

    public bool IsAgent => this == Agent;

    public static PrometheusMode FromKey(ClusterKey cluster) => cluster.Domain == MonitoringKind.PrometheusAgent.Domain ? Agent : Server;
}
