using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>
/// Detects structural errors that make Prometheus reject a rule file (see model/rulefmt in Prometheus). promtool checks the expressions and
/// templates.
/// </summary>
internal sealed class PrometheusRuleValidator(FindingList findings)
{
    private static readonly string[] AlertOnlyFields = ["annotations", "for", "keep_firing_for"];

    private const string ReservedLabels = "gitops_operator_";

    public void Check(YamlMapping spec)
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (index, ruleGroup) in ListMappings(spec, "groups"))
        {
            var path = $"spec.groups[{index}]";
            if (ruleGroup["name"] is YamlScalar name && !names.Add(name.Text))
            {
                AddError(name, $"{path}.name", $"duplicate group name {DisplayText.Quote(name.Text)}. Each group must have a unique name");
            }

            foreach (var (ruleIndex, rule) in ListMappings(ruleGroup, "rules"))
            {
                CheckRule(rule, $"{path}.rules[{ruleIndex}]");
            }
        }
    }

    private void CheckRule(YamlMapping rule, string path)
    {
        var labels = (rule["labels"] as YamlMapping)?.Entries ?? [];
        foreach (var (key, _) in labels.Where(label => label.Key.Text.StartsWith(ReservedLabels, StringComparison.Ordinal)))
        {
            AddError(
                key,
                $"{path}.labels.{key.Text}",
                "this label name is reserved, because the operator uses it to track loaded rules. Remove or rename the label"
            );
        }

        switch (Record: rule["record"], Alert: rule["alert"])
        {
            case (Record: null, Alert: null):
                AddError(rule, $"{path}.alert", "missing rule name. Set alert for an alerting rule, or record for a recording rule");
                break;
            case (Record: { } record, Alert: not null):
                AddError(record, $"{path}.record", "a rule cannot set both record and alert. Split it into two rules");
                break;
            case (Record: not null, Alert: null):
                foreach (var field in AlertOnlyFields.Where(field => rule[field] is not (null or YamlMapping { Entries.Count: 0 })))
                {
                    AddError(rule[field]!, $"{path}.{field}", "this field is not allowed in a recording rule. Remove the field");
                }

                break;
        }
    }

    private static IEnumerable<(int Index, YamlMapping Item)> ListMappings(YamlMapping parent, string field) =>
        ((parent[field] as YamlSequence)?.Items ?? [])
            .Index()
            .Where(item => item.Item is YamlMapping)
            .Select(item => (item.Index, (YamlMapping)item.Item));

    private void AddError(YamlNode node, string path, string message) =>
        findings.AddError(node.Location, path, message, PrometheusValidationRules.RefusedByPrometheus);
}
