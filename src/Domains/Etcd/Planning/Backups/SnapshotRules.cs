using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using static GitOpsOperator.Domains.Etcd.Planning.CommonDecisions;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Takes and verifies a snapshot before the first member restarts with a different version. Once all members are upgraded, the old version
/// cannot start on their data, and the snapshot is the only way to roll back.
/// </summary>
internal static class SnapshotRules
{
    /// <summary>
    /// Deletes a snapshot pod that is no longer needed. Also cancels a pending snapshot if the change that required the snapshot is no
    /// longer planned.
    /// </summary>
    public static Decision<EtcdStep>? SnapshotOver(EtcdPlanningContext context)
    {
        if (!context.Record.SnapshotDue)
        {
            return RequestedSnapshotRules.OwnsPod(context) ? null : ToolPod.Snapshot(context).Delete();
        }

        return context.Intent is null && (!context.Voters.Any(context.IsOutdated) || GoesBack(context))
            ? Write(context, NoLongerDue(context.Record), "the pending snapshot is no longer needed")
            : null;
    }

    public static EtcdRecord NoLongerDue(EtcdRecord record) => record with { SnapshotDue = false };

    private static bool GoesBack(EtcdPlanningContext context) =>
        context.Voters.Select(MemberHealth.VersionOf).OfType<EtcdVersion>().ToArray() is { Length: > 0 } running
        && running.Min() == context.Accepted.Spec.Version;

    public static Decision<EtcdStep>? SnapshotFirst(EtcdPlanningContext context)
    {
        if (!context.Record.SnapshotDue)
        {
            return null;
        }

        var spec = context.Accepted.Spec;
        var file = $"{PlanText.ShortCommit(context.Accepted.Source.Commit)}-before-{spec.Version}.db";
        var member = context.Voters.Where(context.IsOutdated).OrderBy(m => m.Index == context.Leader?.Index).FirstOrDefault();
        if (KeptSnapshots.Take(context, file, member) is not { } take)
        {
            return null;
        }

        var isTested = spec.Version >= take.Of;
        take = take with { ServedBy = isTested ? spec.Image : null };
        var what = $"the snapshot required before switching to etcd {spec.Version}";
        var unfit = isTested && context.Live.Snapshot is { Terminating: false } pod && pod.File == file ? Unfit(context, spec, pod) : null;
        return unfit ?? KeptSnapshots.Keep(context, take, what, "or revert spec.version", NoLongerDue);
    }

    /// <summary>Retakes the snapshot for a version change if the snapshot becomes stale before the first member restarts.</summary>
    public static Act? TakeAgainBeforeVersion(EtcdPlanningContext context) =>
        context.Accepted.Spec.Storage is EtcdStorage.Persistent
        && context.Record is { SnapshotDue: false, HasBegun: false }
        && context.Voters.All(voter => MemberHealth.VersionOf(voter) is { } runs && runs != context.Accepted.Spec.Version)
            ? TakeAgain(context)
            : null;

    /// <summary>
    /// Retakes a snapshot that became stale while the next step was waiting, for example for a maintenance window. A stale snapshot lacks
    /// recent writes. Returns null if the snapshot is recent.
    /// </summary>
    public static Act? TakeAgain(EtcdPlanningContext context)
    {
        if (!context.Live.IsSnapshotOld)
        {
            return null;
        }

        // Delete the pod of the old snapshot first, or the planner would mistake it for the pod of the new snapshot.
        if (ToolPod.Snapshot(context) is { State: ToolPodState.Verified } pod)
        {
            return pod.Delete();
        }

        const string Why = "the last snapshot is stale, so a new snapshot will be taken just before the change";
        return new(new EtcdStep.WriteRecord(context.Record with { SnapshotDue = true }, Why) { Purpose = RecordPurpose.PlannedDisruption });
    }

    /// <summary>
    /// Checks whether the requested image ran correctly on a copy of the data. This test reveals problems before any member is changed.
    /// Returns null if no problem was found.
    /// </summary>
    private static Blocked? Unfit(EtcdPlanningContext context, EtcdSpec asked, SnapshotLive taken)
    {
        if (taken is { IsNotServed: true } && (taken.State == SnapshotState.Failed || taken.CannotStart))
        {
            return new(
                EtcdBlockers.VersionDoesNotStart,
                $"{asked.Image} failed to start on a copy of the cluster's data: "
                    + $"{MemberDiagnostics.FatalLine(taken.Fault) ?? taken.WaitingReason ?? "etcd exited"}. The members are not affected",
                "Correct the version, image or options.extraFlags, or revert spec.version. If the cause is elsewhere, fix it "
                    + $"and delete pod {context.Names.SnapshotPod} to retry"
            );
        }

        if (taken.Served?.Content is { By: var by } && by != asked.Version)
        {
            return new(
                EtcdBlockers.AnotherVersionAnswers,
                $"{asked.Image} contains etcd {by}, but spec.version is {asked.Version}. The members are not affected",
                "Set spec.version to the etcd version in the image, or use an image that matches spec.version"
            );
        }

        return null;
    }
}
