using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Monitoring.Planning;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Monitoring.Steps.Comparison;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Status.Health;
using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Monitoring.Steps.ServerStep>;

namespace GitOpsOperator.Domains.Prometheus.Planning;

internal static class ShardRules
{
    /// <summary>Rules and monitors are still published during this hold, with the previous number of shards.</summary>
    public static Blocked? DecideHoldWhileAlertsFire(PrometheusComparison context)
    {
        var manifest = context.Desired.Manifest;
        if (!MovedAlerts.HoldShards(manifest, context.Live))
        {
            return null;
        }

        var names = HealthText.FormatNames(MovedAlerts.List(context.Desired.Spec, context.Live).Select(rule => rule.Name));
        var alerts = names.Length > 0 ? $"the firing alerts {names}" : "alerts that the operator cannot read";
        var blocker = new Blocker(
            PrometheusBlockers.AlertsWouldFlap,
            $"changing spec.shards now can resolve and repeat {alerts} for 15 minutes",
            $"The change continues when the replicas report no firing alert. {HealthApproval.DescribeRemediation(manifest)}"
        );
        return new(blocker with { Approval = HealthApproval.ComputeDigest(manifest) });
    }

    /// <summary>
    /// Waits for new shards to discover their targets before the existing shards drop any targets. The wait is skipped if the configuration
    /// was rejected, because the operator creates no new shards in that case.
    /// </summary>
    public static Progress? DecideWaitForNewShards(PrometheusComparison context)
    {
        if (!context.WaitsForShards || context.FilePlan.IsRejected)
        {
            return null;
        }

        if (context.Live.FindNewShardWithoutTargets(context.Desired.Shards) is not { } newShard)
        {
            return null;
        }

        return new(
            WaitKind.CatchUp,
            $"{context.Names.GetShardName(newShard)} to discover its targets before {context.Names.GetShardName(0)} drops them"
        );
    }

    /// <summary>
    /// Handles replicas that would drop targets by reloading. They wait for any replica that may still take over those targets. If no such
    /// replica exists, the shards are swapping targets, so one shard has to reload first.
    /// </summary>
    public static Decision<ServerStep>? DecideTargetHandover(PrometheusComparison context)
    {
        var (shard, nextReplica) = context.FilePlan.ReplicasToReload.FirstOrDefault();
        if (nextReplica is null)
        {
            return null;
        }

        if (context.FilePlan.FilesToLoad is not PrometheusFiles files)
        {
            return null;
        }

        var settlingPodNames =
            from liveShard in context.Live.Shards
            from replica in liveShard.Replicas
            where ProcessComparison.IsServing(replica) && !replica.Server!.HasSettled
            select context.GetPodName(liveShard, replica);
        if (settlingPodNames.FirstOrDefault() is { } podName)
        {
            return new Progress(
                WaitKind.CatchUp,
                $"{podName} to discover its targets before {context.Names.GetShardName(shard.Index)} drops them"
            );
        }

        return AreAllScrapingShardsServing(context, files) ? new Act(context.FilePlan.CreateReloadStep(shard, nextReplica)) : null;
    }

    private static bool AreAllScrapingShardsServing(PrometheusComparison context, PrometheusFiles files)
    {
        bool ShouldScrape(int shardIndex) => context.Desired.Replicas > 0 && files.Shards[shardIndex].ScrapingShards > 0;
        var scrapingShardIndexes = Enumerable.Range(0, files.ShardCount).Where(ShouldScrape);
        return scrapingShardIndexes.All(shardIndex => HasServingReplica(context.Live.FindShard(shardIndex)));
    }

    private static bool HasServingReplica(ShardLive? shard) =>
        shard is { Set: not null } && shard.RetainedReplicas.Any(ProcessComparison.IsServing);

    /// <summary>
    /// Removes surplus pods after the remaining pods have discovered their targets. Agents flush their pending samples on shutdown. Some
    /// targets are temporarily scraped twice, but no target is missed.
    /// </summary>
    public static Decision<ServerStep>? DecideSurplusWorkloadStop(PrometheusComparison context)
    {
        if (context.Live.OtherMode.FirstOrDefault() is { } oldWorkload)
        {
            return DecideWaitForRemainingReplicas(context, oldWorkload.Name) ?? new Act(new PrometheusStep.RemoveOtherMode(oldWorkload));
        }

        var leavingShard = context.Pods.ShardsWithWorkload.FirstOrDefault(shard =>
            context.Desired.IsBeingRemoved(shard) && shard.Set!.Replicas > 0
        );
        if (leavingShard is null)
        {
            return null;
        }

        return DecideWaitForRemainingReplicas(context, context.Names.GetShardName(leavingShard.Index))
            ?? new Act(context.Pods.CreateApplyStep(leavingShard.Index, replicas: 0, isNew: false));
    }

    private static Decision<ServerStep>? DecideWaitForRemainingReplicas(PrometheusComparison context, string surplusWorkloadName)
    {
        if (context.Pods.UpToDateReplicas.All(pod => context.Processes.HasCaughtUp(pod.Replica)))
        {
            return null;
        }

        return ReplicaRules.DecideWaitForUnresponsiveReplica(
            context,
            context.Pods.UpToDateReplicas,
            $"before stopping the pods in {surplusWorkloadName}"
        )
            ?? new Progress(
                WaitKind.CatchUp,
                $"the remaining replicas to discover their targets before the pods in {surplusWorkloadName} are stopped"
            );
    }
}
