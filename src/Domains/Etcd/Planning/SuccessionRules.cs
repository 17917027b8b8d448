using System.Globalization;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Another life of a cluster, made from a snapshot, takes the place of one that has lost its majority for good, or whose data people want
/// to have back as it was. Only a person decides on that. The new life has etcd ids and volumes of its own: first its data is restored,
/// then all members of the old one are stopped, and only then does the first of the new one start, so that no two lives ever serve clients.
/// </summary>
internal static class SuccessionRules
{
    /// <summary>Goes on with what was announced, and announces what a document asks for once that is approved.</summary>
    public static Decision<EtcdStep>? Succeed(EtcdPlanningContext context)
    {
        if (context.Record.Successor is not { } successor)
        {
            return Asked(context) is { } from && RestoreRefused(context) is null ? Announce(context, from) : null;
        }

        if (Obsolete(context, successor) is { } why)
        {
            return Undo(context, successor, why);
        }

        if (!successor.IsRestored)
        {
            return Correct(context, successor) ?? Restore(context, successor);
        }

        var members = context
            .Live.Members.Where(member => member.Index != successor.Seed && MemberHealth.HasObjects(member))
            .OrderByDescending(member => member.Index)
            .ToArray();
        return RestoreRules.Over(context)
            ?? EndSnapshot(context)
            ?? ObjectRules.DeleteObjects(context, members, withClaims: false)
            ?? TakeOver(context, successor, members);
    }

    /// <summary>
    /// Goes on with a newer document, which may correct what keeps the snapshot from being restored. Null if there is none, or if the new
    /// life could not begin with it.
    /// </summary>
    private static Decision<EtcdStep>? Correct(EtcdPlanningContext context, SuccessorCluster successor)
    {
        if (successor.From is not { } from || !context.Desired.IsFromGit || Unfit(context, from) is not null)
        {
            return null;
        }

        var was = successor.Accepted.Spec;
        var newest = context.Desired.Source;
        var isSame = from.IsSameDataAs(newest.Spec.Restore);

        // Without a majority only the snapshot can say whether another version fits, which Unfit has asked if the record lists it.
        var isVersionJudged = !successor.OnlyWithoutQuorum || KeptSnapshots.Find(context, from) is not null;
        var spec = isVersionJudged ? newest.Spec : AcceptanceRules.WithVersion(context, was.Version);

        // Another snapshot is approved by itself, once the cluster is back.
        spec = isSame ? spec : spec with { Restore = was.Restore };
        if (spec == was || spec.Storage is not EtcdStorage.Persistent)
        {
            return null;
        }

        if (spec.Storage != was.Storage && context.Live.Restore is { } restoring)
        {
            return restoring.Terminating ? null : new Act(new EtcdStep.EndRestore(restoring.Uid));
        }

        return Write(
            context,
            context.Record with
            {
                Successor = successor with
                {
                    Accepted = spec == newest.Spec ? newest : newest.InPart(spec),
                    From = isSame ? newest.Spec.Restore : from,
                },
            },
            $"the document of {PlanText.ShortCommit(newest.Commit)} is accepted for the life with {Described(context, from)}"
        );
    }

    private static Decision<EtcdStep> Restore(EtcdPlanningContext context, SuccessorCluster successor)
    {
        if (successor.From is not { } from)
        {
            return SaveSurvivor(context, successor, successor.Survivor!.Value);
        }

        var next = RestoreRules.Restore(
            context,
            successor.Seed,
            successor.Incarnation,
            from,
            "or take the approval back, and all stays as it is",
            () => PutInPlace(context, successor, from)
        );

        // The claim of snapshots may be on one node at a time, so a backup goes on only while nothing is read from it.
        var isReading = next is Progress or Act { Step: EtcdStep.RestoreSnapshot };
        var isBackup = AskedSnapshotRules.IsAsked(context) && context.Live.Snapshot?.File == context.Live.AskedSnapshot;
        return isBackup && !isReading && !successor.OnlyWithoutQuorum ? next : EndSnapshot(context) ?? next;
    }

