using GitOpsOperator.Monitoring.Steps.Comparison;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Specs.Configuration;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>Verifies that a takeover removes no job or rule group without an approval.</summary>
public sealed class TakeoverLossTests
{
    private const string Api = "serviceMonitor/monitoring/api/0";

    private const string Manifests = """
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata: {name: main, namespace: monitoring}
        spec: {version: v3.5.3, replicas: 2, serviceMonitorSelector: {}, scrapeConfigSelector: {}, ruleSelector: {}}
        ---
        apiVersion: monitoring.coreos.com/v1
        kind: ServiceMonitor
        metadata: {name: api, namespace: monitoring}
        spec: {selector: {}, endpoints: [{port: web}]}
        ---
        apiVersion: monitoring.coreos.com/v1alpha1
        kind: ScrapeConfig
        metadata: {name: static, namespace: monitoring}
        spec: {staticConfigs: [{targets: ["db:9187"]}]}
        ---
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata: {name: api, namespace: monitoring}
        spec: {groups: [{name: alerts, rules: [{alert: Down, expr: up == 0}, {record: "job:up", expr: sum(up)}]}]}
        """;

    private static readonly PrometheusDesired Git = Of(("clusters/main.yaml", Manifests));

    [Fact]
    public async Task Plan_lists_the_lost_items_and_the_fix_before_the_other_operator_is_paused()
    {
        var live = await RunningWithAsync(Git, Job(Api), Job("serviceMonitor/shop/cart/0"), Group("shop-cart", "slo", "Slow"));

        var plan = PrometheusForecast.ComputeForecast(Git, live with { OtherOperator = OtherOperatorState.Managed });

        Assert.Equal(["job removed: \"serviceMonitor/shop/cart/0\"", "rule group removed: \"slo\" in shop-cart"], plan.Change.Skip(1));
        Assert.Equal("needs-approval", plan.Stop?.Rule);
        Assert.Contains("prometheus.objectsFromCluster", plan.Stop!.Remediation, StringComparison.Ordinal);
        Assert.Contains("allow.namespaces", plan.Stop.Remediation, StringComparison.Ordinal);
        var (end, steps) = Walk(Git, live);
        Assert.All(steps, step => Assert.IsType<ServerStep.Publish>(step));
        Assert.Equal(plan.Stop.Approval, PrometheusPlanner.DecideNext(Git, end).Blocker?.Approval);
    }

    [Theory]
    [InlineData("a, b", null)]
    [InlineData("a", "needs-approval")]
    public async Task Annotation_approves_only_the_jobs_that_it_names(string jobs, string? rule)
    {
        var annotation = $"name: main, annotations: {{{TakeoverComparison.RemoveJobsAnnotation}: '{jobs}'}},";
        var desired = Of(("clusters/main.yaml", Manifests.Replace("name: main,", annotation, StringComparison.Ordinal)));

        var plan = PrometheusForecast.ComputeForecast(desired, await RunningWithAsync(desired, Job(Api), Job("a"), Job("b")));

        Assert.Equal(rule, plan.Stop?.Rule);
        Assert.Equal(["job removed: \"a\"", "job removed: \"b\""], plan.Change.Skip(1));
    }

    [Theory]
    [InlineData("monitoring-api", "RemovedInGit")]
    [InlineData("monitoring-release-api", "Down")]
    [InlineData("monitoring-release-api", "job:up")]
    public async Task Takeover_that_keeps_everything_needs_no_approval(string source, string rule)
    {
        var live = await RunningWithAsync(Git, Job(Api), Job("scrapeconfig/monitoring/static"), Group(source, "alerts", rule));

        var plan = PrometheusForecast.ComputeForecast(Git, live);

        Assert.Equal((PlanVerdict.Changes, 1), (plan.Verdict, plan.Change.Length));
    }

    [Theory]
    [InlineData(true, "Down")]
    [InlineData(false, "Slow")]
    public async Task Group_of_another_team_with_the_same_name_is_lost(bool isOwnGroupRunning, string rule)
    {
        ConfiguredItem[] own = isOwnGroupRunning ? [Group("monitoring-api", "alerts", "Down")] : [];

        var plan = PrometheusForecast.ComputeForecast(Git, await RunningWithAsync(Git, [Group("a-team", "alerts", rule), .. own]));

        Assert.Equal(["rule group removed: \"alerts\" in a-team"], plan.Change.Skip(1));
    }

    [Theory]
    [InlineData("")]
    [InlineData("mode: DaemonSet")]
    public async Task Agent_takeover_requires_approval_to_lose_a_job(string spec)
    {
        var agents = Agents(spec);
        var live = await RunningWithAsync(agents, Job("podMonitor/shop/cart/0"));

        var stop = PrometheusForecast.ComputeForecast(agents, live).Stop;

        Assert.Equal("needs-approval", stop?.Rule);
        Assert.Equal(PlanVerdict.Changes, PrometheusForecast.ComputeForecast(Approving(agents, stop!), live).Verdict);
    }

