using System.Text.Json;
using System.Text.Json.Nodes;

namespace GitOpsOperator.Preview;

/// <summary>Renders a complete preview as JSON. An unknown count is null.</summary>
public static class PreviewJson
{
    public static JsonNode? Write(AlertPreview preview)
    {
        var report = new
        {
            Losses = preview.Losses.Select(ToLossJson),
            Rules = preview.Rules.OrderByDescending(rule => rule.ChangesFirings).Concat(preview.Reworded).Select(ToRuleJson),
            HistorySeconds = preview.History.TotalSeconds,
            CoveredSeconds = FiringText.FindCoveredDuration(preview)?.TotalSeconds,
            Rerouted = preview.Rerouted.Select(ToReroutedAlertJson),
            Warnings = PreviewMessages.ListWarnings(preview, maxNames: int.MaxValue),
            Notes = PreviewMessages.ListNotes(preview, maxNames: int.MaxValue),
        };
        return JsonSerializer.SerializeToNode(report, JsonSerializerOptions.Web);
    }

    private static object ToLossJson(AlertLoss loss) =>
        new
        {
            Cluster = loss.Cluster?.ToString(),
            loss.Alert,
            Severity = loss.Kind switch
            {
                AlertLossKind.Outage => "outage",
                AlertLossKind.AtRisk => "atRisk",
                _ => "notChecked",
            },
            loss.Harm,
            loss.Cause,
        };

    private static object ToReroutedAlertJson(ReroutedAlert alert) =>
        new
        {
            Cluster = alert.Cluster?.ToString(),
            alert.Alert,
            Before = ToRouteJson(alert.Before),
            After = ToRouteJson(alert.After),
        };

    private static object ToRuleJson(RulePreview rule)
    {
        var firingCount = rule.After is null ? 0 : rule.After.History.Firings?.Count;
        var warnings = PreviewMessages.ListWarnings(rule, maxNames: int.MaxValue);
        var findings = warnings.Concat(PreviewMessages.ListNotes(rule)).Concat(rule.Latest.Route.Caveats);
        var outcomeBefore = rule.Before is null ? null : ToOutcomeJson(rule.Before);
        var outcomeAfter = rule.After is null ? null : ToOutcomeJson(rule.After);
        return new
        {
            Cluster = rule.Cluster?.ToString(),
            rule.Alert,
            rule.Name,
            rule.Summary,
            rule.Change,
            rule.ChangedFields,
            rule.Location?.Path,
            rule.Location?.Line,
            Firings = firingCount,
            rule.After?.History.Failure?.Reason,
            Receivers = ListReceivers(rule.Latest.Route),
            ReceiversChanged = rule.ReceiverChange is not null,
            Findings = findings,
            Before = outcomeBefore,
            After = outcomeAfter,
            Series = rule.After?.History.LastSeriesCount,
            FormerSeries = rule.Before?.History.LastSeriesCount,
            rule.Latest.History.MissingMetrics,
            Route = ToRouteJson(rule.Latest.Route),
        };
    }

    private static object ToOutcomeJson(RuleOutcome outcome) =>
        new
        {
            Firings = outcome.History.Firings?.Count,
            outcome.History.Failure?.Reason,
            outcome.History.Firings?.AlreadyFiring,
            FiringSeconds = outcome.History.Firings?.Duration.TotalSeconds,
            outcome.History.Firings?.Timeline,
            Receivers = ListReceivers(outcome.Route),
        };

    private static IEnumerable<string>? ListReceivers(AlertRoute route)
    {
        var areReceiversUnknown = route is { Receivers: [], ConditionalReceivers: [], Caveats: not [] };
        return areReceiversUnknown ? null : route.PossibleReceivers.Select(receiver => receiver.Name).Distinct();
    }

    private static object ToRouteJson(AlertRoute route) =>
        new
        {
            Receivers = route.Receivers.Select(receiver => new { receiver.Name, receiver.HasIntegrations }).Distinct(),
            ConditionalReceivers = route
                .ConditionalReceivers.Select(receiver => new { receiver.Name, receiver.HasIntegrations })
                .Distinct(),
            DependsOnLabels = route.DecidingLabels,
            Complete = route.Caveats.IsEmpty,
            Undelivered = route.IsUndelivered,
        };
}
