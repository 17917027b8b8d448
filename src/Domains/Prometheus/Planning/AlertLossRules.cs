using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Monitoring.Steps.Comparison;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Status.Health;
using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Monitoring.Steps.ServerStep>;

namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>Keeps the replicas running that still fire an alert which a restarted replica has lost.</summary>
internal static class AlertLossRules
{
    /// <summary>A failed health check may explain the loss, so its blocker takes precedence.</summary>
    public static Decision<ServerStep>? HoldRestartIfAlertsAreLost(PrometheusComparison context, Decision<ServerStep>? restart)
    {
        var rollout = restart is Act or Progress ? HealthCanary.FindRollout(context) : null;
        if (rollout is null || HealthApproval.IsApproved(context.Desired.Source))
        {
            return restart;
        }

        var holds = rollout.Canaries.ConvertAll(canary => DecideHold(context, rollout, canary));
        var wait = restart is Act ? holds.Find(hold => hold is Progress) : null;
        return holds.Find(hold => hold is Blocked) ?? wait ?? restart;
    }

    private static Decision<ServerStep>? DecideHold(PrometheusComparison context, CanaryRollout rollout, ReplicaLive canary)
    {
        var podName = context.GetPodName(rollout.Shard, canary);
        var losses = (canary.GetProcess()?.LostAlerts ?? []).Where(loss => !WasReviewed(context, loss)).ToList();
        if (losses.FindAll(loss => loss.IsCertain) is [_, ..] certainLosses)
        {
            return CreateBlock(context, podName, certainLosses);
        }

        if (losses.Count > 0)
        {
            return new Progress(
                WaitKind.Check,
                $"{podName} to fire {FormatNames(losses)} from new samples before restarting more replicas"
            );
        }

        // The alerts of an unresponsive replica are unknown, and one missed response must not release a stopped rollout.
        var unresponsiveReplica = rollout.OutdatedReplicas.Find(replica =>
            ProcessComparison.GetAvailability(replica) == Availability.Unresponsive && !replica.IsUnreachable
        );
        return unresponsiveReplica is null || canary.ListAlertRules().IsEmpty
            ? null
            : new Progress(WaitKind.Response, $"{context.GetPodName(rollout.Shard, unresponsiveReplica)} to report its alerts");
    }

    /// <summary>A review adds the severity to the name if several rules share that name.</summary>
    private static bool WasReviewed(PrometheusComparison context, LostAlert loss) =>
        context.Desired.Reviewed?.LostAlerts?.Any(title => title == loss.Name || title == $"{loss.Name} ({loss.Severity})") == true;

    private static Blocked CreateBlock(PrometheusComparison context, string podName, List<LostAlert> losses)
    {
        var missingInput = losses.Select(loss => loss.MissingInput).OfType<string>().FirstOrDefault();
        var evidence = missingInput is null ? "" : $". It receives no samples for {HealthText.Quote(missingInput)}";
        return new(
            ServerBlockers.CanaryWorse,
            $"the restarted replica {podName} has lost alerts that another replica still fires: {FormatNames(losses)}{evidence}. "
                + "The operator has paused the rollout",
            $"Revert the change, or correct the rule. {HealthApproval.DescribeRemediation(context.Desired.Source)}"
        );
    }

    private static string FormatNames(List<LostAlert> losses) => HealthText.FormatNames(losses.Select(loss => loss.Name));
}
