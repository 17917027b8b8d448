using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Reconcile.Preview;
using static GitOpsOperator.Domains.Prometheus.Spec.ConfigReader;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <param name="Resource">See <see cref="AlertRule.Resource"/>.</param>
internal sealed record RuleFileText(ClusterKey? Resource, string Text, RuleLocations? Locations);

/// <summary>Converts rule files to the input of a preview.</summary>
internal sealed class RuleFileParser(ServerSettings settings)
{
    public AlertRuleSet Parse(IEnumerable<RuleFileText> files)
    {
        var alerts = new List<AlertRule>();
        var recordings = new List<RecordingRule>();
        foreach (var (resource, text, locations) in files)
        {
            foreach (var (groupIndex, group) in ListItems(ConfigParser.Parse(text), "groups").Index())
            {
                foreach (var (index, fields) in ListItems(group, "rules").Index())
                {
                    var rule = ParseRule(resource, group, fields);
                    if (GetText(fields["record"]) is { Length: > 0 } metric)
                    {
                        recordings.Add(new(metric, rule.Definition, rule.ReadsMetric));
                    }
                    else
                    {
                        alerts.Add(rule with { Location = locations?.Find(groupIndex, index) });
                    }
                }
            }
        }

        return settings.CreateRuleSet(alerts, recordings);
    }

    private AlertRule ParseRule(ClusterKey? resource, ConfigMapping group, ConfigMapping rule)
    {
        var name = GetText(rule["alert"]) ?? "";
        var expression = (GetText(rule["expr"]) ?? "").Trim();
        var facts = ExpressionAnalysis.Analyze(expression);
        var labels = MergeTexts(group["labels"], rule["labels"]);
        var interval = GetDuration(group["interval"]);
        var offset = GetDuration(group["query_offset"]);
        var evaluation = new RuleEvaluation(
            interval > TimeSpan.Zero ? interval.Value : settings.Interval,
            offset ?? settings.QueryOffset,
            GetDuration(rule["for"]) ?? default,
            GetDuration(rule["keep_firing_for"]) ?? default,
            int.TryParse(GetText(group["limit"]), out var limit) ? limit : 0
        );
        var definition = string.Join(
            '\n',
            name,
            ExpressionTokens.Normalize(expression),
            (interval, offset, limit, evaluation.For, evaluation.KeepFiringFor),
            string.Join('\0', labels),
            string.Join('\0', MergeTexts(rule["annotations"]))
        );
        return new(name, resource, expression, definition, PredictLabels(facts, labels).With("alertname", name))
        {
            Evaluation = evaluation,
            LabelTemplates = labels,
            ReadsMetric = metric => facts?.MayRead(metric) ?? true,
        };
    }

    private AlertLabels PredictLabels(ExpressionFacts? facts, SortedDictionary<string, string> ruleLabels)
    {
        // A series label overrides an external label. The prediction assumes that a series has one only if the expression names it.
        var labels = (facts?.Labels ?? AlertLabels.Any).Without([.. settings.ExternalLabels.Keys.Except(facts?.NamedLabels ?? [])]);
        foreach (var (name, value) in ruleLabels)
        {
            labels = LabelTemplate.IsTemplate(value) ? labels.WithUnknown(name) : labels.With(name, value);
        }

        return labels;
    }

    /// <summary>A later mapping takes precedence.</summary>
    private static SortedDictionary<string, string> MergeTexts(params ConfigNode?[] mappings)
    {
        var texts = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in mappings.OfType<ConfigMapping>().SelectMany(mapping => mapping))
        {
            texts[name] = GetText(value) ?? "";
        }

        return texts;
    }
}
