namespace GitOpsOperator.Domains.Prometheus.Configuration.Selection;

/// <param name="Resource">The plural resource name, as used in Kubernetes API paths.</param>
internal sealed record MonitorKind(string Resource)
{
    public const string Group = "monitoring.coreos.com";

    public static readonly MonitorKind ServiceMonitor = new("servicemonitors");
    public static readonly MonitorKind PodMonitor = new("podmonitors");
    public static readonly MonitorKind Probe = new("probes");
    public static readonly MonitorKind ScrapeConfig = new("scrapeconfigs");
    public static readonly MonitorKind PrometheusRule = new("prometheusrules");
}
