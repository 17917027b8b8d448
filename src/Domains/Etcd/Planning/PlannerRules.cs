using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.RuleTraits;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <param name="Id">The stable ID in kebab-case, which appears in statuses, recordings and model checks.</param>
/// <param name="Decide">A pure function that returns the decision, or null if the rule does not apply.</param>
internal sealed record PlannerRule(string Id, Func<EtcdPlanningContext, Decision<EtcdStep>?> Decide, RuleTraits Traits = None)
{
    public bool HasAny(RuleTraits traits) => (Traits & traits) != None;
}

/// <summary>The properties of a rule that determine how each <see cref="SelectionMode"/> treats the rule.</summary>
[Flags]
internal enum RuleTraits
{
    None = 0,

    /// <summary>While the rule blocks, certificates are not renewed, for example because another operator owns the cluster.</summary>
    StopsRenewal = 1,

    /// <summary>The rule maintains certificates, backups or database files. Neither drift nor a postponed step stops this work.</summary>
    Routine = 2,

    /// <summary>The rule reverts drift. No other rule depends on it, so <c>report</c> mode can continue with later rules.</summary>
    RevertsDrift = 4,

    Restarts = 8,

    /// <summary>The rule stops the whole cluster. While its step is postponed, the cluster keeps running and all rules apply.</summary>
    StopsCluster = 16,

    /// <summary>The rule rolls out a change, which is pointless while a restore is about to stop the current members.</summary>
    RollsOut = 32,

    /// <summary>The rule adds members, which does not have to wait for postponed restarts.</summary>
    Grows = 64,

    Restores = 128,
}

/// <summary>The planner's rules in priority order. The first rule that returns a decision wins.</summary>
internal static class PlannerRules
{
    public const string Successor = "successor";
    public const string Certificates = "certificates";

