using GitOpsOperator.Domains.Prometheus.Health;
using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Reconcile.Status.Health;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Domains.Prometheus.Tests.Health;

/// <summary>Tests how the samples of one replica become a stable result.</summary>
public sealed class HealthObserverTests
{
    private static readonly HealthProblem Problem = new("key", "Failing", "it fails");
    private static readonly HealthProblem Total = new("total", "AllFailing", "everything fails");
    private static readonly CheckSample Good = new(HealthCheck.Alerts);
    private static readonly CheckSample Bad = Good with { Problems = [Problem] };

    private readonly FakeTimeProvider _time = new();
    private readonly ScriptedProbe _probe = new();
    private readonly HealthObserver _observer;

    public HealthObserverTests() => _observer = new(_probe, _time);

    [Fact]
    public async Task Problem_is_confirmed_only_after_the_grace_period()
    {
        var first = await SampleAsync(0, Bad);
        Assert.Equal((ProblemState.Suspected, false), (Assert.Single(first.Problems).State, first.HasVerdict));
        Assert.Equal(ProblemState.Suspected, await StateAsync(25, Bad));
        Assert.Equal(ProblemState.Confirmed, await StateAsync(5, Bad));
    }

    [Fact]
    public async Task Brief_problem_after_a_reload_keeps_the_verdict()
    {
        await SampleAsync(0, Good);
        _probe.Configuration = "reloaded";

        var during = await SampleAsync(60, Bad);

        Assert.True(during is { HasVerdict: true, IsPending: true });
        Assert.Empty(during.Confirmed);
        Assert.False((await SampleAsync(20, Good)).IsPending);
    }

    [Fact]
    public async Task Intermittent_problem_stays_confirmed_but_a_fix_clears_it_immediately()
    {
        await SampleAsync(0, Bad);
        await SampleAsync(30, Bad);
        Assert.Equal(ProblemState.Confirmed, await StateAsync(25, Good));
        Assert.Equal(ProblemState.Confirmed, await StateAsync(25, Bad));

        _probe.Configuration = "unrelated";
        Assert.Equal(ProblemState.Confirmed, await StateAsync(1, Good with { Undecided = [Problem.Key] }));
        _probe.Configuration = "fixed";
        Assert.Null(await StateAsync(1, Good));
    }

    [Fact]
    public async Task Problem_of_a_long_running_server_is_confirmed_by_the_first_sample()
    {
        _probe.LoadedAt = _time.GetUtcNow().AddHours(-1).ToUnixTimeSeconds();

        var result = await SampleAsync(0, Bad);

        Assert.Equal((1, false), (result.Confirmed.Count(), result.IsPending));
    }

    [Fact]
    public async Task Wait_for_evidence_is_limited()
    {
        var waiting = Good with { AwaitsEvidence = true };
        await SampleAsync(0, waiting);
        Assert.True(await SampleAsync(100, waiting) is { IsSettling: true, HasVerdict: false });
        Assert.True(await SampleAsync(20, waiting) is { IsSettling: false, HasVerdict: true });
    }

    [Fact]
    public async Task Frequent_passes_do_not_cause_frequent_samples()
    {
        _probe.LoadedAt = 0;
        for (var second = 0; second < 100; second++)
        {
            await SampleAsync(1, Good);
        }

        Assert.Equal(4, _probe.Samples);
    }

    [Fact]
    public async Task Result_becomes_unknown_if_samples_keep_failing()
    {
        await SampleAsync(0, Good);
        Assert.True((await SampleAsync(30, null)).IsObserved);
        Assert.True(await SampleAsync(120, null) is { IsObserved: false, IsSettling: false });
    }

    [Fact]
    public async Task Failed_request_is_confirmed_only_if_it_repeats_without_a_success()
    {
        await SampleAsync(0, Sent(10, 0));
        Assert.Equal(ProblemState.Suspected, await StateAsync(30, Sent(11, 1)));
        Assert.Null(await StateAsync(30, Sent(12, 1)));
        Assert.Equal(ProblemState.Suspected, await StateAsync(30, Sent(13, 2)));
        Assert.Equal(ProblemState.Suspected, await StateAsync(30, Sent(13, 2)));
        Assert.Equal(ProblemState.Confirmed, await StateAsync(30, Sent(14, 3)));
        Assert.Null(await StateAsync(30, Sent(15, 3)));
    }

    [Fact]
    public async Task Failure_without_further_attempts_is_unresolved_until_a_success()
    {
        await SampleAsync(0, Sent(10, 0));
        await SampleAsync(30, Sent(11, 1));
        Assert.Equal(ProblemState.Confirmed, await StateAsync(30, Sent(12, 2)));
        Assert.Equal(ProblemState.Unresolved, await StateAsync(86_400, Sent(12, 2)));
        Assert.Null(await StateAsync(30, Sent(13, 2)));
    }

