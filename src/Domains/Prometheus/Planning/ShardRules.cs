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
    public static Progress? WaitForNewShards(PrometheusComparison context) =>
        context.WaitsForShards && !context.FilePlan.IsRejected && context.Live.FindShardWithoutTargets(context.Desired.Shards) is { } shard
            ? new($"{context.Names.GetShardName(shard)} to discover its targets before {context.Names.GetShardName(0)} drops them")
            : null;

    /// <summary>
    /// Handles replicas that would drop targets by reloading. They wait for any replica that may still take over those targets. If no such
    /// replica exists, the shards are swapping targets, so one shard has to reload first.
    /// </summary>
    public static Decision<ServerStep>? HandOverTargets(PrometheusComparison context)
    {
        var (shard, nextReplica) = context.FilePlan.ToReload.FirstOrDefault();
        if (nextReplica is null || context.FilePlan.ToLoad is not PrometheusFiles files)
        {
            return null;
        }

        var settlingReplicas =
            from liveShard in context.Live.Shards
            from replica in liveShard.Replicas
            where ProcessComparison.IsServing(replica) && !replica.Server!.HasSettled
            select context.GetPodName(liveShard, replica);
        if (settlingReplicas.FirstOrDefault() is { } podName)
        {
            return new Progress($"{podName} to discover its targets before {context.Names.GetShardName(shard.Index)} drops them");
        }

        bool IsShardServing(int index) =>
            context.Live.FindShard(index) is { Set: not null } otherShard && otherShard.RetainedReplicas.Any(ProcessComparison.IsServing);
        var areAllServing = Enumerable
            .Range(0, files.ShardCount)
            .Where(index => context.Desired.Replicas > 0 && files.Shards[index].ScrapingShards > 0)
            .All(IsShardServing);
        return areAllServing ? new Act(context.FilePlan.CreateReloadStep(shard, nextReplica)) : null;
    }

    /// <summary>
    /// Removes surplus pods after the remaining pods have discovered their targets. Agents flush their pending samples on shutdown. Some
    /// targets are temporarily scraped twice, but no target is missed.
    /// </summary>
    public static Decision<ServerStep>? StopRemovedShards(PrometheusComparison context)
    {
        var shard = context.Pods.RunningShards.FirstOrDefault(shard => context.Desired.IsLeaving(shard) && shard.Set!.Replicas > 0);
        var oldWorkload = context.Live.OtherMode.FirstOrDefault();
        if (shard is null && oldWorkload is null)
        {
            return null;
        }

        if (context.Pods.CurrentReplicas.Any(entry => !context.Processes.HasCaughtUp(entry.Replica)))
        {
            var workloadName = oldWorkload?.Name ?? context.Names.GetShardName(shard!.Index);
            return ReplicaRules.WaitForResponse(context, context.Pods.CurrentReplicas, $"before stopping the pods in {workloadName}")
                ?? new Progress($"the remaining replicas to discover their targets before the pods in {workloadName} are stopped");
        }

        return new Act(
            oldWorkload is null
                ? context.Pods.CreateApplyStep(shard!.Index, replicas: 0, isNew: false)
                : new PrometheusStep.RemoveOtherMode(oldWorkload)
        );
    }
}
