using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Monitoring.Steps.ServerStep>;

namespace GitOpsOperator.Monitoring.Planning;

internal static class SetRules
{
    public static Refused? RefuseInvalidPod(ServerComparison context) =>
        context.Live.PodCheck?.Rejection is { } rejection ? new(rejection) : null;

    public static Act? ApplyGoverningService(ServerComparison context)
    {
        if (context.Live.IsServiceUpstream || context.Live.ServiceHash == context.Pods.ServiceHash)
        {
            return null;
        }

        return DriftRules.IsReportOnly(context) && context.Pods.IsServiceOwned ? null : new(new ServerStep.ApplyService());
    }

    /// <summary>Takes over the pods and volumes of a shard that prometheus-operator no longer manages.</summary>
    public static Decision<ServerStep>? TakeOverShard(ServerComparison context)
    {
        if (context.Pods.RunningShards.FirstOrDefault(shard => shard.Set!.IsUpstream) is not { } shard)
        {
            return null;
        }

        var unresponsive = shard.Replicas.FirstOrDefault(replica =>
            ProcessComparison.GetAvailability(replica) == Availability.Unresponsive
        );
        return unresponsive is not null
            ? ReplicaRules.BlockUnreachable(context, shard, unresponsive)
            : new Act(new ServerStep.TakeOver(shard.Index, shard.Set!.Uid) { OnEachNode = context.Desired.OnEachNode });
    }

    /// <summary>
    /// Clears the stored hash of the last applied manifest before the operator changes a StatefulSet or DaemonSet. If the hash were kept
    /// and a user reverted the commit, the operator would wrongly assume that the restored manifest is already applied.
    /// </summary>
    public static Act? BeginRollout(ServerComparison context)
    {
        if (context.Live.ReachedHash is null || context.Pods.IsRolledOut)
        {
            return null;
        }

        var hasChanges =
            context.Pods.RunningShards.Any(shard => !context.Pods.IsAsDesired(shard))
            || context.Pods.ActiveShards.Any(shard => context.Live.FindShard(shard)?.Set is null);
        return hasChanges ? new(new ServerStep.Begin()) : null;
    }

    /// <summary>
    /// Creates new shards before existing shards drop targets. Some targets are briefly scraped twice, but no target is missed.
    /// </summary>
    public static Decision<ServerStep>? CreateMissingShards(ServerComparison context)
    {
        var missingShard = context
            .Pods.ActiveShards.Select(index => context.Live.FindShard(index) ?? new ShardLive(index))
            .Where(shard => shard.Set is null || shard.ConfigurationDigest is null)
            .FirstOrDefault(shard => !WaitsForVersion(context, shard));
        return missingShard is null ? null : CreateShard(context, missingShard);
    }

    private static Act? CreateShard(ServerComparison context, ShardLive live)
    {
        var shard = live.Index;

        // A shard must not start with a rejected configuration. If an existing shard has lost its configuration, restore its last known
        // good configuration first.
        var preferredFiles = context.FilePlan.Preferred ?? context.FilePlan.Desired!;
        var hasConfirmedFiles = context.HasConfirmedFiles(live);
        var prefersConfirmedFiles = context.FilePlan.IsRejected || live.Set is not null;
        var files = prefersConfirmedFiles && hasConfirmedFiles ? context.Live.Confirmed! : preferredFiles;
        if (context.FilePlan.IsRejected && files == preferredFiles)
        {
            return null;
        }

        var needsFiles =
            live.ConfigurationDigest is null || (live.Replicas.IsEmpty && context.Files.ListChangedShards(files, [shard]).Length > 0);
        if (needsFiles)
        {
            return new Act(new ServerStep.Publish(files, [shard], PublishReason.NewShards));
        }

        // Pods can outlive their StatefulSet, so make the new StatefulSet large enough to adopt all existing pods. The operator scales
        // the StatefulSet down later, when the remaining replicas can cover for the removed replicas.
        var existingCount = live.Replicas.Select(replica => replica.Ordinal + 1).DefaultIfEmpty(0).Max();
        return new Act(context.Pods.CreateApplyStep(shard, Math.Max(context.Desired.Replicas, existingCount), isNew: true));
    }

