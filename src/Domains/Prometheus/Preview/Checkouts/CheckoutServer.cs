using System.Text.Json;
using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Specs.Checkouts;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Preview.Checkouts;

/// <summary>Renders the monitors of one version of a checkout as prometheus-operator does for the queried server.</summary>
internal sealed partial class CheckoutServer(CheckoutVersion version, ClusterManifest? manifest, LoadedConfiguration? loaded)
{
    /// <summary>The server's manifest, or null if the checkout does not show which one it is.</summary>
    public MonitoringManifest? Manifest { get; } = ToServer(manifest);

    /// <summary>See <see cref="AlertRuleSet.Selection"/>. Without the server's manifest, every resource counts as selected.</summary>
    public Dictionary<string, bool> Selection => field ??= Resources.DistinctBy(GetName).ToDictionary(GetName, IsSelected);

    public RuleSelectors RuleSelectors => field ??= new(version, this);

    public IEnumerable<MonitoringManifest> Resources => version.Manifests.Resources.OfType<MonitoringManifest>();

    /// <summary>Everything that the rendering depends on.</summary>
    public IEnumerable<object> Inputs =>
        Monitors.Select(monitor => (object)(monitor.Key, monitor.Spec, IsSelected(monitor))).Append(Manifest?.Spec ?? default);

    public List<MonitoringManifest> Servers => field ??= [.. version.Manifests.Manifests.Select(ToServer).OfType<MonitoringManifest>()];

    private IEnumerable<MonitoringManifest> Monitors => Resources.Where(resource => resource.Kind != MonitoringKind.PrometheusRule.Name);

    public static string GetName(MonitoringManifest resource) => $"{resource.Kind} {resource.Key.Namespace}/{resource.Key.Name}";

    /// <summary>Follows the queried server to the next version, in which its environment can have another name.</summary>
    public static (CheckoutServer Before, CheckoutServer After) Pair(RenderedChange checkout, LoadedConfiguration? loaded)
    {
        var existing = FindQueried(checkout, item => item.Before, loaded);
        var latest = existing ?? FindQueried(checkout, item => item.After, loaded);
        return (new(checkout.Before, existing?.Before, loaded), new(checkout.After, latest?.After, loaded));
    }

    /// <summary>Lists the environments whose copy of the queried server has other external labels.</summary>
    public static IEnumerable<DeploymentEnvironment> ListOtherEnvironments(RenderedChange checkout, LoadedConfiguration? loaded)
    {
        var key = FindQueried(checkout, item => item.Before, loaded)?.Latest.Key;
        return checkout
            .Clusters.Where(item => ToServer(item.Before) is { } server && server.Key == key && !MayBeQueried(server, loaded))
            .SelectMany(item => item.Environments);
    }

    /// <summary>Lists the changed fields of servers whose whole effect a comparison of the two renderings does not show.</summary>
    /// <param name="hasForeignResources">True if the queried server may load monitors or rules that the checkout lacks.</param>
    public IEnumerable<(string Path, string Field)> ListUncomparedFields(
        RenderedChange checkout,
        CheckoutServer after,
        bool hasForeignResources
    ) =>
        from item in checkout.Clusters
        let oldServer = ToServer(item.Before)
        let newServer = ToServer(item.After)
        where oldServer is not null && newServer is not null
        let isQueried = newServer.Spec == after.Manifest?.Spec && oldServer.Spec == Manifest?.Spec
        from name in oldServer.Spec.Fields.Concat(newServer.Spec.Fields).Select(entry => entry.Key).Distinct()
        where oldServer.Spec[name] != newServer.Spec[name]
        let readsNamespaceLabels = name.EndsWith("NamespaceSelector", StringComparison.Ordinal) && newServer.Spec[name].Fields.Any()
        where
            SharedFieldRegex().IsMatch(name)
                ? hasForeignResources || !isQueried || readsNamespaceLabels
                : SettingRegex().IsMatch(name) && !isQueried
        select (newServer.Location.Path, name);

    /// <summary>A resource that neither version selects may belong to another server, so it counts as loaded in both.</summary>
    public bool MayLoad(MonitoringManifest resource, CheckoutServer other) =>
        Selection[GetName(resource)] || !other.Selection.GetValueOrDefault(GetName(resource));

