namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>All inputs to the configuration of one Prometheus. The same input always produces the same text.</summary>
public sealed record RenderingInput
{
    public required string Namespace { get; init; }

    public required string Name { get; init; }

    public required SpecNode Spec { get; init; }

    public required PrometheusVersion Version { get; init; }

    /// <summary>True for agent mode, in which Prometheus rejects settings for rules, alerting and local storage.</summary>
    public bool IsAgent { get; init; }

    /// <summary>True if an agent runs on every node and discovers only the pods of its own node.</summary>
    public bool RunsOnEachNode { get; init; }

    /// <summary>The selected ServiceMonitors, keyed by <c>namespace/name</c>. The key determines the order of the jobs.</summary>
    public ImmutableSortedDictionary<string, MonitorObject> ServiceMonitors { get; init; } = MonitorObject.None;

    public ImmutableSortedDictionary<string, MonitorObject> PodMonitors { get; init; } = MonitorObject.None;

    public ImmutableSortedDictionary<string, MonitorObject> Probes { get; init; } = MonitorObject.None;

    public ImmutableSortedDictionary<string, MonitorObject> ScrapeConfigs { get; init; } = MonitorObject.None;

    /// <summary>The last known good versions of the monitors whose current manifests cannot be used.</summary>
    public ImmutableArray<KeptMonitor> LastKnownGood { get; init; } = [];

    /// <summary>The folders under <c>/etc/prometheus/rules</c> in which rule files are mounted.</summary>
    public ImmutableArray<string> RuleFolders { get; init; } = [];

    public ReferencedValues Values { get; init; } = ReferencedValues.None;

    /// <summary>
    /// The last known good values of the Secrets and ConfigMaps that the Prometheus resource itself refers to. If null, the values are read
    /// from the Kubernetes cluster.
    /// </summary>
    public ImmutableSortedDictionary<string, string>? OwnValues { get; init; }

    /// <summary>The fields that refer to a Secret with a part of the configuration, in the native Prometheus format.</summary>
    public static ImmutableArray<string> FragmentFields { get; } =
    ["additionalScrapeConfigs", "additionalAlertRelabelConfigs", "additionalAlertManagerConfigs"];

    /// <param name="findText">Returns the text for one of the <see cref="FragmentFields"/>, or null.</param>
    public RenderingInput WithFragments(Func<string, string?> findText) =>
        this with
        {
            AdditionalScrapeConfigs = findText("additionalScrapeConfigs"),
            AdditionalAlertRelabelConfigs = findText("additionalAlertRelabelConfigs"),
            AdditionalAlertManagerConfigs = findText("additionalAlertManagerConfigs"),
        };

    /// <summary>
    /// The YAML list from the Secret that <c>additionalScrapeConfigs</c> refers to, or null if there is no list.
    /// <c>AdditionalAlertRelabelConfigs</c> and <c>AdditionalAlertManagerConfigs</c> work in the same way.
    /// </summary>
    public string? AdditionalScrapeConfigs { get; init; }

    public string? AdditionalAlertRelabelConfigs { get; init; }

    public string? AdditionalAlertManagerConfigs { get; init; }

    public RenderingOptions Options { get; init; } = new();

    /// <summary>The monitors of all kinds, with names in the format <c>Kind namespace/name</c>.</summary>
    public IEnumerable<(string Name, MonitorObject Object)> Monitors =>
        [
            .. WithFullNames(ServiceMonitors, MonitoringKind.ServiceMonitor),
            .. WithFullNames(PodMonitors, MonitoringKind.PodMonitor),
            .. WithFullNames(Probes, MonitoringKind.Probe),
            .. WithFullNames(ScrapeConfigs, MonitoringKind.ScrapeConfig),
        ];

    private static IEnumerable<(string, MonitorObject)> WithFullNames(
        ImmutableSortedDictionary<string, MonitorObject> monitors,
        MonitoringKind kind
    ) => monitors.Select(monitor => ($"{kind.Name} {monitor.Key}", monitor.Value));

    public RenderingInput WithLastKnownGood(IEnumerable<KeptMonitor> monitors)
    {
        var replacements = monitors.ToImmutableArray();
        var inputWithoutReplacedMonitors = WithoutMonitors(replacements.Select(monitor => monitor.FullName));
        return inputWithoutReplacedMonitors with { LastKnownGood = inputWithoutReplacedMonitors.LastKnownGood.AddRange(replacements) };
    }

    /// <param name="monitorNames">The monitors to remove, in the format <c>Kind namespace/name</c>.</param>
    public RenderingInput WithoutMonitors(IEnumerable<string> monitorNames)
    {
        var removedNames = monitorNames.ToHashSet();
        if (removedNames.Count == 0)
        {
            return this;
        }

        return this with
        {
            ServiceMonitors = RemoveMonitors(ServiceMonitors, MonitoringKind.ServiceMonitor, removedNames),
            PodMonitors = RemoveMonitors(PodMonitors, MonitoringKind.PodMonitor, removedNames),
            Probes = RemoveMonitors(Probes, MonitoringKind.Probe, removedNames),
            ScrapeConfigs = RemoveMonitors(ScrapeConfigs, MonitoringKind.ScrapeConfig, removedNames),
            LastKnownGood = LastKnownGood.RemoveAll(monitor => removedNames.Contains(monitor.FullName)),
        };
    }

    private static ImmutableSortedDictionary<string, MonitorObject> RemoveMonitors(
        ImmutableSortedDictionary<string, MonitorObject> monitorsByName,
        MonitoringKind kind,
        HashSet<string> removedFullNames
    )
    {
        var removedKeys = monitorsByName.Keys.Where(monitorName => removedFullNames.Contains($"{kind.Name} {monitorName}"));
        return monitorsByName.RemoveRange(removedKeys);
    }
}

/// <param name="Namespace">The namespace of the monitor's Secrets, which is also the default namespace of its targets.</param>
public sealed record MonitorObject(string Namespace, string Name, SpecNode Spec)
{
    public static readonly ImmutableSortedDictionary<string, MonitorObject> None = ImmutableSortedDictionary.Create<string, MonitorObject>(
        StringComparer.Ordinal
    );
}

public sealed record RenderingOptions
{
    /// <summary>True if the API server supports EndpointSlices. If false, Endpoints are used regardless of the manifest.</summary>
    public bool EndpointSlices { get; init; }

    /// <summary>
    /// True if a shard drops all targets when its index is beyond the current shard count. After a scale-down, a removed shard can then
    /// serve queries without scraping.
    /// </summary>
    public bool OnlyActiveShardsScrape { get; init; }

    /// <summary>
    /// True if pods have a label with their node's zone, as in Kubernetes 1.35 and later. If false, Prometheus needs permission to read
    /// nodes.
    /// </summary>
    public bool PodsHaveZones { get; init; }

    /// <summary>True to render every field, even if the Prometheus version does not support it.</summary>
    public bool IgnoreVersions { get; init; }

    /// <summary>True to inline certificates and keys in the configuration instead of storing them in separate files.</summary>
    public bool InlineTls { get; init; }
}
