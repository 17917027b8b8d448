using System.Globalization;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>Formats times for drift reports: whole seconds in UTC (RFC 3339).</summary>
public static class DriftTime
{
    private const string Format = "yyyy-MM-dd'T'HH:mm:ss'Z'";

    public static string Shown(DateTimeOffset time) => time.ToUniversalTime().ToString(Format, CultureInfo.InvariantCulture);

    /// <summary>Formats a time. Returns null if the time is null.</summary>
    public static string? Shown(DateTimeOffset? time) => time is { } at ? Shown(at) : null;

    /// <summary>Parses a time that <see cref="Shown(DateTimeOffset)"/> has formatted. Returns null for any other text.</summary>
    public static DateTimeOffset? Read(string? written) =>
        DateTimeOffset.TryParseExact(written, Format, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : null;
}
