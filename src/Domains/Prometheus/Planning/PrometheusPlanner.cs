using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>Decides the next step for one Prometheus. This class has no side effects.</summary>
public static class PrometheusPlanner
{
    private static readonly ServerPlanner<PrometheusComparison> Planner = new(
        new()
        {
            Safety = [new(PrometheusBlockers.OtherMode.Id, ModeRules.RefuseModeMismatch)],
            AfterReloads = [new("hand-over-targets", ShardRules.HandOverTargets), new("edit-loaded", EditRules.RepublishAfterEdit)],
            BeforePods = [new("unsafe-downgrade", UpgradeRules.RefuseUnsafeDowngrade)],
            RestartOutdated = context => HealthCanary.GuardRestart(context, UpgradeRules.RestartOutdated(context)),
            AfterReplicas = [new("shares", ShardRules.WaitForNewShards), new("removed-shards", ShardRules.StopRemovedShards)],
        },
        context =>
        {
            var desired = context.Desired with { Reviewed = null };
            var live = context.Live with { HeldChange = null };
            return PrometheusForecast.ComputeForecast(desired, live, context.Hashes);
        }
    );

    /// <summary>The rule IDs, in evaluation order.</summary>
    public static ImmutableArray<string> RuleIds => Planner.RuleIds;

    public static Decision<ServerStep> DecideNext(PrometheusDesired desired, PrometheusLive live) =>
        Decide(desired, live, PrometheusHashes.Rendered).Decision;

    public static (Decision<ServerStep> Decision, string Rule) Decide(
        PrometheusDesired desired,
        PrometheusLive live,
        PrometheusHashes hashes
    ) => Planner.Decide(new(desired, live, hashes));

    /// <inheritdoc cref="ServerPlanner{TContext}.DecideInstead"/>
    public static Decision<ServerStep>? DecideInstead(PrometheusComparison context, ServerStep postponed, Func<ServerStep, bool> mayRun) =>
        Planner.DecideInstead(context, postponed, mayRun);
}
