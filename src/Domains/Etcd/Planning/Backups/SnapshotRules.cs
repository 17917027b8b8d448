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
    public static Decision<EtcdStep>? SnapshotOver(EtcdPlanningContext context) =>
        context switch
        {
            { Record.SnapshotDue: false, Live.Snapshot: { Terminating: false, Uid: var uid } snapshot }
                when !RequestedSnapshotRules.IsRequested(context) || snapshot.File != context.Live.AskedSnapshot => new Act(
                new EtcdStep.EndSnapshot(uid)
            ),
            { Record.SnapshotDue: true, Intent: null } when !context.Voters.Any(context.IsOutdated) || GoesBack(context) => Write(
                context,
                context.Record with
                {
                    SnapshotDue = false,
                },
                "the pending snapshot is no longer needed"
            ),
            _ => null,
        };

    private static bool GoesBack(EtcdPlanningContext context) =>
        context.Voters.Select(MemberHealth.VersionOf).OfType<EtcdVersion>().ToArray() is { Length: > 0 } running
        && running.Min() == context.Accepted.Spec.Version;

    public static Decision<EtcdStep>? SnapshotFirst(EtcdPlanningContext context)
    {
        if (
            !context.Record.SnapshotDue
            || (
                context.Voters.FirstOrDefault(m => context.IsOutdated(m) && m.Index != context.Leader?.Index)
                ?? context.Voters.FirstOrDefault(context.IsOutdated)
            )
                is not { } member
            || MemberHealth.VersionOf(member) is not { } of
            || member.Pod?.Image is not { } image
        )
        {
            return null;
        }

        var accepted = context.Accepted.Source;
        var version = accepted.Spec.Version;
        var file = $"{PlanText.ShortCommit(accepted.Commit)}-before-{accepted.Spec.Version}.db";
        return
            version >= of
            && context.Live.Snapshot is { Terminating: false } taken
            && taken.File == file
            && Unfit(context, accepted.Spec, taken) is { } unfit
            ? unfit
            : KeptSnapshots.Keep(
                context,
                file,
                $"the snapshot required before switching to etcd {accepted.Spec.Version}",
                "or revert spec.version",
                KeptSnapshots.Take(context, file, member.Index, of, image) with
                {
                    ServedBy = version >= of ? accepted.Spec.Image : null,
                },
                kept => KeptSnapshots.WithKept(context, kept, of) with { SnapshotDue = false }
            );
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
        if (context.Live.Snapshot is { State: SnapshotState.Verified, Terminating: false, Uid: var uid })
        {
            return new(new EtcdStep.EndSnapshot(uid));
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
