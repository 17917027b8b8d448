using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.CommonDecisions;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Handles members that share one cluster ID but have diverged Raft histories. A member diverges if it is started with
/// <c>--force-new-cluster</c> or from an older copy of its volume. Such a member still returns an etcd member list and serves reads. The
/// operator cannot determine which history clients have written to, so a user must decide.
/// </summary>
internal static class HistoryRules
{
    /// <summary>
    /// Limits how often the operator writes the cluster record for the sole purpose of updating the Raft log position. Such a write happens
    /// once the current Raft index exceeds <c>2 * (recorded index + PositionStep)</c>.
    /// </summary>
    private const ulong PositionStep = 1_000;

    public static Decision<EtcdStep>? TwoHistories(EtcdPlanningContext context)
    {
        if (context.Record.ClusterId is null || context.Live.Membership is not { } membership)
        {
            return null;
        }

        var unlisted = context
            .Live.Members.Where(m =>
                MemberHealth.Status(m) is { MemberId: var id }
                && membership.Entries.All(entry => entry.Id != id)
                && !IsAnnounced(context, id)
            )
            .ToArray();
        var others = context.Live.OtherLists.Where(other => other.List is not null).ToArray();
        if (unlisted.Length == 0 && others.Length == 0)
        {
            return null;
        }

        var contradicting = context.Live.Members.Where(m => unlisted.Contains(m) || others.Any(other => other.Index == m.Index)).ToArray();

        // Wait for the cluster to stabilize. A removed member keeps responding briefly, and members see a membership change at slightly
        // different times.
        if (!context.Live.Settled)
        {
            return new Progress($"{context.NamesOf(contradicting)} and the other members to agree on the member list");
        }

        var responding = context.Live.Members.Where(m => !MemberHealth.IsUnresponsive(m));
        var sides = HistoryChoice.Sides(context.Live).Where(side => side.Others.Members.Count > 0).ToArray();
        return sides.FirstOrDefault(side => IsChosen(context, side)) is { } chosen
            ? Discard(context, chosen)
            : new Blocked(
                EtcdBlockers.TwoHistories,
                "the members report conflicting member lists, so the cluster has split into two Raft histories. "
                    + "The operator will not change or delete any resources. "
                    + string.Join("; ", responding.Select(m => DescribeMemberHistory(context, m, membership))),
                KeepOne(context, sides)
            );
    }

    private static Remedy KeepOne(EtcdPlanningContext context, IEnumerable<HistoryChoice.Side> sides) =>
        "Use etcdctl to save a snapshot from each side of the split. Choose the history that clients have written to, which usually "
        + "has more members and the higher Raft index. Then add one of these annotations to the manifest in "
        + $"{context.Desired.Source.Path}: "
        + Remedy.Join(", or ", sides.Select(side => Keep(context, side)));

    private static Remedy Keep(EtcdPlanningContext context, HistoryChoice.Side side) =>
        $"{Annotation(context, side)} to keep the history of {context.NamesOf(side.Followers)}{Loss(context, side)}";

    /// <summary>Returns the annotation that a user adds to the manifest to keep the given Raft history.</summary>
    public static BlockerFix Annotation(EtcdPlanningContext context, HistoryChoice.Side side) =>
        new BlockerFix.Approve(DigestOf(context, side)) { Members = [.. side.Others.Members.Select(volume => context.Name(volume.Index))] };

    public static string Loss(EtcdPlanningContext context, HistoryChoice.Side side) =>
        $" (the data on {string.Join(", ", side.Others.Members.Select(volume => context.Name(volume.Index)))} will be deleted)";

    public static bool IsChosen(EtcdPlanningContext context, HistoryChoice.Side side) => context.IsApproved(DigestOf(context, side));

    public static Decision<EtcdStep> Discard(EtcdPlanningContext context, HistoryChoice.Side side)
    {
        var isCanceled = context.IntentIsUntouched || side.Others.Members.Any(volume => volume.Index == context.Intent?.Index);

        // Reset the log position, because the kept history may be behind the discarded history.
        var record = context.Record with
        {
            Discarded = side.Others,
            Reached = null,
            Intent = isCanceled ? null : context.Intent,
        };
        return Write(
            context,
            record,
            $"a user approved keeping the Raft history of {context.NamesOf(side.Followers)}{Loss(context, side)}"
        );
    }

