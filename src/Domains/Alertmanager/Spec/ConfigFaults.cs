using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>
/// Finds AlertmanagerConfig errors that schema validation cannot detect, and reports them with their source location. These errors would
/// make prometheus-operator skip the resource, or make Alertmanager reject the entire configuration. Any remaining errors are left to
/// amtool.
/// </summary>
internal sealed class ConfigFaults(FindingList findings)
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
                Error(route, "spec.route.receiver", "missing; name one of spec.receivers");
            }

            FindRoute(route, "spec.route", receivers, intervals);
        }
    }

    private void FindRoute(YamlMapping route, string path, HashSet<string> receivers, HashSet<string> intervals)
    {
        if (route["receiver"] is YamlScalar { Text: { Length: > 0 } name } at && !receivers.Contains(name))
        {
            Error(at, $"{path}.receiver", $"{Shown.Quoted(name)} is no receiver of this document; {OneOf(receivers, "receivers")}");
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
                        $"{Shown.Quoted(interval)} is no time interval of this document; {OneOf(intervals, "time intervals")}"
                    );
                }
            }
        }

        if (
            route["groupBy"] is YamlSequence { Items: { Count: > 1 } labels }
            && labels.Any(label => label is YamlScalar { Text: AllLabels })
        )
        {
            Error(route["groupBy"]!, $"{path}.groupBy", $"\"{AllLabels}\" stands for all labels; give it alone, or remove it");
        }

        var grouped = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (index, label) in ((route["groupBy"] as YamlSequence)?.Items ?? []).Index())
        {
            if (label is YamlScalar { Text: var grouping } && !grouped.Add(grouping))
            {
                Error(label, $"{path}.groupBy[{index}]", $"{Shown.Quoted(grouping)} is there already; remove it");
            }
        }

        foreach (var field in (string[])["groupInterval", "repeatInterval"])
        {
            if (
                route[field] is YamlScalar { Text: ['0', ..] interval } zero
                && interval.All(letter => letter is '0' || char.IsAsciiLetter(letter))
            )
            {
                Error(zero, $"{path}.{field}", "is zero; give a longer one, or remove it");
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
                Error(webhook, $"{path}.webhookConfigs[{index}].url", "missing; give url, or urlSecret: {name: …, key: …}");
            }
            else if (
                webhook["url"] is YamlScalar { Text: var url } at
                && !url.Contains("://", StringComparison.Ordinal)
                && !IsTemplate(url)
            )
            {
                Error(at, $"{path}.webhookConfigs[{index}].url", $"{Shown.Quoted(url)} has no scheme; begin it with http:// or https://");
            }
        }
    }

    private void FindKeys(YamlMapping receiver, string path)
    {
        foreach (var (index, pager) in Items(receiver["pagerdutyConfigs"]).Index())
        {
            if (pager["routingKey"] is null && pager["serviceKey"] is null)
            {
                Error(pager, $"{path}.pagerdutyConfigs[{index}].routingKey", "missing; give routingKey or serviceKey: {name: …, key: …}");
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
                    $"{Shown.Quoted(host)} has no port; give {host}:587, or the port that it has"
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
                    $"{Shown.Quoted(regex)} is no regular expression: its parentheses or brackets do not match"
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
                Error(at, $"{path}[{index}].name", $"{Shown.Quoted(name)} is there already; each needs a name of its own");
            }
        }

        return names;
    }

    private static IEnumerable<YamlMapping> Items(YamlNode? list) => (list as YamlSequence)?.Items.OfType<YamlMapping>() ?? [];

    private static string OneOf(HashSet<string> names, string what) =>
        names.Count == 0
            ? $"it has no {what}"
            : $"name one of {string.Join(", ", names.Order(StringComparer.Ordinal).Select(Shown.Quoted))}";

    private void Error(YamlNode at, string path, string message) =>
        findings.Error(at.Location, path, message, AlertmanagerRules.RefusedByAlertmanager);
}
