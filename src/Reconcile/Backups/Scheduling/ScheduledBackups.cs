using System.Text.Json;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Reconcile.Backups;

/// <summary>
/// Decides and reports the scheduled backups of a cluster that takes each backup in one pod. An attempt has three actions: start the pod,
/// record its outcome, and delete it. Nothing waits for the pod, so a backup delays no other step.
/// </summary>
/// <param name="settings">Null if the cluster takes no backups.</param>
/// <param name="history">Null until the first attempt has ended.</param>
public sealed class ScheduledBackups(BackupSettings? settings, BackupHistory? history, BackupLive live, string clusterUid)
{
    public static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(10);

    private const string ConditionType = "BackedUp";

    /// <summary>The same delay as in the alert for late backups.</summary>
    private static readonly TimeSpan OverdueDelay = TimeSpan.FromHours(1);

    private string SettingsDigest => field ??= ContentDigest.Compute([clusterUid, JsonSerializer.Serialize(settings)]);

    private bool IsLastBackupOnClaim => live.ClaimUid is not null && history?.LastSuccess?.ClaimUid == live.ClaimUid;

    private StoredBackup? AvailableBackup => IsLastBackupOnClaim || history?.LastSuccess?.Object is not null ? history!.LastSuccess : null;

    /// <summary>Returns null if there is nothing to do.</summary>
    public BackupAction? DecideNextAction()
    {
        if (live.Pod is { } pod)
        {
            return DecideForPod(pod);
        }

        var isBackupDue = settings is not null && FindNextStart(settings) <= live.Now;
        if (!isBackupDue)
        {
            return null;
        }

        if (live.StartError is { } error)
        {
            return CreateFailureRecord(error);
        }

        return live.AwaitsDeletion ? null : new BackupAction.Start(live.Now, SettingsDigest);
    }

    /// <summary>Ends the attempt that is due without starting it.</summary>
    public BackupAction.Record CreateFailureRecord(string error) => new(CreateHistory(live.Now) with { Error = error });

    public BackupReport? CreateReport()
    {
        if (settings is null)
        {
            return null;
        }

        if (history?.LastSuccess is not { } lastBackup)
        {
            return new(LastBackupAt: null, NextBackupAt: history?.FirstAttempt ?? live.Pod?.StartedAt);
        }

        var isLost = AvailableBackup is null;
        if (isLost)
        {
            return new(LastBackupAt: null, NextBackupAt: lastBackup.TakenAt);
        }

        return new(LastBackupAt: lastBackup.TakenAt, NextBackupAt: settings.GetNextStart(lastBackup.TakenAt, clusterUid));
    }

    /// <param name="claimName">The name of the PVC that stores the backups.</param>
    public ImmutableArray<Condition> ListConditions(string claimName)
    {
        if (settings is null)
        {
            return [];
        }

        if (history is null)
        {
            var progress = live.Pod is null ? "starts when the cluster is stable" : "is in progress";
            return [new(ConditionType, null, "NotYet", $"The first backup {progress}")];
        }

        return [CreateBackedUpCondition(settings, history, claimName)];
    }

    private Condition CreateBackedUpCondition(BackupSettings backupSettings, BackupHistory backupHistory, string claimName)
    {
        var summary = DescribeLastSuccess(claimName);
        if (backupHistory.Error is { } error)
        {
            return new(
                ConditionType,
                false,
                "Failed",
                $"{summary}. The backup attempt at {FormatTime(backupHistory.AttemptedAt)} failed: {error}"
            );
        }

        if (AvailableBackup is null)
        {
            return new(ConditionType, false, "Lost", summary);
        }

        return CreateScheduleCondition(summary, backupSettings.GetNextStart(backupHistory.AttemptedAt, clusterUid));
    }

    private Condition CreateScheduleCondition(string summary, DateTimeOffset? nextStart)
    {
        if (nextStart is not { } dueAt)
        {
            return new(ConditionType, true, "Verified", $"{summary}. No backup is scheduled");
        }

        var isOverdue = live.Pod is null && dueAt + OverdueDelay < live.Now;
        return isOverdue
            ? new(ConditionType, false, "Overdue", $"{summary}. The backup due at {FormatTime(dueAt)} waits for a stable cluster")
            : new(ConditionType, true, "Verified", $"{summary}. The next backup is due at {FormatTime(dueAt)}");
    }

    private BackupAction? DecideForPod(BackupPod pod)
    {
        var hasOutdatedSettings = settings is null || pod.Settings != SettingsDigest;
        var isOutcomeRecorded = pod.StartedAt == history?.AttemptedAt;
        if (hasOutdatedSettings || isOutcomeRecorded)
        {
            return new BackupAction.DeletePod(pod.Uid);
        }

        var updatedHistory = CreateHistory(pod.StartedAt);
        if (pod.Result is { } reportedBackup)
        {
            var backup = reportedBackup with { TakenAt = pod.StartedAt, ClaimUid = live.ClaimUid };
            return new BackupAction.Record(updatedHistory with { LastSuccess = backup });
        }

        return pod.Error is null ? null : new BackupAction.Record(updatedHistory with { Error = pod.Error });
    }

    /// <summary>Missed times lead to a single backup. An attempt in the future means that the clock was ahead.</summary>
    private DateTimeOffset? FindNextStart(BackupSettings backupSettings)
    {
        if (history is null || history.Settings != SettingsDigest || history.AttemptedAt > live.Now)
        {
            return live.Now;
        }

        var scheduledStart = backupSettings.GetNextStart(history.AttemptedAt, clusterUid);
        if (history.Error is not null)
        {
            var retryAt = history.AttemptedAt + RetryDelay;
            var isScheduledBeforeRetry = scheduledStart <= retryAt;
            return isScheduledBeforeRetry ? scheduledStart : retryAt;
        }

        return IsLastBackupOnClaim ? scheduledStart : live.Now;
    }

    private BackupHistory CreateHistory(DateTimeOffset attemptedAt) =>
        new(attemptedAt, SettingsDigest, history?.FirstAttempt ?? attemptedAt) { LastSuccess = history?.LastSuccess };

    private string DescribeLastSuccess(string claimName)
    {
        if (AvailableBackup is not { } backup)
        {
            return history?.LastSuccess is null ? "There is no backup yet" : $"No backup is available, because PVC {claimName} is gone";
        }

        var locations = string.Join(", ", ListLocations(backup, claimName));
        var description = $"The latest backup was taken at {FormatTime(backup.TakenAt)} ({locations})";
        if (IsLastBackupOnClaim && backup.OlderFiles is { Count: > 0 } olderFileNames)
        {
            return $"{description}. That folder also has {string.Join(", ", olderFileNames)}";
        }

        return description;
    }

    private IEnumerable<string> ListLocations(StoredBackup lastBackup, string claimName)
    {
        if (IsLastBackupOnClaim)
        {
            yield return $"file {lastBackup.File} on PVC {claimName}";
        }

        if (lastBackup.Object is { } objectKey)
        {
            yield return $"object {objectKey}";
        }
    }

    private static string FormatTime(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);
}
