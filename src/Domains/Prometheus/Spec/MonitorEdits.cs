using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>Finds the edits after which a monitor may fail to scrape its current targets. A plan runs no discovery and no scrape.</summary>
internal static partial class MonitorEdits
{
    public static IEnumerable<string> ListUnchecked(IEnumerable<MonitoringManifest> before, IEnumerable<MonitoringManifest> after) =>
        from previous in before
        join monitor in after on (previous.Kind, previous.Key) equals (monitor.Kind, monitor.Key)
        where monitor.Kind != MonitoringKind.PrometheusRule.Name
        let path = FindRiskyEdit(previous, monitor)
        where path is not null
        select $"whether {monitor.Kind} {monitor.Key.Namespace}/{monitor.Key.Name} can still scrape its targets: {path} changes";

    private static string? FindRiskyEdit(MonitoringManifest previous, MonitoringManifest monitor)
    {
        bool AddsTarget(string path) =>
            TargetItem().Match(path) is { Success: true } item
            && !previous.Fields.Keys.Any(previousPath => previousPath.StartsWith(item.Value, StringComparison.Ordinal));

        return previous
            .DesiredFields.Except(monitor.DesiredFields)
            .Concat(monitor.DesiredFields.Except(previous.DesiredFields))
            .Select(field => field.Key)
            .FirstOrDefault(path => !HarmlessField().IsMatch(path) && !AddsTarget(path));
    }

    [GeneratedRegex(@"^.*\.(?:endpoints|podMetricsEndpoints|staticConfigs|targets|static)\[\d+\]")]
    private static partial Regex TargetItem();

    /// <summary>These fields change only the timing or the stored series.</summary>
    [GeneratedRegex(@"\.(?:interval|scrapeInterval|scrapeTimeout|honor[A-Z]\w+|jobLabel|(?:podT|t)argetLabels|labels|metricRelabelings)\b")]
    private static partial Regex HarmlessField();
}
