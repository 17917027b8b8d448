using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Servers.Steps.ServerStep>;

namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>Contains the planner rules that move targets between shards.</summary>
internal static class ShardRules
{
    /// <summary>
    /// Waits for new shards to discover their targets before the existing shards drop any targets. The wait is skipped if the configuration
    /// was rejected, because the operator creates no new shards in that case.
    /// </summary>
    public static Progress? Shares(PrometheusComparison context) =>
        context.WaitsForShards && !context.IsRejected
            ? new($"{context.Names.Shard(context.Desired.Shards - 1)} to discover its targets before {context.Names.Shard(0)} drops them")
            : null;

    /// <summary>
    /// Removes surplus pods after the remaining pods have discovered their targets. Agents flush their pending samples on shutdown. Some
    /// targets are temporarily scraped twice, but no target is missed.
    /// </summary>
    public static Decision<ServerStep>? RemovedShards(PrometheusComparison context)
    {
        var shard = context.Running.FirstOrDefault(shard => context.Desired.IsLeaving(shard) && shard.Set!.Replicas > 0);
        var other = context.Live.OtherMode.FirstOrDefault();
        if (shard is null && other is null)
        {
            return null;
        }

        if (context.Current.Any(entry => !context.HasCaughtUp(entry.Replica)))
        {
            var leaving = other?.Name ?? context.Names.Shard(shard!.Index);
            return ReplicaRules.Unanswered(context, context.Current, $"before stopping the pods in {leaving}")
                ?? new Progress($"the remaining replicas to discover their targets before the pods in {leaving} are stopped");
        }

        return new Act(
            other is null ? context.ApplySet(shard!.Index, replicas: 0, isNew: false) : new PrometheusStep.RemoveOtherMode(other)
        );
    }
}
