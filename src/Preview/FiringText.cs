namespace GitOpsOperator.Preview;

/// <summary>Formats the firings of a rule. The text needs no escaping.</summary>
internal static class FiringText
{
    private const char NoData = '?';
    private const int MaxDurationUnits = 2;
    private const string Bars = "▁▂▃▄▅▆▇█";

    /// <summary>Returns a text such as <c>3 times, 1h20m in total</c>.</summary>
    public static string Describe(FiringSummary? firings) =>
        firings switch
        {
            null => PreviewMessages.Unknown,
            { Count: 0, AlreadyFiring: 0 } => "never",
            { AlreadyFiring: 0 } => $"{DescribeCount(firings)}, {FormatDuration(firings.Duration)} in total",
            _ => $"{DescribeCount(firings)} and {firings.AlreadyFiring} already firing, {FormatDuration(firings.Duration)} in total",
        };

    /// <summary>Both versions of a rule use the same scale. A dot means no alert, and a question mark means no data.</summary>
    public static string DrawTimeline(FiringSummary? firings, RulePreview rule)
    {
        var peakAlertCount = rule.Outcomes.SelectMany(outcome => outcome.History.Firings?.Timeline ?? []).Max() ?? 1;
        var alertCounts = firings?.Timeline ?? [];
        return string.Concat(alertCounts.Select(alertCount => DrawBar(alertCount, peakAlertCount)));
    }

    /// <summary>Omits the time before the first data, which would only widen a table.</summary>
    public static string DrawCoveredTimeline(FiringSummary firings, RulePreview rule) => DrawTimeline(firings, rule).TrimStart(NoData);

    private static char DrawBar(int? alertCount, int peakAlertCount) =>
        alertCount switch
        {
            null => NoData,
            0 => '·',
            _ => Bars[((alertCount.Value * Bars.Length) - 1) / peakAlertCount],
        };

    public static string DescribePeriod(AlertPreview preview)
    {
        var period = $"History: {FormatDuration(preview.History)}";
        return FindCoveredDuration(preview) is { } coveredDuration && coveredDuration < preview.History
            ? $"{period}, but the server has data for only {FormatDuration(coveredDuration)}. In a timeline, {NoData} means no data."
            : $"{period}.";
    }

    public static TimeSpan? FindCoveredDuration(AlertPreview preview) =>
        preview.Rules.SelectMany(rule => rule.Outcomes).Min(outcome => outcome.History.Firings?.Covered);

    private static string DescribeCount(FiringSummary firings) => firings.Count == 1 ? "1 time" : $"{firings.Count} times";

    private static string FormatDuration(TimeSpan duration)
    {
        (int Value, char Unit)[] parts = [(duration.Days, 'd'), (duration.Hours, 'h'), (duration.Minutes, 'm'), (duration.Seconds, 's')];
        var largestParts = parts.SkipWhile(part => part.Value == 0).Take(MaxDurationUnits).Where(part => part.Value > 0);
        return string.Concat(largestParts.Select(part => $"{part.Value}{part.Unit}").DefaultIfEmpty("0s"));
    }
}