    /// <summary>
    /// Returns true if a lost workload cannot be recreated before the other shards have the desired version. Until then, the files are
    /// rendered for the old version. Prometheus 3.11, for example, would find no retention in these files, and would delete data.
    /// </summary>
    public static bool WaitsForVersion(ServerComparison context, ShardLive shard) =>
        context.IsLost(shard)
        && context.Pods.Active.Any(other => other.Set!.Version != context.Pods.DesiredVersion && !context.Pods.IsTemplateAsDesired(other));

    /// <summary>
    /// Recreates the StatefulSet of a shard that the manifest no longer includes. This is needed if the operator deleted that StatefulSet
    /// in order to change an immutable field.
    /// </summary>
    public static Act? AdoptOrphanedShard(ServerComparison context)
    {
        var shard = context.Live.Shards.FirstOrDefault(candidate =>
            candidate.Index >= context.Desired.Shards
            && candidate.Set is null
            && candidate.Replicas.Any(replica => replica is { Terminating: false, TemplateHash: not null })
        );
        return shard is null || context.Pods.IsRolledOut
            ? null
            : new(context.Pods.CreateApplyStep(shard.Index, shard.Replicas.Max(replica => replica.Ordinal) + 1, isNew: true));
    }

    public static Decision<ServerStep>? UpdateStatefulSet(ServerComparison context)
    {
        if (context.Pods.RunningShards.FirstOrDefault(shard => !context.Pods.IsAsDesired(shard)) is not { } shard)
        {
            return null;
        }

        // Before a scale-down, the remaining replicas must be able to do the work of the removed replicas.
        var replicas = context.Pods.GetReplicaCount(shard);
        var retained = shard.Replicas.Where(replica => replica.Ordinal < replicas).ToList();
        var canCover = retained.Count >= replicas && retained.TrueForAll(replica => ReplicaRules.CanCoverPeers(context, shard, replica));
        var removesLiveReplica = shard.Replicas.Any(replica => replica.Ordinal >= replicas && !IsDown(replica));
        if (replicas >= shard.Set!.Replicas || canCover || !removesLiveReplica)
        {
            return UpdateSet(replicas);
        }

        // The new pod template may be the fix for the remaining replicas, so they get it before the scale-down.
        var isAnyRetainedDown = retained.Count < replicas || retained.Exists(IsDown);
        if (!context.Pods.IsTemplateAsDesired(shard) && isAnyRetainedDown)
        {
            return UpdateSet(shard.Set.Replicas);
        }

        var brokenReplicas = retained.FindAll(replica =>
            !replica.Terminating && IsDown(replica) && replica.TemplateHash != shard.Set.TemplateHash
        );
        if (brokenReplicas.Count > 0)
        {
            return new Act(context.Pods.CreateRestartStep(shard, ReplicaRules.ChooseNextReplica(shard, brokenReplicas)));
        }

        return ReplicaRules.WaitForResponse(context, retained.Select(replica => (shard, replica)), "before scaling down")
            ?? new Progress(
                $"the remaining replicas in {context.Names.GetShardName(shard.Index)} "
                    + $"{ReplicaRules.DescribeCatchUp(context, shard, retained)} "
                    + "before scaling down"
            );

        Act UpdateSet(int count) =>
            new(context.Pods.CreateApplyStep(shard.Index, count, isNew: false) with { Purpose = GetUpdatePurpose(context, shard) });

        static bool IsDown(ReplicaLive replica) => ProcessComparison.GetAvailability(replica) == Availability.Down;
    }

    /// <summary>
    /// Returns the purpose of a planned update of a shard's workload. A new pod template starts a rollout, unless the rollout of that
    /// template has already reached another shard whose pods are waiting for their restart.
    /// </summary>
    public static StepPurpose GetUpdatePurpose(ServerComparison context, ShardLive shard)
    {
        var hasStarted = context.Live.Shards.Any(other =>
            (other.Set is null || context.Pods.IsTemplateAsDesired(other))
            && other.Replicas.Any(replica => replica.TemplateHash != other.Set?.TemplateHash)
        );
        return hasStarted || context.Pods.IsTemplateAsDesired(shard) ? StepPurpose.Continuation : StepPurpose.NewRollout;
    }
}
