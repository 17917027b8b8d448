using GitOpsOperator.Domains.Prometheus.Drifts;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.Live.Observing;
using GitOpsOperator.TestKit.Drift;
using GitOpsOperator.TestKit.Servers;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

/// <summary>Each test starts from the Kubernetes objects of a converged Prometheus with two shards of two replicas.</summary>
public sealed class ObservationTests : IAsyncLifetime
{
    private readonly PrometheusDesired _desired = Scraping("shards: 2");
    private ObservedCluster _cluster = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private PrometheusCodec Codec => new(_cluster.View, new(_cluster.Client), TimeProvider.System);

    public async ValueTask InitializeAsync()
    {
        _cluster = await ObservedCluster.StartAsync(_desired, Token);
        var converged = await RunningAsync(_desired);
        await _cluster.CreateAsync(Objects(_desired.AdjustTo(converged), converged), converged);
        foreach (var shard in converged.Shards)
        {
            await _cluster.ApplyAsync(PrometheusRendering.RenderConfiguration(_desired, converged.Confirmed!, shard.Index));
        }

        for (var index = 0; index < converged.Confirmed!.Rules.Length; index++)
        {
            await _cluster.ApplyAsync(PrometheusRendering.RenderRules(_desired, converged.Confirmed, index));
        }
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory]
    [Tier(Tier.Long)]
    [MemberData(nameof(ServerDriftMatrix.Cases), MemberType = typeof(ServerDriftMatrix))]
    public Task Drift_matrix_reports_each_edit_until_no_object_or_pod_has_it(EditOperation operation, bool recreatesPods) =>
        CreateMatrix().AssertEditsAsync(operation, recreatesPods);

    [Fact]
    public Task Drift_matrix_reports_each_deleted_object() => CreateMatrix().AssertDeletionsAsync();

    /// <summary>An Alertmanager can have the same name as the Prometheus, so its pods have the same cluster label.</summary>
    [Theory]
    [InlineData("prometheus", true)]
    [InlineData("alertmanager", false)]
    public async Task Foreign_budget_counts_only_if_it_selects_the_pods_of_the_Prometheus(string selected, bool counts)
    {
        var neighbor = PrometheusRendering.RenderStatefulSet(_desired, shard: 0, replicas: 1);
        neighbor.Spec.Template.Metadata.Labels[ObjectLabels.Application] = "alertmanager";
        await _cluster.CreatePodAsync(neighbor, "alertmanager-main-0");
        await _cluster.CreateBudgetAsync(ObjectLabels.Application, selected);

        Assert.Equal(counts, (await ObserveAsync(_desired)).HasOtherBudget);
    }

    [Fact]
    public async Task Cached_files_are_used_only_while_the_Secret_contains_them()
    {
        var codec = Codec;
        PrometheusFiles? ReadConfirmed(PrometheusCodec reader) => reader.ReadState(new(_cluster.View, _desired), _desired.Names).Confirmed;
        var stored = (await RunningAsync(_desired)).Confirmed!;
        var neverStored = stored with { RedactedText = "other" };

        codec.CacheStoredFiles(stored);
        codec.CacheStoredFiles(neverStored);

        Assert.Same(stored, ReadConfirmed(codec));
        Assert.Equal(ConfirmedFiles.Pack(stored), ConfirmedFiles.Pack(ReadConfirmed(Codec)!));
    }

    [Fact]
    public async Task Shard_is_observed_and_adopted_if_only_its_pods_remain()
    {
        await _cluster.OrphanPodsAsync(_desired.Names, shard: 1);

        var live = await ObserveAsync(_desired);

        Assert.Equal(2, live.FindShard(1)?.Replicas.Length);
        Assert.Equal(["StatefulSet/prometheus-main-shard-1", "Secret/prometheus-main-shard-1"], ListDrifted(live));
        var steps = Walk(_desired, live).Steps;
        Assert.Contains(steps, step => step is ServerStep.ApplySet { Shard: 1, Replicas: 2 });
        Assert.DoesNotContain(steps, step => step is ServerStep.Restart);
    }

