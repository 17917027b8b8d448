using GitOpsOperator.Reconcile.Backups.Scheduling;

namespace GitOpsOperator.Domains.Etcd.Steps.Snapshots;

/// <summary>
/// Produces the warning event for a failed scheduled, on-demand or rescue snapshot. Such a failure does not block the cluster, so no other
/// event reports it.
/// </summary>
internal static class SnapshotFailure
{
    private const string Reason = "SnapshotFailed";

    /// <summary>Returns a warning if a write to the cluster record stores a new failure. Otherwise returns null.</summary>
    public static StepWarning? FindNewFailureWarning(EtcdRecord? oldRecord, EtcdRecord newRecord)
    {
        var hasRescueSnapshotEnded = oldRecord is { Rescue.HasSnapshotEnded: false } && newRecord.Rescue is { HasSnapshotEnded: true };
        var hasNewSnapshot = newRecord.Snapshot != oldRecord?.Snapshot;
        if (hasRescueSnapshotEnded && !hasNewSnapshot)
        {
            return new(Reason, "cannot take a snapshot, so the members whose PVCs are not intact are replaced without one");
        }

        var hasNewRequestResult = newRecord.LastRequestResult != oldRecord?.LastRequestResult;
        if (hasNewRequestResult && newRecord.LastRequestResult is { File: var file, Error: { } requestError })
        {
            var action = SnapshotRequest.IsDeletion(file) ? "delete a snapshot" : $"take the on-demand snapshot {file}";
            return new(Reason, $"cannot {action}: {requestError}");
        }

        var hasNewScheduledResult = newRecord.Scheduled != oldRecord?.Scheduled;
        if (hasNewScheduledResult && newRecord.Scheduled is { Error: { } scheduledError })
        {
            return new(Reason, $"cannot take the scheduled snapshot: {scheduledError}");
        }

        return null;
    }
}
