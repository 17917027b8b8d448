using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Serving;
using GitOpsOperator.Servers.Live;
using GitOpsOperator.Servers.Steps;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Servers.Steps.ServerStep>;

namespace GitOpsOperator.Servers.Planning;

/// <summary>
/// Rules that restart pods. The operator restarts one replica of a shard at a time, and only if the shard's other replicas are serving and
/// can cover for that replica.
/// </summary>
public static class ReplicaRules
{
    /// <summary>
    /// Restarts a pod that crashed because of its configuration. The rule applies only if the operator rewrote the configuration after the
    /// pod was created. The restart skips the kubelet's backoff, and ensures that any further startup error refers to the new
    /// configuration.
    /// </summary>
    internal static Act? StartAgain(ServerComparison context) =>
        context
            .Pods.Current.Where(entry =>
                entry.Replica is { Running: false, StartError: not null, MadeAfterFiles: false }
                && entry.Shard.ConfigurationDigest is not null
            )
            .Select(entry => new Act(context.Pods.Restart(entry.Shard, entry.Replica) with { Purpose = StepPurpose.Repair }))
            .FirstOrDefault();

    public static Decision<ServerStep>? RestartOutdated(ServerComparison context)
    {
        if (context.Pods.Outdated.GroupBy(entry => entry.Shard, entry => entry.Replica).FirstOrDefault() is not { Key: var shard } outdated)
        {
            return null;
        }

        var next = Next(shard, [.. outdated]);
        var restart = new Act(context.Pods.Restart(shard, next));
        if (ProcessComparison.StateOf(next) == Availability.Down)
        {
            return restart;
        }

        return context.Pods.IsRestartedByHand ? WaitForDeletion(context, shard, next) : WaitForOthers(context, shard, next) ?? restart;
    }

    private static Progress WaitForDeletion(ServerComparison context, ShardLive shard, ReplicaLive next) =>
        new($"outdated pod {context.Replica(shard, next)} to be deleted manually, because spec.updateStrategy.type is OnDelete");

    /// <summary>
    /// Chooses the next replica to restart. Replicas that are down come first, followed by unready replicas, because restarting them is
    /// least disruptive. Ties are broken by the highest ordinal, as in Kubernetes. However, replicas that are getting their first PVC
    /// restart from the lowest ordinal. This order is needed because the StatefulSet controller stops creating pods when it reaches a pod
    /// whose volumes differ from the template.
    /// </summary>
    internal static ReplicaLive Next(ShardLive shard, IReadOnlyCollection<ReplicaLive> outdated) =>
        outdated.Where(replica => shard.Set!.StopsAt(replica)).MinBy(replica => replica.Ordinal)
        ?? outdated
            .OrderBy(ProcessComparison.StateOf)
            .ThenBy(ProcessComparison.IsReady)
            .ThenByDescending(replica => replica.Ordinal)
            .First();

    /// <summary>Delays the restart of a serving replica until all other replicas of the shard are able to cover for it.</summary>
    private static Decision<ServerStep>? WaitForOthers(ServerComparison context, ShardLive shard, ReplicaLive next)
    {
        var before = $"before restarting {context.Replica(shard, next)}";
        var others = shard.Replicas.Where(replica => replica.Ordinal != next.Ordinal && !context.Pods.IsPassedOver(replica)).ToList();
        if (Unanswered(context, others.Select(other => (shard, other)), before) is { } silent)
        {
            return silent;
        }

        var expected = shard.Set!.Replicas - 1 - shard.Replicas.Count(context.Pods.IsPassedOver);
        if (shard.Set.StopsAt(next) && (others.Count > 0 || context.Live.Approval.InForce))
        {
            // The controller creates missing replicas with higher ordinals only after this replica has its PVC.
            expected = Math.Min(expected, next.Ordinal + others.Count(other => other.Ordinal > next.Ordinal));
        }

        if (others.Count < expected || !others.TrueForAll(other => CanStandIn(context, shard, other)))
        {
            return new Progress(
                $"the other replicas in {context.Names.Shard(shard.Index)} {DescribeCatchUp(context, shard, others)} {before}"
            );
        }

        // A restarted pod loads the published configuration, which may assign the pod's current targets to another shard.
        return context.FilePlan.WouldDropTargets(shard, next)
            ? Unanswered(context, context.Pods.Readers, before)
                ?? new Progress($"another shard to take over {context.Replica(shard, next)}'s targets before that replica is restarted")
            : null;
    }

