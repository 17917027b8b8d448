namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>
/// Warns about receivers, time intervals and routes that can never affect an alert. The validator reads both the spec of an
/// AlertmanagerConfig and Alertmanager's native format.
/// </summary>
internal sealed class RoutingValidator(FindingList findings)
{
    /// <summary>The maximum number of earlier siblings that a route is compared with. The limit avoids quadratic time.</summary>
    private const int MaxComparedSiblings = 200;

    private static readonly string[] IntervalLists = ["muteTimeIntervals", "timeIntervals", "mute_time_intervals", "time_intervals"];

    private readonly HashSet<string> _usedReceivers = new(StringComparer.Ordinal);
    private readonly HashSet<string> _usedIntervals = new(StringComparer.Ordinal);

    public void Check(YamlMapping configuration, string path)
    {
        if (configuration["route"] is YamlMapping route)
        {
            CheckRouteAndRecordUsage(route, FindingList.JoinPath(path, "route"), inheritedLabels: []);
        }

        // A receiver without integrations, such as "null", discards alerts. Nobody expects a notification from such a receiver.
        var notifyingReceivers = GetItems(configuration, "receivers", path).Where(receiver => HasIntegrations(receiver.Mapping));
        foreach (var (definitionPath, receiver) in notifyingReceivers)
        {
            WarnIfUnused(receiver, definitionPath, _usedReceivers, name =>
                $"no route uses receiver {name}, so it gets no alerts. Add a route with receiver: {name}, or remove the receiver"
            );
        }

        foreach (var (definitionPath, interval) in IntervalLists.SelectMany(list => GetItems(configuration, list, path)))
        {
            WarnIfUnused(interval, definitionPath, _usedIntervals, name =>
                $"no route uses time interval {name}, so it mutes nothing. Add it to the mute or active time intervals of a route, "
                + "or remove the time interval"
            );
        }
    }

    private void WarnIfUnused(YamlMapping definition, string path, HashSet<string> usedNames, Func<string, string> formatWarning)
    {
        if (definition["name"] is YamlScalar name && !usedNames.Contains(name.Text))
        {
            findings.Warn(name.Location, $"{path}.name", formatWarning(DisplayText.Quote(name.Text)), AlertmanagerValidationRules.Unused);
        }
    }

    /// <param name="inheritedLabels">The label values that the route's ancestors require.</param>
    private void CheckRouteAndRecordUsage(YamlMapping route, string path, Dictionary<string, string> inheritedLabels)
    {
        if (route["receiver"] is YamlScalar receiver)
        {
            _usedReceivers.Add(receiver.Text);
        }

        CheckIntervalsAndRecordUsage(route, path);
        var requiredLabels = new Dictionary<string, string>(inheritedLabels);
        foreach (var matcher in ParsedMatcher.ReadAll(route).Where(matcher => matcher.RequiresValue))
        {
            if (!requiredLabels.TryGetValue(matcher.Label, out var requiredValue))
            {
                requiredLabels.Add(matcher.Label, matcher.Value);
            }
            else if (requiredValue != matcher.Value)
            {
                WarnUnreachable(
                    route,
                    path,
                    $"label {DisplayText.Quote(matcher.Label)} would have to be both "
                        + $"{DisplayText.Quote(requiredValue)} and "
                        + $"{DisplayText.Quote(matcher.Value)}. An alert must satisfy all matchers of a route and of its parents. "
                        + "Remove one of the matchers, or use one =~ matcher that accepts both values"
                );
            }
        }

        CheckChildRoutes(route, path, requiredLabels);
    }

    private void CheckChildRoutes(YamlMapping route, string path, Dictionary<string, string> requiredLabels)
    {
        // Alertmanager stops at the first matching sibling without "continue", even if a time interval mutes that sibling.
        var terminalRoutes = new List<TerminalRoute>();
        foreach (var (childPath, child) in GetItems(route, "routes", path))
        {
            var matchers = ParsedMatcher.ReadAll(child);
            var shadowingRoute = terminalRoutes.Find(sibling => sibling.Matchers.IsSubsetOf(matchers));
            if (shadowingRoute is not null)
            {
                var advice = shadowingRoute.Matchers.Count < matchers.Count ? "Move this route before that route, or set" : "Set";
                WarnUnreachable(
                    child,
                    childPath,
                    $"{shadowingRoute.Path} matches all of its alerts first. {advice} continue: true on that route"
                );
            }

            if (!HasContinue(child) && terminalRoutes.Count < MaxComparedSiblings)
            {
                terminalRoutes.Add(new(childPath, matchers));
            }

            CheckRouteAndRecordUsage(child, childPath, requiredLabels);
        }
    }

    private void CheckIntervalsAndRecordUsage(YamlMapping route, string path)
    {
        var muteIntervals = ReadNames(route["muteTimeIntervals"] ?? route["mute_time_intervals"]);
        var activeIntervals = ReadNames(route["activeTimeIntervals"] ?? route["active_time_intervals"]);
        _usedIntervals.UnionWith(muteIntervals.Concat(activeIntervals));
        if (activeIntervals.Count > 0 && activeIntervals.IsSubsetOf(muteIntervals))
        {
            findings.Warn(
                route.Location,
                path,
                "this route never sends notifications, because each of its active time intervals is also a mute time interval. "
                    + "Remove the time intervals from one of the two lists",
                ServerValidationRules.ConflictingSettings
            );
        }
    }

    private static HashSet<string> ReadNames(YamlNode? list) =>
        [.. ((list as YamlSequence)?.Items ?? []).OfType<YamlScalar>().Select(name => name.Text)];

    private void WarnUnreachable(YamlMapping route, string path, string cause) =>
        findings.Warn(route.Location, path, $"this route never matches, because {cause}", AlertmanagerValidationRules.UnreachableRoute);

    /// <summary>Alertmanager accepts several spellings of true, such as <c>yes</c>, so only a definite false counts as false.</summary>
    private static bool HasContinue(YamlMapping route) =>
        route["continue"] is YamlScalar { Type: not ScalarType.Null } value
        && !value.Text.Equals("false", StringComparison.OrdinalIgnoreCase);

    private static bool HasIntegrations(YamlMapping receiver) =>
        receiver.Entries.Exists(entry => entry.Value is YamlSequence { Items.Count: > 0 });

    private static IEnumerable<ListItem> GetItems(YamlMapping parent, string listField, string parentPath)
    {
        var nodes = (parent[listField] as YamlSequence)?.Items ?? [];
        foreach (var (index, node) in nodes.Index())
        {
            if (node is YamlMapping mapping)
            {
                yield return new($"{FindingList.JoinPath(parentPath, listField)}[{index}]", mapping);
            }
        }
    }

    private sealed record ListItem(string Path, YamlMapping Mapping);

    private sealed record TerminalRoute(string Path, HashSet<ParsedMatcher> Matchers);
}