    [Fact]
    public async Task Remaining_pods_do_not_bring_back_a_removed_shard()
    {
        await _cluster.OrphanPodsAsync(_desired.Names, shard: 1);

        Assert.Null((await ObserveAsync(Scraping("shards: 1"))).FindShard(1));
    }

    [Theory]
    [InlineData("shards: 3")]
    [InlineData("shards: 1")]
    [InlineData("shards: 2\nreplicas: 3")]
    [InlineData("shards: 2\npodMetadata: {labels: {team: platform}}")]
    public async Task Pending_change_from_Git_is_not_drift(string spec)
    {
        var live = await ObserveAsync(Scraping(spec));

        Assert.Contains(live.Drifts, fact => fact is { Class: DriftClass.Intent, Target: "Prometheus/main" });
        Assert.Empty(ListDrifted(live));
    }

    [Theory]
    [InlineData(true, 15)]
    [InlineData(false, 14)]
    public async Task Assumed_server_reports_the_published_digest_once_it_has_had_time_to_load_it(bool hasLoaded, int readySeconds)
    {
        var live = await ObserveAsync(_desired);
        var server = new AssumedServer("3.5.3", hasLoaded, TimeSpan.FromSeconds(readySeconds));

        var process = (PrometheusProcess)Codec.InferStatus(server, new(_cluster.View, _desired), live, live.Shards[1], []);

        Assert.Equal((hasLoaded ? live.Confirmed!.Shards[1].Digest : null, hasLoaded), (process.ConfigurationDigest, process.HasSettled));
    }

    [Fact]
    public async Task PVC_of_a_removed_replica_is_listed_but_is_not_drift()
    {
        var desired = Desired("storage: {volumeClaimTemplate: {metadata: {name: data}, spec: {resources: {requests: {storage: 1Gi}}}}}");
        var live = await RunningAsync(desired);
        var shard = live.Shards[0];
        live = live with { Shards = [shard with { Claims = shard.Claims.Add(shard.Claims[0] with { Ordinal = 2 }) }] };
        var context = new PrometheusComparison(desired.AdjustTo(live), live, Hashes);

        var facts = await _cluster.CompareAsync(context, Objects(context.Desired, live));

        var unused = Assert.Single(facts, fact => fact.Target.StartsWith("PersistentVolumeClaim/", StringComparison.Ordinal));
        Assert.False(unused.IsDrift);
        Assert.EndsWith("delete pvc data-prometheus-main-2", unused.Action, StringComparison.Ordinal);
    }

    private static PrometheusDesired Scraping(string spec) => Desired($"serviceMonitorSelector: {{}}\n{spec}");

    private static IEnumerable<string> ListDrifted(PrometheusLive live) =>
        live.Drifts.Where(fact => fact.Class == DriftClass.Drift).Select(fact => fact.Target);

    private PrometheusObjects Objects(PrometheusDesired desired, PrometheusLive live) =>
        new(desired, live, new(_cluster.View, PrometheusNames.ConfigurationKey, (words, _) => words));

    private async Task<PrometheusLive> ObserveAsync(PrometheusDesired desired)
    {
        using var endpoints = new PrometheusEndpoints(TimeProvider.System);
        var replicas = new ReplicaObserver(
            _cluster.View,
            endpoints,
            ObservedCluster.NoCertificates,
            (_, _) => AlertInputs.Unknown,
            TimeProvider.System
        );
        var observer = new ServerObserver<PrometheusLive>(_cluster.Client, _cluster.View, Codec, replicas, TimeProvider.System);
        var live = await (await observer.ObserveAsync(desired, Token)).SeenByAsync(desired);
        var context = new PrometheusComparison(desired.AdjustTo(live), live, Hashes);
        return live with
        {
            Drifts = new PrometheusDrift(context).Detect(await _cluster.CompareAsync(context, Objects(context.Desired, live))),
        };
    }

    private ServerDriftMatrix CreateMatrix() => new(_cluster, async () =>
        {
            var live = await ObserveAsync(_desired);
            return (new PrometheusComparison(_desired.AdjustTo(live), live, Hashes), Objects(_desired.AdjustTo(live), live));
        });
}
