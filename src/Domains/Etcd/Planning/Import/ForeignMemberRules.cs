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
    public static Decision<EtcdStep>? Unreachable(EtcdPlanningContext context)
    {
        if (context.Live.Membership is not null || context.Record.Import is not { } import)
        {
            return null;
        }

        if (context.Live.Import is { Fault: { } fault })
        {
            return new Blocked(
                EtcdBlockers.ImportUnreachable,
                $"cannot query the etcd cluster being imported from {import.From.Endpoint}: {fault}",
                "Fix the reported problem. The operator then resumes automatically"
            );
        }

        var own = context.Live.Members.Where(MemberHealth.IsUnresponsive).ToArray();
        var foreign = context.ForeignVoters.Where(m => m.Endpoint is EndpointLive.Unreachable).ToArray();
        var isForLong = own.Any(MemberHealth.IsUnresponsiveForLong) || foreign.Any(m => m.IsUnresponsiveForLong);
        string[] silent = [.. own.Select(m => context.Name(m.Index)), .. foreign.Select(m => m.Member.Name)];
        if (!context.Live.Settled || (silent.Length > 0 && !isForLong))
        {
            return new Progress("a linearizable read of the member list");
        }

        if (silent.Length > 0)
        {
            return new Blocked(
                EtcdBlockers.ImportUnreachable,
                $"cannot read the etcd member list during the import from {import.From.Endpoint}: "
                    + $"{string.Join(", ", silent)} did not respond within the grace period{MemberDiagnostics.Circumstances(own)}",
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
    public static Decision<EtcdStep>? Departed(EtcdPlanningContext context)
    {
        if (context.Record.Import is not { } import || context.Live.Membership is null)
        {
            return null;
        }

        var gone = import.Members.Where(m => !IsListed(context, m)).ToArray();
        if (gone.Length == 0)
        {
            return null;
        }

        var (known, confirming) = DepartureRules.CountWitnesses(context);
        var names = string.Join(", ", gone.Select(m => m.Name));
        var quorum = Quorum.Majority(known);
        var digest = context.Digests.ImportWithout(context.Record.Incarnation, gone.Select(member => member.Id));
        if (confirming < quorum && !context.IsApproved(digest))
        {
            return context.Live.Settled
                ? new Blocked(
                    EtcdBlockers.DepartureUnconfirmed,
                    $"the etcd member list no longer includes {names}, but only {confirming} of {known} known members "
                        + $"confirmed the removal ({quorum} required). The other members may have a different Raft history",
                    $"Recover the other members. If the removal of {names} was intentional, {AddApproval(context, digest)}"
                )
                : new Progress($"a quorum of the known members to confirm the removal of {names}");
        }

        ForeignMember[] left = [.. import.Members.Except(gone)];
        var record = context.Record with { Import = left.Length == 0 ? null : import with { Members = [.. left], Leaving = null } };
        return Write(context, record, $"{names} left the cluster" + (left.Length == 0 ? ", and the import is complete" : ""));
    }

    /// <summary>
    /// Removes the original members of the imported cluster once the operator has added the desired number of voters. Unhealthy members are
    /// removed first. The leader is removed last, after it has transferred leadership to one of the operator's members.
    /// </summary>
    public static Decision<EtcdStep>? Leave(EtcdPlanningContext context)
    {
        if (context.Record.Import is not { } import || context.ForeignVoters.IsEmpty || context.Size == 0)
        {
            return null;
        }

        var next =
            context.ForeignVoters.FirstOrDefault(m => m.Id == import.Leaving)
            ?? context
                .ForeignVoters.OrderBy(m => m.IsHealthy)
                .ThenBy(m => m.Id == context.ForeignLeader?.Id)
                .ThenBy(m => m.Member.Name)
                .First();
        var removal = new EtcdStep.RemoveForeignMember(next.Member);
        if (import.Leaving != next.Id)
        {
            var announced = context.Record with { Import = import with { Leaving = next.Id } };
            return Gated(context, removal, new EtcdStep.WriteRecord(announced, $"original member {next.Member.Name} will be removed"));
        }

        return next.Id == context.ForeignLeader?.Id && context.ChooseNextLeader(context.Voters) is { Entry: { } entry } heir
            ? Gated(context, removal, new EtcdStep.TakeLeadership(next.Member, next.Url, heir.Index, entry.Id))
            : Gated(context, removal);
    }

    public static bool IsListed(EtcdPlanningContext context, ForeignMember member) =>
        context.Live.Membership?.Entries.Any(entry => entry.Id == member.Id) == true;
}
