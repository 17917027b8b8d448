using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Monitoring.Steps.ServerStep>;

namespace GitOpsOperator.Domains.Prometheus.Planning;

internal static class ShardRules
{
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

        var scrapingShardIndexes = Enumerable
            .Range(0, files.ShardCount)
            .Where(index => context.Desired.Replicas > 0 && files.Shards[index].ScrapingShards > 0);
        var areAllServing = scrapingShardIndexes.All(index => HasServingReplica(context.Live.FindShard(index)));
        return areAllServing ? new Act(context.FilePlan.CreateReloadStep(shard, nextReplica)) : null;
    }

    private static bool HasServingReplica(ShardLive? shard) =>
        shard is { Set: not null } && shard.RetainedReplicas.Any(ProcessComparison.IsServing);

    /// <summary>
    /// Removes surplus pods after the remaining pods have discovered their targets. Agents flush their pending samples on shutdown. Some
    /// targets are temporarily scraped twice, but no target is missed.
    /// </summary>
    public static Decision<ServerStep>? DecideSurplusWorkloadStop(PrometheusComparison context)
    {
        var leavingShard = context.Pods.ShardsWithWorkload.FirstOrDefault(shard =>
            context.Desired.IsBeingRemoved(shard) && shard.Set!.Replicas > 0
        );
        var oldWorkload = context.Live.OtherMode.FirstOrDefault();
        if (leavingShard is null && oldWorkload is null)
        {
            return null;
        }

        if (context.Pods.UpToDateReplicas.Any(pod => !context.Processes.HasCaughtUp(pod.Replica)))
        {
            var workloadName = oldWorkload?.Name ?? context.Names.GetShardName(leavingShard!.Index);
            return ReplicaRules.DecideWaitForUnresponsiveReplica(
                    context,
                    context.Pods.UpToDateReplicas,
                    $"before stopping the pods in {workloadName}"
                )
                ?? new Progress(
                    WaitKind.CatchUp,
                    $"the remaining replicas to discover their targets before the pods in {workloadName} are stopped"
                );
        }

        if (oldWorkload is not null)
        {
            return new Act(new PrometheusStep.RemoveOtherMode(oldWorkload));
        }

        return new Act(context.Pods.CreateApplyStep(leavingShard!.Index, replicas: 0, isNew: false));
    }
}
