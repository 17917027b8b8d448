using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Prometheus.Spec.Validation;

/// <summary>
/// Detects structural errors that make Prometheus reject a rule file (see model/rulefmt in Prometheus). promtool checks the expressions and
/// templates.
/// </summary>
internal sealed class PrometheusRuleValidator(FindingList findings)
{
    private static readonly string[] AlertOnlyFields = ["annotations", "for", "keep_firing_for"];

    private const string ReservedLabelPrefix = "gitops_operator_";

    public void Check(YamlMapping spec)
    {
        var seenGroupNames = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (groupIndex, ruleGroup) in ListMappings(spec, "groups"))
        {
            var path = $"spec.groups[{groupIndex}]";
            if (ruleGroup["name"] is YamlScalar name)
            {
                var isDuplicate = !seenGroupNames.Add(name.Text);
                if (isDuplicate)
                {
                    var message = $"duplicate group name {DisplayText.Quote(name.Text)}. Each group must have a unique name";
                    AddError(name, $"{path}.name", message);
                }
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
        var reservedLabels = labels.Where(label => label.Key.Text.StartsWith(ReservedLabelPrefix, StringComparison.Ordinal));
        foreach (var (labelName, _) in reservedLabels)
        {
            AddError(
                labelName,
                $"{path}.labels.{labelName.Text}",
                "this label name is reserved, because the operator uses it to track loaded rules. Remove or rename the label"
            );
        }

        var recordName = rule["record"];
        var alertName = rule["alert"];
        if (recordName is null && alertName is null)
        {
            AddError(rule, $"{path}.alert", "missing rule name. Set alert for an alerting rule, or record for a recording rule");
        }
        else if (recordName is not null && alertName is not null)
        {
            AddError(recordName, $"{path}.record", "a rule cannot set both record and alert. Split it into two rules");
        }
        else if (recordName is not null)
        {
            RejectAlertOnlyFields(rule, path);
        }
    }

    private void RejectAlertOnlyFields(YamlMapping recordingRule, string path)
    {
        foreach (var field in AlertOnlyFields)
        {
            var fieldValue = recordingRule[field];
            var isEmptyMapping = fieldValue is YamlMapping { Entries.Count: 0 };
            if (fieldValue is not null && !isEmptyMapping)
            {
                AddError(fieldValue, $"{path}.{field}", "this field is not allowed in a recording rule. Remove the field");
            }
        }
    }

    private static IEnumerable<(int Index, YamlMapping Mapping)> ListMappings(YamlMapping parent, string field)
    {
        var nodes = (parent[field] as YamlSequence)?.Items ?? [];
        foreach (var (index, node) in nodes.Index())
        {
            if (node is YamlMapping mapping)
            {
                yield return (index, mapping);
            }
        }
    }

    private void AddError(YamlNode node, string path, string message) =>
        findings.AddError(node.Location, path, message, PrometheusValidationRules.RefusedByPrometheus);
}
