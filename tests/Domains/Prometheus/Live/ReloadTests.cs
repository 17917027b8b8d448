using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Monitoring.Steps.Execution;
using GitOpsOperator.Reconcile.Decisions.Steps;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.TestKit.Drift;
using k8s;
using Microsoft.Extensions.Time.Testing;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

/// <summary>A reload can take minutes, and can read files that have since been replaced.</summary>
public sealed class ReloadTests : IAsyncLifetime
{
    private const string Words = "one or more errors occurred";

    private readonly Clock _time = new();
    private readonly Server _server = new();
    private readonly PrometheusDesired _desired = Desired();
    private ManualEditRunner _cluster = null!;
    private ServerExecutor _executor = null!;
    private PrometheusLive _live = null!;

    private PrometheusObjects Objects => new(_desired, _live, new(_cluster.View, PrometheusNames.ConfigurationKey, (words, _) => words));

    public async ValueTask InitializeAsync()
    {
        _cluster = await ManualEditRunner.StartAsync(_desired.Owner, TestContext.Current.CancellationToken);
        _executor = new(_cluster.Client, _cluster.View, _server, Leadership.Unconditional, _time);
        var address = new ServerAddress(new("http://127.0.0.1:9/"), CertificateFile: null);
        _live = (await RunningAsync(_desired))
            .With(0, 0, replica => replica with { Address = address })
            .With(0, 1, replica => replica with { Address = address });
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task Slow_reload_is_requested_once_and_its_rejection_is_recorded()
    {
        var response = new TaskCompletionSource<string?>();
        _server.Response = response.Task;
        for (var waited = TimeSpan.Zero; waited < TimeSpan.FromMinutes(5); waited += PendingReloads.MaxWait)
        {
            var step = ReloadAsync(0, "slow");
            _time.Advance(PendingReloads.MaxWait);
            Assert.IsType<StepOutcome.NotYet>(await step);
        }

        response.SetResult(Words);

        Assert.IsType<StepOutcome.Done>(await ReloadAsync(0, "slow"));
        Assert.Equal(1, _server.Requests);
        Assert.Equal([new("slow", Words)], _server.Refusals);
    }

    [Fact]
    public async Task Late_rejection_is_not_attributed_to_newer_files()
    {
        var response = new TaskCompletionSource<string?>();
        _server.Response = response.Task;
        var step = ReloadAsync(0, "slow");
        _time.Advance(PendingReloads.MaxWait);
        await step;
        response.SetResult(Words);

        _server.Response = Task.FromResult<string?>(null);
        await ReloadAsync(0, "newer");

        Assert.Equal(2, _server.Requests);
        Assert.Empty(_server.Refusals);
    }

    /// <summary>
    /// The second replica was never instructed to reload the rejected files, but the kubelet has still delivered them to its pod.
    /// </summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Repeated_error_is_attributed_to_new_files_only_after_the_kubelet_sync_delay(int ordinal)
    {
        await ReloadAsync(0, "bad");

        Assert.IsType<StepOutcome.NotYet>(await ReloadAsync(ordinal, "next"));
        _time.Advance(TimeSpan.FromSeconds(119));
        Assert.IsType<StepOutcome.NotYet>(await ReloadAsync(ordinal, "next"));
        Assert.Equal([new("bad", Words)], _server.Refusals);

        _time.Advance(TimeSpan.FromSeconds(30));
        await ReloadAsync(ordinal, "next");
        Assert.Equal(new("next", Words), _server.Refusals[^1]);
    }

    [Fact]
    public async Task Rejection_counts_immediately_if_the_error_differs_or_follows_a_success()
    {
        await ReloadAsync(0, "bad");
        _server.Response = Task.FromResult<string?>("no such file");
        await ReloadAsync(0, "worse");
        _server.Response = Task.FromResult<string?>(null);
        await ReloadAsync(0, "good");
        _server.Response = Task.FromResult<string?>("no such file");
        await ReloadAsync(0, "bad again");

        Assert.Equal(["bad", "worse", "bad again"], _server.Refusals.Select(refusal => refusal.Digest));
    }

    [Fact]
    public async Task First_rejection_does_not_count_if_the_jobs_are_in_a_separate_volume()
    {
        _live = _live with { Shards = [_live.Shards[0] with { AdditionalFiles = [new("jobs", Generation: null)] }] };

        Assert.IsType<StepOutcome.NotYet>(await ReloadAsync(0, "new"));
        Assert.Empty(_server.Refusals);

        _time.Advance(TimeSpan.FromSeconds(2));
        await ReloadAsync(0, "new");
        Assert.Equal([new("new", Words)], _server.Refusals);
    }

    [Theory]
    [InlineData(false, 0, 1)]
    [InlineData(false, 3, 2)]
    [InlineData(false, 30, 3)]
    [InlineData(false, 95, 5)]
    [InlineData(true, 116, 0)]
    [InlineData(true, 120, 1)]
    public async Task Reloads_back_off_while_the_files_have_not_arrived(bool mayMountUnsafeFiles, int seconds, int reloads)
    {
        _server.Response = Task.FromResult<string?>(null);
        var end = _time.GetUtcNow().AddSeconds(seconds);
        while (_time.GetUtcNow() < end + TimeSpan.FromSeconds(1))
        {
            Assert.IsType<StepOutcome.NotYet>(await ReloadAsync(0, "new", mayMountUnsafeFiles));
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Equal(reloads, _server.Requests);
    }

    [Fact]
    public async Task Reload_annotates_the_pod_once_without_causing_drift()
    {
        var token = TestContext.Current.CancellationToken;
        var set = Objects.RenderStatefulSet(0, 2);
        var pod = ObjectDrift.CreateExpectedPod(set, "prometheus-main-0");
        pod.Spec = new() { Containers = [new() { Name = "prometheus", Image = "prometheus" }] };
        await _cluster.Client.CoreV1.CreateNamespaceAsync(new() { Metadata = new() { Name = "monitoring" } }, cancellationToken: token);
        await _cluster.Objects.ApplyAsync(_cluster.Objects.Kinds.Pods, pod, token);
        var before = await ReadAsync();
        _server.Response = Task.FromResult<string?>(null);

        await ReloadAsync(0, "new");
        var after = await ReadAsync();
        _time.Advance(TimeSpan.FromMinutes(1));
        await ReloadAsync(0, "new");

        Assert.NotNull(after.GetAnnotation(KubeletSync.Annotation));
        Assert.Equal(after.Metadata.ResourceVersion, (await ReadAsync()).Metadata.ResourceVersion);
        Assert.Equal(ListDrift(before), ListDrift(after));

        Task<V1Pod> ReadAsync() => _cluster.Objects.Kinds.Pods.ReadAsync(new("monitoring", "prometheus-main-0"), token);

        IEnumerable<string> ListDrift(V1Pod live) =>
            ObjectDrift.Compare(ObjectDrift.CreateExpectedPod(set, "prometheus-main-0"), live).Select(fact => fact.Path);
    }

    private Task<StepOutcome> ReloadAsync(int ordinal, string digest, bool mayMountUnsafeFiles = false) =>
        _executor.ExecuteAsync(
            new PrometheusComparison(_desired, _live, Hashes),
            Objects,
            new ServerStep.Reload(0, ordinal, _live.Shards[0].Replicas[ordinal].PodUid, digest)
            {
                MayMountUnsafeFiles = mayMountUnsafeFiles,
            },
            TestContext.Current.CancellationToken
        );

    /// <summary>A fake clock that skips the short wait before a reload.</summary>
    private sealed class Clock : FakeTimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            if (dueTime > TimeSpan.Zero && dueTime <= ReloadSchedule.FirstDelay)
            {
                Advance(dueTime);
            }

            return timer;
        }
    }

    /// <summary>A fake server that returns the configured result for each reload and reports no status.</summary>
    private sealed class Server : IServerAccess
    {
        public Task<string?> Response { get; set; } = Task.FromResult<string?>(Words);

        public int Requests { get; private set; }

        public List<ReloadError> Refusals { get; } = [];

        public Task<ServerLive?> GetStatusAsync(ServerAddress server, CancellationToken cancellationToken) =>
            Task.FromResult<ServerLive?>(null);

        public Task<string?> ReloadAndGetErrorAsync(ServerAddress server, CancellationToken cancellationToken)
        {
            Requests++;
            return Response.WaitAsync(cancellationToken);
        }

        public void RecordReloadResult(string podUid, ReloadError? refusal)
        {
            if (refusal is not null)
            {
                Refusals.Add(refusal);
            }
        }
    }
}
