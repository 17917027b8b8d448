using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Takes snapshots, and keeps the record's list of them.</summary>
internal static class KeptSnapshots
{
    /// <summary>Takes a snapshot that what is to be done waits for, has it verified and notes it in the record.</summary>
    /// <param name="file">What it is for.</param>
    /// <param name="what">The same as people call it.</param>
    /// <param name="or">What else ends the wait, as the end of a sentence.</param>
    /// <param name="noted">The record with it.</param>
    public static Decision<EtcdStep> Keep(
        EtcdPlanningContext context,
        string file,
        string what,
        string or,
        EtcdStep.TakeSnapshot take,
        Func<SnapshotLive, EtcdRecord> noted
    )
    {
        var pod = context.Live.Snapshot;
        var names = context.Names;
        if (EndStuck(pod) is { } end)
        {
            return end;
        }

        if (pod is { Terminating: true })
        {
            return new Progress($"pod {names.SnapshotPod} to end");
        }

        if (context.Live.SnapshotClaim is { Terminating: true })
        {
            return pod is null ? new Progress($"claim {names.SnapshotClaim} to be gone") : new Act(new EtcdStep.EndSnapshot(pod.Uid));
        }

        if (pod is null)
        {
            return Begin(context, take);
        }

        if (pod.File != file)
        {
            return FinishOther(context, pod);
        }

        return pod switch
        {
            { State: SnapshotState.Verified } when noted(pod) is { Snapshot: { File: var place } } record => Write(
                context,
                record,
                $"{what} is kept: {place} on claim {names.SnapshotClaim}"
            ),
            { State: SnapshotState.Failed } => ReplaceClaim(context) ?? (Decision<EtcdStep>)Failed(context, what, or, pod),
            { CannotStart: true, WaitingReason: { } reason } => ReplaceClaim(context)
                ?? (Decision<EtcdStep>)CannotStart(context, what, or, reason),
            { WaitingReason: { } reason } => new Progress($"{what}: {reason}"),
            _ => new Progress($"{what} to be saved and verified{Doing(context.Names.SnapshotPod, pod)}"),
        };
    }

    /// <summary>
    /// Says which program of a pod runs and since when, as the end of a sentence, so that people see where it takes long. Empty where none
    /// is known.
    /// </summary>
    public static string Doing(string name, SnapshotLive pod) =>
        pod.Running is var (container, since)
            ? $" (container {container} of pod {name} has run since {RestoreRequest.Shown(since)}, and its log says what it does)"
            : "";

    /// <summary>Ends a pod by force whose node does not say that it has ended; null where none is stuck.</summary>
    public static Act? EndStuck(SnapshotLive? pod) =>
        pod is { Terminating: true, CannotStart: true, Uid: var uid } ? new(new EtcdStep.EndSnapshot(uid) { IsForced = true }) : null;

    /// <summary>Lets one be finished that was asked for, and ends any other.</summary>
    private static Decision<EtcdStep> FinishOther(EtcdPlanningContext context, SnapshotLive pod) =>
        AskedSnapshotRules.IsAsked(context) && pod.File == context.Live.AskedSnapshot
            ? AskedSnapshotRules.SnapshotAsked(context) ?? new Progress($"the snapshot {pod.File} to be saved and verified")
            : new Act(new EtcdStep.EndSnapshot(pod.Uid));

    private static Blocked Failed(EtcdPlanningContext context, string what, string or, SnapshotLive pod) =>
        new(
            EtcdBlockers.SnapshotFailed,
            $"{what} could not be taken or verified: {MemberCircumstances.FatalLine(pod.Fault) ?? "its pod failed"}; no member is touched",
            $"Fix that, then {new Cure.DeletePod(context.Names.Cluster.Namespace, context.Names.SnapshotPod)}, and it is taken again; "
                + $"{or}{AnotherClaim(context)}"
        );

    private static Blocked CannotStart(EtcdPlanningContext context, string what, string or, string reason) =>
        new(
            EtcdBlockers.SnapshotCannotStart,
            $"{what} is not taken, since Kubernetes does not run pod {context.Names.SnapshotPod}: {reason}; no member is touched",
            $"Fix what Kubernetes names, and it resumes automatically; or commit a document whose pods can be started, "
                + $"{or}{AnotherClaim(context)}"
        );

