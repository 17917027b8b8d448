using GitOpsOperator.Reconcile.Backups.Catalog;
using GitOpsOperator.Reconcile.Backups.Settings;
using GitOpsOperator.Reconcile.Status;
using GitOpsOperator.Specs.Values;
using static GitOpsOperator.Reconcile.Backups.Catalog.StoredBackup;

namespace GitOpsOperator.Reconcile.Backups.Scheduling;

/// <summary>Decides when a cluster's next backup is due, and reports its backups. Each domain supplies the facts from its record.</summary>
/// <param name="AttemptedAt">The start of the last attempt that has ended, or null if there is none.</param>
public sealed record BackupSchedule(BackupSettings Settings, string ClusterUid, DateTimeOffset? AttemptedAt)
{
    public static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(10);

    internal const string ConditionType = "BackedUp";

    /// <summary>The same delay as in the alert for late backups.</summary>
    private static readonly TimeSpan OverdueDelay = TimeSpan.FromHours(1);

    /// <summary>The reason why the last attempt has failed, or null if it has succeeded.</summary>
    public string? Error { get; init; }

    /// <summary>The start of the first attempt. Until one succeeds, a backup is late since then.</summary>
    public DateTimeOffset? FirstAttempt { get; init; }

    /// <summary>The start of the last attempt that has succeeded, or null if there is none.</summary>
    public DateTimeOffset? LastSuccess { get; init; }

    /// <summary>True if a scheduled backup was skipped, or the last one was lost with its PVC.</summary>
    public bool NeedsNewAttempt { get; init; }

    /// <summary>True if the settings differ from those of the last attempt, so that they must be tried at once.</summary>
    public bool IsEdited { get; init; }

    /// <summary>True if every attempt since the last edit of the settings has failed.</summary>
    public bool HasFailedSinceEdit { get; init; }

    /// <summary>True until an attempt has succeeded with these settings.</summary>
    public bool IsUnproven => AttemptedAt is null || IsEdited || HasFailedSinceEdit;

    private DateTimeOffset? NextStart => AttemptedAt is { } attemptedAt ? Settings.GetNextStart(attemptedAt, ClusterUid) : null;

    /// <summary>Missed times lead to a single backup. An attempt in the future means that the clock was ahead.</summary>
    public bool IsDue(DateTimeOffset now)
    {
        var isRetryDue = Error is not null && AttemptedAt + RetryDelay <= now;
        return AttemptedAt is null || AttemptedAt > now || IsEdited || NeedsNewAttempt || isRetryDue || NextStart <= now;
    }

    /// <summary>
    /// Returns null once the bucket has received a backup. A mistyped bucket would otherwise end in a successful rollout. A later
    /// failure only raises an alert, so that it fails no unrelated change.
    /// </summary>
    public Decision<TStep>? AwaitFirstUpload<TStep>() =>
        Settings.Store switch
        {
            { Bucket: var bucket } when HasFailedSinceEdit && !IsEdited => new Decision<TStep>.Blocked(
                ReconcileBlockers.BackupStore,
                $"the first backup to bucket {bucket} has failed: {Error}",
                $"Correct spec.backup.s3, or fix that cause. The operator retries within {Duration.Format(RetryDelay)}"
            ),
            { Bucket: var bucket } when IsUnproven => new Decision<TStep>.Progress(WaitKind.DataTask, $"a backup in bucket {bucket}"),
            _ => null,
        };

    /// <summary>Returns the kind of a due backup. A retry before the next scheduled time repeats no scheduled backup.</summary>
    public BackupKind GetKind(DateTimeOffset startedAt)
    {
        var isEarlyRetry =
            Error is not null && LastSuccess < AttemptedAt && Settings.GetNextStart(LastSuccess.Value, ClusterUid) > startedAt;
        return IsEdited || isEarlyRetry ? BackupKind.Edit : BackupKind.Scheduled;
    }

    /// <summary>Returns whether the schedule would miss a backup if it continued from the given time.</summary>
    internal bool WouldSkipBackup(DateTimeOffset time) =>
        Error is not null || IsDue(time) || Settings.GetNextStart(time, ClusterUid) != NextStart;

    public bool IsOverdue(DateTimeOffset now) => NextStart + OverdueDelay < now;

    /// <param name="catalog">The backups that are available.</param>
    public BackupReport CreateReport(BackupCatalog catalog)
    {
        var nextBackupAt = LastSuccess is { } takenAt ? Settings.GetNextStart(takenAt, ClusterUid) : FirstAttempt;

        // A manual snapshot counts too. A backup from before the first attempt may belong to a predecessor.
        var hasNewerBackup = catalog.Backups.Count > 0 && catalog.Backups[0].TakenAt > (LastSuccess ?? FirstAttempt);
        return catalog.Backups.Count == 0
            ? new(LastBackupAt: null, NextBackupAt: LastSuccess ?? FirstAttempt)
            : new(hasNewerBackup ? catalog.Backups[0].TakenAt : LastSuccess, nextBackupAt) { HaveKeysDropped = catalog.HaveKeysDropped };
    }

    /// <param name="catalog">The backups that are available.</param>
    /// <param name="claimName">The name of the PVC that stores the backups.</param>
    /// <param name="isOverdue">True if <see cref="IsOverdue"/> holds and no attempt is running.</param>
    public Condition CreateCondition(BackupCatalog catalog, string claimName, bool isOverdue)
    {
        if (AttemptedAt is not { } attemptedAt)
        {
            var progress = FirstAttempt is null ? "starts when the cluster is stable" : "is in progress";
            return new(ConditionType, null, "NotYet", $"The first backup {progress}");
        }

        var summary = string.Join(". ", catalog.ListNotes().Prepend(DescribeLatestBackup(catalog, claimName)));
        if (Error is not null)
        {
            var failure = $"The backup attempt at {FormatTime(attemptedAt)} failed: {Error}{catalog.SuggestFreeingSpace(Error)}";
            return new(ConditionType, false, "Failed", $"{summary}. {failure}");
        }

        return NextStart switch
        {
            _ when catalog.Backups.Count == 0 => new(ConditionType, false, "Lost", summary),
            null => new(ConditionType, true, ChooseSuccessReason(catalog), $"{summary}. No backup is scheduled"),
            { } dueAt when isOverdue => new(
                ConditionType,
                false,
                "Overdue",
                $"{summary}. The backup due at {FormatTime(dueAt)} waits for a stable cluster"
            ),
            { } dueAt => new(
                ConditionType,
                true,
                ChooseSuccessReason(catalog),
                $"{summary}. The next backup is due at {FormatTime(dueAt)}"
            ),
        };
    }

    private static string ChooseSuccessReason(BackupCatalog catalog) =>
        catalog switch
        {
            { HaveKeysDropped: true } => "KeysDropped",
            { Backups: [{ PruningError: not null }, ..] } => "PruningFailed",
            _ => "Verified",
        };

    private string DescribeLatestBackup(BackupCatalog catalog, string claimName)
    {
        if (catalog.Backups is not [var backup, ..])
        {
            return LastSuccess is null ? "There is no backup yet" : $"No backup is available, because PVC {claimName} is gone";
        }

        var file = backup.File is null ? null : $"file {backup.File} on PVC {claimName}";
        var uploadedObject = backup.Object is null ? null : $"object {backup.Object}";
        var content = backup.DescribeCount() is { } count ? $" and has {count}" : ", but its keys were not counted";
        return $"The latest backup was taken at {FormatTime(backup.TakenAt)}{content} "
            + $"({string.Join(", ", new[] { file, uploadedObject }.OfType<string>())})";
    }
}
