using GitOpsOperator.Domains.Alertmanager.Steps;
using GitOpsOperator.Monitoring.Planning;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Status.Health;
using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Monitoring.Steps.ServerStep>;

namespace GitOpsOperator.Domains.Alertmanager.Planning;

/// <summary>Keeps a replica that has alerts running until the new pod template has proven that it receives alerts too.</summary>
internal static class AlertCanary
{
    public static Decision<ServerStep>? DecideOutdatedReplicaRestart(AlertmanagerComparison context)
    {
        var decision = ReplicaRules.DecideOutdatedRestart(context);
        if (decision is not Act { Step: ServerStep.Restart restart } || HealthApproval.IsApproved(context.Desired.Source))
        {
            return decision;
        }

        var nextReplica = context.Live.Replicas.First(replica => replica.PodUid == restart.PodUid);
        var mayHaveAlerts = nextReplica.GetProcess() is { AlertCount: > 0 } or { HasCountFailed: true };
        if (mayHaveAlerts && FindCanaryWithoutAlerts(context) is { } canary)
        {
            return BlockRestart(context, nextReplica, canary);
        }

        return decision;
    }

    /// <summary>Returns an updated replica that responds, unless some updated replica has alerts.</summary>
    private static ReplicaLive? FindCanaryWithoutAlerts(AlertmanagerComparison context)
    {
        var updatedReplicas = context.Pods.UpToDateReplicas.Select(pod => pod.Replica).ToList();
        var hasAnyReceivedAlerts = updatedReplicas.Exists(replica => replica.GetProcess()?.AlertCount > 0);
        return hasAnyReceivedAlerts ? null : updatedReplicas.Find(replica => replica.Server is { IsAssumed: false });
    }

    private static Blocked BlockRestart(AlertmanagerComparison context, ReplicaLive nextReplica, ReplicaLive canary) =>
        new(
            ServerBlockers.CanaryWorse,
            $"the operator finds no alerts on the updated replica {context.Names.GetPodName(canary.Ordinal)}, so restarting "
                + $"{context.Names.GetPodName(nextReplica.Ordinal)} could stop all notifications. The operator has paused the rollout",
            $"{HealthCheck.Alerts.Remedy} of each Prometheus, or revert the change. "
                + HealthApproval.DescribeRemediation(context.Desired.Source)
        );
}
