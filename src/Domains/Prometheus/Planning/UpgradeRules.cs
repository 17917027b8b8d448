using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Monitoring.Planning;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Decisions;
using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Monitoring.Steps.ServerStep>;

namespace GitOpsOperator.Domains.Prometheus.Planning;

internal static class UpgradeRules
{
    /// <summary>Restarts an outdated replica unless the canary is worse.</summary>
    public static Decision<ServerStep>? DecideOutdatedReplicaRestart(PrometheusComparison context) =>
        context.Pods.OutdatedReplicas.FirstOrDefault().Shard is { } shard
            ? CanaryComparison.DecideCanaryHold(context, shard) ?? ReplicaRules.DecideOutdatedRestart(context)
            : null;

    /// <summary>Refuses a downgrade whose files have no retention, while the flags of the newer pods would keep less data.</summary>
    public static Refused? DecideUnsafeDowngrade(PrometheusComparison context)
    {
        var live = context.Live;
        var newerShards = live.Shards.Where(shard => live.ReadsRetentionFromConfiguration(shard) && !shard.Set!.IsUpstream);
        if (live.Rendered.Files is not { SetsRetention: false } || !newerShards.Any(shard => WouldDeleteData(context, shard)))
        {
            return null;
        }

        return new(
            PrometheusBlockers.RenderingRefused,
            $"cannot downgrade to Prometheus {context.Pods.DesiredVersion}, because the running pods have their retention only in the "
                + "configuration. If a container restarted during the downgrade, it would delete older data",
            "Restore spec.version, add the annotation gitops-operator.dev/rollout-policy: Always, and wait for Converged. Then downgrade"
        );
    }

    private static bool WouldDeleteData(PrometheusComparison context, ShardLive shard)
    {
        var dependentArguments = shard.Replicas.Where(context.Live.NeedsRetentionInFiles).Select(replica => replica.Arguments);
        return (context.Live.NeedsRetentionInFiles(shard) && context.Desired.Retention.ExceedsFlags(shard.Set!.Arguments))
            || dependentArguments.Any(arguments => context.Desired.Retention.ExceedsFlags(arguments));
    }
}
