using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Monitoring.Steps.ServerStep>;

namespace GitOpsOperator.Monitoring.Planning;

/// <summary>
/// Rules that give a pending pod template to failing replicas, because the template may be their fix. These steps precede the planned
/// rollout and do not wait for a maintenance window. Kubernetes recreates pods from their shard's template, so a repair never replaces a
/// template that a healthy replica runs. A repair never introduces a version either, because all replicas load files for one version.
/// </summary>
internal static class RepairRules
{
    public static Decision<ServerStep>? RepairReplicas(ServerComparison context) => UpdateSet(context) ?? RestartFailing(context);

    /// <summary>
    /// Explains how to get the repair of a shard that is waiting only because of the pending version. The status appends this text to the
    /// reason for the postponement, and does not report the blocker's ID.
    /// </summary>
    public static Blocked? BlockVersionChange(ServerComparison context)
    {
        var blockedShards = ListShardsToRepair(context)
            .Where(shard => !KeepsVersion(context, shard))
            .OrderByDescending(HasFailure)
            .Concat(context.Live.Shards.Where(shard => SetRules.WaitsForVersion(context, shard)));
        return blockedShards.FirstOrDefault() is { } firstShard
            ? new(
                ReconcileBlockers.Waiting,
                $"the operator cannot repair {context.Names.GetShardName(firstShard.Index)} now, "
                    + "because a repair never changes the version",
                "To apply the rest of the change to the failing replicas immediately, set spec.version and spec.image to version "
                    + $"{(firstShard.Set ?? context.Pods.Active.First().Set!).Version}. If the pending version is the fix, add a "
                    + "maintenance window that is open now"
            )
            : null;
    }

    public static bool IsFailing(ReplicaLive replica) => replica.IsFailing && IsDown(replica);

    private static Act? UpdateSet(ServerComparison context)
    {
        if (ListShardsToRepair(context).FirstOrDefault(shard => KeepsVersion(context, shard)) is not { Set: { } set } shard)
        {
            return null;
        }

        var replicas = Math.Max(set.Replicas, context.Pods.GetReplicaCount(shard));
        var deletion = set.IsUpstream
            ? new ServerStep.TakeOver(shard.Index, set.Uid) { OnEachNode = context.Desired.OnEachNode }
            : StorageRules.OrphanStatefulSet(context, shard);
        return deletion is null
            ? SetRules.BeginRollout(context) ?? ToRepair(context.Pods.CreateApplyStep(shard.Index, replicas, isNew: false))
            : ToRepair(deletion);
    }

    private static Act? RestartFailing(ServerComparison context) =>
        context
            .Pods.Outdated.Where(entry => IsFailing(entry.Replica) && context.Pods.IsTemplateAsDesired(entry.Shard))
            .Where(entry => !IsEmptySurplus(context, entry.Shard, entry.Replica))
            .GroupBy(entry => entry.Shard, entry => entry.Replica)
            .Select(failing =>
                ToRepair(context.Pods.CreateRestartStep(failing.Key, ReplicaRules.ChooseNextReplica(failing.Key, [.. failing])))
            )
            .FirstOrDefault();

    /// <summary>
    /// Returns true for a replica without data that a pending scale-down removes. If a repair started such a replica, its removal would
    /// need a data loss approval.
    /// </summary>
    private static bool IsEmptySurplus(ServerComparison context, ShardLive shard, ReplicaLive replica) =>
        replica is { DataInPod: true, HasNeverStarted: true } && replica.Ordinal >= context.Pods.GetReplicaCount(shard);

    /// <summary>
    /// Returns the shards whose workload a repair should update. If a rollout is stuck at a failing replica, these include the shards that
    /// have not restarted yet, because their template would also break their next pod.
    /// </summary>
    private static IEnumerable<ShardLive> ListShardsToRepair(ServerComparison context)
    {
        var isAnyFailing = context.Pods.Active.Any(shard => HasFailure(shard) && IsTemplateUnused(shard));
        return context.Pods.RunningShards.Where(shard =>
            shard.Set!.Replicas > 0 && !context.Desired.IsLeaving(shard) && (NeedsNewTemplate(shard) || IsRepairedByScaling(context, shard))
        );

        bool NeedsNewTemplate(ShardLive shard) => isAnyFailing && IsTemplateUnused(shard) && !context.Pods.IsTemplateAsDesired(shard);
    }

    /// <summary>Returns true if the manifest adds replicas to a shard that is down, and no starting replica gets a new template.</summary>
    private static bool IsRepairedByScaling(ServerComparison context, ShardLive shard) =>
        context.Pods.GetReplicaCount(shard) > shard.Set!.Replicas
        && shard.RetainedReplicas.Any()
        && shard.RetainedReplicas.All(replica =>
            IsDown(replica) && (replica.IsNodeUnresponsive || context.Pods.IsTemplateAsDesired(shard))
        );

    private static bool HasFailure(ShardLive shard) => shard.RetainedReplicas.Any(IsFailing) || shard.Set!.PodRefusal is not null;

    /// <summary>Returns true if no healthy replica runs the shard's template, and no replica is about to start with it.</summary>
    private static bool IsTemplateUnused(ShardLive shard)
    {
        var set = shard.Set!;
        var isCreationBlocked =
            set.PodRefusal is not null || (set.PodManagement == "OrderedReady" && shard.RetainedReplicas.Any(IsFailing));
        var expectsNoNewPod = isCreationBlocked || shard.RetainedReplicas.Count() >= set.Replicas;
        return expectsNoNewPod && shard.RetainedReplicas.All(replica => IsBroken(replica) || RunsOtherTemplate(replica));

        bool IsBroken(ReplicaLive replica) => IsFailing(replica) || (replica.IsNodeUnresponsive && HasFailure(shard));
        bool RunsOtherTemplate(ReplicaLive replica) => !set.IsUpstream && replica.TemplateHash != set.TemplateHash;
    }

    private static bool KeepsVersion(ServerComparison context, ShardLive shard) =>
        shard.Set!.Version == context.Pods.DesiredVersion || RevertsUnusedUpgrade(context);

    private static bool RevertsUnusedUpgrade(ServerComparison context) =>
        context.Pods.ConfirmedVersion == context.Pods.DesiredVersion
        && context.Pods.Active.All(other => other.Set!.Version == context.Pods.DesiredVersion || IsTemplateUnused(other));

    private static bool IsDown(ReplicaLive replica) => ProcessComparison.GetAvailability(replica) == Availability.Down;

    private static Act ToRepair(ServerStep step) => new(step with { Purpose = StepPurpose.Repair });
}
