using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using GitOpsOperator.Domains.Prometheus.Spec;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>From documents to what is rendered of them.</summary>
public static class SelectedObjects
{
    /// <summary>What a new Prometheus runs whose document names no version: the newest that this operator is tested with.</summary>
    public static readonly PrometheusVersion DefaultVersion = PrometheusVersion.Parse("3.5.3");

    /// <summary>One for each document, by which what was rendered of it is known again.</summary>
    private static readonly ConditionalWeakTable<MonitoringDocument, MonitorObject> Monitors = [];

    /// <param name="prometheus">Of kind Prometheus or PrometheusAgent.</param>
    /// <param name="selected">What it selects (<see cref="MonitorSelection"/>); rules are no part of this file and are passed over.</param>
    /// <param name="running">The version that runs, which counts where the document says none.</param>
    public static RenderingInput InputOf(
        MonitoringDocument prometheus,
        IReadOnlyCollection<MonitoringDocument> selected,
        PrometheusVersion? running = null
    ) =>
        new()
        {
            Namespace = prometheus.Key.Namespace,
            Name = prometheus.Key.Name,
            Spec = prometheus.Spec,
            Version = PrometheusVersion.TryParse(prometheus.Spec["version"].Text, out var version) ? version : running ?? DefaultVersion,
            IsAgent = PrometheusMode.FromKey(prometheus.Key).IsAgent,
            OnEachNode = PrometheusMode.FromKey(prometheus.Key).IsAgent && prometheus.Spec["mode"].Text == NodeSet.Kind,
            ServiceMonitors = OfKind(selected, MonitoringKind.ServiceMonitor),
            PodMonitors = OfKind(selected, MonitoringKind.PodMonitor),
            Probes = OfKind(selected, MonitoringKind.Probe),
            ScrapeConfigs = OfKind(selected, MonitoringKind.ScrapeConfig),

            // Every Kubernetes since 1.21 has them.
            Options = new() { EndpointSlices = true },
        };

    private static ImmutableSortedDictionary<string, MonitorObject> OfKind(
        IReadOnlyCollection<MonitoringDocument> documents,
        MonitoringKind kind
    ) =>
        documents
            .Where(document => document.Kind == kind.Name)
            .ToImmutableSortedDictionary(
                document => $"{document.Key.Namespace}/{document.Key.Name}",
                document => Monitors.GetValue(document, one => new(one.Key.Namespace, one.Key.Name, one.Spec)),
                StringComparer.Ordinal
            );
}
