using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Decisions.Steps;
using GitOpsOperator.Reconcile.Members.Drifts;
using GitOpsOperator.Reconcile.Members.Volumes;
using GitOpsOperator.Reconcile.Status;
using GitOpsOperator.Reconcile.Status.History;
using static GitOpsOperator.Domains.Valkey.Planning.ValkeyForecast;
using static GitOpsOperator.Domains.Valkey.Tests.ValkeyTestStates;

namespace GitOpsOperator.Domains.Valkey.Tests.Drifts;

/// <summary>Covers manual edits that affect the memory of a member or the route to it.</summary>
public sealed class ManualEditTests
{
    private const string Settings = "ConfigMap/valkey-carts-config";

    private static readonly ValkeyLive Healthy = Converge(Desire());

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Restart_begins_by_restoring_the_ConfigMap_in_report_mode(int size)
    {
        var desired = Desire("mode: report", $"size: {size}");
        var live = Converge(desired) with { Drifts = [CreateDrift(Settings)] };

        Assert.Empty(Simulate(desired, live).Actions);
        Assert.Equal<ValkeyStep>(new RevertDrift(Settings), Simulate(desired, RequestRestart(live)).Actions[0]);
    }

    [Fact]
    public void Restart_begins_by_correcting_the_settings_in_report_mode()
    {
        var (desired, lowered) = (Desire("mode: report"), Desire("config: {maxmemory: 3Mi}").Spec.Settings);
        var live = RequestRestart(Converge(desired))
            .WithServer(1, server => server with { Settings = lowered })
            .WithServer(2, server => server with { Settings = lowered });

        Assert.Equal([new ApplySettings(1), new ApplySettings(2), new SwitchOver(1)], Simulate(desired, live).Actions.Take(3));
    }

