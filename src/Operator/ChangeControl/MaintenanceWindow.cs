using Quartz;

namespace GitOpsOperator.Operator.ChangeControl;

/// <summary>A recurring period in which clusters may be disrupted.</summary>
/// <param name="NextOpening">
/// Returns the next time that the window opens after the given time, or null if the window never opens again.
/// </param>
internal sealed record MaintenanceWindow(Func<DateTimeOffset, DateTimeOffset?> NextOpening, TimeSpan Duration, TimeZoneInfo TimeZone)
{
    /// <summary>
    /// The name patterns that select the clusters for this window. The wildcard <c>*</c> matches any number of characters.
    /// </summary>
    public ImmutableArray<string> Clusters { get; init; } = ["*"];

    /// <param name="cron">
    /// A five-field CronJob schedule or a macro, in the same format as in manifests. Six or seven fields are parsed as a Quartz expression.
    /// </param>
    /// <exception cref="FormatException">The cron expression or the time zone is invalid.</exception>
    public static MaintenanceWindow Parse(string cron, TimeSpan duration, string timeZone)
    {
        if (!TimeZoneInfo.TryFindSystemTimeZoneById(timeZone, out var zone))
        {
            throw new FormatException($"unknown time zone '{timeZone}'. Specify an IANA time zone name, such as Europe/Berlin");
        }

        if (CronTimes.SplitFields(cron).Length > CronTimes.FieldCount)
        {
            var quartz = new CronExpression(cron, zone);
            return new(after => quartz.GetNextValidTimeAfter(after), duration, zone);
        }

        if (!CronTimes.IsValid(cron))
        {
            throw new FormatException($"invalid cron schedule '{cron}': {CronTimes.Advice}");
        }

        var times = new CronTimes(CronTimes.Normalize(cron));
        return new(after => times.GetNextOccurrence(after, zone), duration, zone);
    }

    public bool AppliesTo(ClusterKey cluster) => ClusterPatterns.Match(Clusters, cluster);

    public bool IsOpen(DateTimeOffset now) => NextOpening(now - Duration) <= now;

    public string FormatLocalTime(DateTimeOffset moment) =>
        string.Create(CultureInfo.InvariantCulture, $"{TimeZoneInfo.ConvertTime(moment, TimeZone):yyyy-MM-dd HH:mm} {TimeZone.Id}");
}
