using GitOpsOperator.Reconcile.Backups.Catalog;
using GitOpsOperator.Reconcile.Backups.Scheduling;
using GitOpsOperator.Reconcile.Backups.Settings;

namespace GitOpsOperator.Domains.Etcd.Live.Timers;

/// <summary>Connects the record to the <see cref="BackupSchedule"/>. A scheduled snapshot's name contains its start time.</summary>
internal static class ScheduledSnapshots
{
    private const string Suffix = ".db";
    private const string TimestampFormat = "yyyyMMdd-HHmm";

    /// <summary>Returns null if the cluster has no schedule.</summary>
    /// <param name="activeFile">The file name of the snapshot in progress, or null if no snapshot is in progress.</param>
    public static BackupSchedule? FindSchedule(EtcdRecord? record, string? activeFile = null)
    {
        if (record is not { Accepted.Spec.Backup: { } settings, Scheduled: var lastAttempt })
        {
            return null;
        }

        return new(settings, record.Incarnation, lastAttempt?.AttemptedAt)
        {
            Error = lastAttempt?.Error,
            FirstAttempt = lastAttempt?.FirstAttempt ?? lastAttempt?.AttemptedAt ?? ParseStartTime(activeFile ?? ""),
            LastSuccess = lastAttempt?.LastSuccess,
            HasFailedSinceEdit = lastAttempt is { HasFailedSinceEdit: true },
            IsEdited = lastAttempt?.Settings is { } digest && digest != BackupSettings.ComputeDigest(settings),
        };
    }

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
        if (record?.ClusterId is null || FindSchedule(record) is not { } schedule)
        {
            return null;
        }

        // Always finish a snapshot that has started, even if the schedule has changed.
        if (activeFile is not null && IsUnfinishedAttempt(activeFile, record.Scheduled))
        {
            return activeFile;
        }

        return isClaimDeleted || schedule.IsDue(now) ? FormatFileName(schedule.GetKind(now), now) : null;
    }

    private static bool IsUnfinishedAttempt(string file, ScheduledSnapshot? lastAttempt) =>
        ParseStartTime(file) is { } startTime && startTime != lastAttempt?.AttemptedAt;

    private static string FormatFileName(BackupKind kind, DateTimeOffset startTime) =>
        (kind == BackupKind.Edit ? KeptSnapshot.EditPrefix : KeptSnapshot.ScheduledPrefix)
        + $"{startTime.UtcDateTime.ToString(TimestampFormat, CultureInfo.InvariantCulture)}{Suffix}";

    public static DateTimeOffset? ParseStartTime(string file)
    {
        if (KeptSnapshot.GetKind(file) is not (BackupKind.Scheduled or BackupKind.Edit) || !file.EndsWith(Suffix, StringComparison.Ordinal))
        {
            return null;
        }

        const DateTimeStyles AsUtc = DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal;
        var timestamp = file[(file.IndexOf('-') + 1)..^Suffix.Length];
        return DateTimeOffset.TryParseExact(timestamp, TimestampFormat, CultureInfo.InvariantCulture, AsUtc, out var time) ? time : null;
    }
}
