using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Decides the next step for an etcd cluster. The planner is a pure function that uses no clock or network. Its only state is the cluster
/// record in <see cref="EtcdLive"/>. The planner can be called at any time, regardless of which earlier steps completed.
/// </summary>
public static class EtcdPlanner
{
    /// <summary>
    /// The rules in priority order. The first rule that returns a decision wins. If no rule does, the cluster has converged.
    /// </summary>
    private static readonly RuleTable<EtcdPlanningContext, EtcdStep> Rules = new(
        // Safety: verify that the operator owns the cluster and that the observed state matches the cluster record.
        new(EtcdBlockers.ClusterOfOtherOperator.Id, SafetyRules.ClusterOfOtherOperator),
        new("foreign-objects", SafetyRules.ForeignObjects),
        new("record-unreadable", SafetyRules.RecordUnreadable),
        new("foreign-owner", SafetyRules.ForeignOwner),
        new("other-operator", SafetyRules.OtherOperator),
        new(SuspendedRule, SafetyRules.Suspended),
        new("record-lost", LostRecordRules.RecordLost),
        new("leftovers-without-record", LostRecordRules.LeftoversWithoutRecord),
        new("never-made", DeletionRules.NeverMade),
        new("cluster-lost", LossRules.ClusterLost),
        new(ReconcileBlockers.NamespaceMissing.Id, BootstrapRules.NamespaceMissing),
        new("new-cluster", BootstrapRules.NewCluster),
        new("index-ahead-of-record", SafetyRules.IndexAheadOfRecord),
        new("other-cluster-id", SafetyRules.OtherClusterId),
        new("accepted-edited", SafetyRules.AcceptedEdited),
        new("tombstone", DeletionRules.Tombstone),
        new(SuccessorRule, Successor),
        // Accept a newer manifest before any rule uses the accepted manifest, so that a new commit can always correct a bad one.
        new("accept-desired", AcceptanceRules.AcceptDesired),
        new("two-histories", HistoryRules.TwoHistories),
        new("discard-history", HistoryRules.DiscardHistory),
        new("unknown-members", SafetyRules.UnknownMembers),
        new("position-behind", HistoryRules.PositionBehind),
        // A requested snapshot does not change the cluster, so it is taken regardless of other pending work.
        new("snapshot-asked", RequestedSnapshotRules.TakeRequestedSnapshot),
        new("hibernate", HibernationRules.Hibernate),
        new(ReconcileBlockers.ReportOnly.Id, ReportOnly),
        new("accept-before-founding", BootstrapRules.AcceptBeforeFounding),
        // These rules create the Kubernetes objects that etcd needs in order to run. They do not change etcd, so they need neither the
        // quorum safety checks nor the etcd member list. Members cannot find each other without the peer Service, and a missing pod may be
        // the reason that quorum is lost.
        new("shared-objects", ObjectRules.SharedObjects),
        new("network-policy", ObjectRules.NetworkPolicy),
        new(CertificatesRule, CertificateRules.Certificates),
        new("bootstrap", BootstrapRules.Bootstrap),
        new("seal", ObjectRules.Seal),
        new("restore-member", ObjectRules.RestoreMember),
        new("revert-drift", DriftRules.Revert),
        new("update-failed", FailedRestartRules.UpdateFailed),
        new("restart-stopped", FailedRestartRules.RestartStopped),
        new("authentication-enabled", SafetyRules.AuthenticationEnabled),
        new(EtcdBlockers.ImportNotAsked.Id, ImportRules.GoesOn),
        new(EtcdBlockers.ImportUnreachable.Id, ForeignMemberRules.Unreachable),
        new("membership-unknown", SafetyRules.MembershipUnknown),
        new("foreign-member-departed", ForeignMemberRules.Departed),
        new("departure-unconfirmed", DepartureRules.DepartureUnconfirmed),
        new("older-history", HistoryRules.OlderHistory),
        // Repairs take precedence over changes from the manifest.
        new("learner-without-intent", RepairRules.LearnerWithoutIntent),
        new("alarm-of-nobody", AlarmRules.DisarmOrphanedAlarm),
        new("replace-wiped", RepairRules.ReplaceWiped),
        new("replace-lost", RepairRules.ReplaceLost),
        new("corrupt-member", AlarmRules.CorruptMember),
        // Finish the changes that are already in progress.
        new("cancel-downgrade", DowngradeRules.Cancel),
        new(EtcdBlockers.VotersDisconnected.Id, ConnectionRules.VotersDisconnected),
        // A member can take days to join or leave. Revoking a permission must not wait that long.
        new("users-meanwhile", AuthenticationRules.SyncDuringMemberChange),
        new("space-again", AlarmRules.SpaceAgain),
        new("room-meanwhile", MaintenanceRules.FreeSpaceDuringMemberChange),
        new("addition-in-flight", AdditionRules.AdditionInFlight),
        new("removal-in-flight", RemovalRules.RemovalInFlight),
        new("departed-member", DepartureRules.DepartedMember),
        new("size-reached", ScalingRules.SizeReached),
        new("client-labels", ObjectRules.ClientLabels),
        // Roll out the desired state one member at a time. Changes to the version and other pod settings precede scaling.
        new("downgrade-over", DowngradeRules.Over),
        new("authentication-no-longer-asked", AuthenticationRules.DisableIfUnconfigured),
        new("authentication", AuthenticationRules.Authentication),
        new("volume-too-small", VolumeRules.Grow),
        new("template-of-other-volumes", VolumeRules.OtherTemplate),
        new("version-out-of-reach", VersionChangeRules.VersionOutOfReach),
        new("snapshot-over", SnapshotRules.SnapshotOver),
        new("update-in-flight", RollingRestartRules.UpdateInFlight),
        new("another-version-answers", RollingRestartRules.AnotherVersion),
        new("roll", RollingRestartRules.Roll),
        new("make-room", MaintenanceRules.MakeRoom),
        new("grow", ScalingRules.Grow),
        new("shrink", ScalingRules.Shrink),
        new("foreign-members-leave", ForeignMemberRules.Leave),
        new("voters-answer", RepairRules.VotersAnswer),
        new(EtcdBlockers.AuthorityUnusable.Id, AuthorityRules.AuthorityUnusable),
        new("release-volume", RetentionRules.ReleaseVolume),
        new("maintain", MaintenanceRules.Maintain),
        new("certificate-of-nobody", CertificateRules.DeleteOrphanedCertificate),
        new("certificate-not-shown", CertificateRules.CertificateNotShown),
        new("retire-authority", AuthorityRules.RetireAuthority),
        new("reached", DriftRules.Reached),
        new("no-space", AlarmRules.NoSpace),
        new("version-unsaid", VersionChangeRules.VersionUnsaid),
        new("change-refused", VersionChangeRules.ChangeRefused),
        new(ReconcileBlockers.WorseThanReviewed.Id, ReviewRules.WorseThanReviewed),
        new(EtcdBlockers.VolumeNotEnlarged.Id, VolumeRules.Grown),
        new("client-service-refused", ObjectRules.ClientServiceRefused),
        new("authority-spoilt", AuthorityRules.ReportBrokenAuthority),
        new("hibernation-awaited", HibernationRules.HibernationAwaited)
    );

