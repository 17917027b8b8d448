using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>
/// Produces the warning event for a failed scheduled, on-demand or rescue snapshot. Such a failure does not block the cluster, so no other
/// event reports it.
/// </summary>
internal static class SnapshotFailure
{
    private const string Reason = "SnapshotFailed";

    /// <summary>Returns a warning if a write to the cluster record stores a new failure. Otherwise returns null.</summary>
    public static StepWarning? Find(EtcdRecord? before, EtcdRecord after)
    {
        var hasRescueSnapshotEnded = before is { Rescue.HasSnapshotEnded: false } && after.Rescue is { HasSnapshotEnded: true };
        if (hasRescueSnapshotEnded && after.Snapshot == before?.Snapshot)
        {
            return new(Reason, "cannot take a snapshot, so the members whose PVCs are not intact are replaced without one");
        }

        if (after.LastRequestResult is { File: var file, Error: { } requestError } && after.LastRequestResult != before?.LastRequestResult)
        {
            return new(Reason, $"cannot take the on-demand snapshot {file}: {requestError}");
        }

        return after.Scheduled is { Error: { } error } && after.Scheduled != before?.Scheduled
            ? new(Reason, $"cannot take the scheduled snapshot: {error}")
            : null;
    }
}