    [Theory]
    [InlineData(Settings)]
    [InlineData("StatefulSet/valkey-carts-0")]
    public void Edit_that_holds_the_data_is_reverted_only_with_an_approval(string target)
    {
        const string Other = "PodDisruptionBudget/valkey-carts";
        var raised = Desire("config: {maxmemory: 900Mi}").Spec.Settings;
        var live = Healthy.WithServer(0, server => server with { Settings = raised, UsedMemory = 700 << 20 });

        var waiting = Simulate(Desire(), live with { Drifts = [CreateDrift(target), CreateDrift(Other)] });

        Assert.Equal([new(Other)], waiting.Actions.Select(StepKind.Unwrap).OfType<RevertDrift>());
        Assert.Equal<ValkeyStep>(new RevertDrift(target), Simulate(Desire().Approve(waiting.Stop!.Approval!), waiting.End).Actions[0]);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void Manual_eviction_policy_stays_in_the_ConfigMap_without_an_approval(bool isNewRendering, bool responds)
    {
        var cache = Desire("size: 1", "config: {maxmemory-policy: allkeys-lru}");
        var live = Converge(cache).WithServer(0, server => server with { Settings = Desire().Spec.Settings, UsedMemory = 600 << 20 });
        live = Simulate(cache, live).End with { Drifts = [CreateDrift(Settings) with { IsOlderRendering = isNewRendering }] };

        var forecast = Simulate(cache, responds ? live : live.WithServer(0, _ => null));

        Assert.Empty(forecast.Actions);
        Assert.Equal(responds ? ReconcileBlockers.NeedsApproval : ReconcileBlockers.Waiting, forecast.Stop?.Kind);
    }

    [Theory]
    [InlineData(500, false)]
    [InlineData(1000, true)]
    [InlineData(3000, true)]
    public void Resized_pod_rewrites_files_that_the_manifest_could_not_load(long peakMebibytes, bool rewrites)
    {
        var live = RequestRestart(Converge(Desire("size: 1"), Resize(Converge(Desire("size: 1")))))
            .WithServer(0, server => server with { MemoryToLoad = peakMebibytes << 20 });

        Assert.Equal(rewrites, Simulate(Desire("size: 1"), live).Actions[0] is RewriteFiles);
        Assert.IsType<Decision<ValkeyStep>.Progress>(
            Desire("size: 1").Decide(live.WithServer(0, server => server with { IsRewriting = true }))
        );
    }

    [Theory]
    [InlineData("700Mi", 700)]
    [InlineData("2Gi", 2048)]
    public void Commit_of_a_resize_holds_the_manual_maxmemory_until_the_template_has_the_limit(string running, long heldMebibytes)
    {
        var larger = Desire("size: 1", "resources: {limits: {memory: 4Gi}}");
        var settings = Desire("resources: {limits: {memory: 4Gi}}", $"config: {{maxmemory: {running}}}").Spec.Settings;
        var live = Resize(Converge(Desire("size: 1"))).WithServer(0, server => server with { Settings = settings });

        Assert.Equal(heldMebibytes << 20, RunUntil<RestartMember>(larger, live).Record!.Settings.GetMaxMemory());
    }

    [Fact]
    public void Manual_maxmemory_never_drops_if_the_commit_raises_it_further()
    {
        var desired = Desire("resources: {limits: {memory: 2Gi}}", "config: {maxmemory: 900mb}");
        var manual = Desire("config: {maxmemory: 700mb}").Spec.Settings;
        var live = Healthy.WithServer(0, server => server with { Settings = manual });
        live = live with { Drifts = new ValkeyStateDrift(desired, live, live.Record!, new()).Detect() };

        var records = Simulate(desired, live).Actions.OfType<WriteRecord>();

        Assert.Null(RolloutRules.DecideSettingsUpdate(new(desired, live)));
        Assert.Equal([700L << 20, 900L << 20], records.Select(write => write.Record.Settings.GetMaxMemory()).Distinct());
    }

    [Fact]
    public void Manual_maxmemory_above_the_memory_limit_is_not_held()
    {
        var desired = Desire("resources: {limits: {memory: 4Gi}}", "config: {maxmemory: 3gb}");
        var manual = Desire("resources: {limits: {memory: 4Gi}}", "config: {maxmemory: 2gb}").Spec.Settings;
        var live = Healthy.WithServer(0, server => server with { Settings = manual });

        Assert.Equal($"{Desire().Spec.Settings.GetMaxMemory()}", DataChecks.FindHeldMaxMemory(new(desired, live), desired.Spec));
    }

    [Fact]
    public void Status_shows_a_manually_promoted_member_as_the_serving_primary()
    {
        var live = Crash(Healthy, 0)
            .WithServer(1, server => server with { Follows = null })
            .WithServer(2, server => server with { Follows = 1 }) with
        {
            Routed = 1,
        };

        var report = ValkeyReport.Create(Desire(), live, Desire().Decide(live), note: null);

        Assert.Equal("2/3 healthy, primary valkey-carts-1 was promoted manually and is serving", report.Summary);
        Assert.Equal(["replica", "primary", "replica"], report.Members.Select(member => member.Role));
        Assert.Equal(ReconcileBlockers.NeedsApproval, report.Blocker?.Kind);
        Assert.Equal(
            "valkey-carts-0",
            ReportTimes.CarryOver(report, null, new HashSet<string>(), DateTimeOffset.UnixEpoch).LastIncident?.Member
        );
    }

    [Fact]
    public void Quick_failover_replaces_an_older_incident()
    {
        var now = DateTimeOffset.UnixEpoch.AddDays(1);
        ClusterReport Report(ValkeyLive live, ClusterReport? previous) =>
            ReportTimes.CarryOver(
                ValkeyReport.Create(Desire(), live, Desire().Decide(live), note: null),
                previous,
                new HashSet<string>(),
                now
            );
        var older = Report(Healthy, previous: null) with
        {
            LastIncident = new("valkey-carts-1", now.AddHours(-2), "down", now.AddHours(-1), "healthy again"),
        };

        var failover = Report(RunUntil<FailOver>(Desire(), LosePrimary(Healthy)), older);

        Assert.Equal(new("valkey-carts-0", now, "not running. Failover to valkey-carts-2"), failover.LastIncident);
        Assert.Equal(failover.LastIncident! with { Ended = now, Outcome = "healthy again" }, Report(Healthy, failover).LastIncident);
    }

    [Fact]
    public void Resized_primary_that_is_down_gets_less_memory_only_with_an_approval()
    {
        var live = Crash(Resize(Converge(Desire("size: 1"))), 0);

        Assert.NotNull(Simulate(Desire("size: 1", "resources: {limits: {memory: 2Gi}}"), live).Stop?.Approval);
        Assert.Null(Simulate(Desire("size: 1", "resources: {limits: {memory: 4Gi}}"), live).Stop);
    }

    [Fact]
    public void Volume_of_a_down_primary_grows_although_a_webhook_raised_its_limit()
    {
        var live = Crash(Converge(Desire("size: 1"), Resize(Converge(Desire("size: 1")))), 0);

        Assert.Contains(Simulate(Desire("size: 1", "storage: {size: 3Gi}"), live).Actions, step => step is Common(GrowClaim));
    }

    [Fact]
    public void Retired_fields_of_a_stored_record_are_discarded()
    {
        const string Retired = """{"IsRepair": true, "PrimaryMemory": {"Container": 9, "MaxMemory": 5, "PolicyRank": 0},""";

        Assert.Equal(Healthy.Record, ValkeyRecord.Parse(Retired + Healthy.Record!.Serialize()[1..]));
    }

    [Fact]
    public void Raised_limit_is_reverted_only_when_the_files_fit()
    {
        const string Template = "StatefulSet/valkey-carts-0";
        var live = Converge(Desire("size: 1"), Resize(Converge(Desire("size: 1"))))
            .WithServer(0, server => server with { MemoryToLoad = 3L << 30 });

        Assert.Equal(
            [new RewriteFiles(0), new RevertDrift(Template)],
            Simulate(Desire("size: 1"), live with { Drifts = [CreateDrift(Template)] }).Actions
        );
    }

    [Fact]
    public void Settings_do_not_wait_for_the_rewrite_that_a_revert_needs()
    {
        var live = Converge(Desire("size: 1"), Resize(Converge(Desire("size: 1"))))
            .WithServer(0, server => server with { MemoryToLoad = 3L << 30 });

        var steps = Simulate(
            Desire("size: 1", "config: {timeout: 60}"),
            live with
            {
                Drifts = [CreateDrift("StatefulSet/valkey-carts-0")],
            }
        ).Actions;

        Assert.Equal([new ApplySettings(0), new RewriteFiles(0)], steps.Where(step => step is ApplySettings or RewriteFiles));
    }

    [Fact]
    public void Pod_that_was_resized_down_gets_a_higher_maxmemory_only_after_its_restart()
    {
        var larger = Desire("size: 1", "config: {maxmemory: 700Mi}");
        var live = Converge(Desire("size: 1"))
            .WithMember(0, member => member with { Pod = member.Pod! with { MemoryLimit = $"{650 << 20}" } });

        var waiting = Simulate(larger, live);

        Assert.Empty(waiting.Actions.OfType<ApplySettings>());
        Assert.Equal(ValkeyBlockers.MemoryLimit, waiting.Stop?.Kind);
        Assert.Equal(larger.Spec.Settings, Converge(larger, RequestRestart(waiting.End)).Primary.Server!.Settings);
    }

    [Fact]
    public void Pod_that_was_resized_down_stops_only_a_higher_maxmemory()
    {
        var live = Healthy.WithMember(1, member => member with { Pod = member.Pod! with { MemoryLimit = $"{400 << 20}" } });

        Assert.Null(Simulate(Desire("config: {timeout: 60}"), live).Stop);
        Assert.Equal(ValkeyBlockers.MemoryLimit, Simulate(Desire("config: {maxmemory: 700Mi}"), live).Stop?.Kind);
        Assert.Equal(ValkeyBlockers.MemberDown, Desire().Decide(Crash(live, 1)).Blocker?.Kind);
    }

    [Theory]
    [InlineData("noeviction", 5, true)]
    [InlineData("volatile-lru", 0, true)]
    [InlineData("volatile-lru", 5, false)]
    [InlineData("allkeys-lru", 0, false)]
    public void Server_above_maxmemory_is_full_if_it_can_evict_no_key(string policy, int expiring, bool isFull)
    {
        var info = new ServerInfo(
            $"run_id:a\r\nrole:master\r\nmaxmemory:9\r\nmaxmemory_policy:{policy}\r\ncurrent_eviction_exceeded_time:1500\r\n"
                + $"db0:keys=9,expires={expiring},avg_ttl=0"
        );

        Assert.Equal(isFull, info.ToState(Healthy.Names, memberIndex: 0, import: null).IsFull);
    }

    [Fact]
    public void Blocked_repair_does_not_hide_the_approval_of_a_failover()
    {
        var manual = Desire("failover: {mode: Manual}");
        var live = RequestRestart(Crash(LosePrimary(Converge(manual)), 0)) with { PasswordError = "no Secret" };

        var stop = Simulate(manual, live).Stop!;

        Assert.NotNull(stop.Approval);
        Assert.Contains("no Secret", stop.Remediation, StringComparison.Ordinal);
    }

    [Fact]
    public void Blocked_revert_does_not_hide_the_approval_of_a_failover()
    {
        var manual = Desire("failover: {mode: Manual}");
        var live = LosePrimary(Converge(manual));
        live = live.WithMember(0, member => member with { IsOverdue = true }) with { Drifts = [CreateDrift(Settings)] };

        Assert.Contains("promoting", Simulate(manual, live).Stop!.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("spec.selector[example.com/team]", null, null)]
    [InlineData("spec.ports[port=6379].targetPort", "6379", null)]
    [InlineData("spec.ports[port=9121]", null, true)]
    public void Readiness_is_unknown_if_the_route_was_edited(string path, string? declared, bool? isReady)
    {
        var live = Healthy with { Drifts = [CreateDrift("Service/valkey-carts") with { Path = path, Git = declared }] };

        Assert.Equal(isReady, ValkeyReport.Create(Desire(), live, Desire().Decide(live), note: null).Conditions[0].Status);
    }

    private static DriftFact CreateDrift(string target) =>
        new(target, "field", DriftClass.Drift, "1", "2", null, Reverts: true, "reverted");

    private static ValkeyLive Resize(ValkeyLive live) =>
        live.WithMember(0, member => member with { Pod = member.Pod! with { MemoryLimit = $"{4L << 30}" } });

    private static ValkeyLive RequestRestart(ValkeyLive live) =>
        live.WithMember(0, member => member with { Pod = member.Pod! with { IsRestartDue = true } });

    [Fact]
    public void Adopted_maxmemory_is_not_lowered_while_the_commit_waits_or_rolls_out()
    {
        var desired = Desire("resources: {limits: {memory: 2Gi}}", "config: {maxmemory: 900mb}");
        var live = Converge(Desire()).WithServer(0, server => server with { Settings = desired.Spec.Settings });
        live = live with { Drifts = new ValkeyStateDrift(desired, live, live.Record!, new()).Detect() };

        var forecast = Simulate(desired, live);

        Assert.DoesNotContain(live.Drifts, fact => fact.IsDrift);
        Assert.Null(RolloutRules.DecideSettingsUpdate(new(desired, live)));
        Assert.Null(forecast.Stop);
        Assert.All(forecast.Actions.OfType<WriteRecord>(), write => Assert.Equal(desired.Spec.Settings, write.Record.Settings));
    }
}
