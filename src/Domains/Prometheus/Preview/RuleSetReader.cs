using GitOpsOperator.Domains.Prometheus.Configuration.Jobs;
using GitOpsOperator.Domains.Prometheus.Configuration.Rules;
using GitOpsOperator.Domains.Prometheus.Configuration.Sections;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>
/// Reads alerting rules from rendered rule files. These files already reflect the selectors, <c>enforcedNamespaceLabel</c>, and the last
/// known good versions of invalid PrometheusRules.
/// </summary>
/// <param name="spec">The spec of the Prometheus that loads the files.</param>
internal sealed class RuleSetReader(PrometheusManifest prometheusManifest, SpecNode spec)
{
    private readonly Dictionary<ClusterKey, MonitoringManifest> _manifestsByKey = prometheusManifest.Objects.ToDictionary(manifest =>
        manifest.Key
    );

    /// <summary>Reads the rules that the Prometheus selects from its own repository, without access to Kubernetes.</summary>
    public static AlertRuleSet ReadOffline(PrometheusManifest manifest)
    {
        var renderingInput = SelectedObjects.CreateInput(manifest.Prometheus, []);
        var selectedRules = manifest
            .Objects.Where(resource => resource.Kind == MonitoringKind.PrometheusRule.Name)
            .Where(rule =>
                MonitorSelection.Evaluate(manifest.Prometheus, rule, NamespaceLabels.GetBuiltInLabels(rule.Key.Namespace)).IsSelected
            );
        var ruleFiles = selectedRules.Select(rule => new RuleFileText(rule.Key, RuleFile.Render(rule, renderingInput), Locations: null));
        return new RuleSetReader(manifest, manifest.Prometheus.Spec).ParseRuleFiles(ruleFiles, alerting: null);
    }

    public AlertRuleSet Read(PrometheusFiles files)
    {
        var resourcesByFileName = MapFileNamesToResources(files);
        var ruleFiles = files
            .Rules.SelectMany((configMap, index) => configMap.Files.Select(file => (Name: file.Key, Text: file.Value, Folder: index)))
            .Where(file => file.Name != RuleFile.MarkerFile)
            .OrderBy(file => file.Name, StringComparer.Ordinal)
            .Select(file => new RuleFileText(resourcesByFileName.TryGetValue(file.Name, out var key) ? key : null, file.Text, null)
            {
                Folder = file.Folder,
            });
        return ParseRuleFiles(ruleFiles, ConfigReader.ReadSection(files.Shards[0].Text, "alerting"));
    }

    /// <param name="alerting">The rendered section, which includes the relabeling rules from a Secret. Null if it is unknown.</param>
    private AlertRuleSet ParseRuleFiles(IEnumerable<RuleFileText> files, ConfigMapping? alerting)
    {
        var destinations = new List<AlertEndpoint>();
        foreach (var endpoint in spec["alerting"]["alertmanagers"].Items)
        {
            var endpointRelabelings = Relabeling.FromManifest(endpoint["alertRelabelings"]).OfType<ConfigMapping>();
            var globalRelabelings = ConfigReader.ListItems(alerting, "alert_relabel_configs");
            var connection = endpoint.SortedFields.Where(field =>
                field.Key is not ("name" or "namespace" or "alertRelabelings" or "timeout")
            );
            destinations.Add(new(ReadDestination(endpoint), [.. globalRelabelings, .. endpointRelabelings], string.Concat(connection)));
        }

        if (spec["additionalAlertManagerConfigs"] is { Exists: true } secret)
        {
            var relabelings = ConfigReader.ListItems(alerting, "alert_relabel_configs");
            destinations.Add(new(new(Namespace: "", "additionalAlertManagerConfigs"), [.. relabelings], $"{secret}"));
        }

        var settings = new ServerSettings(
            Interval: ReadPositiveDuration("evaluationInterval") ?? TimeSpan.FromSeconds(30),
            QueryOffset: ReadPositiveDuration("ruleQueryOffset") ?? TimeSpan.Zero,
            ListExternalLabels(prometheusManifest.Key, spec).ToImmutableDictionary(),
            [.. destinations]
        )
        {
            Caveats = [.. ListCaveats(hasRenderedAlerting: alerting is not null)],
        };
        var filesWithLocations = files.Select(file => file with { Locations = FindRuleLocations(file.Resource) });
        var ruleSet = new RuleFileParser(settings).Parse(filesWithLocations);
        var rules = ruleSet.Rules.Select(rule => rule with { IsRestricted = TenantRestriction.FindEnforcedLabel(spec, rule) is not null });
        var name = prometheusManifest.Key.Name;
        return ruleSet with
        {
            Rules = [.. rules],
            HasThanosSidecar = spec["thanos"].Exists,
            ExportsSamples = spec["thanos"].Exists || spec["remoteWrite"].Count > 0,
            ReceivingServices =
                spec["enableRemoteWriteReceiver"].Boolean == true
                    ? ["prometheus-operated", name, $"prometheus-{name}", $"{name}-prometheus"]
                    : [],
        };
    }

