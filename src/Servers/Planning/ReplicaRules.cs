using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Reconcile.Serving;
using GitOpsOperator.Servers.Live;
using GitOpsOperator.Servers.Steps;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Servers.Steps.ServerStep>;

namespace GitOpsOperator.Servers.Planning;

/// <summary>Pods: one replica of a shard at a time is taken down, and only while the others do its work.</summary>
public static class ReplicaRules
{
    /// <summary>
    /// One that ended at start because of files that have been written anew since is not left to its back-off, and what it says next is of
    /// these.
    /// </summary>
    internal static Act? StartAgain(ServerComparison context) =>
        context
            .Current.Where(entry =>
                entry.Replica is { Running: false, StartError: not null, MadeAfterFiles: false }
                && entry.Shard.ConfigurationDigest is not null
            )
            .Select(entry => new Act(context.Restart(entry.Shard, entry.Replica)))
            .FirstOrDefault();

    internal static Decision<ServerStep>? RestartOutdated(ServerComparison context)
    {
        foreach (var outdated in context.Outdated.GroupBy(entry => entry.Shard, entry => entry.Replica))
        {
            var shard = outdated.Key;
            if (context.JudgeFirst(shard) is { } judged)
            {
                return judged;
            }

            var next = Next(shard, [.. outdated]);
            if (ServerComparison.StateOf(next) == Availability.Down)
            {
                return new Act(context.Restart(shard, next));
            }

            var wait = context.IsRestartedByHand ? WaitForDeletion(context, shard, next) : WaitForOthers(context, shard, next);
            if (wait is null)
            {
                return new Act(context.Restart(shard, next));
            }

            return context.JudgeWait() ?? wait;
        }

        return null;
    }

    private static Progress WaitForDeletion(ServerComparison context, ShardLive shard, ReplicaLive next) =>
        new($"somebody to delete pod {context.Replica(shard, next)}, which is outdated: spec.updateStrategy.type is OnDelete");

    /// <summary>
    /// One that does not serve costs nothing, and one that Services do not lead to costs little. Then the highest ordinal comes first, as
    /// Kubernetes would. Those that get their first volume are restarted from the lowest ordinal: Kubernetes' controller stops at the first
    /// pod whose volumes are others than the StatefulSet's, and makes none beyond it.
    /// </summary>
    private static ReplicaLive Next(ShardLive shard, IReadOnlyCollection<ReplicaLive> outdated) =>
        outdated.Where(replica => shard.Set!.StopsAt(replica)).MinBy(replica => replica.Ordinal)
        ?? outdated.OrderBy(ServerComparison.StateOf).ThenBy(ServerComparison.IsReady).ThenByDescending(replica => replica.Ordinal).First();

    /// <summary>A replica that serves is taken down only while every other one of its shard can do its work.</summary>
    private static Decision<ServerStep>? WaitForOthers(ServerComparison context, ShardLive shard, ReplicaLive next)
    {
        var before = $"before {context.Replica(shard, next)} is restarted";
        var others = shard.Replicas.Where(replica => replica.Ordinal != next.Ordinal && !context.IsPassedOver(replica)).ToList();
        if (Unanswered(context, others.Select(other => (shard, other)), before) is { } silent)
        {
            return silent;
        }

        var expected = shard.Set!.Replicas - 1 - shard.Replicas.Count(context.IsPassedOver);
        if (shard.Set.StopsAt(next) && (others.Count > 0 || context.Live.Approval.InForce))
        {
            // Those beyond it that are missing are made once it has its volume.
            expected = Math.Min(expected, next.Ordinal + others.Count(other => other.Ordinal > next.Ordinal));
        }

        if (others.Count < expected || !others.TrueForAll(other => CanStandIn(context, shard, other)))
        {
            return new Progress(
                $"the other replicas of {context.Names.Shard(shard.Index)} {context.Words.ToCatchUp}{Why(context, shard, others)} {before}"
            );
        }

        // It comes back with the files that are published, which may give its work to another shard.
        return context.FilesToLoad is { } files && shard.Index < context.ShardsIn(files) && !context.CanLoad(shard, next, files)
            ? Unanswered(context, context.Readers, before)
                ?? new Progress($"another shard to find the targets of {context.Replica(shard, next)} before that is restarted")
            : null;
    }

    private static string Why(ServerComparison context, ShardLive shard, List<ReplicaLive> others) =>
        Because(others.Find(other => !CanStandIn(context, shard, other))?.NotReadyReason);

