using System.Text.Json;
using System.Text.Json.Serialization;
using Cronos;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Times that come again and again.</summary>
[JsonConverter(typeof(EtcdScheduleJsonConverter))]
public sealed record EtcdSchedule
{
    private readonly TimeZoneInfo _zone;
    private readonly CronTimes _times;

    /// <param name="cron">In the five fields of a Kubernetes CronJob, or a macro such as <c>@daily</c>.</param>
    /// <param name="timeZone">Name of the IANA database, as in a CronJob's <c>timeZone</c>; null for UTC.</param>
    /// <exception cref="CronFormatException">It is no schedule.</exception>
    public EtcdSchedule(string cron, string? timeZone = null)
    {
        Cron = CronTimes.Normalize(cron);
        TimeZone = timeZone;
        _times = new(Cron);

        // The reader of documents refuses a zone that is unknown. One in the record was known to the release that wrote it.
        _zone = timeZone is not null && TimeZoneInfo.TryFindSystemTimeZoneById(timeZone, out var zone) ? zone : TimeZoneInfo.Utc;
    }

    /// <summary>The schedule with one blank between two fields.</summary>
    public string Cron { get; }

    public string? TimeZone { get; }

    /// <summary>Returns the first time after another one; null where there is none any more, as of 30 February.</summary>
    public DateTimeOffset? Next(DateTimeOffset after) => _times.Next(after, _zone);

    public bool Equals(EtcdSchedule? other) => other is not null && (Cron, TimeZone) == (other.Cron, other.TimeZone);

    public override int GetHashCode() => HashCode.Combine(Cron, TimeZone);

    /// <summary>Reads <c>schedule</c> and <c>timeZone</c>; null where they cannot be used.</summary>
    internal static EtcdSchedule? Read(SpecSection fields, Rule rule)
    {
        if (fields["schedule"].Text is not { } schedule || !EtcdFormats.IsSchedule(schedule))
        {
            return null;
        }

        var zone = fields["timeZone"].Text;
        var isKnown = zone is null || EtcdFormats.IsTimeZone(zone);
        var read = new EtcdSchedule(schedule, isKnown ? zone : null);
        if (read.Next(DateTimeOffset.UnixEpoch) is null)
        {
            fields.Error("schedule", $"{Shown.Quoted(schedule)} never comes; {CronTimes.Advice}", rule);
        }

        return isKnown ? read : null;
    }
}

/// <summary>Writes a schedule as one text: its fields or its macro, and after them the time zone where there is one.</summary>
internal sealed class EtcdScheduleJsonConverter : JsonConverter<EtcdSchedule>
{
    public override EtcdSchedule Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        var words = CronTimes.Words(reader.GetString() ?? "");
        var ofCron = words is [['@', ..], ..] ? 1 : CronTimes.Fields;
        try
        {
            return new(string.Join(' ', words.Take(ofCron)), words.Length > ofCron ? string.Join(' ', words.Skip(ofCron)) : null);
        }
        catch (CronFormatException e)
        {
            throw new JsonException($"a schedule that is none: {e.Message}", e);
        }
    }

    public override void Write(Utf8JsonWriter writer, EtcdSchedule value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.TimeZone is { } zone ? $"{value.Cron} {zone}" : value.Cron);
}