    private RuleLocations? FindRuleLocations(ClusterKey? resource) =>
        _manifestsByKey.GetValueOrDefault(resource ?? default)?.ExpressionLocations;

    private TimeSpan? ReadPositiveDuration(string field) =>
        PrometheusDuration.TryParse(spec[field].Text, out var duration) && duration > TimeSpan.Zero ? duration : null;

    private AlertDestination ReadDestination(SpecNode endpoint) =>
        new(endpoint["namespace"].NonEmptyText ?? prometheusManifest.Key.Namespace, endpoint["name"].Text ?? "");

    private IEnumerable<string> ListCaveats(bool hasRenderedAlerting)
    {
        if (!hasRenderedAlerting && spec["additionalAlertRelabelConfigs"].Exists)
        {
            yield return $"the receivers may differ, because the additionalAlertRelabelConfigs of {prometheusManifest.Key} are unknown";
        }
    }

    /// <summary>Lists the external labels of alerts. Prometheus drops the replica label before it sends an alert.</summary>
    private static Dictionary<string, string> ListExternalLabels(ClusterKey cluster, SpecNode spec)
    {
        var labels = spec["externalLabels"].SortedFields.ToDictionary(label => label.Key, label => label.Value.Text ?? "");
        var serverLabelName = spec["prometheusExternalLabelName"].Text ?? "prometheus";
        if (serverLabelName.Length > 0)
        {
            labels[serverLabelName] = $"{cluster.Namespace}/{cluster.Name}";
        }

        if (ZoneShards.GetExternalLabel(spec) is { Length: > 0 } zoneLabelName)
        {
            labels[zoneLabelName] = Sharding.ZonePlaceholder;
        }

        labels.Remove(GlobalSection.GetReplicaLabel(spec));
        return labels;
    }

    /// <summary>Maps file names to PrometheusRules by reversing <see cref="RuleFile.AssignFileNames"/>.</summary>
    private static Dictionary<string, ClusterKey> MapFileNamesToResources(PrometheusFiles files)
    {
        var kind = MonitoringKind.PrometheusRule;
        var ruleKeys = new List<ClusterKey>();
        foreach (var source in files.Sources?.Keys ?? [])
        {
            if (source.Split(' ', '/') is [var kindName, var namespaceName, var name] && kindName == kind.Name)
            {
                ruleKeys.Add(new(kind.Domain, namespaceName, name));
            }
        }

        var resourcesByFileName = new Dictionary<string, ClusterKey>();
        foreach (var ruleKey in ruleKeys.OrderBy(key => key.Namespace.Length))
        {
            resourcesByFileName.TryAdd(RuleFile.GetName(ruleKey), ruleKey);
            resourcesByFileName.TryAdd($"{ruleKey.Namespace}_{ruleKey.Name}.yaml", ruleKey);
        }

        return resourcesByFileName;
    }
}
