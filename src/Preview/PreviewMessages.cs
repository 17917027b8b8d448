using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Preview;

/// <summary>
/// Builds the sentences that all formats of a preview share. The text is not escaped. No sentence may depend on a count, because a
/// changing count must not cause an update of the pull request comment.
/// </summary>
public static class PreviewMessages
{
    public const string Unknown = "unknown";

    /// <summary>Lists the losses as sentences with periods.</summary>
    public static IEnumerable<string> ListLosses(AlertPreview preview, int maxNames) =>
        AlertLoss
            .Describe(preview.Losses, maxNames)
            .Select(loss => loss.Kind == AlertLossKind.Undecided ? $"Not checked: {loss.Text}." : $"{loss.Text}.");

    /// <summary>Counts the intended effects that a reviewer should not overlook, as sentences without periods.</summary>
    public static IEnumerable<string> CountHarmlessEffects(AlertPreview preview)
    {
        if (preview.Rules.Count(rule => rule.After is null) is > 0 and var removedCount)
        {
            yield return $"Removes {Plural.Format(removedCount, "alert")}";
        }

        if (!preview.Renotified.IsEmpty)
        {
            yield return $"{Plural.Format(preview.Renotified.Length, "firing alert")} will notify again";
        }
    }

    /// <summary>Lists the warnings as sentences with periods.</summary>
    public static IEnumerable<string> ListWarnings(AlertPreview preview, int maxNames)
    {
        var warnings = new List<NamedMessage>();
        foreach (var rule in preview.Rules)
        {
            warnings.AddRange(ListWarnings(rule, maxNames).Select(warning => new NamedMessage(rule.Alert, warning)));
        }

        foreach (var (metric, warning) in preview.RecordingWarnings)
        {
            warnings.Add(new(metric, warning));
        }

        return MergeEqualMessages(warnings, maxNames);
    }

