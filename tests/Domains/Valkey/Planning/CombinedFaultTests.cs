using GitOpsOperator.Reconcile.Decisions.Steps;
using GitOpsOperator.Reconcile.Members.Volumes;
using GitOpsOperator.Reconcile.Preflight.Restarts;
using static GitOpsOperator.Domains.Valkey.Planning.ValkeyForecast;
using static GitOpsOperator.Domains.Valkey.Tests.ValkeyTestStates;

namespace GitOpsOperator.Domains.Valkey.Tests.Planning;

/// <summary>Checks that one problem neither waives the checks for another one nor hides its remedy.</summary>
public sealed class CombinedFaultTests
{
    private static readonly ValkeyLive Healthy = Converge(Desire());

    [Fact]
    public void Unready_member_that_still_responds_passes_every_check_before_its_restart()
    {
        var upgrade = Desire("size: 1", "version: 9.2.0");
        var live = RunUntil<RestartMember>(upgrade, Converge(Desire("size: 1")))
            .WithMember(0, member => member with { IsOverdue = true, Pod = member.Pod! with { IsReady = false } });

        Assert.IsType<Decision<ValkeyStep>.Act>(upgrade.Decide(live));
        Assert.True(ValkeyReplacements.Find(upgrade, live, new RestartMember(0))?.IsLastServing);
        Assert.Empty(Simulate(upgrade with { IsFromRecord = true }, live).Actions);
        Assert.Empty(Simulate(Desire("size: 1", "storage: {ephemeral: true}"), live).Actions);
    }

    [Fact]
    public void Primary_that_starts_from_its_volume_with_a_later_release_cannot_be_reverted()
    {
        var upgrade = Desire("version: 9.2.0");
        var primary = ObjectId.ForMember(0);
        var stopped = Healthy.WithMember(0, member => new(0) { Claim = member.Claim }) with
        {
            Objects = Healthy.Objects.Remove(primary),
            Record = Healthy.Record! with { Spec = upgrade.Spec },
        };

        Assert.Null(new ApplyObject(primary).Describe(stopped).Undo);
        Assert.NotNull(new ApplyObject(ObjectId.ForMember(1)).Describe(stopped).Undo);
    }

    [Fact]
    public void Restart_of_the_primary_is_an_outage_at_any_size() =>
        Assert.Equal(RiskClass.Outage, new RestartMember(0).Describe(Healthy).Risk);

    [Fact]
    public void Rejected_expansion_hides_no_approval()
    {
        var larger = Desire("storage: {size: 3Gi}");
        var live = Crash(RunUntil<GrowClaim>(larger, Healthy), 1) with { FailedStep = nameof(GrowClaim) };

        Assert.True(larger.Decide(live) is Decision<ValkeyStep>.Act(Common(GrowClaim)));
        Assert.NotNull(larger.Decide(Crash(live, 0).WithServer(2, server => server with { IsLinked = false })).Blocker?.Approval);
    }

    [Fact]
    public void Rejected_expansion_causes_no_approval_for_a_failed_template()
    {
        var larger = Desire("storage: {size: 3Gi}", "version: 9.1.1");
        var live = RunUntil<RestartMember>(larger, RunUntil<GrowClaim>(larger, Healthy) with { FailedStep = nameof(GrowClaim) });

        live = Crash(ValkeyModel.PredictAfterWait(new RestartMember(1).ListWrites(live).Aggregate(live, ValkeyModel.PredictAfterWrite)), 1);

        Assert.Null(larger.Decide(live).Blocker?.Approval);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(4)]
    public void Shrink_passes_a_failed_member_and_a_replica_that_skipped_commands(int primary)
    {
        var live = Converge(Desire("size: 5"));
        live =
            primary == 0
                ? live
                : Converge(Desire("size: 5"), new SwitchOver(primary).ListWrites(live).Aggregate(live, ValkeyModel.PredictAfterWrite));

        Assert.Null(Simulate(Desire(), Crash(live, 3).WithServer(1, server => server with { HasSkippedCommands = true })).Stop);
    }

    [Fact]
    public void Silent_replica_is_not_assumed_to_fit_a_lower_memory_limit()
    {
        var smaller = Desire("resources: {limits: {memory: 600Mi}}");

        Assert.Empty(Simulate(smaller, RunUntil<RestartMember>(smaller, Healthy).WithServer(1, _ => null)).Actions);
    }

    [Fact]
    public void Replica_that_skipped_commands_does_not_block_the_copy_of_another_one()
    {
        var desired = Desire("size: 4");
        var live = Converge(desired)
            .WithServer(1, server => server with { IsLinked = false, IsCopying = true })
            .WithMember(2, member => member with { IsOverdue = true, Server = member.Server! with { HasSkippedCommands = true } });

        Assert.IsType<Decision<ValkeyStep>.Progress>(desired.Decide(live));
    }