    /// <summary>The stored approval is the only state that survives an operator restart.</summary>
    [Fact]
    public async Task Approval_lasts_until_the_takeover_ends_and_covers_no_further_loss()
    {
        var live = await RunningWithAsync(Git, Job("one"), Job("two"));
        var approved = Approving(Git, PrometheusForecast.ComputeForecast(Git, live).Stop!);
        var model = new PrometheusModel(approved, Hashes);
        while (PrometheusPlanner.DecideNext(approved, live) is Decision<ServerStep>.Act act)
        {
            live = model.Apply(live, act.Step);
            live = live with { Approval = ApprovalLive.Parse(live.Approval.Serialize()) };
            Assert.Equal(PlanVerdict.Changes, PrometheusForecast.ComputeForecast(approved, live).Verdict);
        }

        Assert.Null(live.OtherOperator);
        Assert.Equal(new ApprovalLive(1, []), Walk(Git, live).End.Approval);
        Assert.Null(PrometheusForecast.ComputeForecast(approved, WithItems(live, Job("two"))).Stop);
        Assert.Equal("needs-approval", PrometheusForecast.ComputeForecast(approved, WithItems(live, Job("three"))).Stop?.Rule);
    }

    [Fact]
    public async Task One_responsive_replica_is_enough_to_find_a_loss()
    {
        var live = await RunningWithAsync(Git, Job("one"));

        var plan = PrometheusForecast.ComputeForecast(Git, live.With(0, 0, replica => replica.AsUnresponsive()));

        Assert.Equal(PrometheusForecast.ComputeForecast(Git, live).Stop!.Approval, plan.Stop?.Approval);
    }

    [Theory]
    [InlineData("localhost", "needs-approval")]
    [InlineData("starting", "needs-approval")]
    [InlineData("unreachable", "replica-unreachable")]
    [InlineData("failing", null)]
    public async Task Replicas_that_cannot_be_queried_are_not_assumed_to_be_empty(string state, string? rule)
    {
        var live = WithAll(await RunningWithAsync(Git), replica => state switch
            {
                "localhost" => replica with { Server = replica.Server! with { IsAssumed = true } },
                "unreachable" => replica with { Server = null },
                _ => replica.AsUnresponsive() with { IsFailing = state == "failing" },
            });
        live = ServerModel.WithShard(live, 0, shard =>
            shard with
            {
                Set = shard.Set! with { Arguments = ["--storage.tsdb.retention.time=1h"] },
            }
        );

        var plan = PrometheusForecast.ComputeForecast(Git, live);

        Assert.Equal(rule, plan.Stop?.Rule);
        Assert.Contains(plan.NotChecked, check => check.StartsWith("which jobs", StringComparison.Ordinal));
        if (plan.Stop is { Approval: not null } stop)
        {
            Assert.Null(PrometheusForecast.ComputeForecast(Approving(Git, stop), live).Stop);
        }
    }

    [Fact]
    public async Task Message_escapes_names_and_stays_short()
    {
        var jobs = Enumerable.Range(0, 3000).Select(index => Job($"a\n\u001b[2J{index}{new string('x', 300)}"));

        var plan = PrometheusForecast.ComputeForecast(Git, await RunningWithAsync(Git, [.. jobs]));

        Assert.Equal(3001, plan.Change.Length);
        Assert.InRange(plan.Stop!.Reason.Length, 1, 1500);
        Assert.DoesNotContain(string.Concat(plan.Change) + plan.Stop.Reason, char.IsControl);
    }

    [Theory]
    [InlineData("scrape_configs:\n- job_name: a\n  params:\n    job_name: [b]\n- scheme: http\n  job_name: \"1\"\n", "a,1")]
    [InlineData("scrape_configs:\n- job_name: 'it''s\n    folded'\n  scheme: http\nother:\n- job_name: b\n", "it's folded")]
    [InlineData("scrape_configs:\n- job_name: |-\n    a\n\n    - job_name: b\n", "a\n\n- job_name: b")]
    [InlineData("scrape_configs:\n- job_name: \"open\n", "\"open")]
    [InlineData("scrape_configs: []\n", "")]
    public void Job_names_are_read_in_every_YAML_style(string yaml, string names) =>
        Assert.Equal(names, string.Join(',', PrometheusItems.ReadJobs(yaml).Select(job => job.Name)));

    private static ConfiguredItem Job(string name) => PrometheusItems.ReadJobs($"scrape_configs:\n- {Field(name)}").Single();

    private static string Field(string name) => ConfigWriter.Write(new() { { "job_name", name } });

    private static ConfiguredItem Group(string source, string name, string rule) =>
        PrometheusItems.CreateGroup($"/etc/prometheus/rules/main-0/{source}-2b1c7e0a-5d34-4f6b-9a21-0c8e4d7f3b65.yaml", name, [rule]);

    private static async Task<PrometheusLive> RunningWithAsync(PrometheusDesired desired, params ConfiguredItem[] items) =>
        WithItems(await TakeoverTests.CreateForeignAsync(desired, OtherOperatorState.Released), items);

    private static PrometheusLive WithItems(PrometheusLive live, params ConfiguredItem[] items) =>
        WithAll(live, replica => replica with { Server = replica.Server! with { Items = [.. items] } });

    private static PrometheusLive WithAll(PrometheusLive live, Func<ReplicaLive, ReplicaLive> change) =>
        live.With(0, 0, change).With(0, 1, change);

    private static PrometheusDesired Approving(PrometheusDesired desired, Blocker blocker) =>
        desired with
        {
            Manifest = desired.Manifest with
            {
                Annotations = desired.Manifest.Annotations.Add(ClusterManifest.ApprovalAnnotation, blocker.Approval!),
            },
        };
}
