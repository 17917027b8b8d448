using GitOpsOperator.TestKit.Servers.ModelChecks;

namespace GitOpsOperator.Domains.Prometheus.Tests.ModelChecks;

/// <summary>Models the behavior of Prometheus processes for the model check.</summary>
internal sealed class PrometheusTransitions(ImmutableArray<PrometheusDesiredModel> wishes) : ServerTransitions([.. wishes])
{
    /// <summary>
    /// Reports a violation if the step would start a process with a shorter retention than a running process of the same shard has.
    /// </summary>
    public static IEnumerable<string> BrokenBy(ServerWorld world, ServerStep step)
    {
        var (shard, kept) = step switch
        {
            PrometheusStep.ApplyShard apply => (apply.Shard, ((PrometheusDesired)world.Wish.Desired).Retention),
            PrometheusStep.RestartReplica restart => (
                restart.Shard,
                Retention.FromArguments(world.Live.FindShard(restart.Shard)!.Set!.Arguments)
            ),
            _ => (-1, null),
        };
        var isShorter = world
            .Live.FindShard(shard)
            ?.Replicas.Any(replica => Keeps(replica) is { } longer && kept?.IsShorterThan(longer) == true);
        return isShorter == true ? ["no-history-goes-without-an-approval"] : [];
    }

    protected override int GetWork(ServerWorld world, ShardLive shard, ReplicaLive replica) =>
        wishes
            .Select(wish => wish.CountTargets(shard.Index, replica.GetProcess()!.ConfigurationDigest!))
            .FirstOrDefault(targets => targets is not null)
        ?? 0;

    protected override ServerLive CreateResponse(ServerWorld world, ServerDesiredModel podWish, ShardLive shard, ReplicaLive replica)
    {
        var desired = (PrometheusDesired)podWish.Desired;
        return new PrometheusProcess(
            PrometheusRendering.GetVersion(desired).ToString(),
            Ready: true,
            shard.ConfigurationDigest,
            [.. ((PrometheusLive)world.Live).RuleMarks],
            ReloadSucceeded: true,
            RuleGroups: 0
        )
        {
            ConfigurationGeneration = shard.ConfigurationGeneration,
            JobMarks = [.. shard.ListJobMarks()],
            Retention = desired.Retention,
            ScrapingShards = wishes
                .Select(wish => wish.FindShardCount(shard.Index, shard.ConfigurationDigest!))
                .FirstOrDefault(count => count is not null)
                ?? 0,
        };
    }

    private static Retention? Keeps(ReplicaLive replica) => replica.GetProcess()?.Retention;
}
