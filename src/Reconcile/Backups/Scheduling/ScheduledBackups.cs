using GitOpsOperator.Reconcile.Backups.Catalog;
using GitOpsOperator.Reconcile.Backups.Settings;

namespace GitOpsOperator.Reconcile.Backups.Scheduling;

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
                IsEdited = IsEdited,
                HasFailedSinceEdit = history is { HasFailedSinceEdit: true },
                NeedsNewAttempt = history?.Settings is "" || IsLastBackupLost,
            };

    /// <summary>The time at which a change has requested a safety backup, or null. Any backup that starts later serves.</summary>
    public DateTimeOffset? SafetyDueAt { get; init; }

    /// <summary>True while <see cref="SafetyDueAt"/> is set, and the PVC has no backup from after that time.</summary>
    public bool LacksSafetyBackup =>
        SafetyDueAt is { } dueAt && !(history?.LastSuccess is { } backup && backup.TakenAt >= dueAt && backup.ClaimUid == live.ClaimUid);

    /// <summary>The error of the last attempt to take the safety backup, or null.</summary>
    public string? SafetyError => LacksSafetyBackup && history?.AttemptedAt >= SafetyDueAt ? history?.Error : null;

    private bool IsSafetyBackupDue =>
        LacksSafetyBackup && (SafetyError is null || live.Now >= history!.AttemptedAt + BackupSchedule.RetryDelay);

    private string SettingsDigest => field ??= BackupSettings.ComputeDigest(settings, clusterUid);

    private bool IsEdited => history is { Settings: not "" } && history.Settings != SettingsDigest;

    private string? PendingRequest => live.Request == history?.Request ? null : live.Request;

    private bool IsLastBackupLost =>
        history is { Error: null } && (live.ClaimUid is null || history.LastSuccess?.ClaimUid != live.ClaimUid);

    /// <summary>Returns null if there is nothing to do.</summary>
    public BackupAction? DecideNextAction()
    {
        if (live.Pod is { } pod)
        {
            return DecideForPod(pod);
        }

        if (PendingRequest is null && !IsSafetyBackupDue && Schedule?.IsDue(live.Now) != true)
        {
            return null;
        }

        if (live.StartError is { } error)
        {
            return CreateFailureRecord(error);
        }

        return live.AwaitsDeletion
            ? null
            : new BackupAction.Start(live.Now, SettingsDigest) { Request = PendingRequest, Kind = GetKind(live.Now, PendingRequest) };
    }

    /// <summary>Ends the attempt that is due without starting it.</summary>
    public BackupAction.Record CreateFailureRecord(string error) => CreateRecord(live.Now, PendingRequest, error, backup: null);

    private BackupKind GetKind(DateTimeOffset startedAt, string? request) =>
        request switch
        {
            null when LacksSafetyBackup && startedAt >= SafetyDueAt => BackupKind.Safety,
            null when Schedule is { } schedule => schedule.GetKind(startedAt),
            _ => BackupKind.Manual,
        };

    private BackupAction? DecideForPod(BackupPod pod)
    {
        var isOutcomeRecorded = pod.StartedAt == history?.AttemptedAt || (pod.Request is not null && pod.Request == history?.Request);
        if (pod.Settings != SettingsDigest || isOutcomeRecorded)
        {
            return new BackupAction.DeletePod(pod.Uid);
        }

        var backup = pod.Result is { } result ? result with { TakenAt = pod.StartedAt, ClaimUid = live.ClaimUid } : null;
        return backup is null && pod.Error is null ? null : CreateRecord(pod.StartedAt, pod.Request, pod.Error, backup);
    }

    /// <summary>An empty or earlier digest of the settings makes a backup due at once, so that a request never takes its place.</summary>
    private BackupAction.Record CreateRecord(DateTimeOffset attemptedAt, string? request, string? error, StoredBackup? backup)
    {
        if (SnapshotRequest.IsDeletion(request))
        {
            return new(
                (history ?? new(attemptedAt, Settings: "", attemptedAt)) with
                {
                    Request = request,
                    RequestFile = null,
                    RequestError = error,
                }
            );
        }

        var kind = GetKind(attemptedAt, request);
        var skipsScheduledBackup = kind is BackupKind.Manual or BackupKind.Safety && Schedule?.WouldSkipBackup(attemptedAt) == true;
        var pendingDigest = IsEdited ? history!.Settings : "";
        return new(
            new(attemptedAt, skipsScheduledBackup ? pendingDigest : SettingsDigest, history?.FirstAttempt ?? attemptedAt)
            {
                Error = error,
                HasFailedSinceEdit = error is not null && Schedule is { IsUnproven: true },
                LastSuccess = backup?.AsKind(kind, request) ?? history?.LastSuccess,
                Request = request ?? history?.Request,
                RequestFile = request is null ? history?.RequestFile : backup?.File,
                RequestError = request is null ? history?.RequestError : error,
            }
        );
    }
}
