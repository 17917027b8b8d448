namespace GitOpsOperator.Preview;

/// <summary>
/// Builds the sentences that all formats of a preview share. The text is not escaped. No sentence may depend on a count, because a
/// changing count must not cause an update of the pull request comment.
/// </summary>
public static class PreviewMessages
{
    public const string Unknown = "unknown";

    /// <summary>Lists the warnings as sentences with periods.</summary>
    public static IEnumerable<string> ListWarnings(AlertPreview preview, int maxNames)
    {
        var ruleWarnings = from rule in preview.Rules from warning in ListWarnings(rule, maxNames) select (rule.Alert, Warning: warning);
        var routeWarnings =
            from alert in preview.Rerouted
            where alert.After.IsUndelivered && !alert.Before.IsUndelivered
            select (alert.Alert, Warning: DescribeUndelivered(alert.Cluster, alert.After, maxNames));
        return ruleWarnings
            .Concat(routeWarnings)
            .Concat(preview.RecordingWarnings.Select(entry => (Alert: entry.Metric, entry.Warning)))
            .GroupBy(entry => entry.Warning, entry => entry.Alert)
            .Select(alerts => $"{JoinNames(alerts, maxNames)}: {alerts.Key}.");
    }

    public static IEnumerable<string> ListWarnings(RulePreview rule, int maxNames)
    {
        if (rule.After is not { } after)
        {
            return [];
        }

        return after.Route.LosesAlerts
            ? after.History.Warnings.Add(DescribeUndelivered(rule.Cluster, after.Route, maxNames))
            : after.History.Warnings;
    }

    public static IEnumerable<string> ListNotes(RulePreview rule)
    {
        var reasons = rule
            .Outcomes.Select(outcome => outcome.History.Failure)
            .OfType<ReplayFailure>()
            .Select(failure => $"firings are unknown, because {failure.Reason}");
        return reasons.Union(rule.Outcomes.SelectMany(outcome => outcome.History.Notes));
    }

    /// <summary>Describes the receivers, and the previous receivers if they differ.</summary>
    public static string DescribeReceivers(RulePreview rule, int maxNames) =>
        rule.ReceiverChange is var (before, after)
            ? $"{DescribeRoute(after, maxNames, before)} (before: {DescribeRoute(before, maxNames, after)})"
            : DescribeRoute(rule.Latest.Route, maxNames);

    /// <summary>Groups the alerts in which a field changes in the same way.</summary>
    internal static IEnumerable<(string Alerts, string Field, string Before, string After)> GroupChangedFields(
        IEnumerable<RulePreview> rules,
        int maxNames
    ) =>
        from rule in rules
        from change in rule.ChangedFields
        group rule.Alert by change.Abbreviate() into alerts
        select (JoinNames(alerts, maxNames), alerts.Key.Field, alerts.Key.Before, alerts.Key.After);

    /// <summary>Lists the notes as sentences with periods.</summary>
    public static IEnumerable<string> ListNotes(AlertPreview preview, int maxNames)
    {
        var ruleNotes =
            from rule in preview.Rules
            from note in ListNotes(rule)
            group rule.Alert by note into alerts
            select $"{JoinNames(alerts, maxNames)}: {alerts.Key}.";
        var routes = preview.Rules.SelectMany(rule => rule.Outcomes, (_, outcome) => outcome.Route).ToList();
        var generalNotes = routes.SelectMany(route => route.Caveats).Union(preview.Notes);
        if (routes.Exists(route => route.Receivers.Length + route.Conditional.Length > 0))
        {
            generalNotes = generalNotes.Append("routing ignores silences, inhibition, time intervals and grouping");
        }

        return generalNotes.Select(note => $"{char.ToUpperInvariant(note[0])}{note[1..]}.").Concat(ruleNotes);
    }

    /// <param name="other">A route to compare with. Receivers that only one route has come first, so a shortened list shows them.</param>
    public static string DescribeRoute(AlertRoute route, int maxNames, AlertRoute? other = null)
    {
        if (route.Receivers.IsEmpty && route.Conditional.IsEmpty)
        {
            return route.Caveats.IsEmpty ? "none" : Unknown;
        }

        var labels = FormatLabels(route.DependsOn, maxNames);
        string[] parts =
        [
            Describe(route.Receivers, other?.Receivers ?? []),
            route.Conditional.IsEmpty ? "" : $"depending on the series {labels}: {Describe(route.Conditional, other?.Conditional ?? [])}",
            route.Caveats.IsEmpty ? "" : "possibly others",
        ];
        return string.Join("; ", parts.Where(part => part.Length > 0));

        string Describe(ImmutableArray<AlertReceiver> receivers, ImmutableArray<AlertReceiver> common) =>
            JoinNames(
                receivers
                    .OrderBy(common.Contains)
                    .Select(receiver => receiver.HasIntegrations ? receiver.Name : $"{receiver.Name} (no integrations)"),
                maxNames
            );
    }

    /// <summary>Groups the alerts whose receivers change in the same way. Alerts that are no longer delivered come first.</summary>
    public static IEnumerable<(string Alerts, string Before, string After)> GroupRerouted(AlertPreview preview, int maxNames) =>
        preview
            .Rerouted.OrderByDescending(alert => alert.After.IsUndelivered)
            .GroupBy(
                alert => (Before: DescribeRoute(alert.Before, maxNames, alert.After), After: DescribeNewRoute(alert, maxNames)),
                alert => alert.Alert
            )
            .Select(alerts => (JoinNames(alerts, maxNames), alerts.Key.Before, alerts.Key.After));

    public static string FormatLabels(ImmutableArray<string> labels, int maxNames) =>
        $"{(labels.Length == 1 ? "label" : "labels")} {JoinNames(labels.Select(label => $"\"{label}\""), maxNames)}";

    private static string DescribeNewRoute(ReroutedAlert alert, int maxNames) =>
        alert.Before.HasSameReceivers(alert.After)
            ? $"the same receivers, with different conditions on the series {FormatLabels(alert.After.DependsOn, maxNames)}"
            : DescribeRoute(alert.After, maxNames, alert.Before);

    private static string DescribeUndelivered(ClusterKey? cluster, AlertRoute route, int maxNames)
    {
        if (!route.IsUndelivered)
        {
            return "some of the alerts cause no notification, because they reach no receiver with integrations";
        }

        if (route is { IsDropped: true, Receivers: [], Conditional: [] })
        {
            return "no notification will be sent, because relabeling drops the alert, so it reaches no receiver";
        }

        if (route.Receivers.IsEmpty && route.Conditional.IsEmpty)
        {
            return $"no notification will be sent, because {cluster} has no destination for alerts. Set spec.alerting";
        }

        const string Discarded = "no notification will be sent, because the alert reaches no receiver with integrations";
        return route.MissingLabels.IsEmpty
            ? Discarded
            : $"{Discarded}. Other routes require the {FormatLabels(route.MissingLabels, maxNames)}, which the alert lacks";
    }

    private static string JoinNames(IEnumerable<string> names, int maxNames)
    {
        var uniqueNames = names.Distinct().ToList();
        return string.Join(", ", uniqueNames.Take(maxNames))
            + (uniqueNames.Count > maxNames ? $" and {uniqueNames.Count - maxNames} more" : "");
    }
}
