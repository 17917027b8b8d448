using System.Text;
using GitOpsOperator.Domains.Prometheus.Health;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Planning;
using GitOpsOperator.Monitoring.Live.Access;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Status;
using GitOpsOperator.TestKit;
using static GitOpsOperator.Domains.Prometheus.Tests.Health.HealthTestStates;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Health;

/// <summary>Tests that no restart discards samples that have not reached remote storage.</summary>
public sealed class UnsentSampleTests
{
    private const string Restart = "logLevel: debug";
    private const string Reload = "scrapeInterval: 20s";
    private const string NoVolume = "storage: {emptyDir: {}}";

    [Theory]
    [InlineData(Restart, true)]
    [InlineData($"{Restart}\n{Reload}", true)]
    [InlineData(Reload, false)]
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

    private static PrometheusLive FailBoth(PrometheusLive live, HealthCheck check, int shard = 0) =>
        live.WithHealth(shard, 0, Failing(check)).WithHealth(shard, 1, Failing(check));
}
