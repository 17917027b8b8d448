using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Handles a cluster in which every voter is disconnected from at least one peer. etcd rejects new members in this state. Either the
/// network is partitioned, or a voter has stopped reconnecting to a peer whose address changed. Restarting any voter fixes the second case,
/// because a freshly started member connects to all peers.
/// </summary>
internal static class ConnectionRules
{
    /// <summary>The maximum number of missing connections to list in a message.</summary>
    private const int MaxNamed = 5;

    public static Decision<EtcdStep>? VotersDisconnected(EtcdPlanningContext context)
    {
        if (
            context.Intent is not EtcdIntent.Add
            || !context.IntentIsUntouched
            || context.Live.MissingConnections is not { Pairs: var pairs } missing
        )
        {
            return null;
        }

        // A voter that is connected to all peers can accept the new member.
        if (context.Voters.Any(voter => pairs.All(pair => pair.Index != voter.Index)))
        {
            return null;
        }

        if (!missing.RestartIsDue && context.Record.Reconnects < EtcdRecord.MaxReconnects)
        {
            return new Progress($"the voters to find each other: {Named(context, pairs)}, so etcd takes no new member");
        }

        if (NotRestarted(context) is { } why)
        {
            return new Blocked(
                EtcdBlockers.VotersDisconnected,
                $"{Named(context, pairs)}, so etcd takes no new member; {why}",
                Remediation(context, pairs)
            );
        }

        return Restart(context, pairs);
    }

    /// <summary>
    /// Returns the reason why the operator cannot restart a voter to restore peer connections, or null if a restart is allowed.
    /// </summary>
    private static string? NotRestarted(EtcdPlanningContext context)
    {
        if (context.Record.Reconnects >= EtcdRecord.MaxReconnects)
        {
            return $"{context.Record.Reconnects} of them were restarted, which did not help";
        }

        if (context.Voters.Length <= 2)
        {
            return $"of {context.Voters.Length} voters none can be spared, so none is restarted";
        }

        if (context.Accepted.Spec.Storage is EtcdStorage.Ephemeral)
        {
            return "their storage is ephemeral, so none is restarted";
        }

        return context.Voters.Any(context.IsOutdated)
            ? "they are to be restarted with what git says once the new member is there, so none is restarted before"
            : null;
    }

    private static string Remediation(EtcdPlanningContext context, IReadOnlyCollection<MissingConnection> pairs) =>
        $"Let the members reach each other at port {EtcdNames.PeerPort} (network policies, routes, names of pods), and it resumes "
        + "automatically"
        + (
            context.Accepted.Spec.Storage is EtcdStorage.Ephemeral
                ? ""
                : $"; if they do, delete pod {context.Names.Pod(Followers(context, pairs)[0].Index)}: "
                    + "it comes back with its data and connects anew"
                    + (context.Voters.Length <= 2 ? ", and nothing is written meanwhile" : "")
        );

    /// <summary>Returns the followers, starting with the follower that has the most missing connections.</summary>
    private static MemberLive[] Followers(EtcdPlanningContext context, IReadOnlyCollection<MissingConnection> pairs) =>
        [
            .. context
                .Voters.Where(voter => voter.Index != context.Leader?.Index)
                .OrderByDescending(voter => pairs.Count(pair => pair.Index == voter.Index || pair.To == voter.Index))
                .ThenBy(voter => voter.Index),
        ];

    /// <summary>Restarts a follower. Each attempt picks a different follower.</summary>
    private static Decision<EtcdStep> Restart(EtcdPlanningContext context, IReadOnlyCollection<MissingConnection> pairs)
    {
        var followers = Followers(context, pairs);
        var next = followers[context.Record.Reconnects % followers.Length];
        return Gated(
            context,
            RollingRestartRules.Update(context, next),
            () =>
                new EtcdStep.WriteRecord(
                    context.Record with
                    {
                        Intent = new EtcdIntent.Update(next.Index, MemberHealth.VersionOf(next)) { Pod = next.Pod?.Uid },
                        Reconnects = context.Record.Reconnects + 1,
                    },
                    $"{context.Name(next.Index)} is restarted, so that the voters connect anew: {Named(context, pairs)}"
                )
        );
    }

    private static string Named(EtcdPlanningContext context, IReadOnlyCollection<MissingConnection> pairs) =>
        string.Join(", ", pairs.Take(MaxNamed).Select(pair => $"{context.Name(pair.Index)} has no connection to {context.Name(pair.To)}"))
        + (pairs.Count > MaxNamed ? $", and {pairs.Count - MaxNamed} more are missing" : "");
}