    /// <summary>Describes the condition that the replicas must meet to cover for others, as an infinitive clause.</summary>
    internal static string DescribeCatchUp(ServerComparison context, ShardLive shard, List<ReplicaLive> others)
    {
        var lagging = others.Find(other => !CanStandIn(context, shard, other));
        return lagging is not null && context.Processes.DescribeLag(lagging) is { } lag ? lag : context.Words.ToCatchUp + Why(lagging);
    }

    /// <summary>
    /// Returns true if a replica can cover for other replicas while they are restarted or removed. An updated replica qualifies only if its
    /// pod is ready, so that a broken pod template stops the rollout. An outdated replica can qualify with an unready pod, because the
    /// rollout may fix that pod's problem.
    /// </summary>
    internal static bool CanStandIn(ServerComparison context, ShardLive shard, ReplicaLive other)
    {
        var isOutdated = other.IsRestartDue || other.TemplateHash != shard.Set!.TemplateHash || !context.Pods.IsTemplateAsDesired(shard);
        return context.Processes.HasCaughtUp(other) && (ProcessComparison.IsReady(other) || isOutdated);
    }

    /// <summary>
    /// Waits for a replica that is ready but does not respond to the operator. Such a replica probably still serves other clients. If the
    /// replica remains unreachable, returns a blocker that instructs the user to restore network access. Returns null if every replica is
    /// either responsive or down.
    /// </summary>
    /// <param name="before">A clause for the status message that describes the delayed action.</param>
    public static Decision<ServerStep>? Unanswered(
        ServerComparison context,
        IEnumerable<(ShardLive Shard, ReplicaLive Replica)> replicas,
        string before
    )
    {
        var (shard, silent) = replicas.FirstOrDefault(entry => ProcessComparison.StateOf(entry.Replica) == Availability.Silent);
        if (silent is null)
        {
            return null;
        }

        return silent.IsOutOfReach
            ? Unreachable(context, shard, silent)
            : new Progress($"{context.Replica(shard, silent)} to respond{Because(silent.DescribeDenial())} {before}");
    }

    /// <summary>Returns a blocker that explains how to restore access to a ready but unresponsive replica.</summary>
    internal static Blocked Unreachable(ServerComparison context, ShardLive shard, ReplicaLive silent) =>
        new(UnreachableBlocker.Create(context.Replica(shard, silent), silent, context.Words.Port));

    internal static Decision<ServerStep>? Replicas(ServerComparison context)
    {
        // Skip new shards whose first configuration was rejected. These shards have no configuration to roll back to, and the rejection is
        // already reported.
        var known = context.Live.Confirmed is { } confirmed ? confirmed.ShardCount : 0;
        foreach (var shard in context.Pods.Running.Where(shard => !context.FilePlan.IsRejected || shard.Index < known))
        {
            // Name a replica that is down first, because the serving replicas may only be waiting for that replica.
            var serving = shard.Replicas.Where(ProcessComparison.Serves).Select(replica => replica.Ordinal).ToHashSet();
            var count = context.Desired.IsLeaving(shard) ? 0 : shard.Set!.Replicas;
            foreach (var ordinal in Enumerable.Range(0, count).OrderBy(serving.Contains))
            {
                if (Awaited(context, shard, ordinal) is { } awaited)
                {
                    return awaited;
                }
            }

            if (shard.Replicas.FirstOrDefault(replica => replica.Ordinal >= shard.Set!.Replicas) is { } leaving)
            {
                return new Progress($"{context.Replica(shard, leaving)} to terminate");
            }
        }

        return null;
    }

    /// <summary>Returns the reason to wait for a replica, or null if the replica is ready and runs the published configuration.</summary>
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

        if (context.Pods.IsPassedOver(replica))
        {
            return null;
        }

        var name = context.Replica(shard, replica);
        if (replica is { Server: { IsAssumed: true, Ready: true } } && !context.Processes.RunsPublished(shard, replica))
        {
            return new Progress($"{name} to reload automatically (spec.listenLocal prevents the operator from verifying the reload)");
        }

        if (Unanswered(context, [(shard, replica)], "so that its configuration can be verified") is { } silent)
        {
            return silent;
        }

        if (context.Processes.IsOperational(replica) && context.Processes.RunsPublished(shard, replica))
        {
            return ProcessComparison.IsReady(replica) ? null : new Progress($"pod {name} to be ready{Because(replica.NotReadyReason)}");
        }

        return
            ProcessComparison.Serves(replica) && Unanswered(context, context.Pods.Current, $"before {name} drops any targets") is { } holder
            ? holder
            : new Progress($"{name} {context.Words.ToCatchUp}{Why(replica)}");
    }

    private static string Why(ReplicaLive? replica) => Because(replica?.DescribeDenial() ?? replica?.NotReadyReason);

    private static string Because(string? reason) => reason is null ? "" : $" ({reason})";
}