    /// <summary>
    /// Removes the members whose Raft history a user chose to discard. These members are stopped first, because a member started with
    /// <c>--force-new-cluster</c> would notify its peers that they had been removed. A discarded member's volume is deleted once the
    /// remaining members agree that the member has left.
    /// </summary>
    public static Decision<EtcdStep>? DiscardHistory(EtcdPlanningContext context)
    {
        if (HistoryChoice.InForce(context.Desired, context.Record) is not { } discarded)
        {
            return null;
        }

        if (!context.Desired.IsFromGit)
        {
            return ApprovalUnread(context, "one of the cluster's two Raft histories is being discarded");
        }

        const string Whose = "belongs to a discarded member";
        var left = context.Live.Members.Where(m => discarded.Members.Any(volume => volume.IsOf(m))).ToArray();
        if (ObjectRules.DeleteObjects(context, left, withClaims: false, Whose) is { } stop)
        {
            return stop;
        }

        // etcd allows one membership change at a time, so let the learner finish joining first.
        if (context.Live.Membership is null || context.Learners.Any(m => !left.Contains(m)))
        {
            return null;
        }

        if (left.Length == 0)
        {
            return Write(context, context.Record with { Discarded = null }, "all discarded members have been deleted");
        }

        if (left.FirstOrDefault(m => m.Entry is not null) is not { Entry: { } entry } member)
        {
            return left.Any(context.IsLeaving) ? null : ObjectRules.DeleteObjects(context, left[0], withClaim: true, Whose);
        }

        var record = context.Record with { Intent = new EtcdIntent.Remove(member.Index, entry.Id, RemovalReason.Discarded) };
        var why = $"{context.Name(member.Index)} will be removed because its Raft history was discarded";
        return context.IsLeaving(member) || !context.IntentIsUntouched
            ? null
            : Gated(context, new EtcdStep.RemoveMember(member.Index, entry.Id), new EtcdStep.WriteRecord(record, why));
    }

    /// <summary>Blocks if the members agree with each other but are behind the Raft log position in the cluster record.</summary>
    public static Decision<EtcdStep>? OlderHistory(EtcdPlanningContext context)
    {
        if (context.Record.Reached is not { } reached || context.Position is not { } now || !now.IsBehind(reached))
        {
            return null;
        }

        var digest = context.Digests.AcceptOlderHistory(context.Record.Incarnation, context.Voters, reached);
        if (!context.Live.Settled)
        {
            return new Progress("the members to reach the last recorded Raft index");
        }

        if (context.IsApproved(digest))
        {
            return Write(context, context.Record with { Reached = now }, "a user approved continuing with older data");
        }

        return new Blocked(
            EtcdBlockers.OlderHistory,
            $"the data on {context.NamesOf(context.Voters)} is at Raft index {now.Index} (term {now.Term}), "
                + $"but the operator previously recorded index {reached.Index} (term {reached.Term}). "
                + "Raft positions never decrease, so the cluster must be running on an older copy of its data. Recent writes are missing. "
                + "The operator will not change or delete any resources",
            $"Restore the newer volumes. If they are lost and you want to continue with the older data, {AddApproval(context, digest)}"
        );
    }

    /// <summary>
    /// Updates the Raft log position in the cluster record. Every other write of the record also updates the position, so this rule is
    /// needed only after a long period without writes.
    /// </summary>
    public static Decision<EtcdStep>? PositionBehind(EtcdPlanningContext context) =>
        context.Intent is null
        && context.Live.Settled
        && context.CertainPosition is { } now
        && (context.Record.Reached is not { } reached || (!now.IsBehind(reached) && now.Index / 2 > reached.Index + PositionStep))
            ? Write(context, context.Record, $"the members reached Raft index {now.Index}")
            : null;

    private static string DigestOf(EtcdPlanningContext context, HistoryChoice.Side side) =>
        context.Digests.DiscardHistory(context.Record.Incarnation, side.Others);

    /// <summary>
    /// Returns whether the cluster record shows that the operator is removing this member. A response from such a member does not mean that
    /// the cluster has diverged.
    /// </summary>
    private static bool IsAnnounced(EtcdPlanningContext context, ulong memberId) =>
        context.Intent is EtcdIntent.Remove remove && remove.MemberId == memberId;

    /// <summary>Describes a member's leader, log position and member list, so that a user can choose a history.</summary>
    private static string DescribeMemberHistory(EtcdPlanningContext context, MemberLive member, MembershipLive membership)
    {
        var status = MemberHealth.Status(member)!;
        var other = context.Live.OtherLists.FirstOrDefault(other => other.Index == member.Index);
        var list = other is null && status.LinearizableRead ? membership : other?.List;
        return $"{context.Name(member.Index)} {DescribeLeader(context, status)} (term {status.RaftTerm}, index {status.RaftIndex}) and "
            + (list is null ? "reports no member list" : $"reports the member list [{Listed(context, list)}]");
    }

    private static string DescribeLeader(EtcdPlanningContext context, EndpointStatus status)
    {
        if (status.LeaderId == 0)
        {
            return "has no leader";
        }

        if (status.LeaderId == status.MemberId)
        {
            return "is the leader";
        }

        var leader = context.Live.Members.FirstOrDefault(m => MemberHealth.Status(m)?.MemberId == status.LeaderId);
        return leader is null ? $"follows {status.LeaderId:x}" : $"follows {context.Name(leader.Index)}";
    }

    private static string Listed(EtcdPlanningContext context, MembershipLive membership) =>
        string.Join(
            ", ",
            membership
                .Entries.Select(entry => context.Names.IndexOfPeerUrl(entry.PeerUrl) is { } index ? context.Name(index) : entry.PeerUrl)
                .Order(StringComparer.Ordinal)
        );
}
