using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>
/// Finds AlertmanagerConfig errors that schema validation cannot detect, and reports them with their source location. These errors would
/// make prometheus-operator skip the resource, or make Alertmanager reject the entire configuration. Any remaining errors are left to
/// amtool.
/// </summary>
internal sealed class AlertmanagerConfigValidator(FindingList findings)
{
    /// <summary>The <c>groupBy</c> value that means all labels. It cannot be combined with other labels.</summary>
    private const string AllLabels = "...";

    public void Check(YamlMapping spec)
    {
        var receiverNames = CollectNamesAndReportDuplicates(spec["receivers"], "spec.receivers");
        var intervalNames = CollectNamesAndReportDuplicates(spec["muteTimeIntervals"], "spec.muteTimeIntervals")
            .Concat(CollectNamesAndReportDuplicates(spec["timeIntervals"], "spec.timeIntervals"))
            .ToHashSet(StringComparer.Ordinal);
        foreach (var (index, receiver) in GetItems(spec["receivers"]).Index())
        {
            CheckWebhooks(receiver, $"spec.receivers[{index}]");
            CheckPagerDutyKeys(receiver, $"spec.receivers[{index}]");
            CheckMailServers(receiver, $"spec.receivers[{index}]");
        }

        foreach (var (index, rule) in GetItems(spec["inhibitRules"]).Index())
        {
            CheckMatchers(rule, "sourceMatch", $"spec.inhibitRules[{index}]");
            CheckMatchers(rule, "targetMatch", $"spec.inhibitRules[{index}]");
        }

        if (spec["route"] is YamlMapping route)
        {
            if (route["receiver"] is not YamlScalar { Text.Length: > 0 })
            {
                AddError(route, "spec.route.receiver", "missing required field. Specify the name of a receiver from spec.receivers");
            }

            CheckRoute(route, "spec.route", receiverNames, intervalNames);
        }
    }

    private void CheckRoute(YamlMapping route, string path, HashSet<string> receiverNames, HashSet<string> intervalNames)
    {
        if (route["receiver"] is YamlScalar { Text: { Length: > 0 } name } node && !receiverNames.Contains(name))
        {
            AddError(
                node,
                $"{path}.receiver",
                $"unknown receiver {DisplayText.Quote(name)}. {DescribeChoices(receiverNames, "receivers")}"
            );
        }

        CheckIntervalNames(route, path, intervalNames);
        CheckGroupBy(route, path);
        CheckDurations(route, path);
        CheckMatchers(route, "matchers", path);
        foreach (var (index, child) in GetItems(route["routes"]).Index())
        {
            CheckRoute(child, $"{path}.routes[{index}]", receiverNames, intervalNames);
        }
    }

    private void CheckIntervalNames(YamlMapping route, string path, HashSet<string> intervalNames)
    {
        string[] intervalFields = ["muteTimeIntervals", "activeTimeIntervals"];
        foreach (var field in intervalFields)
        {
            var references = (route[field] as YamlSequence)?.Items ?? [];
            foreach (var (index, reference) in references.Index())
            {
                if (reference is YamlScalar { Text: var intervalName } && !intervalNames.Contains(intervalName))
                {
                    AddError(
                        reference,
                        $"{path}.{field}[{index}]",
                        $"unknown time interval {DisplayText.Quote(intervalName)}. {DescribeChoices(intervalNames, "time intervals")}"
                    );
                }
            }
        }
    }

