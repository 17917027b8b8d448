using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Observing;
using GitOpsOperator.Domains.Valkey.Planning;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reporting;
using static GitOpsOperator.Domains.Valkey.Planning.ValkeyForecast;
using static GitOpsOperator.Domains.Valkey.Tests.Scene;

namespace GitOpsOperator.Domains.Valkey.Tests;

/// <summary>Covers pods, primaries and whole clusters that change or disappear without the operator.</summary>
public sealed class ExternalChangeTests
{
    private static readonly ValkeyLive Healthy = Converge(Desire());

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Revert_reaches_a_pod_that_Kubernetes_keeps_replacing(int size)
    {
        var (desired, time) = (Desire($"size: {size}"), new ManualClock());
        var timers = new ValkeyTimers(time, settle: TimeSpan.FromSeconds(10), grace: TimeSpan.FromMinutes(1));
        var (id, live) = (ObjectId.ForMember(size - 1), Converge(desired));
        live = live with { Objects = live.Objects.SetItem(id, "rejected") };
        for (var second = 0; second <= 60; second += 2)
        {
            time.Elapsed = TimeSpan.FromSeconds(second);
            var pod =
                second % 4 == 0 ? new PodLive($"{second}", "rejected", IsRunning: false, IsReady: false) { HasNeverStarted = true } : null;
            live = timers.Apply(live.WithMember(id.Index, member => member with { Server = null, Pod = pod }));
        }

        Assert.True(live.Slots[id.Index].IsDown);
        Assert.Null(Simulate(desired, live with { Record = live.Record! with { IsRepair = true } }).Stop);
    }

    [Fact]
    public void Server_that_has_just_started_gets_its_own_grace_period()
    {
        var time = new ManualClock();
        var timers = new ValkeyTimers(time, TimeSpan.Zero, grace: TimeSpan.FromMinutes(1));
        ValkeyLive Observe(bool isRunning) =>
            timers.Apply(
                Crash(Healthy, 0)
                    .WithMember(0, member => member with { Pod = member.Pod! with { IsRunning = isRunning, HasNeverStarted = !isRunning } })
            );
        Observe(isRunning: false);
        time.Elapsed = TimeSpan.FromMinutes(1);

        Assert.Equal((true, false), (Observe(isRunning: false).Primary.IsDown, Observe(isRunning: true).Primary.IsDown));
    }

    [Theory]
    [InlineData(0, 768)]
    [InlineData(2000, 768)]
    [InlineData(700, 700)]
    [InlineData(1, 512)]
    public void Manual_maxmemory_is_adopted_only_within_the_smallest_limit(long manual, long expected)
    {
        var larger = Desire("resources: {limits: {memory: 4Gi}}");
        ValkeyLive Edit(ValkeyLive live, long mebibytes) =>
            RunUntil<RestartMember>(
                larger,
                live.WithServer(
                    0,
                    server =>
                        server with
                        {
                            Settings = ServerSettings.Create(name => name == ServerSettings.MaxMemory ? $"{mebibytes << 20}" : null),
                        }
                )
            );

        var edited = Edit(Edit(RunUntil<RestartMember>(larger, Healthy), 750), manual);

        Assert.All(edited.Members, member => Assert.Equal(expected, member.Server!.Settings!.GetMaxMemory() >> 20));
    }

    [Fact]
    public void Manual_primary_that_keeps_crashing_gets_its_fix()
    {
        var live = Crash(Crash(Healthy.WithServer(0, _ => null), 1), 2) with { Routed = 1 };

        Assert.Contains(new RestartMember(1), Simulate(Desire("resources: {limits: {memory: 4Gi}}"), live).Actions);
    }