    private static Act? EndSnapshot(EtcdPlanningContext context) =>
        context.Live.Snapshot is { Terminating: false, Uid: var uid } ? new(new EtcdStep.EndSnapshot(uid)) : null;

    private static Decision<EtcdStep> PutInPlace(EtcdPlanningContext context, SuccessorCluster successor, EtcdRestore from)
    {
        if (CertificateRules.SuccessorRefused(context, successor.Accepted.Spec) is { } refused)
        {
            return refused;
        }

        // The other etcd has gone on to take writes while its copy waited.
        if (from.Etcd is not null && context.Live is { IsRestoreOld: true, Restore.Uid: var old })
        {
            return new Act(new EtcdStep.EndRestore(old) { PrecedesDisruption = true });
        }

        return Write(
            context,
            context.Record with
            {
                Successor = successor with { IsRestored = true },
            },
            $"{from.Describe(context.Names.SnapshotClaim)} is restored, and the members that there are make way for it"
        );
    }

    /// <summary>The document asks for data that is none of this life of the cluster; null where it does not, or has it already.</summary>
    public static EtcdRestore? Asked(EtcdPlanningContext context) =>
        context.Record is { Accepted: { } accepted } and ({ ClusterId: not null } or { Intent: EtcdIntent.Bootstrap { IsSuccessor: true } })
        && context.Desired.Spec.Restore is { } from
        && !from.IsSameDataAs(accepted.Spec.Restore)
        && context.Desired.Spec.Storage is EtcdStorage.Persistent
            ? from
            : null;

    /// <summary>
    /// Returns why a restore that git asks for is not begun; null where there is none, or where it may be. It is not done unasked: whoever
    /// added the field to a cluster that runs may have meant a new one.
    /// </summary>
    public static Refused? RestoreRefused(EtcdPlanningContext context)
    {
        if (Asked(context) is not { } from)
        {
            return null;
        }

        if (Unfit(context, from) is { } unfit)
        {
            return new(unfit);
        }

        if (context.Desired.Approvals.Contains(Digest(context, from)))
        {
            return null;
        }

        return new(
            new Blocker(
                ReconcileBlockers.NeedsApproval,
                $"spec.restore puts {Described(context, from)} in the place of all that this cluster has stored, and what was written "
                    + $"since is lost{Unlisted(context, from)}; nothing of this commit is applied",
                $"If that is meant, put {Annotation(Digest(context, from))} on the document in {context.Desired.Source.Path}: the cluster "
                    + $"stops once the snapshot is restored, and comes back with it; the volumes that it has now are kept. To leave the "
                    + $"data as it is, remove spec.restore"
            )
            {
                Approval = Digest(context, from),
            }
        );
    }

    /// <summary>
    /// Says that the record lists no such file on the cluster's own claim, as the end of a sentence. Somebody may have put it there, so it
    /// is not refused.
    /// </summary>
    private static string Unlisted(EtcdPlanningContext context, EtcdRestore from)
    {
        if (!IsOnOwnClaim(context, from) || KeptSnapshots.Find(context, from) is not null)
        {
            return "";
        }

        var files = KeptSnapshot.AllOf(context.Record).Where(kept => kept.IsOn(context.Live.SnapshotClaim)).Select(kept => kept.File);
        return $"; this operator knows of no {from.File} there (it has kept: {string.Join(", ", files.DefaultIfEmpty("none"))})";
    }

    public static bool IsOnOwnClaim(EtcdPlanningContext context, EtcdRestore from) =>
        from is { Store: null, Etcd: null } && (from.Claim is null || from.Claim == context.Names.SnapshotClaim);

