using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.CommonDecisions;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Handles the foreign members, which are the original members of a cluster that is being imported. They vote like any other member until
/// they are removed.
/// </summary>
internal static class ForeignMemberRules
{
    /// <summary>
    /// Waits or blocks if the etcd member list is unavailable during an import. The imported cluster's original members also hold the data,
    /// so the later rules must not conclude that the data is lost.
    /// </summary>
    public static Decision<EtcdStep>? BlockIfUnreachable(EtcdPlanningContext context)
    {
        if (context.Live.Membership is not null || context.Record.Import is not { } import)
        {
            return null;
        }

        if (context.Live.Import is { Error: { } error })
        {
            return new Blocked(
                EtcdBlockers.ImportUnreachable,
                $"cannot query the etcd cluster being imported from {import.From.Endpoint}: {error}",
                "Fix the reported problem. The operator then resumes automatically"
            );
        }

        var newMembers = context.Live.Members.Where(MemberHealth.IsUnresponsive).ToArray();
        var originalMembers = context.ForeignVoters.Where(member => member.Endpoint is EndpointLive.Unreachable).ToArray();
        var isPastGrace = newMembers.Any(MemberHealth.IsUnresponsiveForLong) || originalMembers.Any(member => member.IsUnresponsiveForLong);
        string[] unresponsive =
        [
            .. newMembers.Select(member => context.GetName(member.Index)),
            .. originalMembers.Select(member => member.Member.Name),
        ];
        var isWithinGrace = unresponsive.Length > 0 && !isPastGrace;
        if (!context.Live.Settled || isWithinGrace)
        {
            return new Progress("a linearizable read of the member list");
        }

        if (unresponsive.Length > 0)
        {
            return new Blocked(
                EtcdBlockers.ImportUnreachable,
                $"cannot read the etcd member list during the import from {import.From.Endpoint}: "
                    + $"{string.Join(", ", unresponsive)} did not respond within the grace "
                    + $"period{MemberDiagnostics.DescribeCauses(newMembers)}",
                "Recover enough original or new members to restore quorum. The operator then resumes automatically"
            );
        }

        return new Blocked(
            EtcdBlockers.ImportUnreachable,
            $"cannot continue the import from {import.From.Endpoint}: the original and new members report conflicting member lists",
            "Run etcdctl member list against each member and compare the results. Then remove the member that has diverged. "
                + "A member diverges if it is started with --force-new-cluster or from an outdated volume"
        );
    }

    /// <summary>
    /// Updates the cluster record when an original member of the imported cluster disappears from the etcd member list. If the operator did
    /// not remove that member, a quorum of all known members must confirm the removal. One member's list is not enough, because a member
    /// started with <c>--force-new-cluster</c> lists only itself.
    /// </summary>
    public static Decision<EtcdStep>? RecordDepartures(EtcdPlanningContext context)
    {
        if (context.Record.Import is not { } import || context.Live.Membership is null)
        {
            return null;
        }

        var departed = import.Members.Where(member => !IsListed(context, member)).ToArray();
        if (departed.Length == 0)
        {
            return null;
        }

        var (knownCount, confirmations) = DepartureRules.CountConfirmations(context);
        var names = string.Join(", ", departed.Select(member => member.Name));
        var quorum = Quorum.GetMajority(knownCount);
        var digest = context.Digests.HashImportWithout(context.Record.Incarnation, departed.Select(member => member.Id));
        if (confirmations < quorum && !context.IsApproved(digest))
        {
            return context.Live.Settled
                ? new Blocked(
                    EtcdBlockers.DepartureUnconfirmed,
                    $"the etcd member list no longer includes {names}, but only {confirmations} of {knownCount} known members "
                        + $"confirmed the removal ({quorum} required). The other members may have a different Raft history",
                    $"Recover the other members. If the removal of {names} was intentional, {DescribeApproval(context, digest)}"
                )
                : new Progress($"a quorum of the known members to confirm the removal of {names}");
        }

        ForeignMember[] remaining = [.. import.Members.Except(departed)];
        var record = context.Record with
        {
            Import = remaining.Length == 0 ? null : import with { Members = [.. remaining], Leaving = null },
        };
        return WriteRecord(context, record, $"{names} left the cluster" + (remaining.Length == 0 ? ", and the import is complete" : ""));
    }

    /// <summary>
    /// Removes the original members of the imported cluster once the operator has added the desired number of voters. Unhealthy members are
    /// removed first. The leader is removed last, after it has transferred leadership to one of the operator's members.
    /// </summary>
    public static Decision<EtcdStep>? RemoveNextMember(EtcdPlanningContext context)
    {
        if (context.Record.Import is not { } import || context.ForeignVoters.IsEmpty || context.Size == 0)
        {
            return null;
        }

        var removalOrder = context
            .ForeignVoters.OrderBy(member => member.IsHealthy)
            .ThenBy(member => member.Id == context.ForeignLeader?.Id)
            .ThenBy(member => member.Member.Name);
        var nextMember = context.ForeignVoters.FirstOrDefault(member => member.Id == import.Leaving) ?? removalOrder.First();
        var removal = new EtcdStep.RemoveForeignMember(nextMember.Member);
        if (import.Leaving != nextMember.Id)
        {
            var reason = $"original member {nextMember.Member.Name} will be removed";
            var record = context.Record with { Import = import with { Leaving = nextMember.Id } };
            return RunIfSafe(context, removal, new EtcdStep.WriteRecord(record, reason));
        }

        var isLeader = nextMember.Id == context.ForeignLeader?.Id;
        return isLeader && context.ChooseNextLeader(context.Voters) is { Entry: { } entry } nextLeader
            ? RunIfSafe(context, removal, new EtcdStep.TakeLeadership(nextMember.Member, nextMember.Url, nextLeader.Index, entry.Id))
            : RunIfSafe(context, removal);
    }

    public static bool IsListed(EtcdPlanningContext context, ForeignMember member) =>
        context.Live.Membership?.Entries.Any(entry => entry.Id == member.Id) == true;
}
