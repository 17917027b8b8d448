using GitOpsOperator.Domains.Prometheus.Health;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Decisions.Steps;
using GitOpsOperator.Reconcile.Members.Volumes;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Status.Health;
using static GitOpsOperator.Domains.Prometheus.Tests.Health.HealthTestStates;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Health;

/// <summary>Tests that no restart discards samples that have not reached remote storage.</summary>
public sealed class UnsentSampleTests
{
    private const string Restart = "logLevel: debug";
    private const string Reload = "scrapeInterval: 20s";
    private const string NoVolume = "storage: {emptyDir: {}}";

    private static readonly DriftFact EditedService = new(
        "Service/prometheus-agent-operated",
        "spec.ports",
        DriftClass.Drift,
        "a",
        "b",
        null,
        Reverts: true,
        "reverted"
    );

    [Theory]
    [InlineData(Restart, true)]
    [InlineData($"{Restart}\n{Reload}", true)]
    [InlineData(Reload, false)]
    [InlineData("replicas: 0", true)]
    public async Task Agent_restart_waits_while_remote_write_fails(string change, bool waits)
    {
        var desired = Agents(change);
        var live = await (await RunningAsync(Agents(""))).SeenByAsync(desired);

        var plan = PrometheusForecast.ComputeForecast(desired, FailBoth(live, HealthCheck.RemoteWrite));

        Assert.Equal((waits, 0), (plan.Stop?.Approval is not null, plan.Summary.Restart));
        Assert.Null(PrometheusForecast.ComputeForecast(desired, live).Stop);
    }

