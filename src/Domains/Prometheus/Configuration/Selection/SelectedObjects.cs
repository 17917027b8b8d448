using System.Runtime.CompilerServices;

namespace GitOpsOperator.Domains.Prometheus.Configuration.Selection;

public static class SelectedObjects
{
    /// <summary>The version for a new Prometheus whose manifest specifies no version.</summary>
    public static readonly PrometheusVersion DefaultVersion = PrometheusVersion.Parse("3.5.3");

    /// <summary>Caches one <c>MonitorObject</c> for each manifest. That object is the cache key for the monitor's rendered jobs.</summary>
    private static readonly ConditionalWeakTable<MonitoringManifest, MonitorObject> MonitorByManifest = [];

    /// <param name="resources">
    /// The selected resources (see <see cref="MonitorSelection"/>). Rules are ignored, because they have separate files.
    /// </param>
    /// <param name="liveVersion">The running version, which is used if the manifest does not specify a version.</param>
    public static RenderingInput CreateInput(
        MonitoringManifest prometheus,
        IReadOnlyCollection<MonitoringManifest> resources,
        PrometheusVersion? liveVersion = null
    )
    {
        var fallbackVersion = liveVersion ?? DefaultVersion;
        var version = PrometheusVersion.TryParse(prometheus.Spec["version"].Text, out var specifiedVersion)
            ? specifiedVersion
            : fallbackVersion;
        var isAgent = PrometheusMode.FromKey(prometheus.Key).IsAgent;
        return new RenderingInput
        {
            Namespace = prometheus.Key.Namespace,
            Name = prometheus.Key.Name,
            Spec = prometheus.Spec,
            Version = version,
            IsAgent = isAgent,
            RunsOnEachNode = isAgent && prometheus.Spec["mode"].Text == NodeSet.Kind,
            ServiceMonitors = CollectMonitorsOfKind(resources, MonitoringKind.ServiceMonitor),
            PodMonitors = CollectMonitorsOfKind(resources, MonitoringKind.PodMonitor),
            Probes = CollectMonitorsOfKind(resources, MonitoringKind.Probe),
            ScrapeConfigs = CollectMonitorsOfKind(resources, MonitoringKind.ScrapeConfig),

            // EndpointSlices are available in Kubernetes 1.21 and later.
            Options = new() { EndpointSlices = true },
        };
    }

    private static ImmutableSortedDictionary<string, MonitorObject> CollectMonitorsOfKind(
        IReadOnlyCollection<MonitoringManifest> manifests,
        MonitoringKind kind
    ) =>
        manifests
            .Where(manifest => manifest.Kind == kind.Name)
            .ToImmutableSortedDictionary(
                manifest => $"{manifest.Key.Namespace}/{manifest.Key.Name}",
                manifest => MonitorByManifest.GetValue(manifest, CreateMonitor),
                StringComparer.Ordinal
            );

    private static MonitorObject CreateMonitor(MonitoringManifest manifest) =>
        new(manifest.Key.Namespace, manifest.Key.Name, manifest.Spec);
}
