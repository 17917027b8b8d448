using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Preview;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>
/// Reads alerting rules from rendered rule files. These files already reflect the selectors, <c>enforcedNamespaceLabel</c>, and the last
/// known good versions of invalid PrometheusRules.
/// </summary>
/// <param name="spec">The spec of the Prometheus that loads the files.</param>
internal sealed class RuleSetReader(PrometheusManifest document, SpecNode spec)
{
    private readonly Dictionary<ClusterKey, MonitoringManifest> _manifests = document.Objects.ToDictionary(manifest => manifest.Key);

    /// <summary>Reads the rules that the Prometheus selects from its own repository, without access to Kubernetes.</summary>
    public static AlertRuleSet ReadOffline(PrometheusManifest manifest)
    {
        var input = SelectedObjects.CreateInput(manifest.Prometheus, []);
        return new RuleSetReader(manifest, manifest.Prometheus.Spec).Read(
            from rule in manifest.Objects
            where rule.Kind == MonitoringKind.PrometheusRule.Name
            where MonitorSelection.Evaluate(manifest.Prometheus, rule, NamespaceLabels.GetBuiltIn(rule.Key.Namespace)).IsSelected
            select ((ClusterKey?)rule.Key, RuleFile.Render(rule, input)),
            alerting: null
        );
    }

    public AlertRuleSet Read(PrometheusFiles files)
    {
        var resources = ListResources(files);
        return Read(
            from file in files.Rules.SelectMany(map => map.Files).OrderBy(file => file.Key, StringComparer.Ordinal)
            where file.Key != RuleFile.MarkerFile
            select (resources.TryGetValue(file.Key, out var resource) ? resource : (ClusterKey?)null, file.Value),
            ConfigReader.ReadSection(files.Shards[0].Text, "alerting")
        );
    }

    /// <param name="alerting">The rendered section, which includes the relabeling rules from a Secret. Null if it is unknown.</param>
    private AlertRuleSet Read(IEnumerable<(ClusterKey? Resource, string Text)> files, ConfigMapping? alerting)
    {
        var destinations =
            from endpoint in spec["alerting"]["alertmanagers"].Items
            let ownRules = Relabeling.FromManifest(endpoint["alertRelabelings"]).OfType<ConfigMapping>()
            select (ReadDestination(endpoint), ConfigReader.ListItems(alerting, "alert_relabel_configs").Concat(ownRules).ToArray());
        var settings = new ServerSettings(
            ReadDuration("evaluationInterval") ?? TimeSpan.FromSeconds(30),
            ReadDuration("ruleQueryOffset") ?? default,
            ListExternalLabels(document.Key, spec).ToImmutableDictionary(),
            [.. destinations]
        )
        {
            Caveats = [.. ListCaveats(hasRenderedAlerting: alerting is not null)],
        };
        return new RuleFileParser(settings).Parse(
            files.Select(file => new RuleFileText(
                file.Resource,
                file.Text,
                _manifests.GetValueOrDefault(file.Resource ?? default)?.ExpressionLocations
            ))
        );
    }

    private TimeSpan? ReadDuration(string field) =>
        PrometheusDuration.TryParse(spec[field].Text, out var duration) && duration > TimeSpan.Zero ? duration : null;

    private AlertDestination ReadDestination(SpecNode endpoint) =>
        new(endpoint["namespace"].NonEmptyText ?? document.Key.Namespace, endpoint["name"].Text ?? "");

    private IEnumerable<string> ListCaveats(bool hasRenderedAlerting)
    {
        if (!hasRenderedAlerting && spec["additionalAlertRelabelConfigs"].Exists)
        {
            yield return $"the receivers may differ, because the additionalAlertRelabelConfigs of {document.Key} are unknown";
        }

        if (spec["additionalAlertManagerConfigs"].Exists)
        {
            yield return $"the receivers behind the additionalAlertManagerConfigs of {document.Key} are unknown";
        }
    }

    /// <summary>Lists the external labels of alerts. Prometheus drops the replica label before it sends an alert.</summary>
    private static Dictionary<string, string> ListExternalLabels(ClusterKey cluster, SpecNode spec)
    {
        var labels = spec["externalLabels"].SortedFields.ToDictionary(label => label.Key, label => label.Value.Text ?? "");
        if ((spec["prometheusExternalLabelName"].Text ?? "prometheus") is { Length: > 0 } name)
        {
            labels[name] = $"{cluster.Namespace}/{cluster.Name}";
        }

        if (ZoneShards.GetExternalLabel(spec) is { Length: > 0 } zone)
        {
            labels[zone] = Sharding.ZonePlaceholder;
        }

        labels.Remove(GlobalSection.GetReplicaLabel(spec));
        return labels;
    }

    /// <summary>Maps file names to PrometheusRules by reversing <see cref="RuleFile.AssignFileNames"/>.</summary>
    private static Dictionary<string, ClusterKey> ListResources(PrometheusFiles files)
    {
        var kind = MonitoringKind.PrometheusRule;
        var rules =
            from source in files.Sources?.Keys ?? []
            let parts = source.Split(' ', '/')
            where parts.Length == 3 && parts[0] == kind.Name
            orderby parts[1].Length
            select new ClusterKey(kind.Domain, parts[1], parts[2]);
        var resources = new Dictionary<string, ClusterKey>();
        foreach (var rule in rules)
        {
            resources.TryAdd(RuleFile.GetName(rule), rule);
            resources.TryAdd($"{rule.Namespace}_{rule.Name}.yaml", rule);
        }

        return resources;
    }
}
