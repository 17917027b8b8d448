namespace GitOpsOperator.Reconcile.Backups;

/// <summary>
/// Runs the scheduled and requested backups of a cluster that takes each backup in one pod. An attempt has three actions: start the pod,
/// record its outcome, and delete it. Nothing waits for the pod, so a backup delays no other step.
/// </summary>
/// <param name="settings">Null if the cluster has no schedule.</param>
/// <param name="history">Null until the first attempt has ended.</param>
public sealed class ScheduledBackups(BackupSettings? settings, BackupHistory? history, BackupLive live, string clusterUid)
{
    /// <summary>Null if the cluster has no schedule.</summary>
    public BackupSchedule? Schedule =>
        settings is null
            ? null
            : new(settings, clusterUid, history?.AttemptedAt)
            {
                Error = history?.Error,
                FirstAttempt = history?.FirstAttempt ?? live.Pod?.StartedAt,
                LastSuccess = history?.LastSuccess?.TakenAt,
                NeedsNewAttempt = history?.Settings != SettingsDigest || IsLastBackupLost,
            };

    private string SettingsDigest => field ??= BackupSettings.ComputeDigest(settings, clusterUid);

    private bool IsLastBackupLost =>
        history is { Error: null } && (live.ClaimUid is null || history.LastSuccess?.ClaimUid != live.ClaimUid);

    /// <summary>Returns null if there is nothing to do.</summary>
    public BackupAction? DecideNextAction()
    {
        if (live.Pod is { } pod)
        {
            return DecideForPod(pod);
        }

        var isRequested = live.Request is not null && live.Request != history?.Request;
        if (!isRequested && Schedule?.IsDue(live.Now) != true)
        {
            return null;
        }

        if (live.StartError is { } error)
        {
            return CreateFailureRecord(error);
        }

        return live.AwaitsDeletion ? null : new BackupAction.Start(live.Now, SettingsDigest) { Request = live.Request };
    }

    /// <summary>Ends the attempt that is due without starting it.</summary>
    public BackupAction.Record CreateFailureRecord(string error) => new(CreateHistory(live.Now, live.Request) with { Error = error });

    private BackupAction? DecideForPod(BackupPod pod)
    {
        var isOutcomeRecorded = pod.StartedAt == history?.AttemptedAt;
        if (pod.Settings != SettingsDigest || isOutcomeRecorded)
        {
            return new BackupAction.DeletePod(pod.Uid);
        }

        var updatedHistory = CreateHistory(pod.StartedAt, pod.Request);
        if (pod.Result is { } reportedBackup)
        {
            var backup = reportedBackup with { TakenAt = pod.StartedAt, ClaimUid = live.ClaimUid };
            return new BackupAction.Record(updatedHistory with { LastSuccess = backup });
        }

        return pod.Error is null ? null : new BackupAction.Record(updatedHistory with { Error = pod.Error });
    }

    private BackupHistory CreateHistory(DateTimeOffset attemptedAt, string? request) =>
        new(attemptedAt, SettingsDigest, history?.FirstAttempt ?? attemptedAt)
        {
            LastSuccess = history?.LastSuccess,
            Request = request ?? history?.Request,
        };
}
