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

    private string Digest => field ??= ContentDigest.Compute([clusterUid, JsonSerializer.Serialize(settings)]);

    private bool IsOnClaim => live.ClaimUid is not null && history?.LastSuccess?.ClaimUid == live.ClaimUid;

    private StoredBackup? Available => IsOnClaim || history?.LastSuccess?.Object is not null ? history!.LastSuccess : null;

    /// <summary>Returns null if there is nothing to do.</summary>
    public BackupAction? Decide()
    {
        if (live.Pod is { } pod)
        {
            return DecideForPod(pod);
        }

        if (settings is null || !(FindNextStart() <= live.Now))
        {
            return null;
        }

        if (live.StartError is { } error)
        {
            return RecordFailure(error);
        }

        return live.AwaitsDeletion ? null : new BackupAction.Start(live.Now, Digest);
    }

    /// <summary>Ends the attempt that is due without starting it.</summary>
    public BackupAction.Record RecordFailure(string error) => new(CreateHistory(live.Now) with { Error = error });

    public BackupReport? CreateReport()
    {
        if (settings is null)
        {
            return null;
        }

        var dueAt = history?.LastSuccess is { } last
            ? settings.GetNextStart(last.TakenAt, clusterUid)
            : history?.FirstAttempt ?? live.Pod?.StartedAt;
        var isLost = history?.LastSuccess is not null && Available is null;
        return new(Available?.TakenAt, isLost ? history!.LastSuccess!.TakenAt : dueAt);
    }

    /// <param name="claim">The name of the PVC.</param>
    public ImmutableArray<Condition> ReportConditions(string claim)
    {
        if (settings is null)
        {
            return [];
        }

        if (history is null)
        {
            var state = live.Pod is null ? "starts when the cluster is stable" : "is in progress";
            return [new(ConditionType, null, "NotYet", $"The first backup {state}")];
        }

        var summary = DescribeLastSuccess(claim);
        if (history.Error is { } error)
        {
            return [new(ConditionType, false, "Failed", $"{summary}. The backup attempt at {Format(history.AttemptedAt)} failed: {error}")];
        }

        if (Available is null)
        {
            return [new(ConditionType, false, "Lost", summary)];
        }

        var nextStart = settings.GetNextStart(history.AttemptedAt, clusterUid);
        if (live.Pod is null && nextStart + OverdueDelay < live.Now)
        {
            return
            [
                new(ConditionType, false, "Overdue", $"{summary}. The backup due at {Format(nextStart!.Value)} waits for a stable cluster"),
            ];
        }

        var outlook = nextStart is { } dueAt ? $"The next backup is due at {Format(dueAt)}" : "No backup is scheduled";
        return [new(ConditionType, true, "Verified", $"{summary}. {outlook}")];
    }

    private BackupAction? DecideForPod(BackupPod pod)
    {
        if (settings is null || pod.Settings != Digest || pod.StartedAt == history?.AttemptedAt)
        {
            return new BackupAction.DeletePod(pod.Uid);
        }

        var attempt = CreateHistory(pod.StartedAt);
        if (pod.Result is { } result)
        {
            return new BackupAction.Record(
                attempt with
                {
                    LastSuccess = result with { TakenAt = pod.StartedAt, ClaimUid = live.ClaimUid },
                }
            );
        }

        return pod.Error is null ? null : new BackupAction.Record(attempt with { Error = pod.Error });
    }

    /// <summary>Missed times lead to a single backup. An attempt in the future means that the clock was ahead.</summary>
    private DateTimeOffset? FindNextStart()
    {
        if (history is null || history.Settings != Digest || history.AttemptedAt > live.Now)
        {
            return live.Now;
        }

        var scheduled = settings!.GetNextStart(history.AttemptedAt, clusterUid);
        if (history.Error is not null)
        {
            return new[] { scheduled, history.AttemptedAt + RetryDelay }.Min();
        }

        return IsOnClaim ? scheduled : live.Now;
    }

    private BackupHistory CreateHistory(DateTimeOffset attemptedAt) =>
        new(attemptedAt, Digest, history?.FirstAttempt ?? attemptedAt) { LastSuccess = history?.LastSuccess };

    private string DescribeLastSuccess(string claim)
    {
        if (Available is not { } backup)
        {
            return history?.LastSuccess is null ? "There is no backup yet" : $"No backup is available, because PVC {claim} is gone";
        }

        string?[] locations = [IsOnClaim ? $"file {backup.File} on PVC {claim}" : null, backup.Object is { } key ? $"object {key}" : null];
        var older = IsOnClaim && backup.OlderFiles is { Count: > 0 } names ? $". That folder also has {string.Join(", ", names)}" : "";
        return $"The latest backup was taken at {Format(backup.TakenAt)} ({string.Join(", ", locations.OfType<string>())}){older}";
    }

    private static string Format(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);
}
