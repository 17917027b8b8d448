using GitOpsOperator.Domains.Valkey.Backups;
using GitOpsOperator.Domains.Valkey.Rendering;
using GitOpsOperator.Reconcile.Backups.Catalog;
using GitOpsOperator.Reconcile.Backups.Scheduling;
using GitOpsOperator.Reconcile.Backups.Steps;
using GitOpsOperator.Reconcile.Members.Hibernation;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs.Findings;
using k8s.Models;
using static GitOpsOperator.Domains.Valkey.Tests.ValkeyTestStates;

namespace GitOpsOperator.Domains.Valkey.Tests.Planning;

public sealed class HibernationTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly ValkeyDesired Awake = Desire();
    private static readonly ValkeyDesired Asleep = Desire("hibernate: true");
    private static readonly ValkeyLive Healthy = Converge(Awake) with { Backup = new(Now) };
    private static readonly ValkeyLive Stopped = RunLoop(Asleep, Healthy)[^1].Live;

    [Fact]
    public void Plan_takes_a_backup_and_then_stops_the_primary_before_its_replicas()
    {
        var live = new SwitchOver(1).ListWrites(Healthy).Aggregate(Healthy, ValkeyModel.PredictAfterWrite);
        var forecast = ValkeyForecast.Simulate(Asleep, Converge(Awake, live));

        Assert.Null(forecast.Stop);
        Assert.Equal(
            [
                new RequestBackup(Now),
                new StartHibernation(
                    live.Cluster,
                    RunUntil<StartHibernation>(Asleep, Converge(Awake, live)).Record! with
                    {
                        Hibernates = true,
                        SafetyBackupDueAt = null,
                    }
                ),
                new StopMember(1),
                new StopMember(0),
                new StopMember(2),
                new ApplyObject(new(ObjectType.DisruptionBudget)),
            ],
            forecast.Actions.Where(step => step is not WriteRecord)
        );
        Assert.All(forecast.End.Members, member => Assert.True(member is { Pod: null, Claim: not null }));
    }

    [Fact]
    public void Replicas_keep_running_until_the_primary_has_exited()
    {
        var live = StopPrimary();

        Assert.IsType<Decision<ValkeyStep>.Progress>(Asleep.Decide(live));
        Assert.Equal(new StopMember(1), FindStep(Asleep, live.WithMember(0, member => new(0) { Claim = member.Claim })));
    }

    [Fact]
    public void Stopped_primary_is_not_replaced_even_if_the_next_step_is_refused()
    {
        var live = LosePrimary(StopPrimary()).WithMember(0, member => member with { Pod = null });

        Assert.Null(ValkeyPlanner.Create(Asleep).DecideInstead!(live, step => step is not StopMember));
        Assert.DoesNotContain("Failover", ValkeyReport.Create(Asleep, live, Asleep.Decide(live), note: null).Conditions[0].Message);
    }

    [Fact]
    public void Hibernation_that_is_withdrawn_at_any_point_resumes_without_a_failover_or_a_blocker()
    {
        foreach (var (interrupted, _) in RunLoop(Asleep, Healthy))
        {
            var passes = RunLoop(Awake, interrupted);

            Assert.DoesNotContain(passes, pass => pass.Decision is Decision<ValkeyStep>.Act(FailOver or DetachReplicas));
            Assert.DoesNotContain(passes, pass => pass.Decision.Blocker is not null);
            Assert.True(passes[^1].Live.Record is { Primary: 0, IsResuming: false, Hibernates: false, SafetyBackupDueAt: null });
            Assert.All(passes[^1].Live.Members, member => Assert.True(passes[^1].Live.IsHealthy(member)));
        }
    }

    [Fact]
    public void Primary_that_fails_before_it_is_stopped_is_replaced_first()
    {
        var live = LosePrimary(RunUntil<StopMember>(Asleep, Healthy));
        var interruption = Assert.IsType<WriteRecord>(FindStep(Asleep, live));

        Assert.False(interruption.Record.Hibernates);
        Assert.Equal(new FailOver(2), FindStep(Asleep, RunUntil<FailOver>(Asleep, live)));
    }

    [Fact]
    public void Member_whose_PVC_is_being_deleted_is_never_stopped()
    {
        static ValkeyLive DeleteClaim(ValkeyLive live) =>
            live.WithMember(2, member => member with { Claim = member.Claim! with { Terminating = true } });

        Assert.DoesNotContain(RunLoop(Asleep, DeleteClaim(Healthy)), pass => pass.Live.Record!.Hibernates);
        Assert.False(Assert.IsType<WriteRecord>(FindStep(Asleep, DeleteClaim(StopPrimary()))).Record.Hibernates);
    }

    [Fact]
    public void Unhealthy_cluster_keeps_running() =>
        Assert.DoesNotContain(RunLoop(Asleep, Crash(Healthy, 2)), pass => pass.Live.Record!.Hibernates);

    [Fact]
    public void Safety_backup_starts_without_a_schedule_and_its_failure_keeps_the_members_running()
    {
        var live = RunUntil<RequestBackup>(Asleep, Healthy);
        live = live with { Record = live.Record! with { SafetyBackupDueAt = Now } };
        var start = Assert.IsType<StartBackup>(BackupRules.Decide(Asleep, live, Asleep.Decide(live)));
        Assert.Equal(BackupKind.Safety, start.Attempt.Kind);

        var failed = live with { Record = live.Record with { Backups = new(Now, "digest", Now) { Error = "no space left" } } };
        Assert.Equal(ReconcileBlockers.SnapshotFailed, Asleep.Decide(failed).Blocker?.Kind);
        Assert.Null(BackupRules.Decide(Asleep, failed, Asleep.Decide(failed)));
        Assert.IsType<StartBackup>(
            BackupRules.Decide(Asleep, failed with { Backup = new(Now + BackupSchedule.RetryDelay) }, Asleep.Decide(failed))
        );
    }

    [Fact]
    public void Backup_that_has_become_stale_before_a_window_is_taken_again()
    {
        var live = RunUntil<StartHibernation>(Asleep, Healthy) with { Backup = new(Now.AddDays(1)) };

        Assert.Equal(new RequestBackup(Now.AddDays(1)), FindStep(Asleep, live));
    }

    [Fact]
    public void Only_a_repeated_backup_waits_for_the_window()
    {
        var (first, stale) = (RunUntil<RequestBackup>(Asleep, Healthy), RunUntil<StartHibernation>(Asleep, Healthy));

        Assert.False(new RequestBackup(Now).Describe(first).IsDisruptive);
        Assert.True(new RequestBackup(Now.AddDays(1)).Describe(stale).IsDisruptive);
    }

    [Fact]
    public void Plan_shows_the_outage_although_an_earlier_backup_has_failed()
    {
        var record = Healthy.Record! with { Backups = new(Now, "digest", Now) { Error = "no space left" } };

        var forecast = ValkeyForecast.Simulate(Asleep, Healthy with { Record = record, Backup = null });

        Assert.Null(forecast.Stop);
        Assert.Contains(forecast.Actions, step => step is Common(StartHibernation));
    }

    [Fact]
    public void Reviewed_resume_is_not_held_while_the_pods_start()
    {
        var reviewed = PlanReview.Summarize(ValkeyForecast.ComputePlan(Awake, Stopped), "pull request 7");
        var desired = Awake with { ManifestRevision = Awake.ManifestRevision with { ReviewedPlan = reviewed } };
        var lastSet = ObjectId.ForMember(2);
        var starting = RunLoop(desired, Stopped).First(pass => pass.Live.Objects.ContainsKey(lastSet)).Live;
        var pendingPod = Healthy.Primary.Pod! with { IsRunning = false, IsReady = false, HasNeverStarted = true };

        var passes = RunLoop(desired, starting.WithMember(0, member => member with { Pod = pendingPod }));

        Assert.DoesNotContain(passes, pass => pass.Decision.Blocker is not null || pass.Live.Record!.Held is not null);
        Assert.Equal(desired.Spec, RunLoop(desired, starting)[^1].Live.Record!.Spec);
    }

    [Fact]
    public void Deleted_passwords_are_not_replaced() =>
        Assert.Equal(
            ValkeyBlockers.StateLost,
            Asleep.Decide(Stopped with { Objects = Stopped.Objects.Remove(new(ObjectType.Secret)) }).Blocker?.Kind
        );

    [Fact]
    public void Disruption_budget_requires_no_pod()
    {
        var budget = new ValkeyRendering(Asleep, Stopped.Record!).Render(new(ObjectType.DisruptionBudget), routedIndex: 0, existing: null);

        Assert.Equal("0", Assert.IsType<V1PodDisruptionBudget>(budget).Spec.MinAvailable.Value);
    }

    [Fact]
    public void Operator_without_the_manifest_neither_stops_nor_starts_the_members()
    {
        var fromRecord = Asleep with { IsFromRecord = true };

        Assert.Equal(ReconcileBlockers.ManifestUnread, fromRecord.Decide(RunUntil<StartHibernation>(Asleep, Healthy)).Blocker?.Kind);
        Assert.IsType<Decision<ValkeyStep>.Converged>(fromRecord.Decide(Stopped));
    }

    [Fact]
    public void Status_reports_hibernation_instead_of_an_outage()
    {
        var report = ValkeyReport.Create(Asleep, Stopped, Asleep.Decide(Stopped), note: null);

        Assert.Equal("hibernating, volumes retained", report.Summary);
        Assert.Equal("Hibernating", report.Conditions[0].Reason);
        Assert.Null(report.Outage);
        Assert.Empty(report.Members);
        Assert.Empty(Stopped.ListDownMembers());
    }

    [Fact]
    public void Lost_PVC_is_reported() =>
        Assert.Equal(ReconcileBlockers.VolumesMissing, Asleep.Decide(Stopped.WithMember(1, _ => new(1))).Blocker?.Kind);

    [Fact]
    public void Change_is_deferred_and_then_reaches_one_member_at_a_time()
    {
        var deferred = ValkeyForecast.ComputePlan(Desire("hibernate: true", "version: 9.1.1"), Stopped);
        Assert.Equal((PlanVerdict.Suspended, ReconcileBlockers.Hibernating), (deferred.Verdict, deferred.Stop?.Kind));

        var resumed = ValkeyForecast.Simulate(Desire("version: 9.1.1"), Stopped);
        Assert.Null(resumed.Stop);
        Assert.Equal(3, resumed.Actions.OfType<RestartMember>().Count());
    }

    [Fact]
    public void Refused_manifest_does_not_start_the_members() =>
        Assert.Equal(ReconcileBlockers.StorageChange, Desire("storage: {size: 1Gi}").Decide(Stopped).Blocker?.Kind);

    [Fact]
    public void Hibernating_cluster_can_be_deleted()
    {
        var deletion = Asleep with { Manifest = Asleep.Manifest with { Tombstone = Stopped.Record!.Uid, DeleteVolumes = true } };

        Assert.All(RunLoop(deletion, Stopped)[^1].Live.Slots, member => Assert.Null(member.Claim));
    }

    [Theory]
    [InlineData("storage: {ephemeral: true}", "all data would be lost")]
    [InlineData("storage: {ephemeral: true, persistence: false}", "all data would be lost")]
    [InlineData("importFrom: {endpoint: 'redis:6379'}", "Finish the import first")]
    public void Cluster_without_its_own_stored_data_cannot_hibernate(string field, string message) =>
        Assert.Contains(Read("hibernate: true", field).Findings, finding =>
            finding.Severity == FindingSeverity.Error && finding.Message.Contains(message, StringComparison.Ordinal)
        );

    private static ValkeyStep FindStep(ValkeyDesired desired, ValkeyLive live) =>
        Assert.IsType<Decision<ValkeyStep>.Act>(desired.Decide(live)).Step;

    /// <summary>Returns the state in which the primary's StatefulSet is deleted, and its pod still exists.</summary>
    private static ValkeyLive StopPrimary()
    {
        var live = RunUntil<StopMember>(Asleep, Healthy);
        return new StopMember(0).ListWrites(live).Aggregate(live, ValkeyModel.PredictAfterWrite);
    }
}