    private const string SuspendedRule = "suspended";
    private const string SuccessorRule = "successor";
    private const string CertificatesRule = "certificates";

    /// <summary>
    /// The rules that run before the certificate rule. Any of them can block a cluster for months. The operator still renews certificates
    /// during that time, because members and clients reject expired certificates.
    /// </summary>
    private static readonly ImmutableHashSet<string> BeforeCertificates =
    [
        .. Rules.Ids.SkipWhile(id => id != SuspendedRule).TakeWhile(id => id != CertificatesRule),
    ];

    /// <summary>The rule IDs in evaluation order.</summary>
    public static ImmutableArray<string> RuleIds => Rules.Ids;

    public static Decision<EtcdStep> Next(EtcdDesired desired, EtcdLive live) => Decide(desired, live, EtcdHashes.Rendered).Decision;

    /// <summary>
    /// Returns the decision and the ID of the rule that made the decision. The ID is <c>converged</c> if no rule returned a decision.
    /// </summary>
    public static (Decision<EtcdStep> Decision, string Rule) Decide(EtcdDesired desired, EtcdLive live, EtcdHashes hashes) =>
        Decide(desired, live, hashes, QuorumGateChecks.Check);

    /// <summary>
    /// Decides the next step, using the quorum safety checks that the caller provides. Tests pass checks that allow every step, to prove
    /// that the model checker detects the resulting safety violations.
    /// </summary>
    internal static (Decision<EtcdStep> Decision, string Rule) Decide(
        EtcdDesired desired,
        EtcdLive live,
        EtcdHashes hashes,
        QuorumGate gate
    )
    {
        var context = Context(desired, live, hashes, gate);
        var decided = Rules.Decide(context);
        return
            decided.Decision is Decision<EtcdStep>.Blocked or Decision<EtcdStep>.Refused
            && BeforeCertificates.Contains(decided.Rule)
            && CertificateRules.Renewal(context) is { } renewal
            ? (renewal, CertificatesRule)
            : decided;
    }

