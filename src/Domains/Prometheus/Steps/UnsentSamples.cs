using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Monitoring.Live.Access;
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
        where podNames.Count > 0
        select new DataEffect(
            $"unsaved {check.Type}",
            context.Pods.DesiredHash,
            $"{check.Failure}, so restarting {HealthText.FormatNames(podNames)} discards the unsent samples. "
                + $"The restart needs no approval after the condition {check.Type} recovers"
        );

    private static IEnumerable<string> ListAffectedPods(PrometheusComparison context, ShardLive shard, HealthCheck check)
    {
        var endangeredReplicas = shard
            .Replicas.Where(replica => (context.Desired.IsAgent || replica.HoldsData) && UnsavedData.IsUnsaved(shard, replica, check))
            .ToList();
        if (endangeredReplicas.Count == 0 || context.Pods.IsRestartManual)
        {
            return [];
        }

        var templateHash = context.Pods.IsTemplateAsDesired(shard) ? shard.Set!.TemplateHash : context.Pods.GetTemplateHash(shard.Index);
        bool AwaitsRestart(ReplicaLive replica) =>
            !replica.Terminating && !context.Pods.IsIgnoredAgent(replica) && (replica.IsRestartDue || replica.TemplateHash != templateHash);

        // A replica that is down restarts first. Its repair must not wait for an approval.
        var repairsFirst = shard.RetainedReplicas.Any(replica =>
            AwaitsRestart(replica) && replica.IsFailing && ProcessComparison.GetAvailability(replica) == Availability.Down
        );
        return repairsFirst ? [] : endangeredReplicas.Where(AwaitsRestart).Select(replica => context.GetPodName(shard, replica));
    }
}
