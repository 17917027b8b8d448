using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Members;
using static GitOpsOperator.Domains.Etcd.Planning.CommonDecisions;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Handles a cluster in which every voter is disconnected from at least one peer. etcd rejects new members in this state. Either the
/// network is partitioned, or a voter has stopped reconnecting to a peer whose address changed. Restarting any voter fixes the second case,
/// because a freshly started member connects to all peers.
/// </summary>
internal static class ConnectionRules
{
    private const int MaxListed = 5;

    public static Decision<EtcdStep>? ReconnectVoters(EtcdPlanningContext context)
    {
        var isAdditionPending = context.Intent is EtcdIntent.Add && context.CanCancelIntent;
        if (!isAdditionPending || context.Live.MissingConnections is not { Pairs: var pairs } missing)
        {
            return null;
        }

        // A voter that is connected to all peers can accept the new member.
        var hasFullyConnectedVoter = context.Voters.Any(voter => pairs.All(pair => pair.Index != voter.Index));
        if (hasFullyConnectedVoter)
        {
            return null;
        }

        if (!missing.RestartIsDue && context.Record.Reconnects < EtcdRecord.MaxReconnects)
        {
            return new Progress(
                $"the voting members to reconnect so that a new member can be added: {DescribeDisconnects(context, pairs)}"
            );
        }

        return FindRestartObstacle(context) is { } reason
            ? new Blocked(
                EtcdBlockers.VotersDisconnected,
                $"cannot add a member: {DescribeDisconnects(context, pairs)}. {reason}",
                GetRemediation(context, pairs)
            )
            : RestartFollower(context, pairs);
    }

    private static string? FindRestartObstacle(EtcdPlanningContext context)
    {
        if (context.Record.Reconnects >= EtcdRecord.MaxReconnects)
        {
            return $"The problem persists after {context.Record.Reconnects} member restarts";
        }

        if (context.Voters.Length <= 2)
        {
            return $"The operator will not restart a member, because a {context.Voters.Length}-member cluster would lose quorum";
        }

        if (LosesDataOnRestart(context))
        {
            return "The operator will not restart a member, because storage is ephemeral or a PVC was deleted, so data would be lost";
        }

        return context.Voters.Any(context.IsOutdated)
            ? "The operator will not restart a member, because a restart would apply pending changes before the new member has joined"
            : null;
    }

    private static bool LosesDataOnRestart(EtcdPlanningContext context) =>
        context.Accepted.Spec.Storage is MemberStorage.Ephemeral || RescueRules.IsInProgress(context);

    private static string GetRemediation(EtcdPlanningContext context, IReadOnlyCollection<MissingConnection> pairs) =>
        $"Allow the members to reach each other on port {EtcdNames.PeerPort} (check network policies, routes and pod DNS names). "
        + "The operator then resumes automatically"
        + (LosesDataOnRestart(context) ? "" : SuggestRestart(context, pairs));

    private static string SuggestRestart(EtcdPlanningContext context, IReadOnlyCollection<MissingConnection> pairs) =>
        $". If the network is working, delete pod {context.Names.GetPodName(RankFollowers(context, pairs)[0].Index)}. "
        + "The member restarts with its data and reconnects"
        + (context.Voters.Length <= 2 ? ". The cluster cannot accept writes during the restart" : "");

    /// <summary>Returns the followers, starting with the follower that has the most missing connections.</summary>
    private static MemberLive[] RankFollowers(EtcdPlanningContext context, IReadOnlyCollection<MissingConnection> pairs) =>
        [
            .. context
                .Voters.Where(voter => voter.Index != context.Leader?.Index)
                .OrderByDescending(voter => pairs.Count(pair => pair.Index == voter.Index || pair.To == voter.Index))
                .ThenBy(voter => voter.Index),
        ];

    /// <summary>Restarts a follower. Each attempt picks a different follower.</summary>
    private static Decision<EtcdStep> RestartFollower(EtcdPlanningContext context, IReadOnlyCollection<MissingConnection> pairs)
    {
        var followers = RankFollowers(context, pairs);
        var follower = followers[context.Record.Reconnects % followers.Length];
        var intent = new EtcdIntent.Update(follower.Index, MemberHealth.GetVersion(follower)) { Pod = follower.Pod?.Uid };
        var record = context.Record with { Intent = intent, Reconnects = context.Record.Reconnects + 1 };
        var reason =
            $"{context.GetName(follower.Index)} will be restarted to restore peer connections: {DescribeDisconnects(context, pairs)}";
        var announcement = new EtcdStep.WriteRecord(record, reason) { Purpose = RecordPurpose.PlannedDisruption };
        return RunIfSafe(context, RollingRestartRules.CreateUpdateStep(context, follower), announcement);
    }

    private static string DescribeDisconnects(EtcdPlanningContext context, IReadOnlyCollection<MissingConnection> pairs) =>
        string.Join(
            ", ",
            pairs.Take(MaxListed).Select(pair => $"{context.GetName(pair.Index)} has no connection to {context.GetName(pair.To)}")
        ) + (pairs.Count > MaxListed ? $" (and {pairs.Count - MaxListed} more)" : "");
}
