namespace GitOpsOperator.Domains.Etcd.Live.Timers;

/// <summary>Determines whether scheduled maintenance is due, so that the planner does not need a clock.</summary>
internal static class MaintenanceSchedule
{
    /// <summary>
    /// The maximum delay between the scheduled time and the start of maintenance. The delay is limited because users schedule maintenance
    /// for quiet periods.
    /// </summary>
    private static readonly TimeSpan Window = TimeSpan.FromHours(1);

    /// <summary>
    /// Returns the scheduled time of the maintenance that is due, or null if no maintenance is due. If several scheduled times fall within
    /// <c>Window</c>, returns the latest one. A last maintenance time in the future is ignored, because the clock must have been ahead when
    /// that time was recorded.
    /// </summary>
    public static DateTimeOffset? FindDueTime(EtcdRecord? record, DateTimeOffset now)
    {
        if (record?.Accepted?.Spec.Maintenance is not { } schedule)
        {
            return null;
        }

        var windowStart = now - Window;
        var lastRun = record.LastMaintenance ?? DateTimeOffset.MinValue;
        var hasRunInWindow = lastRun > windowStart && lastRun <= now;
        var searchStart = hasRunInWindow ? lastRun : windowStart;

        DateTimeOffset? latestDueTime = null;
        var occurrence = schedule.GetNextOccurrence(searchStart);
        while (occurrence <= now)
        {
            latestDueTime = occurrence;
            occurrence = schedule.GetNextOccurrence(occurrence.Value);
        }

        return latestDueTime;
    }
}