    public static IEnumerable<string> ListWarnings(RulePreview rule, int maxNames)
    {
        if (rule.After is not { } outcomeAfter)
        {
            return [];
        }

        return outcomeAfter.Route.LosesAlerts
            ? outcomeAfter.History.Warnings.Add(DescribeUndeliveredAlert(rule.Cluster, outcomeAfter.Route, maxNames))
            : outcomeAfter.History.Warnings;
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
    public static string DescribeReceivers(RulePreview rule, int maxNames)
    {
        if (rule.ReceiverChange is { } change)
        {
            var newReceivers = DescribeRoute(change.After, maxNames, change.Before);
            var oldReceivers = DescribeRoute(change.Before, maxNames, change.After);
            return $"{newReceivers} (before: {oldReceivers})";
        }

        return DescribeRoute(rule.Latest.Route, maxNames);
    }

    /// <summary>Groups the alerts in which a field changes in the same way.</summary>
    internal static IEnumerable<ChangedFieldRow> GroupChangedFields(IEnumerable<RulePreview> rules, int maxNames)
    {
        var changes = (
            from rule in rules
            from change in rule.ChangedFields
            select (rule.Alert, Excerpt: change.Abbreviate(), Matchers: change.FindMatcherChange())
        ).ToList();
        var sharedMatcherChanges = changes
            .GroupBy(change => change.Matchers, change => change.Excerpt)
            .Where(excerpts => excerpts.Key is not null && excerpts.Distinct().Count() > 1)
            .Select(excerpts => excerpts.Key)
            .ToHashSet();
        var alertNamesByChange = changes.GroupBy(
            change => sharedMatcherChanges.Contains(change.Matchers) ? change.Matchers! : change.Excerpt,
            change => change.Alert
        );
        foreach (var alertNames in alertNamesByChange)
        {
            var (field, valueBefore, valueAfter) = alertNames.Key;
            yield return new(JoinNames(alertNames, maxNames), field, valueBefore, valueAfter);
        }
    }

    internal static IEnumerable<(string Alerts, string Summary)> GroupNewSummaries(IEnumerable<RulePreview> rules, int maxNames) =>
        from rule in rules
        where rule is { Before: null, Summary: not null }
        group rule.Alert by RuleFieldChange.Shorten(RuleFieldChange.ToSingleLine(rule.Summary)) into alertNames
        select (JoinNames(alertNames, maxNames), alertNames.Key);

    /// <summary>Lists the notes as sentences with periods.</summary>
    public static IEnumerable<string> ListNotes(AlertPreview preview, int maxNames)
    {
        var routes = preview.Rules.SelectMany(rule => rule.Outcomes).Select(outcome => outcome.Route).ToList();
        var generalNotes = routes.SelectMany(route => route.Caveats).Union(preview.Notes);
        if (!preview.Reworded.IsEmpty)
        {
            var names = JoinNames(preview.Reworded.Select(rule => rule.Alert), maxNames);
            generalNotes = generalNotes.Prepend($"only annotations change in {Plural.Format(preview.Reworded.Length, "rule")}: {names}");
        }

        var ruleNotes = preview
            .Renotified.Select(alert => new NamedMessage(alert, "the labels change, so the firing alert will resolve and notify again"))
            .Concat(preview.Rules.SelectMany(ListNotes, (rule, note) => new NamedMessage(rule.Alert, note)));
        return generalNotes.Select(ToSentence).Concat(MergeEqualMessages(ruleNotes, maxNames));
    }

    private static string ToSentence(string note) => $"{char.ToUpperInvariant(note[0])}{note[1..]}.";

    private static IEnumerable<string> MergeEqualMessages(IEnumerable<NamedMessage> messages, int maxNames)
    {
        var namesByText = messages.GroupBy(message => message.Text, message => message.Name);
        return namesByText.Select(names => $"{JoinNames(names, maxNames)}: {names.Key}.");
    }

    /// <param name="comparedRoute">Receivers that this route lacks come first, so that a shortened list shows them.</param>
    public static string DescribeRoute(AlertRoute route, int maxNames, AlertRoute? comparedRoute = null)
    {
        if (route.Receivers.IsEmpty && route.ConditionalReceivers.IsEmpty)
        {
            return route.Caveats.IsEmpty ? "none" : Unknown;
        }

        List<string> clauses = [FormatReceivers(route.Receivers, comparedRoute?.Receivers ?? [], maxNames)];
        if (!route.ConditionalReceivers.IsEmpty)
        {
            var conditionalReceivers = FormatReceivers(route.ConditionalReceivers, comparedRoute?.ConditionalReceivers ?? [], maxNames);
            clauses.Add($"depending on the series {FormatLabels(route.DecidingLabels, maxNames)}: {conditionalReceivers}");
        }

        if (!route.Caveats.IsEmpty)
        {
            clauses.Add("possibly others");
        }

        return string.Join("; ", clauses.Where(clause => clause.Length > 0));
    }

    private static string FormatReceivers(
        ImmutableArray<AlertReceiver> receivers,
        ImmutableArray<AlertReceiver> receiversToListLast,
        int maxNames
    )
    {
        var receiverNames = receivers.OrderBy(receiversToListLast.Contains).Select(receiver => $"{receiver}");
        return JoinNames(receiverNames, maxNames);
    }

    /// <summary>Groups the alerts whose receivers change in the same way. Alerts that are no longer delivered come first.</summary>
    public static IEnumerable<ReroutedRow> GroupReroutedAlerts(AlertPreview preview, int maxNames)
    {
        var alertGroups = preview
            .Rerouted.OrderByDescending(alert => alert.After.IsUndelivered)
            .GroupBy(alert => (DescribeRoute(alert.Before, maxNames, alert.After), DescribeNewRoute(alert, maxNames)));
        foreach (var alerts in alertGroups)
        {
            var (receiversBefore, receiversAfter) = alerts.Key;
            var alertNames = JoinNames(alerts.Select(alert => alert.Alert), maxNames);
            yield return new(alertNames, receiversBefore, receiversAfter);
        }
    }

    public static string FormatLabels(ImmutableArray<string> labels, int maxNames)
    {
        var noun = labels.Length == 1 ? "label" : "labels";
        var quotedLabels = labels.Select(label => $"\"{label}\"");
        return $"{noun} {JoinNames(quotedLabels, maxNames)}";
    }

    private static string DescribeNewRoute(ReroutedAlert alert, int maxNames) =>
        alert.Before.HasSameReceivers(alert.After)
            ? $"the same receivers, with different conditions on the series {FormatLabels(alert.After.DecidingLabels, maxNames)}"
            : DescribeRoute(alert.After, maxNames, alert.Before);

    private static string DescribeUndeliveredAlert(ClusterKey? cluster, AlertRoute route, int maxNames)
    {
        if (!route.IsUndelivered)
        {
            return "some of the alerts cause no notification, because they reach no receiver with integrations";
        }

        if (route is { IsDropped: true, Receivers: [], ConditionalReceivers: [] })
        {
            return "no notification will be sent, because relabeling drops the alert, so it reaches no receiver";
        }

        if (route.Receivers.IsEmpty && route.ConditionalReceivers.IsEmpty)
        {
            return $"no notification will be sent, because {cluster} has no destination for alerts. Set spec.alerting";
        }

        const string DiscardedWarning = "no notification will be sent, because the alert reaches no receiver with integrations";
        return route.MissingLabels.IsEmpty
            ? DiscardedWarning
            : $"{DiscardedWarning}. Other routes require the {FormatLabels(route.MissingLabels, maxNames)}, which the alert lacks";
    }

    public static string JoinNames(IEnumerable<string> names, int maxNames) => ShortList.Join(names.Distinct(), maxNames);

    /// <param name="Name">The name of the alert or recorded metric that the message refers to.</param>
    private sealed record NamedMessage(string Name, string Text);
}

/// <summary>The alerts whose receivers change in the same way, formatted for display.</summary>
public sealed record ReroutedRow(string Alerts, string Before, string After);

/// <summary>The alerts in which a field changes in the same way, formatted for display.</summary>
internal sealed record ChangedFieldRow(string Alerts, string Field, string Before, string After);
