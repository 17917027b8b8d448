using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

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

    public void Find(YamlMapping spec)
    {
        var receivers = Names(spec["receivers"], "spec.receivers");
        var intervals = Names(spec["muteTimeIntervals"], "spec.muteTimeIntervals")
            .Concat(Names(spec["timeIntervals"], "spec.timeIntervals"))
            .ToHashSet(StringComparer.Ordinal);
        foreach (var (index, receiver) in Items(spec["receivers"]).Index())
        {
            FindWebhooks(receiver, $"spec.receivers[{index}]");
            FindKeys(receiver, $"spec.receivers[{index}]");
            FindMailServers(receiver, $"spec.receivers[{index}]");
        }

        foreach (var (index, rule) in Items(spec["inhibitRules"]).Index())
        {
            FindMatchers(rule, "sourceMatch", $"spec.inhibitRules[{index}]");
            FindMatchers(rule, "targetMatch", $"spec.inhibitRules[{index}]");
        }

        if (spec["route"] is YamlMapping route)
        {
            if (route["receiver"] is not YamlScalar { Text.Length: > 0 })
            {
                Error(route, "spec.route.receiver", "missing required field. Specify the name of a receiver from spec.receivers");
            }

            FindRoute(route, "spec.route", receivers, intervals);
        }
    }

    private void FindRoute(YamlMapping route, string path, HashSet<string> receivers, HashSet<string> intervals)
    {
        if (route["receiver"] is YamlScalar { Text: { Length: > 0 } name } at && !receivers.Contains(name))
        {
            Error(at, $"{path}.receiver", $"unknown receiver {DisplayText.Quoted(name)}. {OneOf(receivers, "receivers")}");
        }

        foreach (var field in (string[])["muteTimeIntervals", "activeTimeIntervals"])
        {
            foreach (var (index, item) in ((route[field] as YamlSequence)?.Items ?? []).Index())
            {
                if (item is YamlScalar { Text: var interval } && !intervals.Contains(interval))
                {
                    Error(
                        item,
                        $"{path}.{field}[{index}]",
                        $"unknown time interval {DisplayText.Quoted(interval)}. {OneOf(intervals, "time intervals")}"
                    );
                }
            }
        }

        if (
            route["groupBy"] is YamlSequence { Items: { Count: > 1 } labels }
            && labels.Any(label => label is YamlScalar { Text: AllLabels })
        )
        {
            Error(route["groupBy"]!, $"{path}.groupBy", $"\"{AllLabels}\" means all labels and cannot be combined with other labels");
        }

        var grouped = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (index, label) in ((route["groupBy"] as YamlSequence)?.Items ?? []).Index())
        {
            if (label is YamlScalar { Text: var grouping } && !grouped.Add(grouping))
            {
                Error(label, $"{path}.groupBy[{index}]", $"duplicate label {DisplayText.Quoted(grouping)}. Remove the duplicate");
            }
        }

        foreach (var field in (string[])["groupInterval", "repeatInterval"])
        {
            if (
                route[field] is YamlScalar { Text: ['0', ..] interval } zero
                && interval.All(letter => letter is '0' || char.IsAsciiLetter(letter))
            )
            {
                Error(zero, $"{path}.{field}", "must be greater than zero. Specify a longer interval or remove the field");
            }
        }

        FindMatchers(route, "matchers", path);
        foreach (var (index, child) in Items(route["routes"]).Index())
        {
            FindRoute(child, $"{path}.routes[{index}]", receivers, intervals);
        }
    }

    private void FindWebhooks(YamlMapping receiver, string path)
    {
        foreach (var (index, webhook) in Items(receiver["webhookConfigs"]).Index())
        {
            if (webhook["url"] is null && webhook["urlSecret"] is null)
            {
                Error(webhook, $"{path}.webhookConfigs[{index}].url", "missing URL. Set either url or urlSecret: {name: …, key: …}");
            }
            else if (
                webhook["url"] is YamlScalar { Text: var url } at
                && !url.Contains("://", StringComparison.Ordinal)
                && !IsTemplate(url)
            )
            {
                Error(at, $"{path}.webhookConfigs[{index}].url", $"{DisplayText.Quoted(url)} must start with http:// or https://");
            }
        }
    }

    private void FindKeys(YamlMapping receiver, string path)
    {
        foreach (var (index, pager) in Items(receiver["pagerdutyConfigs"]).Index())
        {
            if (pager["routingKey"] is null && pager["serviceKey"] is null)
            {
                Error(
                    pager,
                    $"{path}.pagerdutyConfigs[{index}].routingKey",
                    "missing PagerDuty key. Set routingKey or serviceKey to {name: …, key: …}"
                );
            }
        }
    }

    private void FindMailServers(YamlMapping receiver, string path)
    {
        foreach (var (index, mail) in Items(receiver["emailConfigs"]).Index())
        {
            if (
                mail["smarthost"] is YamlScalar { Text: { Length: > 0 } host } at
                && !host.Contains(':', StringComparison.Ordinal)
                && !IsTemplate(host)
            )
            {
                Error(
                    at,
                    $"{path}.emailConfigs[{index}].smarthost",
                    $"missing port in {DisplayText.Quoted(host)}. Add the SMTP server's port, for example {host}:587"
                );
            }
        }
    }

    private void FindMatchers(YamlMapping holder, string field, string path)
    {
        foreach (var (index, matcher) in Items(holder[field]).Index())
        {
            if (
                (matcher["matchType"] is YamlScalar { Text: "=~" or "!~" } || matcher["regex"] is YamlScalar { Text: "true" })
                && matcher["value"] is YamlScalar { Text: var regex } at
                && UnclosedGroup.In(regex)
            )
            {
                Error(
                    at,
                    $"{path}.{field}[{index}].value",
                    $"invalid regular expression {DisplayText.Quoted(regex)}: unbalanced parentheses or brackets"
                );
            }
        }
    }

    private static bool IsTemplate(string text) => text.Contains("{{", StringComparison.Ordinal);

    /// <summary>Returns the names of a list's entries and reports an error for each duplicate.</summary>
    private HashSet<string> Names(YamlNode? list, string path)
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (index, item) in Items(list).Index())
        {
            if (item["name"] is YamlScalar { Text: var name } at && !names.Add(name))
            {
                Error(at, $"{path}[{index}].name", $"duplicate name {DisplayText.Quoted(name)}. Each entry must have a unique name");
            }
        }

        return names;
    }

    private static IEnumerable<YamlMapping> Items(YamlNode? list) => (list as YamlSequence)?.Items.OfType<YamlMapping>() ?? [];

    private static string OneOf(HashSet<string> names, string what) =>
        names.Count == 0
            ? $"This manifest defines no {what}"
            : $"Use one of the {what} in this manifest: "
                + $"{string.Join(", ", names.Order(StringComparer.Ordinal).Select(DisplayText.Quoted))}";

    private void Error(YamlNode at, string path, string message) =>
        findings.Error(at.Location, path, message, AlertmanagerRules.RefusedByAlertmanager);
}
