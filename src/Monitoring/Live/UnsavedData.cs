using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Monitoring.Live;

/// <summary>Determines from the health checks whether a replica has data that neither it nor a peer has saved.</summary>
public static class UnsavedData
{
    private static readonly HealthCheck[] Checks = [HealthCheck.RemoteWrite, HealthCheck.Uploads, HealthCheck.Silences];

    public static bool IsUnsaved(ServersLive live, ShardLive shard, ReplicaLive replica, HealthCheck check)
    {
        // Only a DaemonSet agent has a generated name. The agents on other nodes have different samples.
        var hasOwnTargets = replica.PodName is not null;
        var result = replica.FindHealth(check);

        // Only evidence ends a recorded failure. After an operator restart, a failure is dormant or suspected until further attempts fail.
        // Silences need no record, because copying them is harmless.
        var isRecorded = live.Approval.UnsavedChecks?.Contains(check.Type) == true;
        var isUnknown = result is { IsObserved: false } || replica is { Server: null, Ready: true, Terminating: false };
        var problems = isRecorded || check == HealthCheck.Silences ? result?.Problems : result?.Blocking;
        var isFailing = (isRecorded && isUnknown) || problems?.Any(problem => !problem.IsDataDropped) == true;
        return isFailing && (hasOwnTargets || !shard.Replicas.Any(peer => ProvesSaving(peer.FindHealth(check))));
    }

    /// <summary>Returns the results that a simulated reload keeps, because a plan cannot know whether the reload saves the data.</summary>
    internal static ImmutableArray<HealthResult> ListEvidence(ServersLive live, ShardLive shard, ReplicaLive replica)
    {
        bool IsEvidence(HealthResult result) =>
            Checks.Contains(result.Check) && (ProvesSaving(result) || IsUnsaved(live, shard, replica, result.Check));

        return (replica.Server?.Health ?? []).RemoveAll(result => !IsEvidence(result));
    }

    private static bool ProvesSaving(HealthResult? result) =>
        result is { IsObserved: true, Problems.IsEmpty: true, Unproven.IsEmpty: true };
}
