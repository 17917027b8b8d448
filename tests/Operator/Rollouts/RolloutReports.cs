namespace GitOpsOperator.Operator.Tests.Rollouts;

/// <summary>Creates the cluster reports from which a rollout derives its outcomes.</summary>
internal static class RolloutReports
{
    public static ClusterReport Healthy(ClusterKey cluster, DateTimeOffset since) =>
        new()
        {
            Cluster = cluster,
            Desired = "",
            Phase = ClusterPhase.Converged,
            Summary = "",
            Since = since,
        };

    public static ClusterReport Failed(ClusterKey cluster, DateTimeOffset since) =>
        Healthy(cluster, since) with
        {
            Phase = ClusterPhase.Blocked,
            Blocker = new(new("member-cannot-start"), "a member cannot start", "Correct the manifest"),
            BlockedSince = since,
        };
}