    [Fact]
    public void Replicas_that_wait_for_a_copy_do_not_prove_that_the_primary_has_failed()
    {
        var time = new ManualClock();
        var timers = new ValkeyTimers(time, TimeSpan.Zero, gracePeriod: TimeSpan.FromMinutes(1));
        var live = LosePrimary(Healthy).WithServer(1, Unlink).WithServer(2, Unlink);

        Assert.IsType<Decision<ValkeyStep>.Progress>(Desire().Decide(timers.AddTimedFacts(live)));
        time.Elapsed = Healthy.Record!.Spec.FailoverDelay;
        Assert.True(Desire().Decide(timers.AddTimedFacts(live)) is Decision<ValkeyStep>.Act(FailOver));

        static ServerState Unlink(ServerState server) => server with { IsLinked = false };
    }

    [Fact]
    public void Approval_outlasts_the_copy_that_the_failover_interrupts()
    {
        const string Replica = "run_id:a\r\nrole:slave\r\nslave_repl_offset:120\r\ndb0:keys=5\r\nmaster_sync_in_progress:";
        ValkeyLive Observe(int copies) =>
            Crash(Crash(Healthy, 0), 1).WithServer(2, _ => new ServerInfo(Replica + copies).ToState(Healthy.Names, 2, import: null));

        Assert.Equal(Desire().Decide(Observe(copies: 1)).Blocker!.Approval!, Desire().Decide(Observe(copies: 0)).Blocker!.Approval);
        Assert.NotNull(Desire().Decide(LosePrimary(Healthy).WithServer(1, server => server with { IsCopying = true })).Blocker?.Approval);
    }

    [Fact]
    public void Dry_run_without_a_response_does_not_accept_a_manifest()
    {
        var live = Healthy with { PodCheck = PodCheck.CreatePending("timeout") };

        Assert.IsType<Decision<ValkeyStep>.Progress>(Desire("version: 9.1.1", "storage: {size: 3Gi}").Decide(live));
        Assert.IsType<Decision<ValkeyStep>.Progress>(Desire().Decide(new(live.Cluster) { PodCheck = live.PodCheck }));
    }

    [Fact]
    public void Revert_of_a_refused_pod_restarts_no_working_member()
    {
        var larger = Desire("resources: {limits: {memory: 8Gi}}");
        var steps = Simulate(larger, Healthy).Trace;
        var restartIndex = steps.ToList().FindIndex(traced => traced.Step is RestartMember);
        var (before, restart) = ((ValkeyLive)steps[restartIndex].Before, (RestartMember)steps[restartIndex].Step);
        var live = restart
            .ListWrites(before)
            .Aggregate(before, ValkeyModel.PredictAfterWrite)
            .WithMember(restart.Index, member => new(member.Index) { Claim = member.Claim, IsPodRefused = true });

        var revert = Simulate(Desire(), live);

        Assert.Null(revert.Stop);
        Assert.DoesNotContain(revert.Trace, traced =>
            ValkeyReplacements.Find(Desire(), (ValkeyLive)traced.Before, (ValkeyStep)traced.Step) is { IsRepair: false }
        );
    }

    [Fact]
    public void Maxmemory_just_above_the_data_needs_an_approval() =>
        Assert.NotNull(Simulate(Desire("config: {maxmemory: 310Mi}"), Healthy).Stop?.Approval);

    [Fact]
    public void Maxmemory_rises_only_if_it_fits_every_pod()
    {
        const string Limit = "resources: {limits: {memory: 600Mi}}";
        var (smaller, relieved) = (Desire(Limit), Desire(Limit, "config: {maxmemory: 440Mi}"));

        var waiting = RunUntil<RestartMember>(relieved, RunUntil<RestartMember>(smaller, Healthy));
        var reverted = RunUntil<RestartMember>(Desire(), RunUntil<SwitchOver>(smaller, Healthy));

        Assert.Equal(relieved.Spec.Settings, waiting.Primary.Server!.Settings);
        Assert.Equal(smaller.Spec.Settings, reverted.Primary.Server!.Settings);
        Assert.Equal(Desire().Spec.Settings, Converge(Desire(), reverted).Primary.Server!.Settings);
    }

    [Fact]
    public void New_primary_accepts_no_more_data_than_the_pod_that_restarts_last_can_hold()
    {
        var larger = Desire("resources: {limits: {memory: 4Gi}}");

        var live = RunUntil<RestartMember>(larger, RunUntil<SwitchOver>(larger, Healthy));

        Assert.All(live.Members, member => Assert.Equal(Desire().Spec.Settings, member.Server!.Settings));
        Assert.IsType<Decision<ValkeyStep>.Progress>(
            larger.Decide(new RestartMember(0).ListWrites(live).Aggregate(live, ValkeyModel.PredictAfterWrite))
        );
        Assert.All(Converge(larger, live).Members, member => Assert.Equal(larger.Spec.Settings, member.Server!.Settings));
    }

