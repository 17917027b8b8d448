using System.Text.Json;

namespace GitOpsOperator.Domains.Prometheus.Live.Access;

/// <param name="ActiveAt">The time since which the alert has been pending or firing without an interruption.</param>
/// <param name="IsKeptFiring">True if the expression has no result anymore, and only <c>keep_firing_for</c> keeps the alert.</param>
internal sealed partial record ActiveAlert(
    ImmutableSortedDictionary<string, string> Labels,
    bool IsFiring,
    DateTimeOffset ActiveAt,
    bool IsKeptFiring
)
{
    public string Name => Labels.GetValueOrDefault("alertname", "");

    public string? Severity => Labels.GetValueOrDefault("severity");

    /// <summary>The selector of the series in which Prometheus records the alert. It also identifies the alert among replicas.</summary>
    public string Selector { get; } = $"ALERTS{{{string.Join(',', Labels.Select(FormatMatcher))}}}";

    public static ActiveAlert Read(JsonElement alert) =>
        new(
            LoadedWork.ReadLabels(alert),
            IsFiring: alert.GetProperty("state").GetString() == "firing",
            ActiveAt: alert.GetProperty("activeAt").GetDateTimeOffset(),
            IsKeptFiring: alert.TryGetProperty("keepFiringSince", out var since) && since.ValueKind == JsonValueKind.String
        );

    /// <summary>Reads a firing series of <c>ALERTS</c>, which has only the labels.</summary>
    public static ActiveAlert ReadSeries(JsonElement series) =>
        new(LoadedWork.ReadLabels(series, "metric"), IsFiring: true, ActiveAt: default, IsKeptFiring: false);

    /// <summary>Only Prometheus 3 accepts a quoted label name, and only its labels can need one.</summary>
    private static string FormatMatcher(KeyValuePair<string, string> label) =>
        $"{(PlainNameRegex().IsMatch(label.Key) ? label.Key : Quote(label.Key))}={Quote(label.Value)}";

    private static string Quote(string text)
    {
        var escapedText = text.Replace(@"\", @"\\", StringComparison.Ordinal)
            .Replace("\"", "\\\"", StringComparison.Ordinal)
            .Replace("\n", @"\n", StringComparison.Ordinal);
        return $"\"{escapedText}\"";
    }

    [GeneratedRegex(@"^[a-zA-Z_][a-zA-Z0-9_]*\z")]
    private static partial Regex PlainNameRegex();
}
