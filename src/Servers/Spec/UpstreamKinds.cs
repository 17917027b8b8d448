using System.Collections.Immutable;

namespace GitOpsOperator.Servers.Spec;

/// <summary>Kinds of prometheus-operator. Prometheus and Alertmanager each take the documents of some of them.</summary>
public static class UpstreamKinds
{
    /// <summary>All kinds of the API group <c>monitoring.coreos.com</c>.</summary>
    public static readonly ImmutableArray<string> PrometheusOperator =
    [
        "Alertmanager",
        "AlertmanagerConfig",
        "PodMonitor",
        "Probe",
        "Prometheus",
        "PrometheusAgent",
        "PrometheusRule",
        "ScrapeConfig",
        "ServiceMonitor",
        "ThanosRuler",
    ];
}
