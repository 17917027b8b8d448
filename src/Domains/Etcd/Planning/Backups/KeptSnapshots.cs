using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.CommonDecisions;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Takes snapshots and maintains the list of snapshots in the cluster record.</summary>
internal static class KeptSnapshots
{
    /// <summary>Takes, verifies and records a snapshot that a pending change depends on.</summary>
    /// <param name="file">The snapshot's logical file name, which identifies its purpose.</param>
    /// <param name="what">The text that describes the snapshot in messages.</param>
    /// <param name="or">An alternative fix to suggest if the snapshot fails, such as "or revert spec.version".</param>
    /// <param name="noted">Returns the cluster record with the verified snapshot added.</param>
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
            return new Progress($"pod {names.SnapshotPod} to terminate");
        }

        if (context.Live.SnapshotClaim is { Terminating: true })
        {
            return pod is null ? new Progress($"PVC {names.SnapshotClaim} to be deleted") : new Act(new EtcdStep.EndSnapshot(pod.Uid));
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
                $"{what} was saved as {place} on PVC {names.SnapshotClaim}"
            ),
            { State: SnapshotState.Failed } => ReplaceClaim(context) ?? (Decision<EtcdStep>)Failed(context, what, or, pod),
            { CannotStart: true, WaitingReason: { } reason } => ReplaceClaim(context)
                ?? (Decision<EtcdStep>)CannotStart(context, what, or, reason),
            { WaitingReason: { } reason } => new Progress($"{what}: {reason}"),
            _ => new Progress($"{what} to be saved and verified{Doing(context.Names.SnapshotPod, pod)}"),
        };
    }

    /// <summary>
    /// Returns a message suffix that names the pod's running container and the container's start time, so that users can see which phase is
    /// slow. Returns an empty string if no running container is known.
    /// </summary>
    public static string Doing(string name, SnapshotLive pod) =>
        pod.Running is var (container, since)
            ? $" (for progress, see the log for container {container} in pod {name}, running since {RestoreRequest.Shown(since)})"
            : "";

    /// <summary>
    /// Force-deletes a terminating snapshot pod if its node does not confirm the termination. Returns null if the pod is not stuck.
    /// </summary>
    public static Act? EndStuck(SnapshotLive? pod) =>
        pod is { Terminating: true, CannotStart: true, Uid: var uid } ? new(new EtcdStep.EndSnapshot(uid) { IsForced = true }) : null;

    /// <summary>
    /// Handles a pod that is taking a different snapshot. An on-demand or scheduled snapshot is allowed to finish. Any other snapshot pod
    /// is deleted.
    /// </summary>
    private static Decision<EtcdStep> FinishOther(EtcdPlanningContext context, SnapshotLive pod) =>
        RequestedSnapshotRules.IsRequested(context) && pod.File == context.Live.AskedSnapshot
            ? RequestedSnapshotRules.TakeRequestedSnapshot(context) ?? new Progress($"the snapshot {pod.File} to be saved and verified")
            : new Act(new EtcdStep.EndSnapshot(pod.Uid));

    private static Blocked Failed(EtcdPlanningContext context, string what, string or, SnapshotLive pod) =>
        new(
            EtcdBlockers.SnapshotFailed,
            $"cannot take or verify {what}: {MemberDiagnostics.FatalLine(pod.Fault) ?? "the pod failed"}. The members are not affected",
            $"Fix the error and retry with {new BlockerFix.DeletePod(context.Names.Cluster.Namespace, context.Names.SnapshotPod)}, "
                + $"{or}{AnotherClaim(context)}"
        );

    private static Blocked CannotStart(EtcdPlanningContext context, string what, string or, string reason) =>
        new(
            EtcdBlockers.SnapshotCannotStart,
            $"cannot take {what}, because pod {context.Names.SnapshotPod} cannot start: {reason}. The members are not affected",
            $"The operator resumes automatically when the pod starts. You can fix the reported problem, correct the manifest, "
                + $"{or}{AnotherClaim(context)}"
        );

    public static EtcdStep.TakeSnapshot Take(EtcdPlanningContext context, string file, int index, EtcdVersion of, string image) =>
        new(file, KeptSnapshot.FileAfter(context.Record.Snapshot, context.Accepted.Spec.KeptSnapshots), index, of, image);

    /// <summary>
    /// Starts a snapshot. If the new snapshot will overwrite an older one, the older snapshot is first removed from the cluster record. The
    /// older snapshot is lost even if the new snapshot fails.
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
                $"{take.Place} on PVC {context.Names.SnapshotClaim} will be overwritten"
            )
            : new Act(take);
    }

    /// <summary>
    /// Returns the cluster record with the verified snapshot added as the newest entry. Older entries are kept if their snapshots are on
    /// the same PVC.
    /// </summary>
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

    /// <summary>
    /// Returns the recorded details of the snapshot that a manifest names, or null if no cluster record lists that snapshot.
    /// </summary>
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

    /// <summary>Deletes the snapshot PVC if a user has approved its replacement. Otherwise returns null.</summary>
    public static Act? ReplaceClaim(EtcdPlanningContext context) =>
        context.Live.SnapshotClaim is { } claim && context.Desired.Approvals.Contains(context.Digests.ReplaceSnapshotVolume(claim.Uid))
            ? new(new EtcdStep.DeleteSnapshots(claim.Uid))
            : null;

    /// <summary>
    /// Returns instructions for replacing the snapshot PVC, or empty text if there is no PVC. A replacement is needed if the volume is full
    /// or its node is lost, because retrying the snapshot then cannot help. The text starts with a period, which ends the caller's
    /// sentence.
    /// </summary>
    public static Remedy AnotherClaim(EtcdPlanningContext context)
    {
        if (context.Live.SnapshotClaim is not { } claim)
        {
            return Remedy.None;
        }

        return $". If the volume for PVC {context.Names.SnapshotClaim} is lost or full, you can replace the PVC, which deletes all its "
            + $"snapshots. To approve this, add the annotation {new BlockerFix.Approve(context.Digests.ReplaceSnapshotVolume(claim.Uid))} "
            + $"to the manifest in {context.Desired.Source.Path}";
    }
}
