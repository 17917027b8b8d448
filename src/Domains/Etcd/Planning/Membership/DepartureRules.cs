using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.CommonDecisions;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Handles a member that is missing from the etcd member list. A list from a single member does not prove a removal, because a member
/// started with <c>--force-new-cluster</c> lists only itself. The operator deletes the missing member's Kubernetes objects only after a
/// quorum of all known members reports the same list, or after a user approves the deletion.
/// </summary>
internal static class DepartureRules
{
    /// <summary>
    /// If a member is missing from the etcd member list, waits or blocks until the member's removal is confirmed. This rule runs before all
    /// rules that rely on that list. An unconfirmed list could come from a diverged copy of the cluster, so the operator must not add,
    /// restart or remove members based on it.
    /// </summary>
    public static Decision<EtcdStep>? DepartureUnconfirmed(EtcdPlanningContext context) =>
        context
            .Live.Members.Where(m => IsUnlisted(context, m))
            .Select(m => Unconfirmed(context, m))
            .FirstOrDefault(answer => answer is not null);

    private static bool IsUnlisted(EtcdPlanningContext context, MemberLive member) =>
        MemberHealth.IsUnlisted(member) && !context.IsDiscarded(member);

    public static Decision<EtcdStep>? DepartedMember(EtcdPlanningContext context) =>
        context.Intent is null && context.Live.Members.FirstOrDefault(m => IsUnlisted(context, m)) is { } departed
            ? WriteIntent(
                context,
                new EtcdIntent.Remove(departed.Index, 0, RemovalReason.Departed),
                $"{context.Name(departed.Index)} is no longer in the etcd member list, so its remaining resources will be deleted"
            )
            : null;

    /// <returns>A decision to wait, to block or to discard diverged data. Null if the member's removal is confirmed.</returns>
    private static Decision<EtcdStep>? Unconfirmed(EtcdPlanningContext context, MemberLive gone)
    {
        // If the StatefulSet, pod and volume are already deleted, there is no data left to protect.
        if (gone is { Claim: null, Pod: null, StatefulSet: null })
        {
            return null;
        }

        // A member that the operator is removing does not count toward the quorum, or a cluster could never shrink from two members to one.
        var announced =
            context.IsLeaving(gone) && context.Intent is EtcdIntent.Remove { Reason: not RemovalReason.Departed, MemberId: not 0 };
        var (all, witnesses) = CountWitnesses(context, except: announced ? gone.Index : null);
        var quorum = Quorum.Majority(all);
        var isApproved = context.IsApproved(DigestOf(context, gone)) && !IsBehind(context);
        if (isApproved || (witnesses >= quorum && (announced || MemberHealth.IsUnresponsive(gone))))
        {
            return null;
        }

        var name = context.Name(gone.Index);
        var silent = HistoryChoice.CreateUnresponsiveSide(context.Live);
        if (!context.Live.Settled || context.Voters.Any(m => !context.IsDiscarded(m) && MemberHealth.StateOf(m) == MemberState.Starting))
        {
            return new Progress($"a quorum of the known members to confirm the removal of {name}");
        }

        if (HistoryRules.IsChosen(context, silent))
        {
            return HistoryRules.Discard(context, silent);
        }

        return new Blocked(
            EtcdBlockers.DepartureUnconfirmed,
            $"{name} is no longer in the etcd member list, but only {witnesses} of {all} known members confirmed the removal "
                + $"({quorum} required). The other members may have a different Raft history that still includes {name}, "
                + "so the operator does not delete that member's resources"
                + Behind(context),
            "Recover the other members. "
                + Remedy.Join(". ", new[] { RemovedOnPurpose(context, gone), ForcedToBeAlone(context, silent) }.OfType<Remedy>())
        );
    }

    /// <summary>
    /// Counts the known members and the members that confirm the etcd member list. An original member of an imported cluster counts as
    /// known even if it is missing from that list, unless the operator removed the member.
    /// </summary>
    public static (int Known, int Confirming) CountWitnesses(EtcdPlanningContext context, int? except = null)
    {
        var own = context.Live.Members.Where(m => m.Index != except && !context.IsDiscarded(m)).ToArray();
        var confirming = own.Count(m => MemberHealth.IsHealthyVoter(m) && context.Live.OtherLists.All(other => other.Index != m.Index));
        if (context.Record.Import is not { } import)
        {
            return (own.Length, confirming);
        }

        var foreign = import.Members.Count(m => m.Id != import.Leaving || ForeignMemberRules.IsListed(context, m));
        return (own.Length + foreign, confirming + context.ForeignVoters.Count(m => m.IsHealthy));
    }

    /// <summary>
    /// Returns whether the responding members are behind the Raft log position in the cluster record. If so, their etcd member list is
    /// wrong, and any member that the list omits still belongs to the cluster.
    /// </summary>
    private static bool IsBehind(EtcdPlanningContext context) =>
        context.Record.Reached is { } reached && Furthest(context) is { } furthest && furthest.IsBehind(reached);

    private static LogPosition? Furthest(EtcdPlanningContext context) =>
        context
            .Voters.Select(MemberHealth.Status)
            .OfType<EndpointStatus>()
            .Where(status => status.LinearizableRead)
            .Select(LogPosition.FromStatus)
            .MaxBy(position => position.Index);

    private static string Behind(EtcdPlanningContext context) =>
        IsBehind(context)
            ? $". The responding members are at Raft index {Furthest(context)!.Index}, but the operator previously recorded index "
                + $"{context.Record.Reached!.Index}, so their data is outdated or has diverged"
            : "";

    private static Remedy? RemovedOnPurpose(EtcdPlanningContext context, MemberLive gone)
    {
        if (IsBehind(context))
        {
            return null;
        }

        var name = context.Name(gone.Index);
        return $"If {name} was removed intentionally, {AddApproval(context, DigestOf(context, gone), name)}. "
            + $"This approves deleting the member's remaining resources, including its volume";
    }

    private static Remedy? ForcedToBeAlone(EtcdPlanningContext context, HistoryChoice.Side silent)
    {
        if (silent.Others.Members.Count == 0)
        {
            return null;
        }

        return $"If the responding members were started with --force-new-cluster or from outdated volumes, add the annotation "
            + $"{HistoryRules.Annotation(context, silent)} to the manifest in {context.Desired.Source.Path}. This keeps the history of "
            + $"{context.NamesOf(silent.Followers)}{HistoryRules.Loss(context, silent)}";
    }

    private static string DigestOf(EtcdPlanningContext context, MemberLive gone) =>
        context.Digests.DeleteUnlistedMember(context.Record.Incarnation, gone);
}
