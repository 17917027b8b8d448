using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// What to do next to one etcd cluster. A pure function: no clock, no network, no memory but the record in <see cref="EtcdLive"/>.
/// It may be asked at any moment, whatever has or has not happened before.
/// </summary>
public static class EtcdPlanner
{
    /// <summary>The rules in order; the first that answers wins, and none answering means that live is as desired.</summary>
    private static readonly RuleTable<EtcdPlanningContext, EtcdStep> Rules = new(
        // Safety: is this ours, and do we know what we are looking at?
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
        // Before any rule that acts for the accepted document, waits for it or is blocked by it: the next commit corrects it.
        new("accept-desired", AcceptanceRules.AcceptDesired),
        new("two-histories", HistoryRules.TwoHistories),
        new("discard-history", HistoryRules.DiscardHistory),
        new("unknown-members", SafetyRules.UnknownMembers),
        new("position-behind", HistoryRules.PositionBehind),
        // A person asks for it, whatever else there is to do, and it changes nothing.
        new("snapshot-asked", AskedSnapshotRules.SnapshotAsked),
        new("hibernate", HibernationRules.Hibernate),
        new(ReconcileBlockers.ReportOnly.Id, ReportOnly),
        new("accept-before-founding", BootstrapRules.AcceptBeforeFounding),
        // What has to stand before etcd can answer. These change no etcd, so they need no gate and no member list:
        // without the peer Service members cannot find each other, and a missing pod may be the missing quorum.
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
        // Repair: what is broken comes before what is desired.
        new("learner-without-intent", RepairRules.LearnerWithoutIntent),
        new("alarm-of-nobody", AlarmRules.AlarmOfNobody),
        new("replace-wiped", RepairRules.ReplaceWiped),
        new("replace-lost", RepairRules.ReplaceLost),
        new("corrupt-member", AlarmRules.CorruptMember),
        // Finish what began.
        new("cancel-downgrade", DowngradeRules.Cancel),
        new(EtcdBlockers.VotersDisconnected.Id, ConnectionRules.VotersDisconnected),
        // A newcomer or a leaving member may be waited for for days, and whoever has lost a right has it until then.
        new("users-meanwhile", AuthenticationRules.Meanwhile),
        new("space-again", AlarmRules.SpaceAgain),
        new("room-meanwhile", MaintenanceRules.RoomMeanwhile),
        new("addition-in-flight", AdditionRules.AdditionInFlight),
        new("removal-in-flight", RemovalRules.RemovalInFlight),
        new("departed-member", DepartureRules.DepartedMember),
        new("size-reached", ScalingRules.SizeReached),
        new("client-labels", ObjectRules.ClientLabels),
        // The desired state now, one member at a time: the version and the rest of the pods before the size.
        new("downgrade-over", DowngradeRules.Over),
        new("authentication-no-longer-asked", AuthenticationRules.NoLongerAsked),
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
        new("certificate-of-nobody", CertificateRules.CertificateOfNobody),
        new("certificate-not-shown", CertificateRules.CertificateNotShown),
        new("retire-authority", AuthorityRules.RetireAuthority),
        new("reached", DriftRules.Reached),
        new("no-space", AlarmRules.NoSpace),
        new("version-unsaid", VersionChangeRules.VersionUnsaid),
        new("change-refused", VersionChangeRules.ChangeRefused),
        new(ReconcileBlockers.WorseThanReviewed.Id, ReviewRules.WorseThanReviewed),
        new(EtcdBlockers.VolumeNotEnlarged.Id, VolumeRules.Grown),
        new("client-service-refused", ObjectRules.ClientServiceRefused),
        new("authority-spoilt", AuthorityRules.AuthoritySpoilt),
        new("hibernation-awaited", HibernationRules.HibernationAwaited)
    );

    private const string SuspendedRule = "suspended";
    private const string SuccessorRule = "successor";
    private const string CertificatesRule = "certificates";

    /// <summary>
    /// Rules that may block a cluster of ours for months. Its certificates are renewed all the same, or its members and clients would turn
    /// each other away in the end.
    /// </summary>
    private static readonly ImmutableHashSet<string> BeforeCertificates =
    [
        .. Rules.Ids.SkipWhile(id => id != SuspendedRule).TakeWhile(id => id != CertificatesRule),
    ];

    /// <summary>Ids of the rules in the order in which they are asked.</summary>
    public static ImmutableArray<string> RuleIds => Rules.Ids;

    public static Decision<EtcdStep> Next(EtcdDesired desired, EtcdLive live) => Decide(desired, live, EtcdHashes.Rendered).Decision;

    /// <summary>The decision with the id of the rule that made it; <c>converged</c> where none had anything to say.</summary>
    public static (Decision<EtcdStep> Decision, string Rule) Decide(EtcdDesired desired, EtcdLive live, EtcdHashes hashes) =>
        Decide(desired, live, hashes, QuorumGateChecks.Check);

    /// <summary>Decides with the caller's quorum gate. The proofs open the gate, to check that their properties notice.</summary>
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

    /// <summary>Decides what is done while the disruptive step that is next waits for its time. Null if that is nothing.</summary>
    /// <param name="mayRun">Whether a step may run now.</param>
    public static (Decision<EtcdStep> Decision, string Rule)? DecideMeanwhile(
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

    /// <summary>Desired and live as the rules see them.</summary>
    internal static EtcdPlanningContext Context(EtcdDesired desired, EtcdLive live) =>
        Context(desired, live, EtcdHashes.Rendered, QuorumGateChecks.Check);

    private static EtcdPlanningContext Context(EtcdDesired desired, EtcdLive live, EtcdHashes hashes, QuorumGate gate) =>
        new(desired, live, hashes, gate, CompareWithReviewed);

    /// <summary>The plan for the change as if it had not been reviewed, against what was.</summary>
    private static string? CompareWithReviewed(EtcdPlanningContext context)
    {
        if (ReviewRules.Reviewed(context) is not { } reviewed)
        {
            return null;
        }

        return PlanReview.WorseThan(
            reviewed,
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
    /// Once what git says has been reached, mode <c>report</c> lets the rules below do only what the operator owes the cluster whatever
    /// anybody has changed. A change of git has been accepted by then, and is carried out until it is reached.
    /// </summary>
    private static Decision<EtcdStep>? ReportOnly(EtcdPlanningContext context) =>
        DriftRules.IsReportOnly(context)
            ? DriftRules.DecideInReportMode(context, Rules.DecisionsAfter(ReconcileBlockers.ReportOnly.Id, context))
            : null;
}