    /// <summary>Renders each monitor separately, so that an error in one hides no other.</summary>
    public IEnumerable<ScrapeSource> Render(CheckoutServer other)
    {
        var server = Manifest ?? CreateDefaultServer();
        if (Manifest is not null && Render(server, monitors: []).Configuration is { } settings)
        {
            yield return new(GetName(server), server.Location.Path, settings) { Report = ReportComparedFields() };
        }

        foreach (var monitor in Monitors.Where(monitor => MayLoad(monitor, other)))
        {
            var (configuration, notes) = Render(server, [monitor]);
            var jobs = configuration?[ScrapeSource.JobsKey] ?? new ConfigScalar($"{monitor.Spec}", isText: true);
            yield return new(GetName(monitor), monitor.Location.Path, new() { { ScrapeSource.JobsKey, jobs } })
            {
                Error = notes.FirstOrDefault(note => note.IsError)?.Message,
            };
        }
    }

    private static MonitoringManifest? ToServer(ClusterManifest? manifest) =>
        manifest is PrometheusManifest { Prometheus: { AwaitsSpec: false } server } && server.Kind == MonitoringKind.Prometheus.Name
            ? server with
            {
                Location = manifest.Location,
                Origin = manifest.Origin ?? server.Origin,
            }
            : null;

    private static RenderedObject? FindQueried(
        RenderedChange checkout,
        Func<RenderedObject, ClusterManifest?> select,
        LoadedConfiguration? loaded
    )
    {
        var candidates = checkout.Clusters.Where(item => ToServer(select(item)) is { } server && MayBeQueried(server, loaded));
        return candidates.DistinctBy(item => item.Latest.Key).ToList() is [var onlyServer] ? onlyServer : null;
    }

    /// <summary>prometheus-operator puts the manifest's name into an external label. The other labels tell environments apart.</summary>
    private static bool MayBeQueried(MonitoringManifest server, LoadedConfiguration? loaded) =>
        loaded?.HasOtherLabel("prometheus", $"{server.Key.Namespace}/{server.Key.Name}") != true
        && !server.Spec["externalLabels"].Fields.Any(label => loaded?.HasOtherLabel(label.Key, label.Value.Text) == true);

    private bool IsSelected(MonitoringManifest resource) => Manifest is null || MonitorSelection.MaySelect(Manifest, resource);

    private RenderingResult Render(MonitoringManifest server, MonitoringManifest[] monitors)
    {
        string? FindAlertingFragment(string field)
        {
            var objectAndKey = $"/{server.Spec[field]["name"].Text} ({server.Spec[field]["key"].Text})";
            var file = version.RenderedFiles.FirstOrDefault(file => file.Id.Contains(objectAndKey, StringComparison.Ordinal));
            return field == "additionalScrapeConfigs" ? null : file?.Text;
        }

        var input = SelectedObjects.CreateInput(server, monitors).WithFragments(FindAlertingFragment);
        return PrometheusConfiguration.Render(input with { Values = ReferencedValues.Names });
    }

    private MonitoringManifest CreateDefaultServer()
    {
        var role = loaded?.Text.Contains("role: endpointslice", StringComparison.Ordinal) == true ? "EndpointSlice" : "Endpoints";
        var interval = ConfigReader.GetText(loaded?.Global["scrape_interval"]) ?? "30s";
        var spec = SpecNode.Parse($$"""{"scrapeInterval": {{JsonSerializer.Serialize(interval)}}, "serviceDiscoveryRole": "{{role}}"}""");
        var none = ImmutableSortedDictionary<string, string>.Empty;
        return new(new(MonitoringKind.Prometheus.Domain, "", ""), default, "", none, none, MonitoringKind.Prometheus.Name, spec);
    }

    private CheckoutReport ReportComparedFields() =>
        CheckoutReport.Sum(
            from path in RenderedObject.ListFiles(Manifest!)
            where version.Files.ContainsKey(path)
            let file = version.Files[path]
            from root in file.Roots
            where root.FindText("kind") == Manifest!.Kind && root.FindField("metadata").FindText("name") == Manifest.Key.Name
            from entry in (root.FindField("spec") as YamlMapping)?.Entries ?? []
            where SharedFieldRegex().IsMatch(entry.Key.Text) || SettingRegex().IsMatch(entry.Key.Text)
            select CheckoutReport.Compare(file, entry.Value)
        );

    [GeneratedRegex(@"\A(?:(?!node)\w+Selector|scrapeClasses|override\w+|ignoreNamespaceSelectors|enforced\w+|excludedFromEnforcement)\z")]
    private static partial Regex SharedFieldRegex();

    [GeneratedRegex(@"\A(?:scrapeInterval|scrapeTimeout|evaluationInterval|ruleQueryOffset|alerting|\w*[eE]xternalLabel\w+|\w+Limit)\z")]
    private static partial Regex SettingRegex();
}
