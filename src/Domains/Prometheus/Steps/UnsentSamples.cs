using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Monitoring.Planning;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Decisions.Approvals;
using GitOpsOperator.Reconcile.Status.Health;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Prometheus.Steps;

/// <summary>
/// Finds the samples that a pending change would discard before they have reached remote storage. A new process or a new remote write
/// queue sends only new samples, so a PVC does not protect an agent. A Prometheus with a PVC can still be queried for those samples.
/// </summary>
internal static class UnsentSamples
{
    private const string QueueChange = "changing spec.remoteWrite or the external labels";

    private static readonly HealthCheck[] Checks = [HealthCheck.RemoteWrite, HealthCheck.Uploads];

    public static IEnumerable<DataEffect> FindLosses(PrometheusComparison context) =>
        from check in Checks
        let unsavedReplicas = ListUnsavedReplicas(context, check)
        where unsavedReplicas.Count > 0
        let action = check == HealthCheck.RemoteWrite && ReplacesQueue(context) ? QueueChange : DescribeStop(context, unsavedReplicas)
        where action is not null
        select new DataEffect(
            GetEffectName(check),
            context.Pods.DesiredHash,
            $"{check.Failure}, so {action} discards the unsent samples. "
                + $"The change needs no approval after the condition {check.Type} recovers"
        )
        {
            IsUnsavedData = true,
        };

    /// <summary>Returns true if loading the desired files would discard samples, and that loss has not been approved.</summary>
    public static bool HoldsFiles(PrometheusComparison context) =>
        !context.Live.Approval.Effects.Contains(GetEffectName(HealthCheck.RemoteWrite)) && ReplacesQueue(context);

    /// <summary>Stores which checks report unsent samples, so that an operator restart or a failed probe releases no change.</summary>
    public static Decision<ServerStep>? DecideRecording(PrometheusComparison context)
    {
        ValueList<string> types = [.. Checks.Where(check => ListUnsavedReplicas(context, check).Count > 0).Select(check => check.Type)];
        var approval = context.Live.Approval with { UnsavedChecks = types.Count > 0 ? types : null };
        return approval == context.Live.Approval ? null : new Decision<ServerStep>.Act(new ServerStep.TakeApproval(approval, Digest: null));
    }

    private static string GetEffectName(HealthCheck check) => $"unsaved {check.Type}";

    private static List<(ShardLive Shard, ReplicaLive Replica)> ListUnsavedReplicas(PrometheusComparison context, HealthCheck check) =>
        [
            .. from shard in context.Pods.ShardsWithWorkload
            from replica in shard.Replicas
            where (context.Desired.IsAgent || replica.HoldsData) && UnsavedData.IsUnsaved(context.Live, shard, replica, check)
            select (shard, replica),
        ];

    /// <summary>A queue that has never delivered a sample is probably misconfigured, so its correction must not wait.</summary>
    private static bool ReplacesQueue(PrometheusComparison context)
    {
        static bool MayRecover(HealthResult? result) =>
            result is not { IsObserved: true } || result.Problems.Any(problem => result.Working.Contains(problem.Key));

        var results = ListUnsavedReplicas(context, HealthCheck.RemoteWrite).Select(pod => pod.Replica.FindHealth(HealthCheck.RemoteWrite));
        return results.Any(MayRecover)
            && (context.Live.Confirmed?.RedactedText, context.Live.Rendered.Files?.RedactedText) is ({ } loaded, { } desired)
            && ConfigReader.SplitWriteQueues(loaded).Except(ConfigReader.SplitWriteQueues(desired)).Any();
    }

    private static string? DescribeStop(PrometheusComparison context, List<(ShardLive Shard, ReplicaLive Replica)> unsavedReplicas)
    {
        bool IsStopped(ShardLive shard, ReplicaLive replica) =>
            context.Desired.IsBeingRemoved(shard)
            || context.Desired is { IsAgent: true, Replicas: 0 }
            || (!context.Pods.IsRestartManual && AwaitsRestart(context, shard, replica));

        var podNames = unsavedReplicas
            .Where(pod => IsStopped(pod.Shard, pod.Replica))
            .Select(pod => context.GetPodName(pod.Shard, pod.Replica))
            .ToList();
        return podNames.Count == 0 || RestartsFailingReplicaFirst(context) ? null : $"stopping {HealthText.FormatNames(podNames)}";
    }

    /// <summary>The rollout restarts a failing replica before any healthy one, and that restart must not wait for an approval.</summary>
    private static bool RestartsFailingReplicaFirst(PrometheusComparison context) =>
        context.Pods.RetainedShards.Any(shard =>
            shard.RetainedReplicas.Any(replica => RepairRules.IsFailing(replica) && AwaitsRestart(context, shard, replica))
        );

    private static bool AwaitsRestart(PrometheusComparison context, ShardLive shard, ReplicaLive replica)
    {
        var templateHash = context.Pods.IsTemplateAsDesired(shard) ? shard.Set!.TemplateHash : context.Pods.GetTemplateHash(shard.Index);
        var isOutdated = replica.IsRestartDue || replica.TemplateHash != templateHash;
        return isOutdated && !replica.Terminating && !context.Pods.IsIgnoredAgent(replica);
    }
}