    /// <summary>
    /// Returns whether a replica can do the work of those that go. A pod of the template that git asks for also has to be ready: if it does
    /// not become so, the others stay as they are. That an outdated one is not may be just what the change or the restart mends.
    /// </summary>
    internal static bool CanStandIn(ServerComparison context, ShardLive shard, ReplicaLive other)
    {
        var isOutdated = other.IsRestartDue || other.TemplateHash != shard.Set!.TemplateHash || !context.IsTemplateAsAsked(shard);
        return context.HasCaughtUp(other) && (ServerComparison.IsReady(other) || isOutdated);
    }

    /// <summary>
    /// A replica that its kubelet finds ready most likely serves everybody else. It is waited for, and after a while somebody has to open
    /// the way to it. Returns null if every replica answers, or is down.
    /// </summary>
    /// <param name="before">What waits for it.</param>
    public static Decision<ServerStep>? Unanswered(
        ServerComparison context,
        IEnumerable<(ShardLive Shard, ReplicaLive Replica)> replicas,
        string before
    )
    {
        var (shard, silent) = replicas.FirstOrDefault(entry => ServerComparison.StateOf(entry.Replica) == Availability.Silent);
        if (silent is null)
        {
            return null;
        }

        return silent.IsOutOfReach
            ? Unreachable(context, shard, silent)
            : new Progress($"{context.Replica(shard, silent)} to answer {before}");
    }

    /// <summary>Says how to open the way to a replica that is ready and does not answer.</summary>
    internal static Blocked Unreachable(ServerComparison context, ShardLive shard, ReplicaLive silent) =>
        new(
            OtherOperator.Unreachable(
                context.Replica(shard, silent),
                silent.Address?.Root,
                context.Words.Port,
                silent.Address?.UnreadCertificate
            )
        );

    internal static Decision<ServerStep>? Replicas(ServerComparison context)
    {
        // A new shard whose first configuration was refused has none to go back to; that it was refused says all of it.
        var known = context.Live.Confirmed is { } confirmed ? context.ShardsIn(confirmed) : 0;
        foreach (var shard in context.Running.Where(shard => !context.IsRejected || shard.Index < known))
        {
            for (var ordinal = 0; ordinal < shard.Set!.Replicas && !context.Desired.IsLeaving(shard); ordinal++)
            {
                if (Awaited(context, shard, ordinal) is { } awaited)
                {
                    return awaited;
                }
            }

            if (shard.Replicas.FirstOrDefault(replica => replica.Ordinal >= shard.Set.Replicas) is { } leaving)
            {
                return new Progress($"{context.Replica(shard, leaving)} to end");
            }
        }

        return null;
    }

    /// <summary>Returns what is missing until a replica does its work with the published files. Null if nothing is.</summary>
    private static Decision<ServerStep>? Awaited(ServerComparison context, ShardLive shard, int ordinal)
    {
        var replica = shard.Replicas.FirstOrDefault(candidate => candidate.Ordinal == ordinal);
        if (replica is null)
        {
            var missing = context.Desired.OnEachNode
                ? $"{context.Names.Shard(shard.Index)} on each node"
                : context.Live.PodOf(shard.Index, ordinal);
            return new Progress($"{missing} {context.Words.ToCatchUp}{Because(shard.Set!.PodRefusal)}");
        }

        if (context.IsPassedOver(replica))
        {
            return null;
        }

        var name = context.Replica(shard, replica);
        if (replica is { Server: { IsAssumed: true, Ready: true } } && !context.RunsPublished(shard, replica))
        {
            return new Progress($"{name} to have had the time to load its files by itself: nobody outside its pod can ask it");
        }

        if (Unanswered(context, [(shard, replica)], "before it is known what it runs") is { } silent)
        {
            return silent;
        }

        if (context.IsAtWork(replica) && context.RunsPublished(shard, replica))
        {
            return ServerComparison.IsReady(replica) ? null : new Progress($"pod {name} to be ready{Because(replica.NotReadyReason)}");
        }

        return ServerComparison.Serves(replica) && Unanswered(context, context.Current, $"before {name} lets go of targets") is { } holder
            ? holder
            : new Progress($"{name} {context.Words.ToCatchUp}{Because(replica.NotReadyReason)}");
    }

    private static string Because(string? reason) => reason is null ? "" : $" ({reason})";
}
