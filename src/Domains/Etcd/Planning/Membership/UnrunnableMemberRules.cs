using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.CommonDecisions;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Handles members whose pods cannot run because a node is lost, drained or full, or because the container cannot start. Such a member
/// still has its data and recovers once the node or image is available. Only a user knows whether the problem is permanent, so the operator
/// needs an approval to replace the member and delete its volume. If several members are affected, they are replaced one at a time.
/// </summary>
internal static class UnrunnableMemberRules
{
    /// <summary>
    /// Returns whether a user has approved replacing this member, or has confirmed that the member's node is permanently lost.
    /// </summary>
    public static bool IsReplacementApproved(EtcdPlanningContext context, MemberLive lost) =>
        context.IsApproved(context.Digests.ReplaceMember(context.Record.Incarnation, lost))
        || (NodeDigest(lost) is { } node && context.Desired.Approvals.Concat(context.Desired.RepositoryApprovals).Contains(node));

    public static bool LacksNode(MemberLive member) => MemberHealth.StateOf(member) is MemberState.Unscheduled or MemberState.NodeLost;

    /// <summary>Returns the blocker for the voters whose pods Kubernetes cannot run, or null if there are no such voters.</summary>
    public static Blocked? FindBlocker(EtcdPlanningContext context)
    {
        if (context.UnrunnableVoters is not [_, ..] members)
        {
            return null;
        }

        var isNode = members.Any(LacksNode);
        var names = context.NamesOf(members);
        var one = members.Length == 1;
        var reasons = string.Join("; ", members.Select(member => MemberHealth.GetNotRunningReason(member)).Distinct());
        return new(
            isNode ? EtcdBlockers.MemberWithoutNode : EtcdBlockers.MemberCannotStart,
            $"{names} {(one ? "is" : "are")} not running: {reasons}. The operator does not replace "
                + (one ? "this member, because its data " : "these members, because their data ")
                + (isNode ? "will be available again when the node recovers" : "has not been lost")
                + AcceptanceRules.Waiting(context),
            isNode ? BringNodeBack(context, members) : FixStart(context, members)
        );
    }

    private static Remedy BringNodeBack(EtcdPlanningContext context, MemberLive[] members) =>
        members.All(member => member.Pod is { Node: null })
            ? "If the manifest makes the pod unschedulable (nodeSelector, affinity, tolerations or resources), correct it in Git. "
                + "The operator then restarts the member. Replacing the member would not help in that case. If the member's volume is "
                + "on an unavailable node, recover the node. As a last resort, if the node is permanently lost, "
                + Approve(context, members)
            : "Recover the node, or allow the pod to run on another node, for example by changing nodeSelector, tolerations or "
                + "resources in Git. If the node is permanently lost, "
                + Approve(context, members);

    private static Remedy FixStart(EtcdPlanningContext context, MemberLive[] members)
    {
        var events = string.Join(", ", members.Select(member => MemberDiagnostics.Evented(context, member)));
        return $"Check the events for {events} and fix the reported problem (image, registry, volume or quota). The operator then resumes "
            + $"automatically. If you correct the manifest instead, the operator restarts the affected members. "
            + $"As a last resort, {Approve(context, members)}";
    }

    /// <summary>
    /// Returns the instructions for approving the replacement of the members. One approval for a lost node covers all members on that node,
    /// in all clusters.
    /// </summary>
    private static Remedy Approve(EtcdPlanningContext context, MemberLive[] members)
    {
        ImmutableArray<string> names = [.. members.Select(member => context.Name(member.Index))];
        if (members.Select(NodeDigest).Distinct().ToArray() is [{ } node])
        {
            return $"{AddApproval(context, node, names)} or to any other manifest in the repository. This approves replacing all members "
                + $"on node {members[0].Pod!.Node}, including members of other clusters, and deleting their volumes";
        }

        var digests = string.Join(", ", members.Select(member => context.Digests.ReplaceMember(context.Record.Incarnation, member)));
        return $"{AddApproval(context, digests, names)}. "
            + $"This approves replacing {context.NamesOf(members)} and deleting {(members.Length == 1 ? "its volume" : "their volumes")}";
    }

    /// <summary>
    /// Returns the approval digest for the current outage of the member's node. The digest is not valid for a later outage. Returns null if
    /// the operator could not read the Node object.
    /// </summary>
    private static string? NodeDigest(MemberLive lost) =>
        lost.Pod is { Node: { } node, Outage: { } outage } ? EtcdApprovals.AbandonNode(node, outage) : null;
}