    [Fact]
    public void Missing_pod_is_not_assumed_to_fit_a_higher_maxmemory()
    {
        var smaller = Desire("resources: {limits: {memory: 600Mi}}");
        var live = RunUntil<RestartMember>(smaller, Healthy);
        live = new RestartMember(1).ListWrites(live).Aggregate(live, ValkeyModel.PredictAfterWrite);

        Assert.Equal(smaller.Spec.Settings, Assert.IsType<WriteRecord>(Simulate(Desire(), live).Actions[0]).Record.Settings);
    }

    [Fact]
    public void Failed_node_and_a_pending_upgrade_do_not_hold_back_maxmemory()
    {
        var relieved = Desire("version: 9.1.1", "config: {maxmemory: 700Mi}");
        var live = Healthy.WithMember(2, member =>
            member with
            {
                Server = null,
                Pod = member.Pod! with { IsTerminating = true, IsStranded = true },
            }
        );

        Assert.Equal(relieved.Spec.Settings, Simulate(relieved, live).End.Primary.Server!.Settings);
    }

    [Fact]
    public void Upgrade_is_shown_as_permanent_while_the_pod_is_being_replaced()
    {
        var live = Converge(Desire("size: 1")).WithMember(0, member => new(0) { Claim = member.Claim });

        Assert.Contains(Simulate(Desire("size: 1", "version: 9.2.0"), live).Steps, step => !step.Reversible);
    }

    [Fact]
    public void Starting_replica_is_restarted_only_in_a_window() =>
        Assert.True(
            new RestartMember(1).Describe(Crash(Healthy, 1).WithMember(1, member => member with { IsOverdue = false })).IsDisruptive
        );

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Primary_that_waits_for_a_node_gets_the_accepted_change(int size)
    {
        var (healthy, upgrade) = (Converge(Desire($"size: {size}")), Desire($"size: {size}", "version: 9.2.0"));
        static ValkeyLive Drain(ValkeyLive live) =>
            Crash(live.WithServer(1, _ => null), 0)
                .WithMember(0, member => member with { Pod = member.Pod! with { HasNeverStarted = true } });
        var pending = Drain(RunUntil<RestartMember>(upgrade, healthy));

        Assert.Contains(Simulate(upgrade, pending).Steps, step => step is { Kind: nameof(RestartMember), Reversible: false });
        Assert.Contains(new RestartMember(0), Simulate(upgrade, Drain(healthy)).Actions);
    }

    [Theory]
    [InlineData("importFrom: {endpoint: 'old.shop.svc:6379'}")]
    [InlineData("size: 3")]
    public void Import_does_not_overwrite_a_member_that_was_promoted_manually(string field)
    {
        var source = Healthy.Primary.Server!;
        var start = new ValkeyLive(Healthy.Cluster) { Source = (source, null) };
        var live = Simulate(Desire("importFrom: {endpoint: 'old.shop.svc:6379'}"), start).End.WithServer(0, _ => source with { Keys = 9 });

        var forecast = Simulate(Desire(field), live);

        Assert.NotNull(forecast.Stop);
        Assert.DoesNotContain(forecast.Actions, step => step is StartImport or Promote);
    }

    [Fact]
    public void Manual_relief_of_a_full_primary_stops_a_higher_limit_until_it_is_committed()
    {
        var larger = Desire("resources: {limits: {memory: 4Gi}}");
        var live = RunUntil<RestartMember>(larger, Healthy)
            .WithServer(0, server => server with { Settings = Desire("config: {maxmemory: 750Mi}").Spec.Settings, UsedMemory = 700 << 20 });

        var stopped = Simulate(larger, live);

        Assert.Empty(stopped.Actions);
        Assert.Contains("raise only config.maxmemory", stopped.Stop!.Reason, StringComparison.Ordinal);
        Assert.Null(Simulate(larger, Simulate(Desire("config: {maxmemory: 750Mi}"), live).End).Stop);
    }

    [Fact]
    public void Blocked_repair_of_a_replica_does_not_delay_settings()
    {
        var relieved = Desire("version: 9.1.1", "config: {maxmemory: 700Mi}");

        var forecast = Simulate(relieved, Crash(Healthy, 1) with { PasswordError = "missing Secret" });

        Assert.Equal((ValkeyBlockers.Password, relieved.Spec.Settings), (forecast.Stop?.Kind, forecast.End.Primary.Server!.Settings));
    }