    [Fact]
    public async Task Counter_reset_neither_hides_nor_invents_a_failure()
    {
        await SampleAsync(0, Sent(100, 5, lost: 5));
        Assert.Null(await StateAsync(30, Sent(101, 5, lost: 5)));
        Assert.Null(await StateAsync(30, Sent(3, 0)));
        Assert.Equal(ProblemState.Confirmed, await StateAsync(30, Sent(1, 1, lost: 1)));
    }

    [Fact]
    public async Task Notification_that_a_reload_cancels_is_not_reported()
    {
        await SampleAsync(0, Sent(10, 0));
        _probe.Configuration = "reloaded";

        Assert.Equal(ProblemState.Suspected, await StateAsync(30, Sent(11, 1, lost: 1)));
        Assert.Equal(ProblemState.Unresolved, await StateAsync(150, Sent(11, 1, lost: 1)));
    }

    [Fact]
    public async Task Success_of_an_integration_counts_only_if_the_failure_does_not_repeat()
    {
        await SampleAsync(0, Sent(10, 0, isShared: true));
        Assert.Equal(ProblemState.Confirmed, await StateAsync(30, Sent(12, 1, lost: 1, isShared: true)));
        Assert.Equal(ProblemState.Confirmed, await StateAsync(300, Sent(17, 1, lost: 1, isShared: true)));
        Assert.Null(await StateAsync(600, Sent(17, 1, lost: 1, isShared: true)));
    }

    [Fact]
    public async Task Total_failure_requires_every_destination_to_fail()
    {
        await SampleAsync(0, Both(0, 0));
        await SampleAsync(30, Both(1, 0));
        Assert.Equal(Problem.Key, Assert.Single((await SampleAsync(30, Both(2, 0))).Confirmed).Key);
        await SampleAsync(30, Both(3, 1));
        Assert.Equal(Total.Key, Assert.Single((await SampleAsync(30, Both(4, 2))).Confirmed).Key);

        static CheckSample Both(int first, int second) =>
            Good with
            {
                Deliveries = [new("a", Problem, first, first), new("b", Problem, second, second)],
                TotalFailure = Total,
            };
    }

    [Fact]
    public async Task Job_of_a_new_process_is_unproven_until_its_targets_are_up()
    {
        Assert.False((await SampleAsync(0, ScrapeSampler.Sample(["job"], [], loadedAt: 1))).HasVerdict);
        Assert.Equal(["job"], (await SampleAsync(300, ScrapeSampler.Sample(["job"], [new("job", "unknown", 0)], loadedAt: 1))).Unproven);
        Assert.Empty((await SampleAsync(30, ScrapeSampler.Sample(["job"], [new("job", "up", 2)], loadedAt: 1))).Unproven);
    }

    [Fact]
    public async Task Destination_of_a_new_process_is_unproven_until_a_delivery()
    {
        Assert.True(await SampleAsync(0, Sent(0, 0)) is { Unproven.Count: 1, HasSuccess: false });
        Assert.True(await SampleAsync(30, Sent(1, 0)) is { Unproven.Count: 0, HasSuccess: true });
    }

    private static CheckSample Sent(int attempts, int failures, int lost = 0, bool isShared = false) =>
        Good with
        {
            Deliveries = [new("id", Problem, attempts, failures, lost) { IsShared = isShared }],
        };

    private async Task<ProblemState?> StateAsync(int seconds, CheckSample sample) =>
        (await SampleAsync(seconds, sample)).Problems.SingleOrDefault()?.State;

    private async Task<HealthResult> SampleAsync(int seconds, CheckSample? sample)
    {
        _time.Advance(TimeSpan.FromSeconds(seconds));
        _probe.Next = sample;
        var replica = new ReplicaLive(0, "uid", "template", true, true, false, new(new("http://127.0.0.1/"), null))
        {
            Server = new PrometheusProcess("3.5.3", true, null, [], true, 0),
        };
        var live = new PrometheusLive { Cluster = new("prometheus", "monitoring", "main"), Shards = [new(0) { Replicas = [replica] }] };
        var observed = await _observer.ObserveAsync(live, TestContext.Current.CancellationToken);
        return Assert.Single(observed.Shards[0].Replicas[0].Server!.Health);
    }

    private sealed class ScriptedProbe : IHealthProbe
    {
        public ImmutableArray<HealthCheck> Checks => [HealthCheck.Alerts];

        public TimeSpan SettleTime => TimeSpan.FromSeconds(15);

        public bool SendsAsCluster => false;

        public string Configuration { get; set; } = "first";

        public CheckSample? Next { get; set; }

        public double? LoadedAt { get; set; }

        public int Samples { get; private set; }

        public string IdentifyConfiguration(ServerLive server) => Configuration;

        public Task<HealthSample?> SampleAsync(ServerAddress address, ReplicaLive replica, CancellationToken cancellationToken)
        {
            Samples++;
            return Task.FromResult(Next is null ? null : new HealthSample([Next], LoadedAt));
        }
    }
}
