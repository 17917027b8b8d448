using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Operator.ChangeControl;

/// <summary>A recurring period in which clusters may be disrupted.</summary>
internal sealed record MaintenanceWindow(CronTimes Schedule, TimeSpan Duration, TimeZoneInfo TimeZone)
{
    /// <summary>
    /// The name patterns that select the clusters for this window. The wildcard <c>*</c> matches any number of characters.
    /// </summary>
    public ImmutableArray<string> Clusters { get; init; } = ["*"];

    /// <param name="cron">A five-field CronJob schedule or a macro, in the same format as in manifests.</param>
    /// <exception cref="FormatException">The cron expression or the time zone is invalid.</exception>
    public static MaintenanceWindow Parse(string cron, TimeSpan duration, string timeZone)
    {
        if (!TimeZoneInfo.TryFindSystemTimeZoneById(timeZone, out var zone))
        {
            throw new FormatException($"unknown time zone '{timeZone}'. Specify an IANA time zone name, such as Europe/Berlin");
        }

        if (!CronTimes.IsValid(cron))
        {
            throw new FormatException($"invalid cron schedule '{cron}': {CronTimes.Advice}");
        }

        return new(new CronTimes(CronTimes.Normalize(cron)), duration, zone);
    }

    /// <summary>Returns the next time that the window opens, or null if the schedule matches no later date.</summary>
    public DateTimeOffset? NextOpening(DateTimeOffset after) => Schedule.GetNextOccurrence(after, TimeZone);

    public bool AppliesTo(ClusterKey cluster) => ClusterPatterns.Match(Clusters, cluster);

    public bool IsOpen(DateTimeOffset now) => NextOpening(now - Duration) <= now;

    public string FormatLocalTime(DateTimeOffset moment) =>
        string.Create(CultureInfo.InvariantCulture, $"{TimeZoneInfo.ConvertTime(moment, TimeZone):yyyy-MM-dd HH:mm} {TimeZone.Id}");
}