    [Fact]
    public void Unrelated_setting_does_not_relieve_a_full_primary() =>
        Assert.NotNull(Simulate(Desire("config: {timeout: 60}"), Healthy.WithServer(0, server => server with { IsFull = true })).Stop);

    [Fact]
    public void Primary_gets_a_lower_maxmemory_before_any_replica_gets_the_lower_limit()
    {
        var smaller = Desire("resources: {limits: {memory: 600Mi}}");

        Assert.Equal(smaller.Spec.Settings, RunUntil<RestartMember>(smaller, Healthy).Primary.Server!.Settings);
    }

    [Fact]
    public void Rewrite_is_repeated_if_the_restart_is_delayed()
    {
        var (time, smaller) = (new ManualClock(), Desire("size: 1", "resources: {limits: {memory: 600Mi}}"));
        var live = RunUntil<RewriteFiles>(
            smaller,
            Converge(Desire("size: 1")).WithServer(0, server => server with { MemoryToLoad = 590 << 20 })
        );
        var history = new StepHistory(Spec: null).WithStepResult(live, new RewriteFiles(0), failure: null, time);

        time.Elapsed = TimeSpan.FromMinutes(5);

        Assert.True(smaller.Decide(history.ApplyTo(live, time)) is Decision<ValkeyStep>.Act(RewriteFiles));
    }

    [Fact]
    public void Eviction_does_not_hide_the_outage_of_a_restart()
    {
        var live = Converge(Desire("size: 1"));
        live = live with { Record = live.Record! with { Spec = Desire("size: 1", "config: {maxmemory: 100Mi}").Spec } };

        Assert.Matches("no room.*In addition, reads and writes fail", new RestartMember(0).Describe(live).ClientImpact.Text);
    }

    [Fact]
    public void Foreign_PVC_of_a_removed_member_is_kept_and_blocks_only_its_reuse()
    {
        var live = Healthy.WithMember(2, member => member with { Claim = member.Claim! with { IsForeign = true } });

        var forecast = Simulate(Desire("size: 2", "version: 9.1.1"), live);

        Assert.Null(forecast.Stop);
        Assert.Equal(ReconcileBlockers.ForeignObjects, Simulate(Desire("version: 9.1.1"), forecast.End).Stop?.Kind);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Missed_query_postpones_restarts_without_resetting_the_timers(int silent)
    {
        var time = new ManualClock();
        var timers = new ValkeyTimers(time, settlePeriod: TimeSpan.FromMinutes(20), gracePeriod: TimeSpan.FromHours(1));
        var unlinked = Healthy.WithServer(1, server => server with { IsLinked = false });
        timers.AddTimedFacts(unlinked);
        time.Elapsed = TimeSpan.FromMinutes(29);
        Assert.False(timers.AddTimedFacts(unlinked.WithServer(silent, _ => null)).IsSettled);
        time.Elapsed = TimeSpan.FromMinutes(30);
        Assert.False(timers.AddTimedFacts(unlinked.WithServer(silent, _ => null)).Slots[silent].IsOverdue);

        var live = timers.AddTimedFacts(unlinked);

        Assert.Equal((true, true), (live.IsSettled, live.Slots[1].IsOverdue));
    }

    [Fact]
    public void Deleted_StatefulSet_of_the_primary_gets_only_a_limit_that_was_checked()
    {
        var smaller = Desire("size: 1", "resources: {limits: {memory: 600Mi}}");
        var live = RunUntil<RestartMember>(smaller, Converge(Desire("size: 1"))).WithMember(0, member => new(0) { Claim = member.Claim });

        live = live with { Objects = live.Objects.Remove(ObjectId.ForMember(0)) };

        Assert.Null(Simulate(smaller, live).Stop);
        Assert.NotNull(AcceptanceRules.Decide(new(Desire("size: 1", "resources: {limits: {memory: 400Mi}}"), live))?.Blocker?.Approval);
    }

    [Theory]
    [InlineData("abc", false)]
    [InlineData("aab", true)]
    [InlineData("abb", true)]
    [InlineData("abbc", false)]
    public void Node_whose_failure_would_stop_writes_is_reported(string nodes, bool isReported)
    {
        var desired = Desire($"size: {nodes.Length}");
        var live = nodes
            .Index()
            .Aggregate(Converge(desired), (next, node) =>
                next.WithMember(node.Index, member => member with { Pod = member.Pod! with { Node = $"{node.Item}" } })
            );

        var report = ValkeyReport.Create(desired, live, desired.Decide(live), note: null);

        Assert.Equal(isReported, report.Conditions.Any(condition => condition is { Type: "Spread", Status: false }));
    }
}
