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
    public static Decision<EtcdStep>? RecordLost(EtcdPlanningContext s)
    {
        if (
            s.Live is not { Record: null, RecordGone: null or { Whole: null }, Membership: { } membership }
            || Left(s) is not { Length: > 0 } left
        )
        {
            return null;
        }

        string[] tokens = [.. left.Select(m => m.Boot?.Token).OfType<string>().Distinct()];
        return tokens is not [var incarnation] ? null
            : !s.Live.Settled ? new Progress("the members to be steady, before the record that is gone is written anew")
            : s.Live.RecordGone is null && s.Desired.StatusUnread is { } unread
                ? new Progress($"the status branch, which says which members have been there: {unread}")
            : Doubt(s, left, membership) is { } doubt && !s.Desired.Approvals.Contains(RebuildDigest(s, incarnation, left))
                ? new Blocked(
                    EtcdBlockers.RecordLost,
                    $"the record, ConfigMap {s.Names.Record}, is gone, and {doubt}; nothing is changed until it is back",
                    $"Put it back. Or have it written anew, as etcd's list says and with git's document as what is in force: put the "
                        + $"annotation {new Cure.Approve(RebuildDigest(s, incarnation, left))} on the document in "
                        + $"{s.Desired.Source.Path}; members that are not listed then lose their volumes as soon as a quorum confirms it"
                )
            : RunningSpec.ClientsOf(left) == TlsMode.Required && s.Desired.Spec.Tls is null or { Clients: TlsMode.Disabled }
                ? new Blocked(
                    EtcdBlockers.RecordLost,
                    $"the record, ConfigMap {s.Names.Record}, is gone, and {s.NamesOf(left)} take encrypted connections alone, while "
                        + $"{s.Desired.Source.Path} asks for plain text, which would cut off all clients; nothing is changed",
                    "Put it back; or give spec.tls as the members have it, and the record is written anew"
                )
            : s.Live.Auth is null && s.Voters.Any(MaySayWhetherAuthIsOn)
                ? SafetyRules.AuthenticationEnabled(s)
                    ?? (Decision<EtcdStep>)new Progress("etcd to say whether its authentication is on, before the record is written anew")
            : Write(
                s,
                new EtcdRecord
                {
                    OwnerId = s.Desired.Owner.Value,
                    Incarnation = incarnation,
                    ClusterId = membership.ClusterId,
                    NextIndex = NextIndex(s, incarnation, left),
                    Voters = s.Voters.Length,
                    Accepted = s.Desired.Source.InPart(RunningSpec.Read(s, left)),
                    Unreached = s.Desired.Mode == DriftMode.Report,

                    // Whoever has switched it on: what git says of it holds from now on.
                    HasAuth = s.Live.Auth is { IsOn: true },
                },
                $"the record was gone; {s.NamesOf(left)} are members of cluster {membership.ClusterId:x}, as etcd lists them"
            );
    }

    private static bool MaySayWhetherAuthIsOn(MemberLive member) =>
        MemberHealth.VersionOf(member) is { } version && EtcdReleases.Find(version) is { FirstWithAuth: not null };

    public static Decision<EtcdStep>? LeftoversWithoutRecord(EtcdPlanningContext s)
    {
        var left = s.Live.Record is null ? Left(s) : [];
        if (left.Length == 0)
        {
            return null;
        }

        if (s.Live.RecordGone?.Whole is { } last)
        {
            return Write(s, last, "the record was gone, and nothing can have changed that since it was last seen");
        }

        var digest = StartDigest(s, left);
        if (s.Desired.Approvals.Contains(digest) && KeepsVolumes(s))
        {
            return Start(s, left);
        }

        return new Refused(
            EtcdBlockers.LeftoversWithoutRecord,
            $"there is no record, ConfigMap {s.Names.Record}, but objects of {s.NamesOf(left)} exist: data of an earlier cluster of this "
                + "name, or of this cluster, may be on their volumes",
            AreStopped(s, left) ? WithStart(s, digest) : $"{BringRecordBack}"
        );
    }

    /// <summary>Whether nobody starts a member any more: the cluster slept, or was deleted with its volumes kept.</summary>
    private static bool AreStopped(EtcdPlanningContext s, MemberLive[] left) =>
        s.Desired is { Tombstone: null, Spec.Hibernate: false }
        && KeepsVolumes(s)
        && Array.TrueForAll(left, m => m is { StatefulSet: null, Claim: not null });

    /// <summary>Members that are made from git's document start with their volumes.</summary>
    private static bool KeepsVolumes(EtcdPlanningContext s) => s.Desired.Spec.Storage is EtcdStorage.Persistent;

    private static Remedy WithStart(EtcdPlanningContext s, string digest)
    {
        const string Start = "Nothing starts them now: to have all of them started with what their volumes hold, and with the version in";
        return $"{BringRecordBack}. {Start} {s.Desired.Source.Path}, put the annotation {new Cure.Approve(digest)} on that document";
    }

    /// <summary>Starts members that no record speaks of. No client is sent to them before a quorum has told what they are.</summary>
    private static Decision<EtcdStep> Start(EtcdPlanningContext s, MemberLive[] left)
    {
        if (s.Live.Shared.PeerServiceHash is null)
        {
            return new Act(new EtcdStep.ApplyShared(s.MinAvailable));
        }

        var incarnation =
            left.Select(m => m.Boot?.Token).FirstOrDefault(token => token is not null)
            ?? s.Live.RecordGone?.Incarnation
            ?? s.Desired.KnownUid
            ?? s.Desired.NewIncarnation;
        return left.FirstOrDefault(m => m.StatefulSet is null) is { } next
            ? new Act(new EtcdStep.RestoreMember(next.Index, VoterRole: false) { Incarnation = incarnation })
            : new Progress($"a quorum of {s.NamesOf(left)} to answer, so that the record can be written anew");
    }

    private static string StartDigest(EtcdPlanningContext s, MemberLive[] left) =>
        ApprovalDigest.Compute(
            s.Desired.Cluster,
            left.Select(m => m.Claim?.Uid ?? "ephemeral"),
            left.Select(m => new DataEffect($"start {s.Name(m.Index)} with what its volume holds", "record lost", "")),
            used: 0
        );

    /// <summary>Git's status, or this operator itself, has seen it; now neither its record nor any object or volume is there.</summary>
    public static Decision<EtcdStep>? ClusterLost(EtcdPlanningContext s) =>
        s.Live.Record is not null ? null
        : (s.Live.RecordGone?.Incarnation ?? s.Desired.KnownUid) is not { } uid
            ? s.Desired.StatusUnread is { } unread
                    ? new Progress($"the status branch, which says whether a cluster of this name was here: {unread}")
                : null
        : Lost(
            s,
            uid,
            EtcdBlockers.ClusterLost,
            $"a cluster with UID {uid} was here, and neither its record, ConfigMap {s.Names.Record}, nor a member or a volume of it is "
                + "left: its namespace was deleted, or this is another Kubernetes. An empty one is not put in its place",
            "Bring the namespace and its volumes back, or point the operator at the right Kubernetes"
        );

    /// <summary>The record is there, and nothing that it remembers is.</summary>
    public static Decision<EtcdStep> NothingLeft(EtcdPlanningContext s) =>
        Lost(
            s,
            s.Record.Incarnation,
            EtcdBlockers.NothingLeft,
            $"the record, ConfigMap {s.Names.Record}, remembers cluster {s.Record.ClusterId:x}, but no member and no volume of it is left",
            "Bring its volumes back"
        );

    /// <summary>
    /// No quorum can ever come back: no member has any data left, or so many have lost theirs with their pods, where storage is ephemeral,
    /// that the others are too few. Null where that is not so: whoever is left on a volume may be what people go on from.
    /// </summary>
    public static Decision<EtcdStep>? DataGone(EtcdPlanningContext s)
    {
        var members = s.Live.Members.Where(MemberHealth.HasObjects).ToArray();
        var holding = members.Where(member => member is { Claim: not null } or { Pod: not null } or { StatefulSet: not null }).ToArray();
        var wiped = holding.Where(MemberHealth.IsWiped).ToArray();
        // A member that was replaced may have left a volume that holds more than nothing.
        var volumes = s.Live.RetainedVolumes.Length;
        var isEphemeral = s.Accepted.Spec.Storage is EtcdStorage.Ephemeral;
        var voters = Math.Max(s.Record.Voters, members.Length - (s.Intent is EtcdIntent.Add ? 1 : 0));
        if (holding.Length - wiped.Length + volumes >= (isEphemeral ? Quorum.Majority(voters) : 1))
        {
            return null;
        }

        var digest = AnewDigest(s);
        Remedy approve =
            $"put the annotation {new Cure.Approve(digest)} on the document in {s.Desired.Source.Path}, and a new, empty cluster takes the "
            + $"place of this one";
        return s.Desired.Approvals.Contains(digest)
                ? Write(
                    s,
                    s.Record with
                    {
                        Intent = null,
                        Deleted = new([.. members.Select(member => s.Name(member.Index)).Order(StringComparer.Ordinal)], [])
                        {
                            BeginsAnew = true,
                        },
                    },
                    "the cluster has lost its data, and a new one begins, as somebody has approved"
                )
            : isEphemeral
                ? new Blocked(
                    EtcdBlockers.EphemeralDataGone,
                    $"{s.NamesOf(wiped)} lost their data with their pods, since storage is ephemeral, and no quorum of {voters} is left",
                    $"To go on without it, {approve}. What the members that are left have stored goes: save a snapshot of one first where "
                        + $"it is needed (etcdctl snapshot save)"
                )
            : LostQuorumRules.Approved(s)
                ?? new Blocked(
                    EtcdBlockers.NothingLeft,
                    $"no member of cluster {s.Record.ClusterId:x} has any data left: the volumes of {s.NamesOf(members)} are gone or empty",
                    $"Bring the volumes back.{LostQuorumRules.Ways(s)} If none of its data is needed, {approve}"
                );
    }

    /// <summary>Whether git says that the cluster gives up all that it has stored: the record alone is not believed.</summary>
    public static bool MayBeginAnew(EtcdPlanningContext s) => s.Desired.Approvals.Contains(AnewDigest(s));

    private static string AnewDigest(EtcdPlanningContext s) =>
        ApprovalDigest.Compute(
            s.Desired.Cluster,
            [s.Record.Incarnation],
            [new DataEffect("begin anew", "quorum lost", "what the members that are left have stored")],
            used: 0
        );

    /// <param name="bringBack">How it may be had back, as a sentence without a full stop.</param>
    private static Decision<EtcdStep> Lost(EtcdPlanningContext s, string uid, BlockerRule rule, string reason, string bringBack)
    {
        var digest = ApprovalDigest.Compute(
            s.Desired.Cluster,
            [uid],
            [new DataEffect("found a new cluster", "lost", "what the lost one stored")],
            used: 0
        );
        return s.Desired.Approvals.Contains(digest)
            ? BootstrapRules.Founding(s, "the cluster that was here is lost, and a new one begins")
            : (s.Live.Record is null ? null : LostQuorumRules.Approved(s))
                ?? new Blocked(
                    rule,
                    reason,
                    $"{bringBack}.{(s.Live.Record is null ? Remedy.None : LostQuorumRules.Ways(s))} If its data is not needed, put the "
                        + $"annotation {new Cure.Approve(digest)} on the document in {s.Desired.Source.Path}, and a new, empty cluster "
                        + $"begins"
                );
    }

    /// <summary>
    /// Beyond all that are there, and all that were: of a member that has left nothing may remain but a process on a node that is lost.
    /// Whoever may write the status branch may write anything, so a number near the end of what a record may hold is none.
    /// </summary>
    private static int NextIndex(EtcdPlanningContext s, string incarnation, MemberLive[] left) =>
        new[]
        {
            left.Max(m => m.Index) + 1,
            s.Live.RecordGone is { } gone && gone.Incarnation == incarnation ? gone.NextIndex : 0,
            s.Desired.KnownNextIndex is { } known and < EtcdRecordJson.MaxIndex / 2 && s.Desired.KnownUid == incarnation ? known : 0,
        }.Max();

    private static MemberLive[] Left(EtcdPlanningContext s) =>
        [.. s.Live.Members.Where(m => MemberHealth.HasObjects(m) || m.Entry is not null)];

    /// <summary>What keeps it from being certain that the list is that of all the members; null where it is.</summary>
    private static string? Doubt(EtcdPlanningContext s, MemberLive[] left, MembershipLive membership) =>
        left.Where(m => m.Entry is null).ToArray() is { Length: > 0 } unlisted ? $"etcd does not list {s.NamesOf(unlisted)}"
        : s.Live.OtherLists.Length > 0 ? "the members do not list the same"
        : s.Live.UnknownEntries.Length > 0 ? "etcd lists members at addresses of no object"
        : left.Where(m => m is not { StatefulSet: not null, Boot.Token: not null, Endpoint: EndpointLive.Reachable }).ToArray()
            is { Length: > 0 } silent
            ? $"{s.NamesOf(silent)} does not answer or has lost objects"
        : left.Any(m => MemberHealth.Status(m)!.ClusterId != membership.ClusterId) ? "members answer for different clusters"
        : null;

    private static string RebuildDigest(EtcdPlanningContext s, string incarnation, MemberLive[] left) =>
        ApprovalDigest.Compute(
            s.Desired.Cluster,
            [incarnation, .. left.Select(m => m.Claim?.Uid ?? "ephemeral")],
            left.Select(m => new DataEffect($"write the record of {s.Name(m.Index)} anew", m.Entry is null ? "not listed" : "listed", "")),
            used: 0
        );
}
