using System.Text.Json;
using System.Text.Json.Serialization;
using Cronos;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Values;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Reconcile.Backups.Settings;

/// <summary>A cron schedule with an optional time zone.</summary>
[JsonConverter(typeof(CronScheduleJsonConverter))]
public sealed record CronSchedule
{
    private readonly TimeZoneInfo _zone;
    private readonly CronTimes _times;

    /// <param name="cron">A five-field expression as in a Kubernetes CronJob, or a macro such as <c>@daily</c>.</param>
    /// <param name="timeZone">An IANA time zone name, as in a CronJob's <c>timeZone</c>. Null selects UTC.</param>
    /// <exception cref="CronFormatException">The expression is invalid.</exception>
    public CronSchedule(string cron, string? timeZone = null)
    {
        Cron = CronTimes.Normalize(cron);
        TimeZone = timeZone;
        _times = new(Cron);

        // Fall back to UTC for an unknown time zone. Validation rejects unknown zones in manifests, but the cluster record may contain a
        // zone that only another operator release knows.
        _zone = timeZone is not null && TimeZoneInfo.TryFindSystemTimeZoneById(timeZone, out var zone) ? zone : TimeZoneInfo.Utc;
    }

    /// <summary>The cron expression, with its fields separated by single spaces.</summary>
    public string Cron { get; }

    public string? TimeZone { get; }

    /// <summary>Returns the next occurrence after the given time. Returns null if the schedule never fires, as with February 30.</summary>
    public DateTimeOffset? GetNextOccurrence(DateTimeOffset after) => _times.GetNextOccurrence(after, _zone);

    /// <summary>Returns how often this schedule fires, on average, for each occurrence of the other one, but at least 1.</summary>
    internal int ComputeFrequencyRatio(CronSchedule? other) =>
        (int)Math.Max(1, Math.Round(other?.MeasureSampleSpan() / MeasureSampleSpan() ?? 1));

    private TimeSpan? MeasureSampleSpan()
    {
        const int SampleCount = 60;
        var first = GetNextOccurrence(DateTimeOffset.UnixEpoch);
        return Enumerable.Range(0, SampleCount).Aggregate(first, (time, _) => time is null ? null : GetNextOccurrence(time.Value)) - first;
    }

    public bool Equals(CronSchedule? other) => other is not null && (Cron, TimeZone) == (other.Cron, other.TimeZone);

    public override int GetHashCode() => HashCode.Combine(Cron, TimeZone);

    /// <summary>Reads <c>schedule</c> and <c>timeZone</c>. Returns null if the schedule is missing or either value is malformed.</summary>
    public static CronSchedule? Read(SpecSection fields, Rule rule)
    {
        var cron = fields["schedule"].Text;
        if (cron is null || !BackupFields.IsSchedule(cron))
        {
            return null;
        }

        var zoneName = fields["timeZone"].Text;
        var isZoneValid = zoneName is null || BackupFields.IsTimeZone(zoneName);
        var schedule = new CronSchedule(cron, isZoneValid ? zoneName : null);
        AddErrorIfNeverRuns(fields, schedule, cron, rule);
        return isZoneValid ? schedule : null;
    }

    private static void AddErrorIfNeverRuns(SpecSection fields, CronSchedule schedule, string cron, Rule rule)
    {
        var neverRuns = schedule.GetNextOccurrence(DateTimeOffset.UnixEpoch) is null;
        if (neverRuns)
        {
            fields.AddError("schedule", $"schedule {DisplayText.Quote(cron)} never runs: {CronTimes.Advice}", rule);
        }
    }
}

/// <summary>Serializes a schedule as a single string: the cron expression, followed by the time zone if one is set.</summary>
internal sealed class CronScheduleJsonConverter : JsonConverter<CronSchedule>
{
    public override CronSchedule Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var fields = CronTimes.SplitFields(reader.GetString() ?? "");
        var isMacro = fields is [['@', ..], ..];
        var cronFieldCount = isMacro ? 1 : CronTimes.FieldCount;
        var cron = string.Join(' ', fields.Take(cronFieldCount));
        var timeZone = fields.Length > cronFieldCount ? string.Join(' ', fields.Skip(cronFieldCount)) : null;
        try
        {
            return new(cron, timeZone);
        }
        catch (CronFormatException exception)
        {
            throw new JsonException($"invalid schedule: {exception.Message}", exception);
        }
    }

    public override void Write(Utf8JsonWriter writer, CronSchedule value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.TimeZone is { } zone ? $"{value.Cron} {zone}" : value.Cron);
}
