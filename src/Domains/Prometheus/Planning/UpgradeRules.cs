using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Monitoring.Planning;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Decisions;
using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Monitoring.Steps.ServerStep>;

namespace GitOpsOperator.Domains.Prometheus.Planning;

internal static class UpgradeRules
{
    /// <summary>Restarts an outdated replica unless the canary is worse. Reports a stuck upgrade instead of waiting for it.</summary>
    public static Decision<ServerStep>? DecideOutdatedReplicaRestart(PrometheusComparison context)
    {
        if (context.Pods.OutdatedReplicas.FirstOrDefault().Shard is not { } shard)
        {
            return null;
        }

        if (CanaryComparison.DecideCanaryHold(context, shard) is { } canaryDecision)
        {
            return canaryDecision;
        }

        var decision = ReplicaRules.DecideOutdatedRestart(context);
        if (decision is Act)
        {
            return decision;
        }

        return StuckUpgrade.DecideStuckUpgrade(context) ?? decision;
    }

    /// <summary>
    /// Refuses a downgrade that a sidecar would make unsafe. With <c>listenLocal</c>, the sidecar reloads every published configuration,
    /// and the operator cannot exempt a replica.
    /// </summary>
    public static Refused? DecideUnsafeDowngrade(PrometheusComparison context) =>
        ListReplicasEndangeredByDowngrade(context).Any(replica => replica.Server!.IsAssumed)
            ? new(
                PrometheusBlockers.RenderingRefused,
                $"cannot downgrade to Prometheus {context.Pods.DesiredVersion} while the replicas use spec.listenLocal: their sidecar "
                    + "would reload a configuration without the retention, and Prometheus would delete all data older than 15 days",
                "Restore spec.version and disable spec.listenLocal. After that rollout, downgrade in a separate change"
            )
            : null;

    public static IEnumerable<string> ListDowngradeWarnings(PrometheusComparison context)
    {
        if (ListReplicasEndangeredByDowngrade(context).Any())
        {
            yield return $"Prometheus {context.Pods.DesiredVersion} needs a configuration without the retention. The operator replaces the "
                + "newer replicas without reloading them. If one of their containers restarts or is reloaded manually before then, it "
                + "deletes all data older than 15 days. Snapshot the volumes first";
        }
    }

    /// <summary>Returns the replicas that would delete data if they loaded the files for the desired version.</summary>
    private static IEnumerable<ReplicaLive> ListReplicasEndangeredByDowngrade(PrometheusComparison context) =>
        context.Live.Rendered.Files is { SetsRetention: false } && context.Desired.Retention.ExceedsPrometheusDefault()
            ? context.Pods.ManagedReplicas.Select(pod => pod.Replica).Where(context.Live.NeedsRetentionInFiles)
            : [];
}