    public static EtcdStep.TakeSnapshot Take(EtcdPlanningContext context, string file, int index, EtcdVersion of, string image) =>
        new(file, KeptSnapshot.FileAfter(context.Record.Snapshot, context.Accepted.Spec.KeptSnapshots), index, of, image);

    /// <summary>
    /// Takes the file that is written over off the list first: whatever becomes of the new snapshot, the old one is not there any more.
    /// </summary>
    public static Decision<EtcdStep> Begin(EtcdPlanningContext context, EtcdStep.TakeSnapshot take)
    {
        var earlier = context.Record.Earlier?.Files ?? [];
        return earlier.Any(kept => kept.File == take.Place)
            ? Write(
                context,
                context.Record with
                {
                    Earlier = Without(earlier, take.Place),
                },
                $"{take.Place} on claim {context.Names.SnapshotClaim} is written anew"
            )
            : new Act(take);
    }

    /// <summary>Returns the record with a snapshot that is verified, and those that are on the claim beside it.</summary>
    public static EtcdRecord WithKept(EtcdPlanningContext context, SnapshotLive verified, EtcdVersion of)
    {
        var newest = new KeptSnapshot(verified.Place ?? verified.File!, of)
        {
            For = verified is { Place: not null, File: { } file } ? Path.GetFileNameWithoutExtension(file) : null,
            Claim = context.Live.SnapshotClaim?.Uid,
            Taken = verified.Taken,
            Object = verified.Object,
            Store = verified.Store,
            Served = verified.Served,
        };
        var before = KeptSnapshot.AllOf(context.Record).Where(kept => kept.IsOn(context.Live.SnapshotClaim));
        return context.Record with { Snapshot = newest, Earlier = Without(before, newest.File) };
    }

    /// <summary>Returns what the records say of a snapshot that a document names; null where they do not know it.</summary>
    public static KeptSnapshot? Find(EtcdPlanningContext context, EtcdRestore from)
    {
        if (from.Etcd is not null)
        {
            return null;
        }

        if (from.Claim is not null && from.Claim != context.Names.SnapshotClaim)
        {
            return context.Live.KeptElsewhere;
        }

        var claim = context.Live.SnapshotClaim;
        return KeptSnapshot
            .AllOf(context.Record)
            .FirstOrDefault(kept => from.Store is null ? kept.File == from.File && kept.IsOn(claim) : kept.Object == from.File);
    }

    private static EarlierSnapshots? Without(IEnumerable<KeptSnapshot> files, string without)
    {
        KeptSnapshot[] left = [.. files.Where(kept => kept.File != without)];
        return left.Length == 0 ? null : new(left);
    }

    /// <summary>Deletes the claim of snapshots where somebody has approved that; null where nobody has.</summary>
    public static Act? ReplaceClaim(EtcdPlanningContext context) =>
        context.Live.SnapshotClaim is { } claim && context.Desired.Approvals.Contains(ClaimDigest(context, claim))
            ? new(new EtcdStep.DeleteSnapshots(claim.Uid))
            : null;

    /// <summary>
    /// Says how another claim takes the place of the one that there is, after a sentence without a full stop: where its volume is full, or
    /// on a node that is gone, no pod can help. Empty where there is none.
    /// </summary>
    public static Remedy AnotherClaim(EtcdPlanningContext context)
    {
        if (context.Live.SnapshotClaim is not { } claim)
        {
            return Remedy.None;
        }

        return $". If the volume of claim {context.Names.SnapshotClaim} is lost or full, approve that another one takes its place and that "
            + $"the snapshots on it go: put the annotation {new Cure.Approve(ClaimDigest(context, claim))} on the document in "
            + $"{context.Desired.Source.Path}";
    }

    private static string ClaimDigest(EtcdPlanningContext context, ClaimLive claim) =>
        ApprovalDigest.Compute(
            context.Desired.Cluster,
            [claim.Uid],
            [new DataEffect($"replace claim {context.Names.SnapshotClaim}", "snapshots", "the snapshots on it")],
            used: 0
        );
}
