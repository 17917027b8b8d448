using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Prometheus.Preview;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Cli;

/// <summary>Reads a rule file in the format of Prometheus, and finds the mistakes that would falsify a replay.</summary>
internal sealed partial class PlainRuleFile(FindingList findings)
{
    private static readonly string[] GroupFields = ["name", "rules", "interval", "query_offset", "limit", "labels"];
    private static readonly string[] RuleFields = ["alert", "record", "expr", "for", "keep_firing_for", "labels", "annotations"];

    /// <summary>The group fields of Thanos and Mimir, which promtool rejects.</summary>
    private static readonly string[] ForeignFields =
    [
        "partial_response_strategy",
        "source_tenants",
        "evaluation_delay",
        "align_evaluation_time_on_interval",
    ];

    public static bool IsRuleFile(string text) => GroupsRegex().IsMatch(text) && MayContainRules(text);

    public static bool MayContainRules(string text) => RuleRegex().IsMatch(text);

    /// <returns>Null if the file has errors.</returns>
    public static RuleFileText? Read(string path, string text, List<Finding> errors)
    {
        var document = YamlDocument.ReadConfiguration(path, text, new() { NodesPerDocument = 400_000 });
        var root = document.Root as YamlMapping ?? new(new(path, 1, 1));
        if (!document.Findings.HasErrors)
        {
            new PlainRuleFile(document.Findings).Check(root, GroupsRegex().Count(text));
        }

        if (document.Findings.HasErrors)
        {
            errors.AddRange(
                document
                    .Findings.ListFindings(null, limit: 20)
                    .Select(finding => finding with { Field = finding.Field.Replace("spec.groups", "groups", StringComparison.Ordinal) })
            );
            return null;
        }

        var groups = ConfigReader
            .ListItems(ConfigParser.Parse(text), "groups")
            .Select(group => ForeignFields.Aggregate(group, (rest, field) => rest.Without(field)));
        return new(null, ConfigWriter.Write(new() { { "groups", new ConfigSequence(groups) } }), RuleLocations.Read(root));
    }

    private void Check(YamlMapping root, int documentCount)
    {
        if (documentCount > 1)
        {
            AddError(root, "groups", "Prometheus reads only the first YAML document. Split the file");
        }

        new PrometheusRuleValidator(findings).Check(root);
        foreach (var (groupPath, group) in CheckList(root, "groups", "groups"))
        {
            CheckFields(group, groupPath, [.. GroupFields, .. ForeignFields], required: "name");
            CheckList(group, "rules", $"{groupPath}.rules")
                .ForEach(rule => CheckFields(rule.Item, rule.Path, RuleFields, required: "expr"));
        }
    }

    private List<(string Path, YamlMapping Item)> CheckList(YamlMapping parent, string key, string path)
    {
        if (parent[key] is YamlSequence list && list.Items.TrueForAll(item => item is YamlMapping))
        {
            return [.. list.Items.Select((item, index) => ($"{path}[{index}]", (YamlMapping)item))];
        }

        if (parent[key] is { } value and not YamlScalar { Type: ScalarType.Null })
        {
            AddError(value, path, "expected a list of mappings. Check the indentation and the dashes");
        }

        return [];
    }

    private void CheckFields(YamlMapping mapping, string path, string[] names, string required)
    {
        if (mapping[required] is not YamlScalar { Text.Length: > 0 })
        {
            AddError(mapping, $"{path}.{required}", "missing value. Set this field to a string");
        }

        foreach (var (key, value) in mapping.Entries)
        {
            var isDuration =
                key.Text is "interval" or "query_offset" or "for" or "keep_firing_for" && value is not YamlScalar { Type: ScalarType.Null };
            if (!names.Contains(key.Text))
            {
                AddError(key, $"{path}.{key.Text}", $"unknown field. Use one of: {string.Join(", ", names.Except(ForeignFields))}");
            }
            else if (isDuration && !PrometheusDuration.TryParse((value as YamlScalar)?.Text, out _))
            {
                AddError(value, $"{path}.{key.Text}", "invalid duration. Use a value such as 30s or 5m");
            }
        }
    }

    private void AddError(YamlNode node, string path, string message) =>
        findings.AddError(node.Location, path, message, PrometheusValidationRules.RefusedByPrometheus);

    [GeneratedRegex("""(?:^|\A\s*\{\s*|\A\s+)["']?groups["']? *:""", RegexOptions.Multiline)]
    private static partial Regex GroupsRegex();

    [GeneratedRegex("""\b(?:alert|record)["']? *: *\S""")]
    private static partial Regex RuleRegex();
}
