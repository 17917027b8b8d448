namespace GitOpsOperator.Drift.Comparison;

/// <summary>Formats times for drift reports: whole seconds in UTC (RFC 3339).</summary>
public static class DriftTime
{
    private const string Pattern = "yyyy-MM-dd'T'HH:mm:ss'Z'";

    public static string ToText(DateTimeOffset time) => time.ToUniversalTime().ToString(Pattern, CultureInfo.InvariantCulture);

    public static string? ToText(DateTimeOffset? time) => time is { } value ? ToText(value) : null;

    /// <summary>Parses a time that <see cref="ToText(DateTimeOffset)"/> has formatted. Returns null for any other text.</summary>
    public static DateTimeOffset? Parse(string? text) =>
        DateTimeOffset.TryParseExact(text, Pattern, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : null;
}
