using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>A snapshot is written to the volume of a member that has never run, and that is alone in a new cluster.</summary>
internal static class RestoreRules
{
    /// <param name="seed">Index of that member.</param>
    /// <param name="incarnation">Of the new cluster.</param>
    /// <param name="or">What else people may do where it fails, as the end of a sentence.</param>
    /// <param name="done">What follows once it is there.</param>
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
                    Reason = $"{what} is not restored: {unfit.Reason}",
                    Remediation = $"{unfit.Remediation}; {or}",
                }
            );
        }

        return context.Live.Restore switch
        {
            { Terminating: true } => new Progress($"pod {pod} to end"),
            null when claim is { Terminating: true } => new Progress($"claim {context.Names.Claim(seed)} to be gone"),

            // How much of it was written is not known, and etcd's tool writes to an empty folder only.
            null when claim is not null => new Act(new EtcdStep.DeleteClaim(seed, claim.Uid)),
            null => new Act(new EtcdStep.RestoreSnapshot(seed, incarnation, from)),
            { File: var other, Uid: var uid } when other != EtcdRendering.RestoredAs(context.Live.Cluster, seed, from) => new Act(
                new EtcdStep.EndRestore(uid)
            ),

            // A release does not start on what a newer one has served, and another one may read what this one could not.
            { RestoredBy: { } image, Uid: var uid } when image != Begun(context).Spec.Image => new Act(new EtcdStep.EndRestore(uid)),

            // A newer document may name another node, volume or credential.
            { Commit: { } commit, Uid: var uid } restore
                when commit != Begun(context).Commit
                    && (restore is { State: SnapshotState.Failed } or { CannotStart: true } || claim is null) => new Act(
                new EtcdStep.EndRestore(uid)
            ),

            // The operator was stopped between the two.
            { State: SnapshotState.UnderWay } when claim is null => new Act(new EtcdStep.RestoreSnapshot(seed, incarnation, from)),
            { State: SnapshotState.Verified } when claim is { Terminating: false } => done(),
            { State: SnapshotState.Verified, Uid: var uid } => new Act(new EtcdStep.EndRestore(uid)),
            { State: SnapshotState.Failed, Fault: var fault } => new Blocked(
                EtcdBlockers.RestoreFailed,
                $"{what} could not be restored: {MemberCircumstances.FatalLine(fault) ?? "its pod failed"}",
                $"Fix that, then {new Cure.DeletePod(context.Names.Cluster.Namespace, pod)}, and it is tried again; {or}"
            ),
            { CannotStart: true, WaitingReason: { } reason } => new Blocked(
                EtcdBlockers.RestoreFailed,
                $"{what} is not restored, since Kubernetes does not run pod {pod}: {reason}",
                $"Fix what Kubernetes names, and it resumes automatically; {or}"
            ),
            { WaitingReason: { } reason } => new Progress($"{what} to be restored: {reason}"),
            { } restoring => new Progress($"{what} to be restored{KeptSnapshots.Doing(pod, restoring)}"),
        };
    }

    /// <summary>
    /// Returns why the version that is to run does not begin with a snapshot; null where it does, or where the snapshot's is not known.
    /// </summary>
    private static Blocker? Unfit(EtcdPlanningContext context, EtcdRestore from) =>
        KeptSnapshots.Find(context, from) is { Of: var of } ? EtcdVersionRules.CheckSnapshot(of, Begun(context).Spec.Version) : null;

    /// <summary>The document of the cluster that begins with the snapshot.</summary>
    private static AcceptedSpec Begun(EtcdPlanningContext context) => context.Record.Successor?.Accepted ?? context.Accepted.Source;

    /// <summary>The pod that has restored it makes way for the member; null once it is gone.</summary>
    public static Decision<EtcdStep>? Over(EtcdPlanningContext context) =>
        context.Live.Restore switch
        {
            null => null,
            { Terminating: true } => new Progress($"pod {context.Names.RestorePod} to end"),
            { Uid: var uid } => new Act(new EtcdStep.EndRestore(uid)),
        };
}
