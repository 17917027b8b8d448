using GitOpsOperator.Domains.Etcd.Planning.Backups;
using GitOpsOperator.Domains.Etcd.Planning.Membership;
using GitOpsOperator.Domains.Etcd.Planning.Ownership;
using GitOpsOperator.Domains.Etcd.Planning.Rollout;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Plans.Text;
using static GitOpsOperator.Domains.Etcd.Planning.CommonDecisions;
using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning.Lifecycle;

/// <summary>
/// Hibernates a cluster that is temporarily unused. The members are stopped, and their volumes, addresses and Secrets are kept. On wake-up,
/// all members start together with their existing data, so no bootstrap is needed.
/// </summary>
internal static class HibernationRules
{
    public static Blocker DeferredChangeBlocker =>
        new(EtcdBlockers.Hibernating, "changes are not applied while the cluster hibernates", "Set spec.hibernate to false");

    public static Decision<EtcdStep>? DecideHibernation(EtcdPlanningContext context)
    {
        if (!context.Record.Hibernates)
        {
            return context.Desired.Spec.Hibernate && CanHibernate(context) ? DecideHibernationStart(context) : null;
        }

        if (!context.Desired.Spec.Hibernate)
        {
            return DecideWakeUp(context);
        }

        const string Reason = "hibernation is interrupted, because stopping a member whose PVC is not intact would destroy its data";
        return context.Live.Members.Any(VolumeHealth.WouldLoseDataWithPod)
            ? DecideRecordWrite(context, context.Record with { Hibernates = false }, Reason)
            : DecideMemberShutdown(context);
    }

    private static Decision<EtcdStep> DecideMemberShutdown(EtcdPlanningContext context)
    {
        var members = context.Live.Members.OrderByDescending(member => member.Index);
        var deletion = ToolPod.ForSnapshot(context).DecideDeletion()
            ?? ObjectRules.DecideObjectDeletion(context, members, shouldDeleteClaims: false);
        if (deletion is not null)
        {
            return deletion;
        }

        if (VersionChangeRules.DecideManifestRefusal(context) is { } refusal)
        {
            return refusal;
        }

        return CountIntactVolumes(context) < context.Size ? CreateMissingVolumesBlocker(context) : new Converged();
    }

    public static int CountIntactVolumes(EtcdPlanningContext context) =>
        context.Live.Members.Count(member => VolumeHealth.FindProblem(member.Claim) is null);

    private static Blocked CreateMissingVolumesBlocker(EtcdPlanningContext context) =>
        new(
            EtcdBlockers.VolumesMissing,
            $"only {CountIntactVolumes(context)} of the {context.Size} PVCs of the hibernating cluster are intact",
            "Restore the PVCs with their labels, or set spec.hibernate to false. If a majority of the PVCs is intact, the operator then "
                + "replaces the other members. Otherwise, the status lists the recovery options"
        );

    public static Progress? DecideHibernationWait(EtcdPlanningContext context) =>
        context.Desired.Spec.Hibernate && !context.Record.Hibernates
            ? new(WaitKind.Stability, "the members to elect a leader and report their versions before hibernation")
            : null;

    /// <summary>
    /// Returns whether hibernation can start. The operator must have accepted the manifest that requests hibernation. The cluster must also
    /// be healthy and have no change in progress, because hibernation would hide any problem until wake-up.
    /// </summary>
    private static bool CanHibernate(EtcdPlanningContext context) =>
        context.Accepted.Spec.Hibernate
        && context.Record is { ClusterId: not null, Intent: null, Import: null, DowngradedFrom: null }
        && context.Live.Membership is not null
        && context.Leader is not null
        && context.Voters.Length == context.Size
        && context.UnhealthyVoters.Length == 0
        && context.Learners.IsEmpty
        && !RescueRules.IsInProgress(context)
        && !context.Voters.Any(context.IsOutdated);

    /// <summary>Ends hibernation, unless a field of the manifest is rejected. A rejected manifest is ignored completely.</summary>
    private static Decision<EtcdStep> DecideWakeUp(EtcdPlanningContext context)
    {
        if (VersionChangeRules.DecideManifestRefusal(context) is { } refusal)
        {
            return refusal;
        }

        // Clear any downgrade that an older operator release left in the cluster record. All members ran the accepted etcd release when
        // they were stopped.
        var record = context.Record with
        {
            Hibernates = false,
            IsPartlyApplied = context.Desired.Mode == DriftMode.Report,
            DowngradedFrom = null,

            // Clear spec.hibernate too, or a restarted operator would hibernate the cluster again while the manifest in Git is unusable.
            Accepted = context.Record.Accepted?.WithPartialSpec(context.Accepted.Spec with { Hibernate = false }),
        };
        return DecideRecordWrite(context, record, "hibernation has ended, and the members will restart from their existing volumes");
    }

    /// <summary>
    /// Takes a snapshot and then starts hibernation. The snapshot is needed because the loss of a volume is not detected while the members
    /// are stopped.
    /// </summary>
    private static Decision<EtcdStep>? DecideHibernationStart(EtcdPlanningContext context)
    {
        var purpose = $"{PlanText.ShortenCommit(context.Desired.Source.Commit)}-before-hibernation";
        var hasSnapshot =
            context.Record is { SnapshotDue: false, Snapshot: { } snapshot }
            && snapshot.Purpose == purpose
            && snapshot.IsStoredOn(context.Live.SnapshotClaim);
        if (hasSnapshot)
        {
            const string Reason = "the members will be stopped for hibernation, and their volumes will be kept";
            var record = context.Record with { Hibernates = true };
            return AddedSettingRules.DecideStopBlocker(context, context.Live.Members)
                ?? SnapshotRules.DecideStaleSnapshotRetake(context)
                ?? DecideRecordWrite(context, record, Reason, RecordPurpose.Hibernation);
        }

        var member = context.Voters.OrderBy(voter => voter.Index == context.Leader?.Index).First();
        if (KeptSnapshots.CreateSnapshotStep(context, $"{purpose}.db", member) is not { } step)
        {
            return null;
        }

        return KeptSnapshots.DecideSnapshotProgress(
            context,
            step,
            description: "the pre-hibernation snapshot",
            alternativeFix: "or revert spec.hibernate",
            SnapshotRules.ClearSnapshotDue
        );
    }
}
