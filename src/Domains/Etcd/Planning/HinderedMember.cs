using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Handles members whose pods cannot run because a node is lost, drained or full, or because the container cannot start. Such a member
/// still has its data and recovers once the node or image is available. Only a user knows whether the problem is permanent, so the operator
/// needs an approval to replace the member and delete its volume. If several members are affected, they are replaced one at a time.
/// </summary>
internal static class HinderedMember
{
    /// <summary>
    /// Returns whether a user has approved replacing this member, or has confirmed that the member's node is permanently lost.
    /// </summary>
    public static bool IsReplacementApproved(EtcdPlanningContext context, MemberLive lost) =>
        context.Desired.Approvals.Contains(ReplacementDigest(context, lost))
        || (NodeDigest(lost) is { } node && context.Desired.Approvals.Concat(context.Desired.RepositoryApprovals).Contains(node));

    public static string ForGood(MemberLive held) =>
        MemberHealth.NodeNotReadyReason(held) is not null
            ? "is without its node for good, as somebody has approved,"
            : "cannot be started for good, as somebody has approved,";

    /// <summary>
    /// Returns the blocker for members whose pods Kubernetes cannot run. These members are unresponsive but may still have their data.
    /// </summary>
    public static Blocked Hindered(EtcdPlanningContext context, ImmutableArray<MemberLive> held)
    {
        var isNode = held.Any(member => MemberHealth.NodeNotReadyReason(member) is not null);
        var names = context.NamesOf(held);
        var one = held.Length == 1;
        var reasons = string.Join("; ", held.Select(member => MemberHealth.Hindrance(member)).Distinct());
        return new(
            isNode ? EtcdBlockers.MemberWithoutNode : EtcdBlockers.MemberCannotStart,
            $"{names} {(one ? "does" : "do")} not run: {reasons}. What {(one ? "it has" : "they have")} stored "
                + $"{(isNode ? "comes back with the node" : "is kept")}, so {(one ? "it is" : "they are")} not replaced"
                + AcceptanceRules.Waiting(context),
            isNode ? BringNodeBack(context, held) : FixStart(context, held)
        );
    }

    private static Remedy BringNodeBack(EtcdPlanningContext context, ImmutableArray<MemberLive> held)
    {
        if (held.All(member => member.Pod is { Node: null }))
        {
            return "If the document keeps the pod from every node (nodeSelector, affinity, tolerations, resources), correct it or put the "
                + "former fields back, and the member is restarted with them: another member in its place would not run either. If its "
                + "volume is on a node that is missing, bring the node back; only if that is gone for good, "
                + Approve(context, held);
        }

        return "Bring the node back, or let the pod on another, also by a commit (nodeSelector, tolerations, resources); if it is gone for "
            + "good, "
            + Approve(context, held);
    }

    private static Remedy FixStart(EtcdPlanningContext context, ImmutableArray<MemberLive> held)
    {
        var events = string.Join(", ", held.Select(member => MemberCircumstances.Evented(context, member)));
        return $"Fix what Kubernetes names (image, registry, volume, quota; see the events of {events}), and it resumes automatically; "
            + $"or correct the document, and what does not run is restarted with that; if that cannot be, {Approve(context, held)}";
    }

    /// <summary>
    /// Returns the instructions for approving the replacement of the members. One approval for a lost node covers all members on that node,
    /// in all clusters.
    /// </summary>
    private static Remedy Approve(EtcdPlanningContext context, ImmutableArray<MemberLive> held)
    {
        ImmutableArray<string> names = [.. held.Select(member => context.Name(member.Index))];
        if (held.Select(NodeDigest).Distinct().ToArray() is [{ } node])
        {
            return $"approve that other members take the place of all that were on {held[0].Pod!.Node}, of this and of other clusters, and "
                + $"that their volumes go: put the annotation {new Cure.Approve(node) { Members = names }} on the document in "
                + $"{context.Desired.Source.Path}, or on any other one of the repository";
        }

        var digests = string.Join(", ", held.Select(member => ReplacementDigest(context, member)));
        return $"approve that another member takes the place of {context.NamesOf(held)} and that its volume goes: put the annotation "
            + $"{new Cure.Approve(digests) { Members = names }} on its document in {context.Desired.Source.Path}";
    }

    /// <summary>
    /// Returns the approval digest for replacing this member. The digest depends on the member ID and the volume UID. Neither is ever
    /// reused, so the approval works only once.
    /// </summary>
    private static string ReplacementDigest(EtcdPlanningContext context, MemberLive lost) =>
        ApprovalDigest.Compute(
            context.Desired.Cluster,
            [context.Record.Incarnation, lost.Claim?.Uid ?? "ephemeral"],
            [
                new DataEffect(
                    $"replace {context.Name(lost.Index)}",
                    $"member {lost.Entry!.Id:x}",
                    $"what {context.Name(lost.Index)} has stored"
                ),
            ],
            used: 0
        );

    /// <summary>
    /// Returns the approval digest for the current outage of the member's node. The digest is not valid for a later outage. Returns null if
    /// the node could not be read.
    /// </summary>
    private static string? NodeDigest(MemberLive lost) =>
        lost.Pod is { Node: { } node, Outage: { } outage } ? ContentDigest.Compute(["node gone for good", node, outage]) : null;
}
