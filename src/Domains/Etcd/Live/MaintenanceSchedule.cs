namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>Determines whether scheduled maintenance is due, so that the planner does not need a clock.</summary>
internal static class MaintenanceSchedule
{
    /// <summary>
    /// The maximum delay between the scheduled time and the start of maintenance. Users schedule maintenance for quiet periods, so it must
    /// not start much later.
    /// </summary>
    private static readonly TimeSpan Window = TimeSpan.FromHours(1);

    /// <summary>
    /// Returns the latest scheduled time within the window, or null if no maintenance is due. A recorded maintenance time in the future is
    /// ignored, because it came from a clock that was ahead.
    /// </summary>
    public static DateTimeOffset? Due(EtcdRecord? record, DateTimeOffset now)
    {
        if (record?.Accepted?.Spec.Maintenance is not { } schedule)
        {
            return null;
        }

        var begin = now - Window;
        DateTimeOffset? due = null;
        for (
            var next = schedule.Next(record.Maintained is { } done && done > begin && done <= now ? done : begin);
            next <= now;
            next = schedule.Next(next.Value)
        )
        {
            due = next;
        }

        return due;
    }
}
