using System.Text.Json;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Values;
using static GitOpsOperator.Domains.Prometheus.Spec.ConfigReader;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <param name="Resource">See <see cref="AlertRule.Resource"/>.</param>
internal sealed record RuleFileText(ClusterKey? Resource, string Text, RuleLocations? Locations)
{
    /// <summary>The index of the ConfigMap that holds the file, which is part of its path.</summary>
    public int Folder { get; init; }

    /// <summary>The path of a plain file in the checkout or on the server. A ConfigMap counts as a folder.</summary>
    public string? Path { get; init; }

    /// <summary>The name of the manifest or the file in messages. Empty if it is unknown.</summary>
    public string Name =>
        this switch
        {
            { Resource: { } key } => $"{MonitoringKind.PrometheusRule.Name} {key.Namespace}/{key.Name}",
            { Path: { } path } => $"the rule file {path}",
            _ => "",
        };

    /// <summary>The object that a release has rendered, or null if the rules are written in Git.</summary>
    public string? RenderedName { get; init; }

    public SourceLocation Start => Locations!.Groups.SelectMany(group => group).FirstOrDefault(new SourceLocation($"{Resource}", 1, 1));

    public IEnumerable<ConfigMapping> Groups => ListItems(Read(Text), "groups");

    /// <summary>Rendered rules have no lines in Git, so all of them get the location of their release.</summary>
    public RuleFileText Relocate(SourceLocation release, string renderedName) =>
        this with
        {
            Locations = new([.. Locations!.Groups.Select(group => ImmutableArray.CreateRange(group, _ => release))]),
            RenderedName = renderedName,
        };
}

/// <summary>Converts rule files to the input of a preview.</summary>
internal sealed class RuleFileParser(ServerSettings settings)
{
    public AlertRuleSet Parse(IEnumerable<RuleFileText> files)
    {
        var alerts = new List<AlertRule>();
        var recordings = new List<RecordingRule>();
        foreach (var file in files)
        {
            var (_, yaml, locations) = file;
            foreach (var (groupIndex, group) in ListItems(ConfigParser.Parse(yaml), "groups").Index())
            {
                foreach (var (ruleIndex, ruleFields) in ListItems(group, "rules").Index())
                {
                    var rule = ParseRule(file, group, ruleFields) with
                    {
                        Location = locations?.Find(groupIndex, ruleIndex),
                        Group = GetText(group["name"]) ?? "",
                        Folder = file.Folder,
                    };
                    var recordedMetric = GetText(ruleFields["record"]);
                    if (string.IsNullOrEmpty(recordedMetric))
                    {
                        alerts.Add(rule);
                    }
                    else
                    {
                        recordings.Add(new(recordedMetric, rule, ListFixedLabels(rule)));
                    }
                }
            }
        }

        return settings.CreateRuleSet(alerts, recordings);
    }

    private AlertRule ParseRule(RuleFileText file, ConfigMapping group, ConfigMapping rule)
    {
        var name = GetText(rule["alert"]) ?? "";
        var expression = (GetText(rule["expr"]) ?? "").Trim();
        var facts = ExpressionAnalysis.Analyze(expression);
        var labels = MergeStringMaps(group["labels"], rule["labels"]);
        var evaluation = ParseEvaluationSettings(group, rule);
        var fields = FlattenRuleFields(group, rule);
        var normalizedExpression = ExpressionTokens.Normalize(expression);
        var definition = JsonSerializer.Serialize(fields.SetItem("expr", normalizedExpression).SetItem("alert", name));
        return new(name, file.Resource, expression, definition, PredictLabels(facts, labels).With("alertname", name))
        {
            ResourceName = file.Name,
            ReadsNoSeries = facts?.Selectors.IsEmpty == true,
            Evaluation = evaluation,
            LabelTemplates = labels,
            Fields = fields,
            NormalizedExpression = normalizedExpression,
            Reads = recording => facts is null || facts.MayRead(recording),
        };
    }