    [Theory]
    [InlineData("SamplesDelivered")]
    [InlineData("BlocksUploaded")]
    public async Task Approval_releases_the_restart_of_a_Prometheus_without_a_volume(string type)
    {
        var desired = Desired($"{NoVolume}\n{Restart}");
        var live = FailBoth(await (await RunningAsync(Desired(NoVolume))).SeenByAsync(desired), HealthCheck.Find(type)!);

        var approval = PrometheusForecast.ComputeForecast(desired, live).Stop?.Approval;

        Assert.NotNull(approval);
        var plan = PrometheusForecast.ComputeForecast(Desired($"{NoVolume}\n{Restart}", approval), live);
        Assert.Equal((PlanVerdict.Changes, 2), (plan.Verdict, plan.Summary.Restart));
        Assert.Contains(plan.ListTexts(EffectKind.DataLoss), text => text.Contains("unsent samples", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Prometheus_with_a_volume_restarts()
    {
        var live = FailBoth(await (await RunningAsync(Desired())).SeenByAsync(Desired(Restart)), HealthCheck.RemoteWrite);

        Assert.Null(PrometheusForecast.ComputeForecast(Desired(Restart), live).Stop);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Agent_restarts_only_if_its_peer_has_delivered_the_samples(bool hasDelivered)
    {
        var desired = Agents($"{Restart}\n{Reload}");
        var live = (await (await RunningAsync(Agents(""))).SeenByAsync(desired))
            .WithHealth(0, 0, hasDelivered ? Passing(HealthCheck.RemoteWrite) : new(HealthCheck.RemoteWrite, []) { Unproven = ["item"] })
            .WithHealth(0, 1, Failing(HealthCheck.RemoteWrite));

        Assert.Equal(hasDelivered, PrometheusForecast.ComputeForecast(desired, live).Stop is null);
    }

    [Fact]
    public async Task Crashing_agent_is_repaired_before_the_wait()
    {
        var desired = Agents(Restart);
        var live = FailBoth(await (await RunningAsync(Agents(""))).SeenByAsync(desired), HealthCheck.RemoteWrite)
            .With(0, 0, replica => replica.AsUnresponsive() with { Running = false, IsFailing = true });

        var (_, steps) = Walk(desired, live);

        Assert.Equal(0, Assert.Single(steps.OfType<ServerStep.Restart>()).Ordinal);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(0, 2)]
    [InlineData(1, 1)]
    [InlineData(1, 2)]
    public async Task Crashing_agents_are_repaired_while_another_shard_waits(int shard, int crashCount)
    {
        var desired = Agents($"shards: 2\n{Restart}");
        var live = FailBoth(await (await RunningAsync(Agents("shards: 2"))).SeenByAsync(desired), HealthCheck.RemoteWrite, 1 - shard);
        for (var ordinal = 0; ordinal < crashCount; ordinal++)
        {
            live = live.With(shard, ordinal, replica => replica.AsUnresponsive() with { Running = false, IsFailing = true });
        }

        var (end, steps) = Walk(desired, live);

        Assert.Equal(Enumerable.Repeat(shard, crashCount), steps.OfType<ServerStep.Restart>().Select(restart => restart.Shard));
        Assert.NotNull(PrometheusForecast.ComputeForecast(desired, end).Stop?.Approval);
    }

    [Theory]
    [InlineData(100, 0, 15, false)]
    [InlineData(100, 100, 15, false)]
    [InlineData(100, 100, 60, true)]
    [InlineData(0, 100, 15, true)]
    public async Task Restart_does_not_wait_for_dropped_samples(int dropped, int retried, int delaySeconds, bool waits)
    {
        const string Queue = """{remote_name="main",url="store"}""";
        var text = $"""
            prometheus_remote_storage_samples_total{Queue} 200
            prometheus_remote_storage_samples_failed_total{Queue} {dropped}
            prometheus_remote_storage_samples_retried_total{Queue} {retried}
            prometheus_remote_storage_samples_pending{Queue} 10
            prometheus_remote_storage_queue_highest_sent_timestamp_seconds{Queue} 1000
            prometheus_remote_storage_highest_timestamp_in_seconds {1000 + delaySeconds}

            """;
        using var stream = new MemoryStream(Encoding.UTF8.GetBytes(text));
        var metrics = await ScrapedValues.ReadAsync(stream, RemoteWriteSampler.Metrics, 1 << 20, TestContext.Current.CancellationToken);
        var problem = Assert.Single(RemoteWriteSampler.Sample(metrics)!.Deliveries).Problem with { State = ProblemState.Confirmed };
        HealthResult result = new(HealthCheck.RemoteWrite, [problem]);
        var desired = Agents(Restart);
        var live = (await (await RunningAsync(Agents(""))).SeenByAsync(desired)).WithHealth(0, 0, result).WithHealth(0, 1, result);

        var plan = PrometheusForecast.ComputeForecast(desired, live);

        Assert.Equal((waits, waits ? 0 : 2), (plan.Stop?.Approval is not null, plan.Summary.Restart));
    }

    [Theory]
    [InlineData("dormant")]
    [InlineData("suspected")]
    [InlineData("unobserved")]
    [InlineData("unresponsive")]
    public async Task Hold_lasts_until_the_check_recovers(string observation)
    {
        var (before, desired) = (Agents("replicas: 1"), Agents($"replicas: 1\n{Restart}"));
        var failing = Walk(before, (await RunningAsync(before)).WithHealth(0, 0, Failing(HealthCheck.RemoteWrite))).End;
        var stored = await (failing with { Approval = ApprovalLive.Parse(failing.Approval.Serialize()) }).SeenByAsync(desired);
        var live = observation switch
        {
            "dormant" => stored.WithHealth(0, 0, Failing(HealthCheck.RemoteWrite, ProblemState.Dormant)),
            "suspected" => stored.WithHealth(0, 0, Failing(HealthCheck.RemoteWrite, ProblemState.Suspected)),
            "unobserved" => stored.WithHealth(0, 0, new(HealthCheck.RemoteWrite, []) { IsObserved = false }),
            _ => stored.With(0, 0, replica => replica with { Server = null }),
        };

        Assert.Empty(Walk(desired, live).Steps);
        Assert.Single(Walk(desired, live with { Approval = ApprovalLive.None }).Steps.OfType<ServerStep.Restart>());

        var (end, steps) = Walk(desired, stored.WithHealth(0, 0, Passing(HealthCheck.RemoteWrite)));
        Assert.Single(steps.OfType<ServerStep.Restart>());
        Assert.Equal(ApprovalLive.None, end.Approval);
    }

    [Fact]
    public async Task Volumes_grow_and_drift_is_reverted_while_a_restart_waits()
    {
        static string Storage(int size) =>
            $"storage: {{volumeClaimTemplate: {{spec: {{resources: {{requests: {{storage: {size}Gi}}}}}}}}}}";
        var desired = Agents($"{Storage(2)}\n{Restart}");
        var live = FailBoth(await (await RunningAsync(Agents(Storage(1)))).SeenByAsync(desired), HealthCheck.RemoteWrite) with
        {
            Drifts = [EditedService],
        };

        var (end, steps) = Walk(desired, live);

        Assert.Empty(end.Drifts);
        Assert.Equal((2, 0), (steps.Select(StepKind.Unwrap).OfType<GrowClaim>().Count(), steps.OfType<ServerStep.Restart>().Count()));
        Assert.NotNull(PrometheusForecast.ComputeForecast(desired, end).Stop?.Approval);
    }

    [Fact]
    public async Task Requested_restart_waits_while_report_mode_withholds_a_revert()
    {
        var desired = Agents("replicas: 1") with { RepositoryMode = DriftMode.Report };
        var running = await RunningAsync(Agents("replicas: 1")) with { Drifts = [EditedService], IsRestartRequested = true };
        var live = running.With(0, 0, replica => replica with { IsRestartDue = true });

        Assert.NotEmpty(Walk(desired, live).Steps.OfType<ServerStep.Restart>());
        Assert.Empty(Walk(desired, live.WithHealth(0, 0, Failing(HealthCheck.RemoteWrite))).Steps.OfType<ServerStep.Restart>());
    }

    [Fact]
    public async Task Shard_with_unsent_samples_is_not_removed()
    {
        var desired = Agents("shards: 1");
        var live = await (await RunningAsync(Agents("shards: 2"))).SeenByAsync(desired);

        Assert.Equal(2, Walk(desired, FailBoth(live, HealthCheck.RemoteWrite, shard: 1)).End.FindShard(1)?.Replicas.Length);
        Assert.Null(PrometheusForecast.ComputeForecast(desired, live).Stop);
    }

    [Theory]
    [InlineData("remoteWrite: [{url: 'http://a', queueConfig: {maxShards: 9}}]", true, true)]
    [InlineData("remoteWrite: [{url: 'http://b'}]", true, true)]
    [InlineData("externalLabels: {site: east}", true, true)]
    [InlineData("remoteWrite: [{url: 'http://b'}]", false, false)]
    [InlineData("remoteWrite: [{url: 'http://b'}, {url: 'http://a'}]", true, false)]
    [InlineData(Reload, true, false)]
    public async Task Reload_waits_if_it_replaces_a_queue_with_a_backlog(string change, bool hasDelivered, bool waits)
    {
        const string Before = $"{NoVolume}\nremoteWrite: [{{url: 'http://a'}}]";
        var desired = Desired($"{Before}\n{change}");
        var healthy = await (await RunningAsync(Desired(Before))).SeenByAsync(desired);
        var result = Failing(HealthCheck.RemoteWrite) with { Working = hasDelivered ? ["item"] : [] };
        var live = healthy.WithHealth(0, 0, result).WithHealth(0, 1, result);

        var approval = PrometheusForecast.ComputeForecast(desired, live).Stop?.Approval;

        Assert.Equal((waits, waits), (approval is not null, !Walk(desired, live).Steps.OfType<ServerStep.Publish>().Any()));
        Assert.Null(PrometheusForecast.ComputeForecast(desired, healthy).Stop);
        var (end, _) = Walk(Desired($"{Before}\n{change}", approval is null ? [] : [approval]), live);
        Assert.Equal((live.Rendered.Files, false), (end.Confirmed, end.Approval.IsActive));
    }

    private static PrometheusLive FailBoth(PrometheusLive live, HealthCheck check, int shard = 0) =>
        live.WithHealth(shard, 0, Failing(check)).WithHealth(shard, 1, Failing(check));
}
