using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Serving;
using GitOpsOperator.Servers.Live;
using GitOpsOperator.Servers.Steps;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Servers.Steps.ServerStep>;

namespace GitOpsOperator.Servers.Planning;

/// <summary>
/// Rules that give a pending pod template to failing replicas, because the template may be their fix. These steps precede the planned
/// rollout and do not wait for a maintenance window. Kubernetes recreates pods from their shard's template, so a repair never replaces a
/// template that a healthy replica runs.
/// </summary>
public static class RepairRules
{
    /// <summary>Returns a shard that is down, but that cannot be repaired before the whole cluster changes its version.</summary>
    public static ShardLive? FindShardHeldByVersion(ServerComparison context) =>
        ListPending(context).FirstOrDefault(shard => NeedsOtherFiles(context, shard));

    internal static Decision<ServerStep>? Repair(ServerComparison context) =>
        RecreateSet(context) ?? ReplaceTemplate(context) ?? RestartFailing(context);

    /// <summary>Recreates the missing StatefulSet of a shard that is down, ahead of steps that may wait for a window.</summary>
    private static Decision<ServerStep>? RecreateSet(ServerComparison context)
    {
        var known = context.Live.Confirmed is { } confirmed ? context.ShardsIn(confirmed) : 0;
        var isAnyLost = context.Live.Shards.Any(shard =>
            shard.Set is null
            && shard.Index < context.Desired.Shards
            && (shard.Replicas.IsEmpty ? shard.Index < known : shard.Replicas.Any(IsFailing))
        );
        return isAnyLost && (SetRules.TakeOver(context) ?? StorageRules.Orphan(context)) is not null
            ? SetRules.Begin(context) ?? SetRules.NewShards(context)
            : null;
    }

    private static Act? ReplaceTemplate(ServerComparison context)
    {
        if (ListPending(context).FirstOrDefault(shard => !NeedsOtherFiles(context, shard)) is not { Set: { } set } shard)
        {
            return null;
        }

        var deletion = set.IsOthers
            ? new ServerStep.TakeOver(shard.Index, set.Uid) { OnEachNode = context.Desired.OnEachNode }
            : StorageRules.Orphan(context, shard);
        return deletion is null
            ? SetRules.Begin(context) ?? AsRepair(context.ApplySet(shard.Index, set.Replicas, isNew: false))
            : AsRepair(deletion);
    }

    private static Act? RestartFailing(ServerComparison context) =>
        context
            .Outdated.Where(entry => IsFailing(entry.Replica) && context.IsTemplateAsDesired(entry.Shard))
            .GroupBy(entry => entry.Shard, entry => entry.Replica)
            .Select(failing => AsRepair(context.Restart(failing.Key, ReplicaRules.Next(failing.Key, [.. failing]))))
            .FirstOrDefault();

    /// <summary>
    /// Returns the shards whose template a repair should replace. If a rollout is stuck at a failing replica, these include the shards that
    /// have not restarted yet, because their template would also break their next pod.
    /// </summary>
    private static IEnumerable<ShardLive> ListPending(ServerComparison context) =>
        context.Active.Any(shard => HasFailure(shard) && IsTemplateUnused(shard))
            ? context.Running.Where(shard =>
                shard.Set!.Replicas > 0
                && !context.Desired.IsLeaving(shard)
                && IsTemplateUnused(shard)
                && !context.IsTemplateAsDesired(shard)
            )
            : [];

    private static bool HasFailure(ShardLive shard) => shard.Staying.Any(IsFailing) || shard.Set!.CannotCreatePods;

    /// <summary>Returns true if no healthy replica runs the shard's template, and no replica is about to start with it.</summary>
    private static bool IsTemplateUnused(ShardLive shard)
    {
        var set = shard.Set!;
        var isCreationBlocked = set.CannotCreatePods || (set.PodManagement == "OrderedReady" && shard.Staying.Any(IsFailing));
        return (isCreationBlocked || shard.Staying.Count() >= set.Replicas)
            && shard.Staying.All(replica =>
                IsFailing(replica)
                || (replica.IsNodeSilent && HasFailure(shard))
                || (!set.IsOthers && replica.TemplateHash != set.TemplateHash)
            );
    }

    /// <summary>
    /// Returns true if the desired version needs different files than the version on which another shard stays. All shards get files for
    /// one version. Prometheus 3.11, for example, would find no retention in the files for an older version, and would delete data.
    /// </summary>
    private static bool NeedsOtherFiles(ServerComparison context, ShardLive shard)
    {
        var version = context.SetAfter(shard.Index, shard.Set!.Replicas, shard.Set.Uid).Version;
        return shard.Set.Version != version
            && context.FilesOfGit.Count() > 1
            && context.Running.Any(other => other.Set!.Version != version && !IsTemplateUnused(other));
    }

    private static bool IsFailing(ReplicaLive replica) => replica.IsFailing && ServerComparison.StateOf(replica) == Availability.Down;

    private static Act AsRepair(ServerStep step) => new(step with { Purpose = StepPurpose.Repair });
}
