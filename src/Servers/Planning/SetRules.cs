using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Serving;
using GitOpsOperator.Servers.Steps;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Servers.Steps.ServerStep>;

namespace GitOpsOperator.Servers.Planning;

/// <summary>The governing Service, and a StatefulSet or DaemonSet for each shard.</summary>
internal static class SetRules
{
    public static Act? GoverningService(ServerComparison context)
    {
        if (context.Live.ServiceIsOthers || context.Live.ServiceHash == context.ServiceHash)
        {
            return null;
        }

        return DriftRules.IsReportOnly(context) && context.IsServiceOfOurs ? null : new(new ServerStep.ApplyService());
    }

    /// <summary>Servers that prometheus-operator runs go over with their pods and volumes, once that one releases them.</summary>
    public static Decision<ServerStep>? TakeOver(ServerComparison context)
    {
        if (context.Running.FirstOrDefault(shard => shard.Set!.IsOthers) is not { } shard)
        {
            return null;
        }

        return shard.Replicas.FirstOrDefault(replica => ServerComparison.StateOf(replica) == Availability.Silent) is { } silent
            ? ReplicaRules.Unreachable(context, shard, silent)
            : new Act(new ServerStep.TakeOver(shard.Index, shard.Set!.Uid) { OnEachNode = context.Desired.OnEachNode });
    }

    /// <summary>
    /// Before a set is made into what git asks for now, what it asked for before is forgotten: otherwise a commit that goes back to that
    /// would find it all in force already.
    /// </summary>
    public static Act? Begin(ServerComparison context)
    {
        if (context.Live.Reached is null || context.IsReached)
        {
            return null;
        }

        var isAnyToChange =
            context.Running.Any(shard => !context.IsAsAsked(shard))
            || context.ActiveShards.Any(shard => context.Live.Shard(shard)?.Set is null);
        return isAnyToChange ? new(new ServerStep.Begin()) : null;
    }

    /// <summary>
    /// New shards first, and only then do the others drop work: for a moment some of it is done twice, none is not done at all.
    /// </summary>
    public static Decision<ServerStep>? NewShards(ServerComparison context)
    {
        foreach (var shard in context.ActiveShards)
        {
            var live = context.Live.Shard(shard) ?? new(shard);
            if (live is { Set: not null, ConfigurationDigest: not null })
            {
                continue;
            }

            // What has been refused is no configuration to begin with, and a shard whose configuration is gone gets its own back before
            // another.
            var now = context.Files ?? context.DesiredFiles!;
            var hasOwn = context.Live.Confirmed is { } confirmed && shard < context.ShardsIn(confirmed);
            var files = (context.IsRejected || live.Set is not null) && hasOwn ? context.Live.Confirmed! : now;
            if (context.IsRejected && files == now)
            {
                return null;
            }

            if (live.ConfigurationDigest is null || (live.Replicas.IsEmpty && context.Differing(files, [shard]).Length > 0))
            {
                return new Act(new ServerStep.Publish(files, [shard], PublishReason.NewShards));
            }

            // Pods may exist although their set does not: it takes them all, and drops some only when the others do their work.
            var there = live.Replicas.Select(replica => replica.Ordinal + 1).DefaultIfEmpty(0).Max();
            return new Act(context.ApplySet(shard, Math.Max(context.Desired.Replicas, there), isNew: true));
        }

        return null;
    }

    /// <summary>The pods of a removed shard get their set back if it was deleted for a change that it could not take.</summary>
    public static Act? OrphanedShard(ServerComparison context)
    {
        var shard = context.Live.Shards.FirstOrDefault(one =>
            one.Index >= context.Desired.Shards
            && one.Set is null
            && one.Replicas.Any(replica => replica is { Terminating: false, TemplateHash: not null })
        );
        return shard is null || context.IsReached
            ? null
            : new(context.ApplySet(shard.Index, shard.Replicas.Max(replica => replica.Ordinal) + 1, isNew: true));
    }

    public static Decision<ServerStep>? StatefulSet(ServerComparison context)
    {
        if (context.Running.FirstOrDefault(shard => !context.IsAsAsked(shard)) is not { } shard)
        {
            return null;
        }

        // Fewer replicas: those that stay have to do the work of those that go.
        var replicas = context.ReplicasOf(shard);
        var staying = shard.Replicas.Where(replica => replica.Ordinal < replicas).ToList();
        var canStandIn = staying.Count >= replicas && staying.TrueForAll(replica => ReplicaRules.CanStandIn(context, shard, replica));
        if (replicas >= shard.Set!.Replicas || canStandIn)
        {
            return new Act(context.ApplySet(shard.Index, replicas, isNew: false));
        }

        return ReplicaRules.Unanswered(context, staying.Select(replica => (shard, replica)), "before others leave")
            ?? new Progress($"the replicas of {context.Names.Shard(shard.Index)} that stay {context.Words.ToCatchUp} before others leave");
    }
}
