using System.Collections.Immutable;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Servers.Tests.Proofs;

namespace GitOpsOperator.Domains.Prometheus.Tests.Proofs;

/// <summary>Models the behavior of Prometheus processes for the model check.</summary>
internal sealed class PrometheusMoves(ImmutableArray<PrometheusWish> wishes) : ServerMoves([.. wishes])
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
                Retention.FromArguments(world.Live.Shard(restart.Shard)!.Set!.Arguments)
            ),
            _ => (-1, null),
        };
        var isShorter = world
            .Live.Shard(shard)
            ?.Replicas.Any(replica => Keeps(replica) is { } longer && kept?.IsShorterThan(longer) == true);
        return isShorter == true ? ["no-history-goes-without-an-approval"] : [];
    }

    protected override int WorkOf(ServerWorld world, ShardLive shard, ReplicaLive replica) =>
        wishes
            .Select(wish => wish.TargetsOf(shard.Index, replica.Process()!.ConfigurationDigest!))
            .FirstOrDefault(targets => targets is not null)
        ?? 0;

    protected override ServerLive Answer(ServerWorld world, ServerWish made, ShardLive shard, ReplicaLive replica)
    {
        var desired = (PrometheusDesired)made.Desired;
        return new PrometheusProcess(
            PrometheusRendering.VersionOf(desired).ToString(),
            Ready: true,
            shard.ConfigurationDigest,
            [.. ((PrometheusLive)world.Live).RuleMarks],
            ReloadSucceeded: true,
            RuleGroups: 0
        )
        {
            ConfigurationGeneration = shard.ConfigurationGeneration,
            JobMarks = [.. shard.JobMarks()],
            Retention = desired.Retention,
            ScrapingShards =
                wishes.Select(wish => wish.DivisionOf(shard.Index, shard.ConfigurationDigest!)).FirstOrDefault(count => count is not null)
                ?? 0,
        };
    }

    private static Retention? Keeps(ReplicaLive replica) => replica.Process()?.Retention;
}
