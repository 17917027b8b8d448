using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.CommonDecisions;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Restores a snapshot to the volume of a new cluster's first member, before that member has ever run.</summary>
internal static class RestoreRules
{
    /// <param name="seed">The index of the new cluster's first member.</param>
    /// <param name="incarnation">The UID of the new cluster.</param>
    public static Decision<EtcdStep> RestoreSnapshot(
        EtcdPlanningContext context,
        int seed,
        string incarnation,
        EtcdRestore source,
        string alternativeFix,
        Decision<EtcdStep> onRestored
    )
    {
        var pod = ToolPod.ForRestore(context);
        var claim = context.FindMember(seed)?.Claim;
        var description = source.Describe(context.Names.SnapshotClaim);
        var startRestore = new Act(new EtcdStep.RestoreSnapshot(seed, incarnation, source));
        Blocked Block(Blocker cause) => new(cause with { Remediation = $"{cause.Remediation}, {alternativeFix}" });
        if (pod.State == ToolPodState.Absent)
        {
            // The volume may contain a partial restore, and etcd's restore tool requires an empty directory.
            return FindBlocker(context, source) is { } blocker
                ? Block(blocker with { Reason = $"cannot restore {description}: {blocker.Reason}" })
                : DeleteClaim(context, seed, claim) ?? startRestore;
        }

        if (pod.State == ToolPodState.Terminating || IsPodObsolete(context, seed, source))
        {
            return pod.DeleteAndWait()!;
        }

        if (QuotaCheck.CheckRestore(context, source, GetRestoringSpec(context).Spec, context.Live.Restore!.Bytes) is { } quotaBlocker)
        {
            return Block(quotaBlocker);
        }

        return pod.State switch
        {
            ToolPodState.Verified => claim is { Terminating: false } ? onRestored : pod.Delete()!,

            // The operator stopped after creating the pod and before creating the PVC.
            not ToolPodState.Failed when claim is null => startRestore,
            ToolPodState.Running => pod.WaitFor($"{description} to be restored"),

            // The request is an estimate that may exceed the capacity of every node, although the snapshot would fit.
            ToolPodState.CannotStart when context.Live.Restore is { IsScratchRequestTooLarge: true, Uid: var uid } => new Act(
                new EtcdStep.RestoreSnapshot(seed, incarnation, source) { UnscheduledPodUid = uid }
            ),
            _ => pod.CreateBlocker(EtcdBlockers.RestoreFailed, $"restore {description}", $"{alternativeFix}"),
        };
    }

    /// <summary>Returns whether the existing restore pod must be replaced, because its snapshot or manifest is no longer current.</summary>
    private static bool IsPodObsolete(EtcdPlanningContext context, int seed, EtcdRestore source)
    {
        var pod = context.Live.Restore!;
        var desired = GetRestoringSpec(context);
        var isStalled = pod is { State: SnapshotState.Failed } or { CannotStart: true } || context.FindMember(seed)?.Claim is null;

        // Restore again if the image has changed. etcd cannot start on data that a newer release has opened. The new image may also be
        // able to read a snapshot that the old image could not.
        var hasOtherImage = pod.RestoredBy is { } image && image != desired.Spec.Image;
        // Retry with a newer manifest, which may specify a different node, volume or credential.
        var isRetryDue = pod.Commit is { } commit && commit != desired.Commit && isStalled;
        return pod.File != EtcdRendering.GetRestoreKey(context.Live.Cluster, seed, source) || hasOtherImage || isRetryDue;
    }

    private static Blocker? FindBlocker(EtcdPlanningContext context, EtcdRestore source) =>
        KeptSnapshots.Find(context, source) is { Version: var version }
            ? EtcdVersionRules.CheckSnapshot(version, GetRestoringSpec(context).Spec.Version)
                ?? QuotaCheck.CheckRestore(context, source, GetRestoringSpec(context).Spec)
            : null;

    private static AcceptedSpec GetRestoringSpec(EtcdPlanningContext context) =>
        context.Record.Successor?.Accepted ?? context.Accepted.Source;

    /// <summary>Deletes the pod and the volume of a canceled restore. Returns null once both are gone.</summary>
    public static Decision<EtcdStep>? DiscardRestore(EtcdPlanningContext context, int seed) =>
        ToolPod.ForRestore(context).DeleteAndWait() ?? DeleteClaim(context, seed, context.FindMember(seed)?.Claim);
}
