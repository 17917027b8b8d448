using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Status;

namespace GitOpsOperator.Domains.Prometheus.Steps;

/// <summary>
/// Finds the samples that a pending restart would discard before they have reached remote storage. A new process sends only new samples,
/// so a PVC does not protect an agent. A Prometheus with a PVC can still be queried for those samples.
/// </summary>
internal static class UnsentSamples
{
    private static readonly HealthCheck[] Checks = [HealthCheck.RemoteWrite, HealthCheck.Uploads];

    public static IEnumerable<DataEffect> FindLosses(PrometheusComparison context) =>
        from check in Checks
        let podNames = context.Pods.RetainedShards.SelectMany(shard => ListAffectedPods(context, shard, check)).ToList()
        where podNames.Count > 0 && !RepairsFirst(context)
        select new DataEffect(
            $"unsaved {check.Type}",
            context.Pods.DesiredHash,
            $"{check.Failure}, so restarting {HealthText.FormatNames(podNames)} discards the unsent samples. "
                + $"The restart needs no approval after the condition {check.Type} recovers"
        );

    private static IEnumerable<string> ListAffectedPods(PrometheusComparison context, ShardLive shard, HealthCheck check) =>
        from replica in shard.Replicas
        where (context.Desired.IsAgent || replica.HoldsData) && UnsavedData.IsUnsaved(shard, replica, check)
        where !context.Pods.IsRestartManual && AwaitsRestart(context, shard, replica)
        select context.GetPodName(shard, replica);

    /// <summary>The repairs of all shards precede the restart of any healthy replica, and must not wait for an approval.</summary>
    private static bool RepairsFirst(PrometheusComparison context) =>
        RepairRules.DecideReplicaRepair(context) is not null
        || context.Pods.RetainedShards.Any(shard =>
            shard.RetainedReplicas.Any(replica => RepairRules.IsFailing(replica) && AwaitsRestart(context, shard, replica))
        );

    private static bool AwaitsRestart(PrometheusComparison context, ShardLive shard, ReplicaLive replica)
    {
        var templateHash = context.Pods.IsTemplateAsDesired(shard) ? shard.Set!.TemplateHash : context.Pods.GetTemplateHash(shard.Index);
        var isOutdated = replica.IsRestartDue || replica.TemplateHash != templateHash;
        return isOutdated && !replica.Terminating && !context.Pods.IsIgnoredAgent(replica);
    }
}
