using System.Collections.Immutable;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>Everything that the configuration of one Prometheus is made of. The same input always gives the same text.</summary>
public sealed record RenderingInput
{
    public required string Namespace { get; init; }

    public required string Name { get; init; }

    public required SpecNode Spec { get; init; }

    public required PrometheusVersion Version { get; init; }

    /// <summary>What reads it refuses all that is about rules, alerts and history.</summary>
    public bool IsAgent { get; init; }

    /// <summary>What reads it runs on each node, and finds the pods of that one.</summary>
    public bool OnEachNode { get; init; }

    /// <summary>The monitors that were selected, by what orders their jobs: <c>namespace/name</c>.</summary>
    public ImmutableSortedDictionary<string, MonitorObject> ServiceMonitors { get; init; } = MonitorObject.None;

    public ImmutableSortedDictionary<string, MonitorObject> PodMonitors { get; init; } = MonitorObject.None;

    public ImmutableSortedDictionary<string, MonitorObject> Probes { get; init; } = MonitorObject.None;

    public ImmutableSortedDictionary<string, MonitorObject> ScrapeConfigs { get; init; } = MonitorObject.None;

    /// <summary>Monitors whose documents cannot be read, as they were last at work.</summary>
    public ImmutableArray<KeptMonitor> Kept { get; init; } = [];

    /// <summary>The folders under <c>/etc/prometheus/rules</c> that rule files are mounted at.</summary>
    public ImmutableArray<string> RuleFolders { get; init; } = [];

    public ReferencedValues Values { get; init; } = ReferencedValues.None;

    /// <summary>Values for the Prometheus' own sections as they were last at work. Null where they are read from the cluster.</summary>
    public ImmutableSortedDictionary<string, string>? OwnValues { get; init; }

    /// <summary>YAML lists that <c>additionalScrapeConfigs</c> and its like point to; null where there is none.</summary>
    public string? AdditionalScrapeConfigs { get; init; }

    public string? AdditionalAlertRelabelConfigs { get; init; }

    public string? AdditionalAlertManagerConfigs { get; init; }

    public RenderingOptions Options { get; init; } = new();

    /// <summary>Those of every kind, as <c>Kind namespace/name</c>.</summary>
    public IEnumerable<(string Name, MonitorObject Object)> Monitors =>
        [
            .. Named(ServiceMonitors, MonitoringKind.ServiceMonitor),
            .. Named(PodMonitors, MonitoringKind.PodMonitor),
            .. Named(Probes, MonitoringKind.Probe),
            .. Named(ScrapeConfigs, MonitoringKind.ScrapeConfig),
        ];

    private static IEnumerable<(string, MonitorObject)> Named(
        ImmutableSortedDictionary<string, MonitorObject> monitors,
        MonitoringKind kind
    ) => monitors.Select(monitor => ($"{kind.Name} {monitor.Key}", monitor.Value));

    /// <summary>Returns the same with monitors as they were last at work, instead of what they are now.</summary>
    public RenderingInput With(IEnumerable<KeptMonitor> monitors)
    {
        var former = monitors.ToImmutableArray();
        var without = Without(former.Select(monitor => monitor.FullName));
        return without with { Kept = without.Kept.AddRange(former) };
    }

    /// <param name="monitors">Those that go, as <c>Kind namespace/name</c>.</param>
    public RenderingInput Without(IEnumerable<string> monitors)
    {
        var gone = monitors.ToHashSet();
        return gone.Count == 0
            ? this
            : this with
            {
                ServiceMonitors = Left(ServiceMonitors, MonitoringKind.ServiceMonitor),
                PodMonitors = Left(PodMonitors, MonitoringKind.PodMonitor),
                Probes = Left(Probes, MonitoringKind.Probe),
                ScrapeConfigs = Left(ScrapeConfigs, MonitoringKind.ScrapeConfig),
                Kept = Kept.RemoveAll(monitor => gone.Contains(monitor.FullName)),
            };

        ImmutableSortedDictionary<string, MonitorObject> Left(ImmutableSortedDictionary<string, MonitorObject> all, MonitoringKind kind) =>
            all.RemoveRange(all.Keys.Where(monitor => gone.Contains($"{kind.Name} {monitor}")));
    }
}

/// <param name="Namespace">Where its Secrets are, and its targets where it does not say otherwise.</param>
public sealed record MonitorObject(string Namespace, string Name, SpecNode Spec)
{
    public static readonly ImmutableSortedDictionary<string, MonitorObject> None = ImmutableSortedDictionary.Create<string, MonitorObject>(
        StringComparer.Ordinal
    );
}

public sealed record RenderingOptions
{
    /// <summary>The cluster serves EndpointSlices; without, they are not asked for whatever the document says.</summary>
    public bool EndpointSlices { get; init; }

    /// <summary>
    /// Each job keeps nothing on a shard beyond the count of shards, so that a removed shard can stay for queries and scrape nothing.
    /// </summary>
    public bool OnlyActiveShardsScrape { get; init; }

    /// <summary>
    /// Pods bear the zone of their node, as from Kubernetes 1.35 on; without, Prometheus has to ask for nodes, which needs the right to.
    /// </summary>
    public bool PodsHaveZones { get; init; }

    /// <summary>Every field is rendered, whatever the version knows.</summary>
    public bool IgnoreVersions { get; init; }

    /// <summary>Certificates and keys stand in the configuration itself instead of in files beside it.</summary>
    public bool InlineTls { get; init; }
}