    /// <summary>
    /// Decides which work can proceed while the next disruptive step is postponed. Returns null if there is no such work.
    /// </summary>
    /// <param name="mayRun">Returns whether a step may run now.</param>
    public static (Decision<EtcdStep> Decision, string Rule)? DecideWhilePostponed(
        EtcdDesired desired,
        EtcdLive live,
        EtcdHashes hashes,
        Func<EtcdStep, bool> mayRun
    )
    {
        if (live.Record is null)
        {
            return null;
        }

        var context = Context(desired, live, hashes, QuorumGateChecks.Check);
        if (CertificateRules.Renewal(context) is { } renewal)
        {
            return (renewal, CertificatesRule);
        }

        var postponed = Rules.Decide(context).Rule;
        if (postponed != SuccessorRule)
        {
            return PostponedRules.Decide(context, postponed, Rules.DecisionsAfter(postponed, context), mayRun);
        }

        var upkeep = UpkeepRules.Next(context, AfterSuccessor);
        return upkeep?.Decision is Decision<EtcdStep>.Act { Step: var step } && !mayRun(step) ? null : upkeep;
    }

    private static Decision<EtcdStep>? Successor(EtcdPlanningContext context) =>
        SuccessionRules.Succeed(context) is { } next ? UpkeepRules.Before(context, next, AfterSuccessor) ?? next : null;

    private static IEnumerable<(Decision<EtcdStep> Decision, string Rule)> AfterSuccessor(EtcdPlanningContext context) =>
        Rules.DecisionsAfter(SuccessorRule, context);

    internal static EtcdPlanningContext Context(EtcdDesired desired, EtcdLive live) =>
        Context(desired, live, EtcdHashes.Rendered, QuorumGateChecks.Check);

    private static EtcdPlanningContext Context(EtcdDesired desired, EtcdLive live, EtcdHashes hashes, QuorumGate gate) =>
        new(desired, live, hashes, gate, CompareWithReviewed);

    /// <summary>
    /// Describes how the current plan is riskier than the plan that reviewers saw. Returns null if the current plan is not riskier. The
    /// review is ignored when the current plan is computed.
    /// </summary>
    private static string? CompareWithReviewed(EtcdPlanningContext context)
    {
        if (ReviewRules.Reviewed(context) is not { } reviewed)
        {
            return null;
        }

        return PlanReview.WorseThan(
            reviewed,
            () =>
                EtcdForecast.Unfold(
                    context.Desired with
                    {
                        Reviewed = null,
                    },
                    context.Live with
                    {
                        Record = context.Record with { Held = null },
                    },
                    context.Hashes
                )
        );
    }

    /// <summary>
    /// In <c>report</c> mode, allows only routine maintenance once the manifest has been rolled out. This rule does not block new commits.
    /// An earlier rule accepts each commit, and the operator then rolls the commit out completely.
    /// </summary>
    private static Decision<EtcdStep>? ReportOnly(EtcdPlanningContext context) =>
        DriftRules.IsReportOnly(context)
            ? DriftRules.DecideInReportMode(context, Rules.DecisionsAfter(ReconcileBlockers.ReportOnly.Id, context))
            : null;
}