    public static readonly ImmutableArray<PlannerRule> All =
    [
        // Safety: verify that the operator owns the cluster and that the observed state matches the cluster record.
        new(EtcdBlockers.ClusterOfOtherOperator.Id, SafetyRules.RejectOtherOperatorCluster, StopsRenewal),
        new("foreign-objects", SafetyRules.RejectForeignObjects, StopsRenewal),
        new("record-unreadable", SafetyRules.BlockUnreadableRecord, StopsRenewal),
        new("foreign-owner", SafetyRules.RejectForeignOwner, StopsRenewal),
        new("other-operator", SafetyRules.BlockOnOtherWriter, StopsRenewal),
        new("suspended", SafetyRules.HandleSuspension),
        new("record-lost", LostRecordRules.RebuildLostRecord),
        new("leftovers-without-record", LostRecordRules.HandleLeftovers),
        new("never-made", DeletionRules.SkipTombstonedCreation),
        new("cluster-lost", LossRules.HandleLostCluster),
        new(ReconcileBlockers.NamespaceMissing.Id, BootstrapRules.BlockMissingNamespace),
        new("new-cluster", BootstrapRules.CreateNewCluster),
        new("index-ahead-of-record", SafetyRules.BlockOutdatedRecord),
        new("other-cluster-id", SafetyRules.BlockClusterIdMismatch),
        new("accepted-edited", SafetyRules.RevertRecordEdit),
        new("tombstone", DeletionRules.HandleTombstone, StopsCluster),
        new(Successor, PendingRestoreRules.RestoreOrMaintain, Restores),
        // Accept a newer manifest before any rule uses the accepted manifest, so that a new commit can always correct a bad one.
        new("accept-desired", AcceptanceRules.AcceptDesired),
        new("two-histories", HistoryRules.HandleSplitHistory),
        new("discard-history", HistoryRules.DiscardHistory),
        new("unknown-members", SafetyRules.HandleUnknownMembers),
        new("position-behind", HistoryRules.RecordLogPosition),
        // A requested snapshot does not change the cluster, so it is taken regardless of other pending work.
        new("snapshot-asked", RequestedSnapshotRules.TakeRequestedSnapshot),
        new("prepare-rescue", RescueRules.PrepareRescue),
        new("hibernate", HibernationRules.HandleHibernation, StopsCluster | RollsOut),
        new(ReconcileBlockers.ReportOnly.Id, DriftRules.ApplyReportMode),
        new("accept-before-founding", BootstrapRules.AcceptDuringBootstrap),
        // These rules create the Kubernetes objects that etcd needs in order to run. They do not change etcd, so they need neither the
        // quorum safety checks nor the etcd member list. Members cannot find each other without the peer Service, and a missing pod may be
        // the reason that quorum is lost.
        new("shared-objects", ObjectRules.ApplySharedObjects, RevertsDrift),
        new("network-policy", ObjectRules.ApplyNetworkPolicy, RevertsDrift),
        new(Certificates, CertificateRules.IssueCertificates, Routine | StopsRenewal),
        new("bootstrap", BootstrapRules.ContinueBootstrap),
        new("seal", ObjectRules.SealMember, RevertsDrift),
        new("restore-member", ObjectRules.RestoreMember, RevertsDrift),
        new("revert-drift", DriftRules.RevertDrift, RevertsDrift),
        new("update-failed", FailedRestartRules.HandleFailedRestart, Restarts),
        new("restart-stopped", FailedRestartRules.RestartStopped),
        new("authentication-enabled", SafetyRules.BlockIfLockedOut),
        new(EtcdBlockers.ImportNotRequested.Id, ImportRules.CheckRunningImport),
        new(EtcdBlockers.ImportUnreachable.Id, ForeignMemberRules.BlockIfUnreachable),
        new("membership-unknown", LostQuorumRules.HandleUnknownMembership),
        new("foreign-member-departed", ForeignMemberRules.RecordDepartures),
        new("departure-unconfirmed", DepartureRules.CheckDepartures),
        new("older-history", HistoryRules.BlockOlderHistory),
        // Repairs take precedence over changes from the manifest.
        new("learner-without-intent", RepairRules.AdoptLearner),
        new("alarm-of-nobody", AlarmRules.DisarmOrphanedAlarm),
        new("replace-wiped", RepairRules.ReplaceWiped),
        new("replace-lost", RepairRules.ReplaceLost),
        new("corrupt-member", AlarmRules.ReplaceCorruptMember),
        // Finish the changes that are already in progress.
        new("cancel-downgrade", DowngradeRules.CancelDowngrade, RevertsDrift),
        new(EtcdBlockers.VotersDisconnected.Id, ConnectionRules.ReconnectVoters),
        // A member can take days to join or leave. Revoking a permission must not wait that long.
        new("users-meanwhile", AuthenticationRules.SyncDuringMemberChange, RevertsDrift),
        new("space-again", AlarmRules.DisarmNoSpaceAlarm, Routine),
        new("room-meanwhile", MaintenanceRules.FreeSpaceDuringMemberChange, Routine),
        new("addition-in-flight", AdditionRules.ContinueAddition),
        new("removal-in-flight", RemovalRules.ContinueRemoval),
        new("departed-member", DepartureRules.CleanUpDepartedMember),
        new("size-reached", ScalingRules.RecordReachedSize, Routine),
        new("client-labels", ObjectRules.UpdateClientLabels, RevertsDrift),
        new("rescue", RescueRules.ReplaceEndangered),
        // Roll out the desired state one member at a time. Changes to the version and other pod settings precede scaling.
        new("downgrade-over", DowngradeRules.CompleteDowngrade),
        new("authentication-no-longer-asked", AuthenticationRules.DisableIfUnconfigured),
        new("authentication", AuthenticationRules.SyncAuthentication, RevertsDrift),
        new("volume-too-small", VolumeRules.ExpandVolume),
        new("template-of-other-volumes", VolumeRules.UpdateClaimTemplate),
        new("version-out-of-reach", VersionChangeRules.RecheckAcceptedVersion),
        new("snapshot-over", SnapshotRules.CleanUpSnapshot, Routine),
        new("update-in-flight", RollingRestartRules.ContinueRestart, Restarts),
        new("another-version-answers", RollingRestartRules.CheckRunningVersions),
        new("roll", RollingRestartRules.RollOutChanges, Restarts | RollsOut),
        new("make-room", MaintenanceRules.ReclaimSpace, Routine),
        new("grow", ScalingRules.ScaleUp, Grows),
        new("shrink", ScalingRules.ScaleDown, RollsOut),
        new("foreign-members-leave", ForeignMemberRules.RemoveNextMember),
        new("voters-answer", RepairRules.AwaitHealthyVoters),
        new(EtcdBlockers.AuthorityUnusable.Id, AuthorityRules.ReportUnusableAuthority),
        new("release-volume", RetentionRules.DeleteRetainedVolumes, Routine),
        new("maintain", MaintenanceRules.AdvanceScheduledMaintenance, Routine),
        new("certificate-of-nobody", CertificateRules.DeleteOrphanedCertificate, Routine),
        new("certificate-not-shown", CertificateRules.AwaitCertificateReload),
        new("retire-authority", AuthorityRules.RetireAuthority, Routine),
        new("reached", DriftRules.RecordConvergence, RollsOut),
        new("no-space", AlarmRules.BlockIfQuotaFull),
        new("version-unsaid", VersionChangeRules.BlockUnreportedVersion),
        new("change-refused", VersionChangeRules.FindRefusal),
        new(ReconcileBlockers.WorseThanReviewed.Id, ReviewRules.BlockIfRiskier),
        new(EtcdBlockers.VolumeNotEnlarged.Id, VolumeRules.AwaitExpansion),
        new("client-service-refused", ObjectRules.ReportRefusedService),
        new("authority-spoilt", AuthorityRules.ReportBrokenAuthority),
        new(EtcdBlockers.PasswordUnusable.Id, PasswordRules.ReportUnusable),
        new("hibernation-awaited", HibernationRules.AwaitHibernation, RollsOut),
    ];

    public static IEnumerable<PlannerRule> ListAfter(string id) => All.SkipWhile(rule => rule.Id != id).Skip(1);
}