    private void CheckGroupBy(YamlMapping route, string path)
    {
        var labels = (route["groupBy"] as YamlSequence)?.Items ?? [];
        if (labels.Count > 1 && labels.Any(label => label is YamlScalar { Text: AllLabels }))
        {
            AddError(route["groupBy"]!, $"{path}.groupBy", $"\"{AllLabels}\" means all labels and cannot be combined with other labels");
        }

        var seenLabels = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (index, label) in labels.Index())
        {
            if (label is YamlScalar { Text: var labelName } && !seenLabels.Add(labelName))
            {
                AddError(label, $"{path}.groupBy[{index}]", $"duplicate label {DisplayText.Quote(labelName)}. Remove the duplicate");
            }
        }
    }

    private void CheckDurations(YamlMapping route, string path)
    {
        foreach (var field in (string[])["groupInterval", "repeatInterval"])
        {
            if (route[field] is YamlScalar intervalNode && IsZeroDuration(intervalNode.Text))
            {
                AddError(intervalNode, $"{path}.{field}", "must be greater than zero. Specify a longer interval or remove the field");
            }
        }
    }

    private void CheckWebhooks(YamlMapping receiver, string path)
    {
        foreach (var (index, webhook) in GetItems(receiver["webhookConfigs"]).Index())
        {
            if (webhook["url"] is null && webhook["urlSecret"] is null)
            {
                AddError(webhook, $"{path}.webhookConfigs[{index}].url", "missing URL. Set either url or urlSecret: {name: …, key: …}");
            }
            else if (webhook["url"] is YamlScalar { Text: var url } node && LacksScheme(url))
            {
                AddError(node, $"{path}.webhookConfigs[{index}].url", $"{DisplayText.Quote(url)} must start with http:// or https://");
            }
        }
    }

    private void CheckPagerDutyKeys(YamlMapping receiver, string path)
    {
        foreach (var (index, pagerDutyConfig) in GetItems(receiver["pagerdutyConfigs"]).Index())
        {
            if (pagerDutyConfig["routingKey"] is null && pagerDutyConfig["serviceKey"] is null)
            {
                AddError(
                    pagerDutyConfig,
                    $"{path}.pagerdutyConfigs[{index}].routingKey",
                    "missing PagerDuty key. Set routingKey or serviceKey to {name: …, key: …}"
                );
            }
        }
    }

    private void CheckMailServers(YamlMapping receiver, string path)
    {
        foreach (var (index, emailConfig) in GetItems(receiver["emailConfigs"]).Index())
        {
            if (emailConfig["smarthost"] is YamlScalar { Text: var host } node && LacksPort(host))
            {
                AddError(
                    node,
                    $"{path}.emailConfigs[{index}].smarthost",
                    $"missing port in {DisplayText.Quote(host)}. Add the SMTP server's port, for example {host}:587"
                );
            }
        }
    }

    private void CheckMatchers(YamlMapping parent, string field, string path)
    {
        foreach (var (index, matcher) in GetItems(parent[field]).Index())
        {
            var isRegex = matcher["matchType"] is YamlScalar { Text: "=~" or "!~" } || matcher["regex"] is YamlScalar { Text: "true" };
            if (isRegex && matcher["value"] is YamlScalar { Text: var regex } node && RegexSyntax.HasUnbalancedBrackets(regex))
            {
                AddError(
                    node,
                    $"{path}.{field}[{index}].value",
                    $"invalid regular expression {DisplayText.Quote(regex)}: unbalanced parentheses or brackets"
                );
            }
        }
    }

    private static bool IsZeroDuration(string duration)
    {
        var hasOnlyZerosAndUnits = duration.All(letter => letter is '0' || char.IsAsciiLetter(letter));
        return duration.StartsWith('0') && hasOnlyZerosAndUnits;
    }

    private static bool LacksScheme(string url) => !url.Contains("://", StringComparison.Ordinal) && !IsTemplate(url);

    private static bool LacksPort(string host) => host.Length > 0 && !host.Contains(':', StringComparison.Ordinal) && !IsTemplate(host);

    private static bool IsTemplate(string text) => text.Contains("{{", StringComparison.Ordinal);

    private HashSet<string> CollectNamesAndReportDuplicates(YamlNode? list, string path)
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (index, item) in GetItems(list).Index())
        {
            if (item["name"] is YamlScalar { Text: var name } node && !names.Add(name))
            {
                AddError(node, $"{path}[{index}].name", $"duplicate name {DisplayText.Quote(name)}. Each entry must have a unique name");
            }
        }

        return names;
    }

    private static IEnumerable<YamlMapping> GetItems(YamlNode? list) => (list as YamlSequence)?.Items.OfType<YamlMapping>() ?? [];

    private static string DescribeChoices(HashSet<string> names, string noun)
    {
        if (names.Count == 0)
        {
            return $"This manifest defines no {noun}";
        }

        var quotedNames = names.Order(StringComparer.Ordinal).Select(DisplayText.Quote);
        return $"Use one of the {noun} in this manifest: {string.Join(", ", quotedNames)}";
    }

    private void AddError(YamlNode node, string path, string message) =>
        findings.AddError(node.Location, path, message, AlertmanagerValidationRules.RefusedByAlertmanager);
}
