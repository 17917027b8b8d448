using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Reconcile.Preview;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>
/// Reads alerting rules from rendered rule files. These files already reflect the selectors, <c>enforcedNamespaceLabel</c>, and the last
/// known good versions of invalid PrometheusRules.
/// </summary>
/// <param name="spec">The spec of the Prometheus that loads the files.</param>
internal sealed class RuleSetReader(PrometheusDocument document, SpecNode spec)
{
    private readonly Dictionary<string, string> _externalLabels = ListExternalLabels(document.Key, spec);
    private readonly Dictionary<ClusterKey, MonitoringDocument> _manifests = document.Objects.ToDictionary(manifest => manifest.Key);

    /// <summary>Reads the rules that the Prometheus selects from its own repository, without access to Kubernetes.</summary>
    public static AlertRuleSet ReadOffline(PrometheusDocument document)
    {
        var input = SelectedObjects.CreateInput(document.Prometheus, []);
        return new RuleSetReader(document, document.Prometheus.Spec).Read(
            from rule in document.Objects
            where rule.Kind == MonitoringKind.PrometheusRule.Name
            where MonitorSelection.Evaluate(document.Prometheus, rule, NamespaceLabels.GetBuiltIn(rule.Key.Namespace)).IsSelected
            select ((ClusterKey?)rule.Key, RuleFile.Render(rule, input))
        );
    }

    public AlertRuleSet Read(PrometheusFiles files)
    {
        var resources = ListResources(files);
        return Read(
            from file in files.Rules.SelectMany(map => map.Files).OrderBy(file => file.Key, StringComparer.Ordinal)
            where file.Key != RuleFile.MarkerFile
            select (resources.TryGetValue(file.Key, out var resource) ? resource : (ClusterKey?)null, file.Value)
        );
    }

    private AlertRuleSet Read(IEnumerable<(ClusterKey? Resource, string Text)> files)
    {
        var alerts = ImmutableArray.CreateBuilder<AlertRule>();
        var recordings = ImmutableHashSet.CreateBuilder<(string, string)>();
        foreach (var (resource, text) in files)
        {
            var locations = resource is { } key ? _manifests.GetValueOrDefault(key)?.ExpressionLocations : null;
            foreach (var (groupIndex, group) in ListItems(ConfigParser.Parse(text), "groups").Index())
            {
                foreach (var (index, rule) in ListItems(group, "rules").Index())
                {
                    var labels = ListLabels(group, rule);
                    var definition = ConfigWriter.Write(rule.With("labels", ConfigMapping.FromTexts(labels)));
                    if (GetText(rule["alert"]) is { Length: > 0 } name)
                    {
                        var expression = GetText(rule["expr"]);
                        var alert = new AlertRule(name, resource, expression, definition, PredictLabels(name, expression, labels));
                        alerts.Add(alert with { Location = locations?.Find(groupIndex, index) });
                    }
                    else
                    {
                        recordings.Add((GetText(rule["record"]), definition));
                    }
                }
            }
        }

        ImmutableArray<AlertDestination> destinations = [.. spec["alerting"]["alertmanagers"].Items.Select(ReadDestination).Distinct()];
        return new(alerts.ToImmutable(), recordings.ToImmutable(), destinations)
        {
            DeliverySettings = $"{string.Join(',', destinations)} {string.Join(',', _externalLabels)}",
            Caveats = [.. ListCaveats()],
        };
    }

    private AlertDestination ReadDestination(SpecNode endpoint) =>
        new(endpoint["namespace"].NonEmptyText ?? document.Key.Namespace, endpoint["name"].Text ?? "");

    /// <summary>Applies the rule's labels to the labels of the series. External labels fill in only the labels that are not set.</summary>
    private AlertLabels PredictLabels(string alert, string expression, SortedDictionary<string, string> ruleLabels)
    {
        var facts = ExpressionAnalysis.Analyze(expression);
        var labels = facts?.Labels ?? AlertLabels.Any;
        foreach (var (name, value) in ruleLabels)
        {
            labels = value.Contains("{{", StringComparison.Ordinal) ? labels.WithUnknown(name) : labels.With(name, value);
        }

        // A series label overrides an external label. The preview assumes that a series has such a label only if the expression names it.
        foreach (var (name, value) in _externalLabels)
        {
            var isSeriesLabel = labels.IsUnknown(name) && facts?.NamedLabels.Contains(name) == true;
            var isSet = labels.Known.ContainsKey(name) || !string.IsNullOrEmpty(ruleLabels.GetValueOrDefault(name));
            if (!isSeriesLabel && !isSet)
            {
                labels = value.Contains('$', StringComparison.Ordinal) ? labels.WithUnknown(name) : labels.With(name, value);
            }
        }

        return labels.With("alertname", alert);
    }

    private IEnumerable<string> ListCaveats()
    {
        var hasRelabelings = spec["alerting"]["alertmanagers"].Items.Any(entry => entry["alertRelabelings"].Count > 0);
        if (hasRelabelings || spec["additionalAlertRelabelConfigs"].Exists)
        {
            yield return $"the receivers may differ, because the preview does not apply the alert relabeling of {document.Key}";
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

    /// <summary>Lists the labels of a rule, which take precedence over the labels of its group.</summary>
    private static SortedDictionary<string, string> ListLabels(ConfigMapping group, ConfigMapping rule)
    {
        var labels = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in (group["labels"] as ConfigMapping ?? []).Concat(rule["labels"] as ConfigMapping ?? []))
        {
            labels[name] = GetText(value);
        }

        return labels;
    }

    private static IEnumerable<ConfigMapping> ListItems(ConfigNode? parent, string key) =>
        ((parent as ConfigMapping)?[key] as ConfigSequence ?? []).OfType<ConfigMapping>();

    private static string GetText(ConfigNode? node) => (node as ConfigScalar)?.Text ?? "";
}