    /// <summary>
    /// Returns why the new life could not begin, or would turn clients away, though its data were there; null where nothing is known to be
    /// in its way. Afterwards it would be too late: the members that there are have stopped.
    /// </summary>
    private static Blocker? Unfit(EtcdPlanningContext context, EtcdRestore from)
    {
        var was = context.Accepted.Spec;
        var desired = context.Desired.Spec;
        if (context.Record.Import is not null)
        {
            return new(
                EtcdBlockers.RestoreFailed,
                "spec.restore comes while the cluster takes over another one, whose members are still in it; nothing of this commit is "
                    + "applied",
                "Remove spec.restore, and give it again once the others have left"
            );
        }

        if (was.Tls != desired.Tls || was.Clients != desired.Clients)
        {
            return new(
                EtcdBlockers.RestoreFailed,
                $"spec.restore comes with another {(was.Tls != desired.Tls ? "spec.tls" : "spec.networkPolicy")}, which members go over to "
                    + "one by one, and all of them stop for a restore; nothing of this commit is applied",
                "Make it two commits, and the second once the first is carried out"
            );
        }

        if (desired.Tls is not null && context.Live.Certificates?.Authority is { Fault: { } fault })
        {
            return new(
                EtcdBlockers.AuthorityUnusable,
                $"spec.restore needs a certificate for a new member, and none can be signed: {fault}; nothing of this commit is applied",
                $"Put Secret {desired.Tls.Outside ?? context.Names.Authority} back as it was, and it resumes automatically"
            );
        }

        return KeptSnapshots.Find(context, from) is { Of: var of } && EtcdVersionRules.CheckSnapshot(of, desired.Version) is { } other
            ? other with
            {
                Reason =
                    $"{Described(context, from)} is of etcd {of}, and spec.version is {desired.Version}: {other.Reason}; nothing of "
                    + "this commit is applied",
            }
            : AuthenticationRules.CutOff(context, was, desired)?.By;
    }

