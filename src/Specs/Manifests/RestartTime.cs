namespace GitOpsOperator.Specs.Manifests;

/// <summary>Parses and formats the timestamp of a restart request, such as <c>2026-12-24T08:00:00Z</c>.</summary>
public static class RestartTime
{
    private const string Format = "yyyy-MM-ddTHH:mm:ssZ";

    public const string Advice = "specify a time in UTC, such as 2026-12-24T08:00:00Z";

    /// <summary>Returns the time, or null if the text is not in the expected format.</summary>
    public static DateTimeOffset? Parse(string? text) =>
        DateTimeOffset.TryParseExact(text, Format, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : null;

    public static string Write(DateTimeOffset time) => time.UtcDateTime.ToString(Format, CultureInfo.InvariantCulture);
}
