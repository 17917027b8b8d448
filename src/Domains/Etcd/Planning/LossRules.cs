using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Specs;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// The record is gone, with the cluster or without it. Of a cluster that answers it is written anew, as etcd and its objects say; one that
/// is gone as a whole is lost and not new, and an empty one in its place would hide that.
/// </summary>
internal static class LossRules
{
    private const string BringRecordBack =
        "Put the record back, or delete those StatefulSets, ConfigMaps and claims if their data is no longer needed. Where a quorum of the "
        + "members answers, the record is written anew";

    /// <summary>How far a change had come is read from etcd's list and the objects in any case.</summary>
    public static Decision<EtcdStep>? RecordLost(EtcdPlanningContext context)
    {
        if (
            context.Live is not { Record: null, RecordGone: null or { Whole: null }, Membership: { } membership }
            || Left(context) is not { Length: > 0 } left
        )
        {
            return null;
        }

        string[] tokens = [.. left.Select(m => m.Boot?.Token).OfType<string>().Distinct()];
        if (tokens is not [var incarnation])
        {
            return null;
        }

        if (!context.Live.Settled)
        {
            return new Progress("the members to be steady, before the record that is gone is written anew");
        }

        if (context.Live.RecordGone is null && context.Desired.StatusUnread is { } unread)
        {
            return new Progress($"the status branch, which says which members have been there: {unread}");
        }

        if (Doubt(context, left, membership) is { } doubt && !context.Desired.Approvals.Contains(RebuildDigest(context, incarnation, left)))
        {
            return new Blocked(
                EtcdBlockers.RecordLost,
                $"the record, ConfigMap {context.Names.Record}, is gone, and {doubt}; nothing is changed until it is back",
                $"Put it back. Or have it written anew, as etcd's list says and with git's document as what is in force: put the "
                    + $"annotation {new Cure.Approve(RebuildDigest(context, incarnation, left))} on the document in "
                    + $"{context.Desired.Source.Path}; members that are not listed then lose their volumes as soon as a quorum confirms it"
            );
        }

        if (RunningSpec.ClientsOf(left) == TlsMode.Required && context.Desired.Spec.Tls is null or { Clients: TlsMode.Disabled })
        {
            return new Blocked(
                EtcdBlockers.RecordLost,
                $"the record, ConfigMap {context.Names.Record}, is gone, and {context.NamesOf(left)} take encrypted connections alone, "
                    + $"while {context.Desired.Source.Path} asks for plain text, which would cut off all clients; nothing is changed",
                "Put it back; or give spec.tls as the members have it, and the record is written anew"
            );
        }

        if (context.Live.Auth is null && context.Voters.Any(MaySayWhetherAuthIsOn))
        {
            return SafetyRules.AuthenticationEnabled(context)
                ?? (Decision<EtcdStep>)new Progress("etcd to say whether its authentication is on, before the record is written anew");
        }

        return Write(
            context,
            new EtcdRecord
            {
                OwnerId = context.Desired.Owner.Value,
                Incarnation = incarnation,
                ClusterId = membership.ClusterId,
                NextIndex = NextIndex(context, incarnation, left),
                Voters = context.Voters.Length,
                Accepted = context.Desired.Source.InPart(RunningSpec.Read(context, left)),
                Unreached = context.Desired.Mode == DriftMode.Report,

                // Whoever has switched it on: what git says of it holds from now on.
                HasAuth = context.Live.Auth is { IsOn: true },
            },
            $"the record was gone; {context.NamesOf(left)} are members of cluster {membership.ClusterId:x}, as etcd lists them"
        );
    }

    private static bool MaySayWhetherAuthIsOn(MemberLive member) =>
        MemberHealth.VersionOf(member) is { } version && EtcdReleases.Find(version) is { FirstWithAuth: not null };

    public static Decision<EtcdStep>? LeftoversWithoutRecord(EtcdPlanningContext context)
    {
        var left = context.Live.Record is null ? Left(context) : [];
        if (left.Length == 0)
        {
            return null;
        }

        if (context.Live.RecordGone?.Whole is { } last)
        {
            return Write(context, last, "the record was gone, and nothing can have changed that since it was last seen");
        }

        var digest = StartDigest(context, left);
        if (context.Desired.Approvals.Contains(digest) && KeepsVolumes(context))
        {
            return Start(context, left);
        }

        return new Refused(
            EtcdBlockers.LeftoversWithoutRecord,
            $"there is no record, ConfigMap {context.Names.Record}, but objects of {context.NamesOf(left)} exist: data of an earlier "
                + "cluster of this name, or of this cluster, may be on their volumes",
            AreStopped(context, left) ? WithStart(context, digest) : $"{BringRecordBack}"
        );
    }

