using GitOpsOperator.Reconcile.Backups;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>Determines whether a scheduled snapshot is due, so that the planner does not need a clock.</summary>
internal static class BackupSchedule
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(10);

    private const string Prefix = "scheduled-";
    private const string Suffix = ".db";
    private const string TimestampFormat = "yyyyMMdd-HHmm";

    /// <summary>
    /// Returns the file name of the snapshot that is due, or null if no snapshot is due. If several scheduled times were missed, only one
    /// snapshot is taken.
    /// </summary>
    /// <param name="activeFile">The file name of the snapshot in progress, or null if no snapshot is in progress.</param>
    /// <param name="isClaimDeleted">
    /// True if the snapshot PVC is missing. A snapshot is then due immediately, because the earlier snapshots were deleted with the PVC.
    /// </param>
    public static string? FindDueSnapshot(EtcdRecord? record, string? activeFile, DateTimeOffset now, bool isClaimDeleted = false)
    {
        if (record is not { ClusterId: not null, Accepted.Spec.Backup: { } backup })
        {
            return null;
        }

        // Always finish a snapshot that has started, even if the schedule has changed.
        if (activeFile is not null && IsUnfinishedAttempt(activeFile, record.Scheduled))
        {
            return activeFile;
        }

        return isClaimDeleted || IsNextAttemptDue(record, backup, now) ? FormatFileName(now) : null;
    }

    private static bool IsUnfinishedAttempt(string file, ScheduledSnapshot? lastAttempt) =>
        ParseStartTime(file) is { } startTime && startTime != lastAttempt?.AttemptedAt;

    private static bool IsNextAttemptDue(EtcdRecord record, BackupSettings backup, DateTimeOffset now)
    {
        // The last attempt has a timestamp in the future if the clock was ahead at that time. Take a snapshot now, because no backups
        // would run while the operator waited for that timestamp.
        var lastAttempt = record.Scheduled;
        if (lastAttempt is null || lastAttempt.AttemptedAt > now)
        {
            return true;
        }

        var dueAt = lastAttempt.Error is null
            ? backup.GetNextStart(lastAttempt.AttemptedAt, record.Incarnation)
            : lastAttempt.AttemptedAt + RetryDelay;
        return dueAt <= now;
    }

    private static string FormatFileName(DateTimeOffset startTime) =>
        $"{Prefix}{startTime.UtcDateTime.ToString(TimestampFormat, CultureInfo.InvariantCulture)}{Suffix}";

    public static DateTimeOffset? ParseStartTime(string file)
    {
        if (!file.StartsWith(Prefix, StringComparison.Ordinal) || !file.EndsWith(Suffix, StringComparison.Ordinal))
        {
            return null;
        }

        const DateTimeStyles AsUtc = DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal;
        var timestamp = file[Prefix.Length..^Suffix.Length];
        return DateTimeOffset.TryParseExact(timestamp, TimestampFormat, CultureInfo.InvariantCulture, AsUtc, out var time) ? time : null;
    }
}
