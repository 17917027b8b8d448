using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Restores a snapshot to the volume of a new cluster's first member, before that member has ever run.</summary>
internal static class RestoreRules
{
    /// <param name="seed">The index of the new cluster's first member.</param>
    /// <param name="incarnation">The UID of the new cluster.</param>
    /// <param name="or">An alternative fix to suggest if the restore fails, such as "or specify another snapshot in spec.restore".</param>
    /// <param name="done">Returns the decision that follows a successful restore.</param>
    public static Decision<EtcdStep> Restore(
        EtcdPlanningContext context,
        int seed,
        string incarnation,
        EtcdRestore from,
        string or,
        Func<Decision<EtcdStep>> done
    )
    {
        var claim = context.Member(seed)?.Claim;
        var pod = context.Names.RestorePod;
        var what = from.Describe(context.Names.SnapshotClaim);
        if (context.Live.Restore is null && Unfit(context, from) is { } unfit)
        {
            return new Blocked(
                unfit with
                {
                    Reason = $"cannot restore {what}: {unfit.Reason}",
                    Remediation = $"{unfit.Remediation}, {or}",
                }
            );
        }

        return context.Live.Restore switch
        {
            { Terminating: true } => new Progress($"pod {pod} to terminate"),
            null when claim is { Terminating: true } => new Progress($"PVC {context.Names.Claim(seed)} to be deleted"),

            // The volume may contain a partial restore, and etcd's restore tool requires an empty directory.
            null when claim is not null => new Act(new EtcdStep.DeleteClaim(seed, claim.Uid)),
            null => new Act(new EtcdStep.RestoreSnapshot(seed, incarnation, from)),
            { File: var other, Uid: var uid } when other != EtcdRendering.RestoredAs(context.Live.Cluster, seed, from) => new Act(
                new EtcdStep.EndRestore(uid)
            ),

            // Restore again if the image has changed. etcd cannot start on data that a newer release has opened. The new image may also be
            // able to read a snapshot that the old image could not.
            { RestoredBy: { } image, Uid: var uid } when image != GetRestoringSpec(context).Spec.Image => new Act(
                new EtcdStep.EndRestore(uid)
            ),

            // Retry with a newer manifest, which may specify a different node, volume or credential.
            { Commit: { } commit, Uid: var uid } restore
                when commit != GetRestoringSpec(context).Commit
                    && (restore is { State: SnapshotState.Failed } or { CannotStart: true } || claim is null) => new Act(
                new EtcdStep.EndRestore(uid)
            ),

            // The operator stopped after creating the pod and before creating the PVC.
            { State: SnapshotState.UnderWay } when claim is null => new Act(new EtcdStep.RestoreSnapshot(seed, incarnation, from)),
            { State: SnapshotState.Verified } when claim is { Terminating: false } => done(),
            { State: SnapshotState.Verified, Uid: var uid } => new Act(new EtcdStep.EndRestore(uid)),
            { State: SnapshotState.Failed, Fault: var fault } => new Blocked(
                EtcdBlockers.RestoreFailed,
                $"cannot restore {what}: {MemberDiagnostics.FatalLine(fault) ?? "the restore pod failed"}",
                $"Fix the error and retry with {new BlockerFix.DeletePod(context.Names.Cluster.Namespace, pod)}, {or}"
            ),
            { CannotStart: true, WaitingReason: { } reason } => new Blocked(
                EtcdBlockers.RestoreFailed,
                $"cannot restore {what}, because pod {pod} cannot start: {reason}",
                $"The operator resumes automatically when the pod starts. You can fix the reported problem, {or}"
            ),
            { WaitingReason: { } reason } => new Progress($"{what} to be restored: {reason}"),
            { } restoring => new Progress($"{what} to be restored{KeptSnapshots.Doing(pod, restoring)}"),
        };
    }

    /// <summary>
    /// Returns a blocker if the target etcd version cannot start from the snapshot. Returns null if the versions are compatible or the
    /// snapshot's version is unknown.
    /// </summary>
    private static Blocker? Unfit(EtcdPlanningContext context, EtcdRestore from) =>
        KeptSnapshots.Find(context, from) is { Of: var of }
            ? EtcdVersionRules.CheckSnapshot(of, GetRestoringSpec(context).Spec.Version)
            : null;

    /// <summary>Returns the manifest that the restored cluster will run.</summary>
    private static AcceptedSpec GetRestoringSpec(EtcdPlanningContext context) =>
        context.Record.Successor?.Accepted ?? context.Accepted.Source;

    /// <summary>Deletes the pod and the volume of a canceled restore. Returns null once both are gone.</summary>
    public static Decision<EtcdStep>? Discard(EtcdPlanningContext context, int seed) =>
        Over(context)
        ?? context.Member(seed)?.Claim switch
        {
            { Terminating: true } => new Progress($"PVC {context.Names.Claim(seed)} to be deleted"),
            { Uid: var uid } => new Act(new EtcdStep.DeleteClaim(seed, uid)),
            null => (Decision<EtcdStep>?)null,
        };

    /// <summary>Deletes the restore pod so that the member can use the volume. Returns null once the pod is gone.</summary>
    public static Decision<EtcdStep>? Over(EtcdPlanningContext context) =>
        context.Live.Restore switch
        {
            null => null,
            { Terminating: true } => new Progress($"pod {context.Names.RestorePod} to terminate"),
            { Uid: var uid } => new Act(new EtcdStep.EndRestore(uid)),
        };
}
