using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>The data of a cluster is gone. Such a cluster is lost and not new, and an empty one in its place would hide that.</summary>
internal static class LossRules
{
    /// <summary>Git's status, or this operator itself, has seen it; now neither its record nor any object or volume is there.</summary>
    public static Decision<EtcdStep>? ClusterLost(EtcdPlanningContext context)
    {
        if (context.Live.Record is not null)
        {
            return null;
        }

        if ((context.Live.RecordGone?.Incarnation ?? context.Desired.KnownUid) is not { } uid)
        {
            return context.Desired.StatusUnread is { } unread
                ? new Progress($"the status branch, which says whether a cluster of this name was here: {unread}")
                : null;
        }

        return Lost(
            context,
            uid,
            EtcdBlockers.ClusterLost,
            $"a cluster with UID {uid} was here, and neither its record, ConfigMap {context.Names.Record}, nor a member or a volume of it "
                + "is left: its namespace was deleted, or this is another Kubernetes. An empty one is not put in its place",
            "Bring the namespace and its volumes back, or point the operator at the right Kubernetes"
        );
    }

    /// <summary>The record is there, and nothing that it remembers is.</summary>
    public static Decision<EtcdStep> NothingLeft(EtcdPlanningContext context) =>
        Lost(
            context,
            context.Record.Incarnation,
            EtcdBlockers.NothingLeft,
            $"the record, ConfigMap {context.Names.Record}, remembers cluster {context.Record.ClusterId:x}, "
                + "but no member and no volume of it is left",
            "Bring its volumes back"
        );

    /// <summary>
    /// No quorum can ever come back: no member has any data left, or so many have lost theirs with their pods, where storage is ephemeral,
    /// that the others are too few. Null where that is not so: whoever is left on a volume may be what people go on from.
    /// </summary>
    public static Decision<EtcdStep>? DataGone(EtcdPlanningContext context)
    {
        var members = context.Live.Members.Where(MemberHealth.HasObjects).ToArray();
        var holding = members.Where(member => member is { Claim: not null } or { Pod: not null } or { StatefulSet: not null }).ToArray();
        var wiped = holding.Where(MemberHealth.IsWiped).ToArray();
        // A member that was replaced may have left a volume that holds more than nothing.
        var volumes = context.Live.RetainedVolumes.Length;
        var isEphemeral = context.Accepted.Spec.Storage is EtcdStorage.Ephemeral;
        var voters = Math.Max(context.Record.Voters, members.Length - (context.Intent is EtcdIntent.Add ? 1 : 0));
        if (holding.Length - wiped.Length + volumes >= (isEphemeral ? Quorum.Majority(voters) : 1))
        {
            return null;
        }

        var digest = AnewDigest(context);
        Remedy approve =
            $"put the annotation {new Cure.Approve(digest)} on the document in {context.Desired.Source.Path}, and a new, empty cluster "
            + $"takes the place of this one";
        if (context.Desired.Approvals.Contains(digest))
        {
            return Write(
                context,
                context.Record with
                {
                    Intent = null,
                    Deleted = new([.. members.Select(member => context.Name(member.Index)).Order(StringComparer.Ordinal)], [])
                    {
                        BeginsAnew = true,
                    },
                },
                "the cluster has lost its data, and a new one begins, as somebody has approved"
            );
        }

        if (isEphemeral)
        {
            return new Blocked(
                EtcdBlockers.EphemeralDataGone,
                $"{context.NamesOf(wiped)} lost their data with their pods, since storage is ephemeral, and no quorum of {voters} is left",
                $"To go on without it, {approve}. What the members that are left have stored goes: save a snapshot of one first where "
                    + $"it is needed (etcdctl snapshot save)"
            );
        }

        return LostQuorumRules.Approved(context)
            ?? new Blocked(
                EtcdBlockers.NothingLeft,
                $"no member of cluster {context.Record.ClusterId:x} has any data left: "
                    + $"the volumes of {context.NamesOf(members)} are gone or empty",
                $"Bring the volumes back.{LostQuorumRules.Ways(context)} If none of its data is needed, {approve}"
            );
    }

    /// <summary>Whether git says that the cluster gives up all that it has stored: the record alone is not believed.</summary>
    public static bool MayBeginAnew(EtcdPlanningContext context) => context.Desired.Approvals.Contains(AnewDigest(context));

    private static string AnewDigest(EtcdPlanningContext context) =>
        ApprovalDigest.Compute(
            context.Desired.Cluster,
            [context.Record.Incarnation],
            [new DataEffect("begin anew", "quorum lost", "what the members that are left have stored")],
            used: 0
        );

    /// <param name="bringBack">How it may be had back, as a sentence without a full stop.</param>
    private static Decision<EtcdStep> Lost(EtcdPlanningContext context, string uid, BlockerRule rule, string reason, string bringBack)
    {
        var digest = ApprovalDigest.Compute(
            context.Desired.Cluster,
            [uid],
            [new DataEffect("found a new cluster", "lost", "what the lost one stored")],
            used: 0
        );
        return context.Desired.Approvals.Contains(digest)
            ? BootstrapRules.Founding(context, "the cluster that was here is lost, and a new one begins")
            : (context.Live.Record is null ? null : LostQuorumRules.Approved(context))
                ?? new Blocked(
                    rule,
                    reason,
                    $"{bringBack}.{(context.Live.Record is null ? Remedy.None : LostQuorumRules.Ways(context))} "
                        + $"If its data is not needed, put the "
                        + $"annotation {new Cure.Approve(digest)} on the document in {context.Desired.Source.Path}, and a new, empty "
                        + $"cluster begins"
                );
    }
}