    [Fact]
    public void Manual_primary_keeps_its_settings_until_a_primary_is_approved()
    {
        var raised = Desire("config: {maxmemory: 900Mi}").Spec.Settings;
        var live = Healthy.WithServer(1, server => server with { Follows = null, Settings = raised }) with { Routed = 1 };

        Assert.Empty(Simulate(Desire(), live).Actions);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void One_approval_keeps_the_writes_of_a_process_that_outlives_its_pod(bool hasNewPodStarted)
    {
        var manual = Desire("failover: {mode: Manual}");
        var live = hasNewPodStarted ? Healthy.WithServer(0, server => server with { History = "new" }) : Crash(Healthy, 0);
        var waiting = Simulate(manual, live);

        var approved = Simulate(manual.Approve(waiting.Stop!.Approval!), waiting.End);

        Assert.Equal(hasNewPodStarted, waiting.End.Replicas.All(member => member.Server!.Follows == member.Index));
        Assert.Contains(new FailOver(1), approved.Actions);
        Assert.True(!hasNewPodStarted || approved.Stop is null);
    }

    [Fact]
    public void Disputed_primary_stays_fenced_and_wins_only_through_a_failover()
    {
        var live = Healthy.WithServer(0, server => server with { History = "new" });
        var waiting = Simulate(Desire(), live);
        var alternative = waiting.Stop!.Reason.Split("use the approval ")[1].Split(' ', '.')[0];

        var shrink = Simulate(Desire("size: 1"), live with { IsSettled = false });

        Assert.DoesNotContain(shrink.Actions, step => step is SetFence or RemoveReplica);
        Assert.Equal(new FailOver(0), Simulate(Desire().Approve(alternative), waiting.End).Actions[0]);
        Assert.Contains(new Write.SetRole(1, 1), new FailOver(0).ListWrites(live));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Dispute_outlasts_its_evidence_until_a_primary_is_approved(bool isManual)
    {
        var desired = Desire("size: 1");
        var seen = isManual
            ? Healthy.WithServer(1, server => server with { Follows = null, IsLinked = false, History = "manual" }) with
            {
                Routed = 1,
            }
            : Healthy.WithServer(0, server => server with { History = "new" });
        var hidden = isManual ? seen with { Routed = null } : seen.WithServer(1, Silence).WithServer(2, Silence);

        var waiting = Simulate(desired, hidden with { Record = StoreEvidence(Desire(), seen) });

        Assert.DoesNotContain(waiting.Actions, step => step is Promote or AttachReplica or SetFence or RemoveReplica);
        Assert.False(Simulate(desired.Approve(waiting.Stop!.Approval!), waiting.End).End.Record!.IsDisputed);
        Assert.False(StoreEvidence(Desire(), Healthy with { Record = Healthy.Record! with { IsDisputed = true } }).IsDisputed);

        static ServerState Silence(ServerState server) => server with { Silence = TimeSpan.FromSeconds(8) };
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Interrupted_operation_does_not_override_a_manual_primary_that_is_down(bool isPromotion)
    {
        Operation operation = isPromotion ? new Operation.Promotion("observed") { Routed = 2 } : new Operation.Switchover("observed");
        var seen = Crash(Healthy, 1) with { Routed = 1, Record = Healthy.Record! with { Operation = operation } };

        var waiting = Simulate(Desire(), seen with { Routed = 0, Record = StoreEvidence(Desire(), seen) });

        Assert.DoesNotContain(waiting.Actions, step => step is Promote or AttachReplica);
        Assert.NotNull(waiting.Stop?.Approval);
    }

    [Fact]
    public void Unready_primary_does_not_hand_over_during_a_dispute()
    {
        var live = Healthy
            .WithServer(2, server => server with { History = "orphan" })
            .WithMember(0, member => member with { IsOverdue = true, Pod = member.Pod! with { IsReady = false } });

        Assert.DoesNotContain(Simulate(Desire(), live).Actions, step => step is SwitchOver);
        Assert.NotNull(Simulate(Desire(), live).Stop?.Approval);
    }

    [Fact]
    public void Approval_to_start_empty_covers_one_outage()
    {
        var desired = Desire("size: 2");
        var live = Crash(Converge(desired), 0).WithServer(1, server => server with { IsLinked = false, Keys = 0, Offset = null });
        var approved = desired.Approve(desired.Decide(live).Blocker!.Approval!);

        Assert.NotNull(approved.Decide(live with { Record = live.Record! with { EndedWaits = 1 } }).Blocker?.Approval);
    }

    [Fact]
    public void Manual_handover_that_hangs_is_aborted() =>
        Assert.Contains(
            new AbortSwitchover(0),
            Simulate(Desire(), Healthy.WithServer(0, server => server with { IsHandingOver = true })).Actions
        );

    [Fact]
    public void Plan_expects_the_links_to_end_with_the_pod_of_the_primary()
    {
        var live = Healthy.Members.Aggregate(
            Healthy,
            (next, member) => next.WithServer(member.Index, server => server with { History = "old" })
        );
        live = live.WithMember(0, member => member with { Pod = member.Pod! with { IsTerminating = true } });

        Assert.Null(Simulate(Desire("config: {timeout: 60}"), live).Stop);
    }

    [Fact]
    public void Unused_approval_expires_when_the_primary_accepts_writes()
    {
        var (desired, healthy) = (Desire("size: 2"), Converge(Desire("size: 2")));
        var alone = healthy.WithServer(1, server => server with { IsLinked = false });
        var failed = Crash(alone, 0) with { Record = StoreEvidence(desired, Crash(alone, 0)) };
        var approved = desired.Approve(desired.Decide(failed).Blocker!.Approval!);

        var returned = StoreEvidence(desired, alone with { Record = failed.Record });
        var fenced = StoreEvidence(
            desired,
            alone.WithServer(0, server => server with { LacksReplica = true }) with
            {
                Record = failed.Record,
            }
        );

        Assert.Contains(new FailOver(1), Simulate(approved, failed with { Record = fenced }).Actions);
        Assert.NotNull(Simulate(approved, failed with { Record = returned }).Stop?.Approval);
    }

    [Fact]
    public void Repair_of_a_down_primary_shows_its_approval_or_its_refusal()
    {
        var (live, repair) = (Crash(Converge(Desire("size: 1")), 0), Desire("size: 1", "config: {maxmemory-policy: allkeys-lru}"));

        var digest = Simulate(repair, live).Stop!.Approval!;
        var failover = Simulate(Desire("storage: {size: 1Gi}"), Crash(LosePrimary(Healthy), 1)).Stop!;

        Assert.Equal(repair.Spec, Simulate(repair.Approve(digest), live).End.Record!.Spec);
        Assert.NotNull(failover.Approval);
        Assert.Contains("cannot shrink", failover.Remediation, StringComparison.Ordinal);
    }

    [Fact]
    public void Import_that_cannot_start_can_be_withdrawn()
    {
        var start = new ValkeyLive(Healthy.Cluster) { Source = (Healthy.Primary.Server! with { Version = new(10, 0) }, null) };
        var live = Simulate(Desire("importFrom: {endpoint: 'old.shop.svc:6379'}"), start).End;

        var stop = Simulate(Desire(), live.WithServer(0, server => server with { RunId = "observed" })).Stop;

        Assert.NotNull(stop?.Approval);
        Assert.Contains("newer release", stop.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Change_is_a_repair_only_until_the_primary_runs()
    {
        var upgrade = Desire("size: 1", "version: 9.2.0");
        var live = Converge(Desire("size: 1")).WithMember(0, member => new(0) { Claim = member.Claim });

        Assert.False(RunUntil<RestartMember>(upgrade, live).Record!.IsRepair);
    }

    [Fact]
    public void Restored_member_returns_without_the_backup_before_its_planned_restart()
    {
        var desired = Desire("size: 1", "restore: {claim: backups, file: a.rdb}");

        var live = RunUntil<Promote>(desired, new(desired.Cluster));
        live = RunUntil<RestartMember>(Desire("size: 1"), new Promote(0).ListWrites(live).Aggregate(live, ValkeyModel.Apply));

        Assert.Equal(live.Record!.ComputeTemplateHash(), live.Objects[ObjectId.ForMember(0)]);
    }

    [Fact]
    public void Approval_to_keep_the_primary_does_not_cover_a_later_manual_failover()
    {
        static ValkeyLive PromoteManually(string history) =>
            Healthy.WithServer(1, server => server with { Follows = null, IsLinked = false, History = history }) with
            {
                Routed = 1,
            };
        static string FindAlternative(ValkeyLive live) =>
            Desire().Decide(live).Blocker!.Reason.Split("use the approval ")[1].Split(' ', '.')[0];

        Assert.NotEqual(FindAlternative(PromoteManually("first")), FindAlternative(PromoteManually("second")));
    }

    [Fact]
    public void Lost_cluster_and_a_lone_manual_primary_are_outages_but_a_new_cluster_is_not()
    {
        var manual = Healthy.WithServer(1, server => server with { Follows = null, LacksReplica = true }) with { Routed = 1 };

        Assert.True(IsOutage(new(Healthy.Cluster) { LastUid = "earlier" }));
        Assert.True(IsOutage(manual));
        Assert.False(IsOutage(new(Healthy.Cluster)));

        static bool IsOutage(ValkeyLive live) =>
            ValkeyReport
                .Create(Desire(), live, Desire().Decide(live), note: null)
                .Conditions.Any(condition => condition.Type == Condition.Unavailable);
    }

    private static ValkeyRecord StoreEvidence(ValkeyDesired desired, ValkeyLive live)
    {
        var decision = ValkeyPlanner.Rules.Decide(new(desired, live, () => ComputePlan(desired, live))).Decision;
        return decision is Decision<ValkeyStep>.Act(WriteRecord write) ? write.Record : live.Record!;
    }
}
