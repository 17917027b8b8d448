using System.Text.Json;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Preview;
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
                    var rule = ParseRule(resource, group, fields) with { Location = locations?.Find(groupIndex, index) };
                    if (GetText(fields["record"]) is { Length: > 0 } metric)
                    {
                        recordings.Add(new(metric, rule, ListFixedLabels(rule)));
                    }
                    else
                    {
                        alerts.Add(rule);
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
        var fields = ListFields(group, rule);
        var normalizedExpression = ExpressionTokens.Normalize(expression);
        var definition = JsonSerializer.Serialize(fields.SetItem("expr", normalizedExpression).SetItem("alert", name));
        return new(name, resource, expression, definition, PredictLabels(facts, labels).With("alertname", name))
        {
            Evaluation = evaluation,
            LabelTemplates = labels,
            Fields = fields,
            NormalizedExpression = normalizedExpression,
            Reads = recording => facts?.MayRead(recording) ?? true,
        };
    }

    /// <summary>Includes the fields that the replay ignores, such as Mimir's <c>source_tenants</c>, because they affect the rule.</summary>
    private static ImmutableSortedDictionary<string, string> ListFields(ConfigMapping group, ConfigMapping rule)
    {
        IEnumerable<(string Name, string? Value)> fields =
        [
            .. group
                .Where(entry => entry.Key is not ("name" or "rules" or "labels"))
                .Select(entry => ($"group.{entry.Key}", FormatSetting(entry.Key, entry.Value))),
            .. rule.Where(entry => entry.Key is not ("alert" or "record" or "expr" or "labels" or "annotations"))
                .Select(entry => (entry.Key, FormatSetting(entry.Key, entry.Value))),
            .. MergeTexts(group["labels"], rule["labels"]).Select(label => ($"labels.{label.Key}", (string?)label.Value)),
            .. MergeTexts(rule["annotations"]).Select(annotation => ($"annotations.{annotation.Key}", (string?)annotation.Value)),
        ];
        return ImmutableSortedDictionary
            .Create<string, string>(StringComparer.Ordinal)
            .SetItems(fields.Where(entry => entry.Value is not null).Select(entry => KeyValuePair.Create(entry.Name, entry.Value!)));
    }

    /// <summary>Returns null for a default value. A <c>query_offset</c> of 0 is kept, because it overrides the server's setting.</summary>
    private static string? FormatSetting(string name, ConfigNode value)
    {
        if (GetDuration(value) is { } duration)
        {
            return duration == TimeSpan.Zero && name != "query_offset" ? null : Duration.Format(duration);
        }

        return value switch
        {
            ConfigSequence items => $"[{string.Join(", ", items.Select(item => FormatSetting(name, item)))}]",
            ConfigMapping mapping => ConfigWriter.Write(mapping),
            _ => GetText(value),
        };
    }

    /// <summary>A recording rule does not expand templates in its labels.</summary>
    private static ImmutableDictionary<string, string> ListFixedLabels(AlertRule rule) => rule.Labels.Known.SetItems(rule.LabelTemplates);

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
