using GitOpsOperator.Domains.Prometheus.Health;
using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>Names the firing alerts that a change can resolve, because no other replica keeps firing them.</summary>
internal static class RestartAdvice
{
    /// <summary>The assumed time from the deletion of a pod to the first scrapes of its successor.</summary>
    private static readonly TimeSpan Downtime = TimeSpan.FromMinutes(1);

    public static PlanForecast AddFindings(PlanForecast plan, PrometheusDesired desired, PrometheusLive live)
    {
        if (plan.DeletesCluster || !PrometheusHealth.ListChecks(desired).Contains(HealthCheck.Alerts))
        {
            return plan;
        }

        var restartedUids = plan.Trace.Select(entry => entry.Step).OfType<ServerStep.Restart>().Select(step => step.PodUid);
        var replicas = live.Shards.SelectMany(shard => shard.Replicas).ToList();
        var restartedReplicas = replicas.IntersectBy(restartedUids, replica => replica.PodUid).ToList();
        var isPacedByUser = desired.Replicas > 1 && desired.Spec["minReadySeconds"].WholeNumber > 0;
        string[] skippedChecks =
            restartedReplicas.Exists(replica => replica.Server is { IsAssumed: true }) && !isPacedByUser
                ? ["whether the restarts resolve firing alerts: spec.listenLocal prevents the operator from reading the alerts"]
                : [];
        return plan with
        {
            ChangeEffects = [.. ListRestartEffects(desired, restartedReplicas), .. ListShardEffects(desired, live), .. plan.ChangeEffects],
            NotChecked = [.. plan.NotChecked, .. skippedChecks],
        };
    }

    private static IEnumerable<PlanEffect> ListRestartEffects(PrometheusDesired desired, List<ReplicaLive> restartedReplicas)
    {
        var expiringRules = restartedReplicas.SelectMany(replica =>
            replica.ListAlertRules().Where(rule => rule.IsFiring && CanExpire(desired, rule, hasVolume: !replica.DataInPod))
        );
        if (desired.Replicas == 1 && FormatNames(expiringRules) is { Length: > 0 } names)
        {
            yield return PlanEffect.Outage(
                $"{names} can resolve and then notify again, because the only replica needs too long to fire again after its restart. "
                    + "To prevent this, set spec.replicas to 2"
            );
        }
    }

    private static IEnumerable<PlanEffect> ListShardEffects(PrometheusDesired desired, PrometheusLive live) =>
        FormatNames(MovedAlerts.List(desired.Spec, live)) is { Length: > 0 } names && !MovedAlerts.HoldShards(desired.Manifest, live)
            ? [PlanEffect.AtRisk($"{names} can resolve and notify again for 15 minutes, because their targets move to other shards")]
            : [];

    /// <summary>
    /// An alert is valid for four resend periods (rules/alerting.go), and the resend delay may have passed before the restart. After two
    /// evaluations, Prometheus restores the alert from its volume, but only if <c>for</c> is at least the grace period (rules/group.go).
    /// </summary>
    private static bool CanExpire(PrometheusDesired desired, LoadedAlertRule rule, bool hasVolume)
    {
        var settings = desired.Spec["rules"]["alert"];
        var resendDelay = ParseDuration(settings["resendDelay"].Text) ?? TimeSpan.FromMinutes(1);
        var gracePeriod = ParseDuration(settings["forGracePeriod"].Text) ?? TimeSpan.FromMinutes(10);
        var validity = 4 * (resendDelay > rule.Interval ? resendDelay : rule.Interval);
        var pendingTime = hasVolume && rule.PendingPeriod >= gracePeriod ? 2 * rule.Interval : rule.PendingPeriod;
        return resendDelay + Downtime + rule.Interval + pendingTime > validity;
    }

    private static string FormatNames(IEnumerable<LoadedAlertRule> rules) => HealthText.FormatNames(rules.Select(rule => rule.Name));

    private static TimeSpan? ParseDuration(string? text) => PrometheusDuration.TryParse(text, out var duration) ? duration : null;
}
