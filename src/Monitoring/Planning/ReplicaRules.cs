using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Monitoring.Steps.ServerStep>;

namespace GitOpsOperator.Monitoring.Planning;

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
    internal static Act? RestartCrashedPod(ServerComparison context) =>
        context
            .Pods.CurrentReplicas.Where(entry =>
                entry.Replica is { Running: false, StartError: not null, CreatedAfterFiles: false }
                && entry.Shard.ConfigurationDigest is not null
            )
            .Select(entry => new Act(context.Pods.CreateRestartStep(entry.Shard, entry.Replica) with { Purpose = StepPurpose.Repair }))
            .FirstOrDefault();

    public static Decision<ServerStep>? RestartOutdated(ServerComparison context)
    {
        var outdatedByShard = context.Pods.Outdated.GroupBy(entry => entry.Shard, entry => entry.Replica);
        if (outdatedByShard.FirstOrDefault() is not { Key: var shard } outdated)
        {
            return null;
        }

        var next = ChooseNextReplica(shard, [.. outdated]);
        var restart = new Act(context.Pods.CreateRestartStep(shard, next));
        if (ProcessComparison.GetAvailability(next) == Availability.Down)
        {
            return restart;
        }

        return context.Pods.IsRestartManual ? WaitForDeletion(context, shard, next) : WaitForPeers(context, shard, next) ?? restart;
    }

    private static Progress WaitForDeletion(ServerComparison context, ShardLive shard, ReplicaLive next) =>
        new($"outdated pod {context.GetPodName(shard, next)} to be deleted manually, because spec.updateStrategy.type is OnDelete");

    /// <summary>
    /// Chooses the next replica to restart. Replicas that are down come first, followed by unready replicas, because restarting them is
    /// least disruptive. Ties are broken by the highest ordinal, as in Kubernetes. However, replicas that are getting their first PVC
    /// restart from the lowest ordinal. This order is needed because the StatefulSet controller stops creating pods when it reaches a pod
    /// whose volumes differ from the template.
    /// </summary>
    internal static ReplicaLive ChooseNextReplica(ShardLive shard, IReadOnlyCollection<ReplicaLive> outdated) =>
        outdated.Where(replica => shard.Set!.IsBlockedBy(replica)).MinBy(replica => replica.Ordinal)
        ?? outdated
            .OrderBy(ProcessComparison.GetAvailability)
            .ThenBy(ProcessComparison.IsReady)
            .ThenByDescending(replica => replica.Ordinal)
            .First();

    /// <summary>Delays the restart of a serving replica until all other replicas of the shard are able to cover for it.</summary>
    private static Decision<ServerStep>? WaitForPeers(ServerComparison context, ShardLive shard, ReplicaLive next)
    {
        var delayedAction = $"before restarting {context.GetPodName(shard, next)}";
        var peers = shard.Replicas.Where(replica => replica.Ordinal != next.Ordinal && !context.Pods.IsIgnoredAgent(replica)).ToList();
        if (WaitForResponse(context, peers.Select(peer => (shard, peer)), delayedAction) is { } decision)
        {
            return decision;
        }

        if (peers.Count < CountRequiredPeers(context, shard, next, peers) || !peers.TrueForAll(peer => CanCoverPeers(context, shard, peer)))
        {
            return new Progress(
                $"the other replicas in {context.Names.GetShardName(shard.Index)} {DescribeCatchUp(context, shard, peers)} {delayedAction}"
            );
        }

        // A restarted pod loads the published configuration, which may assign the pod's current targets to another shard.
        return context.FilePlan.WouldDropTargets(shard, next)
            ? WaitForResponse(context, context.Pods.ManagedReplicas, delayedAction)
                ?? new Progress($"another shard to take over {context.GetPodName(shard, next)}'s targets before that replica is restarted")
            : null;
    }

    private static int CountRequiredPeers(ServerComparison context, ShardLive shard, ReplicaLive next, List<ReplicaLive> peers)
    {
        var peerCount = shard.Set!.Replicas - 1 - shard.Replicas.Count(context.Pods.IsIgnoredAgent);
        // The controller creates missing replicas with higher ordinals only after this replica has its PVC.
        var skipsBlockedPeers = shard.Set.IsBlockedBy(next) && (peers.Count > 0 || context.Live.Approval.IsActive);
        return skipsBlockedPeers ? Math.Min(peerCount, next.Ordinal + peers.Count(peer => peer.Ordinal > next.Ordinal)) : peerCount;
    }

    /// <summary>Describes the condition that the replicas must meet to cover for others, as an infinitive clause.</summary>
    internal static string DescribeCatchUp(ServerComparison context, ShardLive shard, List<ReplicaLive> peers)
    {
        var laggingPeer = peers.Find(peer => !CanCoverPeers(context, shard, peer));
        return laggingPeer is not null && context.Processes.DescribeLag(laggingPeer) is { } lag
            ? lag
            : context.Messages.CatchUpPhrase + DescribeUnready(laggingPeer);
    }

    /// <summary>
    /// Returns true if a replica can cover for other replicas while they are restarted or removed. An updated replica qualifies only if its
    /// pod is ready, so that a broken pod template stops the rollout. An outdated replica can qualify with an unready pod, because the
    /// rollout may fix that pod's problem.
    /// </summary>
    internal static bool CanCoverPeers(ServerComparison context, ShardLive shard, ReplicaLive peer)
    {
        var isOutdated = peer.IsRestartDue || peer.TemplateHash != shard.Set!.TemplateHash || !context.Pods.IsTemplateAsDesired(shard);
        return context.Processes.HasCaughtUp(peer) && (ProcessComparison.IsReady(peer) || isOutdated);
    }

    /// <summary>
    /// Waits for a replica that is ready but does not respond to the operator. Such a replica probably still serves other clients. If the
    /// replica remains unreachable, returns a blocker that instructs the user to restore network access. Returns null if every replica is
    /// either responsive or down.
    /// </summary>
    /// <param name="delayedAction">A clause for the status message that describes the delayed action.</param>
    public static Decision<ServerStep>? WaitForResponse(
        ServerComparison context,
        IEnumerable<(ShardLive Shard, ReplicaLive Replica)> replicas,
        string delayedAction
    )
    {
        var (shard, replica) = replicas.FirstOrDefault(entry =>
            ProcessComparison.GetAvailability(entry.Replica) == Availability.Unresponsive
        );
        if (replica is null)
        {
            return null;
        }

        return replica.IsUnreachable
            ? BlockUnreachable(context, shard, replica)
            : new Progress($"{context.GetPodName(shard, replica)} to respond{FormatReason(replica.DescribeDenial())} {delayedAction}");
    }

    internal static Blocked BlockUnreachable(ServerComparison context, ShardLive shard, ReplicaLive replica) =>
        new(UnreachableBlocker.Create(context.GetPodName(shard, replica), replica, context.Messages.Port));

    internal static Decision<ServerStep>? WaitForReplicas(ServerComparison context)
    {
        // Skip new shards whose first configuration was rejected. These shards have no configuration to roll back to, and the rejection is
        // already reported.
        var confirmedShards = context.Live.Confirmed is { } confirmed ? confirmed.ShardCount : 0;
        foreach (var shard in context.Pods.RunningShards.Where(shard => !context.FilePlan.IsRejected || shard.Index < confirmedShards))
        {
            // Name a replica that is down first, because the serving replicas may only be waiting for that replica.
            var servingOrdinals = shard.Replicas.Where(ProcessComparison.IsServing).Select(replica => replica.Ordinal).ToHashSet();
            var count = context.Desired.IsLeaving(shard) ? 0 : shard.Set!.Replicas;
            foreach (var ordinal in Enumerable.Range(0, count).OrderBy(servingOrdinals.Contains))
            {
                if (WaitForReplica(context, shard, ordinal) is { } decision)
                {
                    return decision;
                }
            }

            if (shard.Replicas.FirstOrDefault(replica => replica.Ordinal >= shard.Set!.Replicas) is { } surplusReplica)
            {
                return new Progress($"{context.GetPodName(shard, surplusReplica)} to terminate");
            }
        }

        return null;
    }

    /// <summary>Returns the reason to wait for a replica, or null if the replica is ready and runs the published configuration.</summary>
    private static Decision<ServerStep>? WaitForReplica(ServerComparison context, ShardLive shard, int ordinal)
    {
        var replica = shard.Replicas.FirstOrDefault(candidate => candidate.Ordinal == ordinal);
        if (replica is null)
        {
            var missingPod = context.Desired.OnEachNode
                ? $"{context.Names.GetShardName(shard.Index)} on each node"
                : context.Live.GetPodName(shard.Index, ordinal);
            return new Progress($"{missingPod} {context.Messages.CatchUpPhrase}{FormatReason(shard.Set!.PodRefusal)}");
        }

        return context.Pods.IsIgnoredAgent(replica) ? null : WaitUntilOperational(context, shard, replica);
    }

    private static Decision<ServerStep>? WaitUntilOperational(ServerComparison context, ShardLive shard, ReplicaLive replica)
    {
        var podName = context.GetPodName(shard, replica);
        if (replica is { Server: { IsAssumed: true, Ready: true } } && !context.Processes.RunsPublished(shard, replica))
        {
            return new Progress($"{podName} to reload automatically (spec.listenLocal prevents the operator from verifying the reload)");
        }

        if (WaitForResponse(context, [(shard, replica)], "so that its configuration can be verified") is { } decision)
        {
            return decision;
        }

        if (context.Processes.IsOperational(replica) && context.Processes.RunsPublished(shard, replica))
        {
            return ProcessComparison.IsReady(replica)
                ? null
                : new Progress($"pod {podName} to be ready{FormatReason(replica.NotReadyReason)}");
        }

        var peerWait = ProcessComparison.IsServing(replica)
            ? WaitForResponse(context, context.Pods.CurrentReplicas, $"before {podName} drops any targets")
            : null;
        return peerWait ?? new Progress($"{podName} {context.Messages.CatchUpPhrase}{DescribeUnready(replica)}");
    }

    private static string DescribeUnready(ReplicaLive? replica) => FormatReason(replica?.DescribeDenial() ?? replica?.NotReadyReason);

    private static string FormatReason(string? reason) => reason is null ? "" : $" ({reason})";
}
