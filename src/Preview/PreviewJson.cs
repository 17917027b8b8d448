using System.Text.Json;
using System.Text.Json.Nodes;

namespace GitOpsOperator.Preview;

/// <summary>Renders a complete preview as JSON. An unknown count is null.</summary>
public static class PreviewJson
{
    public static JsonNode? Write(AlertPreview preview) =>
        JsonSerializer.SerializeToNode(
            new
            {
                Rules = preview.Rules.Select(Describe),
                HistorySeconds = preview.History.TotalSeconds,
                CoveredSeconds = FiringText.FindCovered(preview)?.TotalSeconds,
                Rerouted = preview.Rerouted.Select(alert => new
                {
                    Cluster = alert.Cluster?.ToString(),
                    alert.Alert,
                    Before = Describe(alert.Before),
                    After = Describe(alert.After),
                }),
                Warnings = PreviewMessages.ListWarnings(preview, int.MaxValue),
                Notes = PreviewMessages.ListNotes(preview, int.MaxValue),
            },
            JsonSerializerOptions.Web
        );

    private static object Describe(RulePreview rule) =>
        new
        {
            Cluster = rule.Cluster?.ToString(),
            rule.Alert,
            rule.Name,
            rule.Change,
            rule.ChangedFields,
            rule.Location?.Path,
            rule.Location?.Line,
            Firings = rule.After is null ? 0 : rule.After.History.Firings?.Count,
            rule.After?.History.Failure?.Reason,
            Receivers = ListReceivers(rule.Latest.Route),
            ReceiversChanged = rule.ReceiverChange is not null,
            Findings = PreviewMessages
                .ListWarnings(rule, int.MaxValue)
                .Concat(PreviewMessages.ListNotes(rule))
                .Concat(rule.Latest.Route.Caveats),
            Before = rule.Before is null ? null : Describe(rule.Before),
            After = rule.After is null ? null : Describe(rule.After),
            Series = rule.After?.History.LastSeriesCount,
            FormerSeries = rule.Before?.History.LastSeriesCount,
            rule.Latest.History.MissingMetrics,
            Route = Describe(rule.Latest.Route),
        };

    private static object Describe(RuleOutcome outcome) =>
        new
        {
            Firings = outcome.History.Firings?.Count,
            outcome.History.Failure?.Reason,
            outcome.History.Firings?.AlreadyFiring,
            FiringSeconds = outcome.History.Firings?.Duration.TotalSeconds,
            outcome.History.Firings?.Timeline,
            Receivers = ListReceivers(outcome.Route),
        };

    private static IEnumerable<string>? ListReceivers(AlertRoute route) =>
        route is { Receivers: [], Conditional: [], Caveats: not [] }
            ? null
            : route.Receivers.Concat(route.Conditional).Select(receiver => receiver.Name);

    private static object Describe(AlertRoute route) =>
        new
        {
            route.Receivers,
            ConditionalReceivers = route.Conditional,
            DependsOnLabels = route.DependsOn,
            Complete = route.Caveats.IsEmpty,
            Undelivered = route.IsUndelivered,
        };
}