    /// <summary>Whether nobody starts a member any more: the cluster slept, or was deleted with its volumes kept.</summary>
    private static bool AreStopped(EtcdPlanningContext context, MemberLive[] left) =>
        context.Desired is { Tombstone: null, Spec.Hibernate: false }
        && KeepsVolumes(context)
        && Array.TrueForAll(left, m => m is { StatefulSet: null, Claim: not null });

    /// <summary>Members that are made from git's document start with their volumes.</summary>
    private static bool KeepsVolumes(EtcdPlanningContext context) => context.Desired.Spec.Storage is EtcdStorage.Persistent;

    private static Remedy WithStart(EtcdPlanningContext context, string digest)
    {
        const string Start = "Nothing starts them now: to have all of them started with what their volumes hold, and with the version in";
        return $"{BringRecordBack}. {Start} {context.Desired.Source.Path}, put the annotation {new Cure.Approve(digest)} on that document";
    }

    /// <summary>Starts members that no record speaks of. No client is sent to them before a quorum has told what they are.</summary>
    private static Decision<EtcdStep> Start(EtcdPlanningContext context, MemberLive[] left)
    {
        if (context.Live.Shared.PeerServiceHash is null)
        {
            return new Act(new EtcdStep.ApplyShared(context.MinAvailable));
        }

        var incarnation =
            left.Select(m => m.Boot?.Token).FirstOrDefault(token => token is not null)
            ?? context.Live.RecordGone?.Incarnation
            ?? context.Desired.KnownUid
            ?? context.Desired.NewIncarnation;
        return left.FirstOrDefault(m => m.StatefulSet is null) is { } next
            ? new Act(new EtcdStep.RestoreMember(next.Index, VoterRole: false) { Incarnation = incarnation })
            : new Progress($"a quorum of {context.NamesOf(left)} to answer, so that the record can be written anew");
    }

    private static string StartDigest(EtcdPlanningContext context, MemberLive[] left) =>
        ApprovalDigest.Compute(
            context.Desired.Cluster,
            left.Select(m => m.Claim?.Uid ?? "ephemeral"),
            left.Select(m => new DataEffect($"start {context.Name(m.Index)} with what its volume holds", "record lost", "")),
            used: 0
        );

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

    /// <summary>
    /// Beyond all that are there, and all that were: of a member that has left nothing may remain but a process on a node that is lost.
    /// Whoever may write the status branch may write anything, so a number near the end of what a record may hold is none.
    /// </summary>
    private static int NextIndex(EtcdPlanningContext context, string incarnation, MemberLive[] left) =>
        new[]
        {
            left.Max(m => m.Index) + 1,
            context.Live.RecordGone is { } gone && gone.Incarnation == incarnation ? gone.NextIndex : 0,
            context.Desired.KnownNextIndex is { } known and < EtcdRecordJson.MaxIndex / 2 && context.Desired.KnownUid == incarnation
                ? known
                : 0,
        }.Max();

    private static MemberLive[] Left(EtcdPlanningContext context) =>
        [.. context.Live.Members.Where(m => MemberHealth.HasObjects(m) || m.Entry is not null)];

    /// <summary>What keeps it from being certain that the list is that of all the members; null where it is.</summary>
    private static string? Doubt(EtcdPlanningContext context, MemberLive[] left, MembershipLive membership)
    {
        if (left.Where(m => m.Entry is null).ToArray() is { Length: > 0 } unlisted)
        {
            return $"etcd does not list {context.NamesOf(unlisted)}";
        }

        if (context.Live.OtherLists.Length > 0)
        {
            return "the members do not list the same";
        }

        if (context.Live.UnknownEntries.Length > 0)
        {
            return "etcd lists members at addresses of no object";
        }

        if (
            left.Where(m => m is not { StatefulSet: not null, Boot.Token: not null, Endpoint: EndpointLive.Reachable }).ToArray() is
            { Length: > 0 } silent
        )
        {
            return $"{context.NamesOf(silent)} does not answer or has lost objects";
        }

        return left.Any(m => MemberHealth.Status(m)!.ClusterId != membership.ClusterId) ? "members answer for different clusters" : null;
    }

    private static string RebuildDigest(EtcdPlanningContext context, string incarnation, MemberLive[] left) =>
        ApprovalDigest.Compute(
            context.Desired.Cluster,
            [incarnation, .. left.Select(m => m.Claim?.Uid ?? "ephemeral")],
            left.Select(m => new DataEffect(
                $"write the record of {context.Name(m.Index)} anew",
                m.Entry is null ? "not listed" : "listed",
                ""
            )),
            used: 0
        );
}