    private RuleEvaluation ParseEvaluationSettings(ConfigMapping group, ConfigMapping rule)
    {
        var groupInterval = GetDuration(group["interval"]);
        var interval = groupInterval > TimeSpan.Zero ? groupInterval.Value : settings.Interval;
        var queryOffset = GetDuration(group["query_offset"]) ?? settings.QueryOffset;
        var pendingTime = GetDuration(rule["for"]) ?? TimeSpan.Zero;
        var keepFiringTime = GetDuration(rule["keep_firing_for"]) ?? TimeSpan.Zero;
        var alertLimit = int.TryParse(GetText(group["limit"]), out var specifiedLimit) ? specifiedLimit : 0;
        return new(interval, queryOffset, pendingTime, keepFiringTime, alertLimit);
    }

    /// <summary>Includes the fields that the replay ignores, such as Mimir's <c>source_tenants</c>, because they affect the rule.</summary>
    private static ImmutableSortedDictionary<string, string> FlattenRuleFields(ConfigMapping group, ConfigMapping rule)
    {
        var valuesByField = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach (var (name, setting) in group.Where(field => field.Key is not ("name" or "rules" or "labels")))
        {
            if (FormatSetting(name, setting) is { } formattedSetting)
            {
                valuesByField[$"group.{name}"] = formattedSetting;
            }
        }

        foreach (var (name, setting) in rule.Where(field => field.Key is not ("alert" or "record" or "expr" or "labels" or "annotations")))
        {
            if (FormatSetting(name, setting) is { } formattedSetting)
            {
                valuesByField[name] = formattedSetting;
            }
        }

        foreach (var (name, labelValue) in MergeStringMaps(group["labels"], rule["labels"]))
        {
            valuesByField[$"labels.{name}"] = labelValue;
        }

        foreach (var (name, annotationValue) in MergeStringMaps(rule["annotations"]))
        {
            valuesByField[$"annotations.{name}"] = annotationValue;
        }

        return valuesByField.ToImmutable();
    }

    /// <summary>Returns null for a default value. A <c>query_offset</c> of 0 is kept, because it overrides the server's setting.</summary>
    private static string? FormatSetting(string name, ConfigNode value)
    {
        if (GetDuration(value) is { } duration)
        {
            var isDefault = duration == TimeSpan.Zero && name != "query_offset";
            return isDefault ? null : Duration.Format(duration);
        }

        return value switch
        {
            ConfigSequence items => $"[{string.Join(", ", items.Select(item => FormatSetting(name, item)))}]",
            ConfigMapping mapping => ConfigWriter.Write(mapping),
            _ => GetText(value),
        };
    }

    /// <summary>A recording rule does not expand templates in its labels.</summary>
    private static ImmutableDictionary<string, string> ListFixedLabels(AlertRule rule) =>
        rule.Labels.KnownValues.SetItems(rule.LabelTemplates);

    private AlertLabels PredictLabels(ExpressionFacts? facts, SortedDictionary<string, string> ruleLabels)
    {
        // A series label overrides an external label. The prediction assumes that a series has one only if the expression names it.
        var unmentionedExternalLabels = settings.ExternalLabels.Keys.Except(facts?.NamedLabels ?? []);
        var seriesLabels = facts?.Labels ?? AlertLabels.Any;
        var labels = seriesLabels.Without([.. unmentionedExternalLabels]);
        foreach (var (name, value) in ruleLabels)
        {
            labels = LabelTemplate.IsTemplate(value) ? labels.WithUnknown(name) : labels.With(name, value);
        }

        return labels;
    }

    /// <summary>A later mapping takes precedence.</summary>
    private static SortedDictionary<string, string> MergeStringMaps(params ConfigNode?[] mappings)
    {
        var valuesByName = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in mappings.OfType<ConfigMapping>().SelectMany(mapping => mapping))
        {
            valuesByName[name] = GetText(value) ?? "";
        }

        return valuesByName;
    }
}
