using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.TestKit.Servers.ModelChecks;

/// <summary>Planners that each contain one deliberate defect. They verify that the model check detects violations.</summary>
internal static class ServerMutants
{
    public static readonly Dictionary<string, Func<ServerDesiredModel, ServersLive, Decision<ServerStep>>> ByName = new()
    {
        [nameof(RestartsWithoutWaiting)] = RestartsWithoutWaiting,
        [nameof(RetriesRefusedChange)] = RetriesRefusedChange,
        [nameof(ConfirmsTooEarly)] = ConfirmsTooEarly,
        [nameof(ForgetsToBegin)] = ForgetsToBegin,
        [nameof(TreatsUnresponsiveAsDown)] = TreatsUnresponsiveAsDown,
        [nameof(TakesUnreadyForDown)] = TakesUnreadyForDown,
        [nameof(HasFilesWaitForPods)] = HasFilesWaitForPods,
        [nameof(NeedsNoApproval)] = NeedsNoApproval,
    };

    /// <summary>Restarts an unreachable replica as if the replica were down.</summary>
    public static Decision<ServerStep> TreatsUnresponsiveAsDown(ServerDesiredModel wish, ServersLive live) =>
        wish.Decide(live) is Decision<ServerStep>.Blocked { Cause.Rule: "replica-unreachable" } blocked
            ? RestartOutdated(wish, live, replica => replica.Server is null) ?? blocked
            : wish.Decide(live);

    /// <summary>Restarts a replica whose pod is not ready as if the replica were not serving.</summary>
    public static Decision<ServerStep> TakesUnreadyForDown(ServerDesiredModel wish, ServersLive live) =>
        wish.Decide(live) is Decision<ServerStep>.Progress progress
            ? RestartOutdated(wish, live, replica => !replica.IsPodReady) ?? progress
            : wish.Decide(live);

    public static Decision<ServerStep> RestartsWithoutWaiting(ServerDesiredModel wish, ServersLive live) =>
        wish.Decide(live) is Decision<ServerStep>.Progress progress
        && (
            progress.Expected.Contains("before restarting", StringComparison.Ordinal)
            || progress.Expected.Contains("before that replica is restarted", StringComparison.Ordinal)
        )
            ? RestartOutdated(wish, live, _ => true) ?? progress
            : wish.Decide(live);

    public static Decision<ServerStep> HasFilesWaitForPods(ServerDesiredModel wish, ServersLive live) =>
        wish.Decide(live) is Decision<ServerStep>.Act { Step: ServerStep.Publish { Reason: PublishReason.Change } }
        && live.FindShard(0)?.Set is { } set
        && set.TemplateHash != wish.TemplateHash(0)
            ? Apply(wish, live)
            : wish.Decide(live);

    /// <summary>Treats every data loss as approved.</summary>
    public static Decision<ServerStep> NeedsNoApproval(ServerDesiredModel wish, ServersLive live)
    {
        var effects = wish.Model.Compare(live).Losses.Select(loss => loss.Name);
        return wish.Decide(live) is Decision<ServerStep>.Blocked { Cause.Approval: { } digest }
            ? new Decision<ServerStep>.Act(new ServerStep.TakeApproval(new(0, [.. effects]), digest))
            : wish.Decide(live);
    }

    public static Decision<ServerStep> RetriesRefusedChange(ServerDesiredModel wish, ServersLive live) =>
        wish.Decide(live) is Decision<ServerStep>.Refused && live.Rejected is not null
            ? new Decision<ServerStep>.Act(
                new ServerStep.Publish(wish.Model.Compare(live).FilePlan.DesiredFiles!, [0], PublishReason.Change)
            )
            : wish.Decide(live);

    public static Decision<ServerStep> ConfirmsTooEarly(ServerDesiredModel wish, ServersLive live) =>
        wish.Decide(live) is Decision<ServerStep>.Act { Step: ServerStep.Reload }
        && wish.Model.Compare(live).FilePlan.DesiredFiles is { } files
        && live.PublishedDigest == files.Digest
            ? new Decision<ServerStep>.Act(new ServerStep.Confirm(files))
            : wish.Decide(live);

    /// <summary>
    /// Skips the <c>Begin</c> step, so the last converged state remains on record even after the StatefulSets have changed.
    /// </summary>
    public static Decision<ServerStep> ForgetsToBegin(ServerDesiredModel wish, ServersLive live) =>
        wish.Decide(live) is Decision<ServerStep>.Act { Step: ServerStep.Begin } ? Apply(wish, live) : wish.Decide(live);

    private static Decision<ServerStep>.Act Apply(ServerDesiredModel wish, ServersLive live) =>
        new(wish.Model.Compare(live).Pods.CreateApplyStep(0, wish.Desired.Replicas, isNew: false));

    private static Decision<ServerStep>? RestartOutdated(ServerDesiredModel wish, ServersLive live, Func<ReplicaLive, bool> isMeant)
    {
        var context = wish.Model.Compare(live);
        var (shard, replica) = context.Pods.OutdatedReplicas.FirstOrDefault(entry => isMeant(entry.Replica));
        return replica is null ? null : new Decision<ServerStep>.Act(context.Pods.CreateRestartStep(shard, replica));
    }
}
