using GitOpsOperator.Reconcile.Status;

namespace GitOpsOperator.Monitoring.Live;

/// <summary>Determines from the health checks whether a replica has data that neither it nor a peer has saved.</summary>
public static class UnsavedData
{
    private static readonly HealthCheck[] Checks = [HealthCheck.RemoteWrite, HealthCheck.Uploads, HealthCheck.Silences];

    public static bool IsUnsaved(ShardLive shard, ReplicaLive replica, HealthCheck check)
    {
        // Only a DaemonSet agent has a generated name. The agents on other nodes have different samples.
        var hasOwnTargets = replica.PodName is not null;
        var result = replica.FindHealth(check);

        // After an operator restart, a failure to save silences is dormant until the next attempt, which can be 15 minutes later.
        var problems = check == HealthCheck.Silences ? result?.Problems : result?.Blocking;
        var isFailing = problems?.Any(problem => !problem.IsDataDropped) == true;
        return isFailing && (hasOwnTargets || !shard.Replicas.Any(peer => ProvesSaving(peer.FindHealth(check))));
    }

    /// <summary>Returns the results that a simulated reload keeps, because a plan cannot know whether the reload saves the data.</summary>
    internal static ImmutableArray<HealthResult> ListEvidence(ShardLive shard, ReplicaLive replica)
    {
        bool IsEvidence(HealthResult result) =>
            Checks.Contains(result.Check) && (ProvesSaving(result) || IsUnsaved(shard, replica, result.Check));

        return (replica.Server?.Health ?? []).RemoveAll(result => !IsEvidence(result));
    }

    private static bool ProvesSaving(HealthResult? result) =>
        result is { IsObserved: true, Problems.IsEmpty: true, Unproven.IsEmpty: true };
}