    public static string Shown(DateTimeOffset time) => time.UtcDateTime.ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);

    public static Remedy Annotation(string digest) => $"the annotation {new Cure.Approve(digest)}";

    public static string Described(EtcdPlanningContext context, EtcdRestore from) =>
        from.Describe(context.Names.SnapshotClaim)
        + (KeptSnapshots.Find(context, from) is { Taken: { } taken } ? $" of {Shown(taken)}" : "");

    /// <summary>
    /// Files are written in turn, so a name alone says nothing of what is in there by the time that it is restored. Names of objects are
    /// never given again.
    /// </summary>
    private static string Digest(EtcdPlanningContext context, EtcdRestore from) =>
        from.Store is null && KeptSnapshots.Find(context, from) is { Taken: { } taken } kept
            ? DigestOfRestore(context, from, $" {kept.For} {taken.ToUnixTimeSeconds()}")
            : DigestOfRestore(context, from);

    private static string DigestOfRestore(EtcdPlanningContext context, EtcdRestore from, string identity = "") =>
        Digest(context, $"restore {from.Describe(context.Names.SnapshotClaim)}{identity}", "all that the cluster has stored");

    public static string Digest(EtcdPlanningContext context, string effect, string before) =>
        ApprovalDigest.Compute(
            context.Desired.Cluster,
            [context.Record.Incarnation],
            [new DataEffect(effect, before, "what was written since")],
            used: 0
        );

    private static Decision<EtcdStep> Announce(EtcdPlanningContext context, EtcdRestore from) =>
        Announce(
            context,
            new(context.Desired.NewIncarnation, context.Record.NextIndex, Digest(context, from), context.Desired.Source) { From = from },
            Described(context, from)
        );

    public static Decision<EtcdStep> Announce(EtcdPlanningContext context, SuccessorCluster successor, string with) =>
        Write(
            context,
            context.Record with
            {
                NextIndex = successor.Seed + 1,
                Successor = successor,
            },
            $"the cluster goes on with {with}, as somebody has approved"
        );

    /// <summary>
    /// Why nothing of it is done any more; null where it goes on. Members that were stopped already have their volumes, and come back.
    /// </summary>
    private static string? Obsolete(EtcdPlanningContext context, SuccessorCluster successor)
    {
        if (successor.OnlyWithoutQuorum && context.Live.Membership is not null)
        {
            return "a majority of the members answers again";
        }

        if (!context.Desired.Approvals.Contains(successor.Approval))
        {
            return "git does not approve it any more";
        }

        if (IsAskedNoMore(context, successor))
        {
            return "git does not ask for it any more";
        }

        return IsOtherFile(context, successor) ? $"{successor.From!.File} was written anew since it was approved" : null;
    }

    /// <summary>
    /// Its approval may still stand in the document. Where that cannot be read, what was approved goes on: the record does not say what git
    /// asks for.
    /// </summary>
    private static bool IsAskedNoMore(EtcdPlanningContext context, SuccessorCluster successor) =>
        context.Desired.IsFromGit
        && successor is { OnlyWithoutQuorum: false, From: { } from }
        && !from.IsSameDataAs(context.Desired.Spec.Restore);

    /// <summary>
    /// The operator of another cluster goes on to write snapshots to its claim. Where nobody says when the file was written, it is none
    /// that is known to be another one.
    /// </summary>
    private static bool IsOtherFile(EtcdPlanningContext context, SuccessorCluster successor) =>
        successor is { OnlyWithoutQuorum: false, IsRestored: false, From: { } from }
        && KeptSnapshots.Find(context, from) is { Taken: not null }
        && successor.Approval != Digest(context, from)
        // Of a release that knew the file by its name alone.
        && successor.Approval != DigestOfRestore(context, from);

    private static Decision<EtcdStep> Undo(EtcdPlanningContext context, SuccessorCluster successor, string why) =>
        RestoreRules.Over(context)
        ?? context.Member(successor.Seed)?.Claim switch
        {
            { Terminating: true } => new Progress($"claim {context.Names.Claim(successor.Seed)} to be gone"),
            { Uid: var uid } => new Act(new EtcdStep.DeleteClaim(successor.Seed, uid)),
            null => Write(context, context.Record with { Successor = null }, $"the cluster stays as it is: {why}"),
        };

    /// <summary>No majority, no writes: what the snapshot holds is all that the member will ever know.</summary>
    private static Decision<EtcdStep> SaveSurvivor(EtcdPlanningContext context, SuccessorCluster successor, int index) =>
        context.Member(index) is { Pod.Image: { } image } survivor && MemberHealth.VersionOf(survivor) is { } of
            ? KeptSnapshots.Keep(
                context,
                $"{context.Name(index)}-alone-{successor.Seed}.db",
                $"the snapshot of {context.Name(index)}",
                "or take the approval back",
                KeptSnapshots.Take(context, $"{context.Name(index)}-alone-{successor.Seed}.db", index, of, image),
                kept =>
                    KeptSnapshots.WithKept(context, kept, of) is { Snapshot: { } newest } record
                        ? record with
                        {
                            Successor = successor with { From = new(null, newest.File) },
                        }
                        : context.Record
            )
            : new Progress($"{context.Name(index)} to answer, so that a snapshot of it can be taken");

    private static Decision<EtcdStep> TakeOver(EtcdPlanningContext context, SuccessorCluster successor, MemberLive[] members)
    {
        MemberVolume[] former =
        [
            .. context.Record.Former?.Members ?? [],
            .. context.Live.RetainedVolumes.Select(kept => new MemberVolume(kept.Index, kept.Claim.Uid)),
            .. members.Where(member => member.Claim is not null).Select(member => new MemberVolume(member.Index, member.Claim!.Uid)),
        ];
        return new Act(
            new EtcdStep.WriteRecord(
                BootstrapRules.Founded(
                    context,
                    successor.Accepted,
                    successor.Incarnation,
                    new(successor.Seed)
                    {
                        From = successor.From,
                        IsRestored = true,
                        IsSuccessor = true,
                    },
                    former.Length == 0 ? null : new(former)
                ),
                $"a new life of the cluster begins with {successor.From!.Describe(context.Names.SnapshotClaim)}"
            )
        );
    }
}
