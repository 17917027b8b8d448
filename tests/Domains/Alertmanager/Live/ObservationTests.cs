using GitOpsOperator.Domains.Alertmanager.Drifts;
using GitOpsOperator.Domains.Alertmanager.Live.Access;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Monitoring.Live.Observing;
using GitOpsOperator.Monitoring.Rendering;
using GitOpsOperator.TestKit.Drift;
using k8s;
using k8s.Models;
using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Live;

/// <summary>Each test starts from the Kubernetes objects of a converged Alertmanager with two replicas.</summary>
public sealed class ObservationTests : IAsyncLifetime
{
    private const string Secret = "alertmanager-main-generated";

    private readonly AlertmanagerDesired _desired = Desired("replicas: 2");
    private ObservedCluster _cluster = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _cluster = await ObservedCluster.StartAsync(_desired, Token);
        var converged = await ReachedAsync(_desired);
        await _cluster.CreateAsync(Objects(new(_desired, converged, AlertmanagerHashes.Rendered)), converged);
        await _cluster.ApplyAsync(AlertmanagerRendering.RenderConfigSecret(_desired, converged.Confirmed!));
    }

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();

    [Theory]
    [MemberData(nameof(ServerDriftMatrix.Cases), MemberType = typeof(ServerDriftMatrix))]
    public Task Drift_matrix_reports_each_edit_until_no_object_or_pod_has_it(EditOperation operation, bool recreatesPods) =>
        CreateMatrix().AssertEditsAsync(operation, recreatesPods);

    [Fact]
    public Task Drift_matrix_reports_each_deleted_object() => CreateMatrix().AssertDeletionsAsync();

    [Theory]
    [InlineData("replicas: 3")]
    [InlineData("replicas: 1")]
    [InlineData("replicas: 2\npodMetadata: {labels: {team: platform}}")]
    public async Task Pending_change_from_Git_is_not_drift(string spec)
    {
        var drifts = (await ObserveAsync(Desired(spec))).Live.Drifts;

        Assert.Contains(drifts, fact => fact is { Class: DriftClass.Intent, Target: "Alertmanager/main" });
        Assert.DoesNotContain(drifts, fact => fact.Class == DriftClass.Drift);
    }

    [Fact]
    public async Task Edited_label_of_the_configuration_Secret_is_reverted()
    {
        var labels = new Dictionary<string, string> { ["app.kubernetes.io/instance"] = "edited" };
        await _cluster.EditSecretAsync(Secret, new { metadata = new { labels } });

        var context = await ObserveAsync(_desired);
        var fact = Assert.Single(context.Live.Drifts, fact => fact.Class is not (DriftClass.Foreign or DriftClass.NotChecked));
        Assert.Equal(($"Secret/{Secret}", "edited", true), (fact.Target, fact.Live, fact.Reverts));

        await _cluster.RevertAsync(context, Objects(context), fact.Target);
        Assert.DoesNotContain((await ObserveAsync(_desired)).Live.Drifts, fact =>
            fact.Class is not (DriftClass.Foreign or DriftClass.NotChecked)
        );
    }

    [Fact]
    public async Task Tombstone_lists_only_the_objects_of_its_own_cluster()
    {
        const string Claim = "alertmanager-main-db-alertmanager-main";
        await CreateClaimAsync($"{Claim}-0", instance: "main");
        await CreateClaimAsync($"{Claim}-1", instance: null);
        await CreateClaimAsync($"{Claim}-copy", instance: "main");
        var neighbor = _desired with { Cluster = _desired.Cluster with { Name = "main-b" } };
        await _cluster.ApplyAsync(ServerObjects.RenderSecret(ServerObjects.RenderMetadata(neighbor, "alertmanager-main-b-generated"), []));
        var manifest = Desired("replicas: 2\ndeletionPolicy: Delete").Manifest;
        var annotations = manifest.Annotations.Add("gitops-operator.dev/tombstone", "uid");

        var live = (await ObserveAsync(_desired with { Manifest = manifest with { Annotations = annotations } })).Live;

        Assert.Equal(
            [
                "StatefulSet/alertmanager-main",
                "Pod/alertmanager-main-0",
                "Pod/alertmanager-main-1",
                "PodDisruptionBudget/alertmanager-main",
                $"PersistentVolumeClaim/{Claim}-0",
                $"Secret/{Secret}",
                "Secret/alertmanager-main-confirmed",
            ],
            live.DeletableObjects.Where(candidate => !candidate.IsForeign).Select(candidate => candidate.Target)
        );
        Assert.Equal($"{Claim}-1", Assert.Single(live.DeletableObjects, candidate => candidate.IsForeign).Name);
        Assert.Equal((await ObserveAsync(_desired)).Live.Uid!, live.Uid);
    }

    [Fact]
    public async Task Reload_error_masks_the_secrets_of_a_manually_edited_configuration()
    {
        const string Url = "ftp://edited.example/token";
        var text = Encoding.UTF8.GetBytes($"receivers: [{{name: web, webhook_configs: [{{url: '{Url}'}}]}}]\n");
        await _cluster.EditSecretAsync(
            Secret,
            new { data = new Dictionary<string, byte[]> { [ConfigurationFiles.ConfigurationKey] = text } }
        );

        var context = await ObserveAsync(_desired);

        Assert.Equal("unsupported scheme in (secret)", Objects(context).MaskSecrets($"unsupported scheme in {Url}", shard: 0));
        Assert.Contains(context.Live.Drifts, fact => fact is { Path: "data", Reverts: true });
    }

    [Theory]
    [InlineData(true, 30)]
    [InlineData(false, 29)]
    public async Task Assumed_server_reports_the_published_hash_once_it_has_had_time_to_load_it(bool hasLoaded, int readySeconds)
    {
        var live = (await ObserveAsync(_desired)).Live;
        var server = new AssumedServer("0.28.0", hasLoaded, TimeSpan.FromSeconds(readySeconds));

        var process = (AlertmanagerProcess)
            new AlertmanagerCodec().InferStatus(server, new(_cluster.View, _desired), live, live.Shards[0], []);

        Assert.Equal((hasLoaded ? live.Confirmed!.LoadedHash : 0, hasLoaded), (process.LoadedHash, process.HasSettled));
    }

    [Fact]
    public async Task Cached_StatefulSet_that_a_takeover_has_deleted_is_no_conflict()
    {
        const string Name = "alertmanager-main";
        var namespaceName = _desired.Cluster.Namespace;
        var set = await _cluster.Client.AppsV1.ReadNamespacedStatefulSetAsync(Name, namespaceName, cancellationToken: Token);
        set.Metadata.Labels = new Dictionary<string, string> { ["app.kubernetes.io/managed-by"] = "prometheus-operator" };
        await _cluster.Client.AppsV1.ReplaceNamespacedStatefulSetAsync(set, Name, namespaceName, cancellationToken: Token);
        await Eventually.TrueAsync(
            () => _cluster.View.StatefulSets.Find(namespaceName, Name)?.Metadata.Labels?.Count == 1,
            () => "the cache lacks the new label",
            Token
        );
        await using var afterDeletion = await ObservedCluster.StartAsync(_desired, Token);

        var live = (await ObserveAsync(_desired, afterDeletion.Client)).Live;

        Assert.Empty(live.ForeignObjects);
        Assert.Null(live.Set);
    }

    private async Task CreateClaimAsync(string name, string? instance)
    {
        var labels = new Dictionary<string, string>
        {
            ["app.kubernetes.io/name"] = "alertmanager",
            ["app.kubernetes.io/instance"] = instance!,
        };
        var claim = new V1PersistentVolumeClaim
        {
            Metadata = new() { Name = name, Labels = instance is null ? null : labels },
            Spec = new()
            {
                AccessModes = ["ReadWriteOnce"],
                Resources = new() { Requests = new Dictionary<string, ResourceQuantity> { ["storage"] = new("1Gi") } },
            },
        };
        await _cluster.Client.CoreV1.CreateNamespacedPersistentVolumeClaimAsync(claim, "monitoring", cancellationToken: Token);
        await _cluster.View.Claims.WaitAsync(new("monitoring", name), found => found is not null, Token);
    }

    private AlertmanagerObjects Objects(AlertmanagerComparison context) =>
        new(context, new(_cluster.View, ConfigurationFiles.ConfigurationKey, SensitiveConfigValues.MaskInMessage));

    private async Task<AlertmanagerComparison> ObserveAsync(AlertmanagerDesired desired, IKubernetes? client = null)
    {
        using var endpoints = new AlertmanagerEndpoints(TimeProvider.System);
        var replicas = new ReplicaObserver(_cluster.View, endpoints, ObservedCluster.NoCertificates, TimeProvider.System);
        var observer = new ServerObserver<AlertmanagerLive>(
            client ?? _cluster.Client,
            _cluster.View,
            new AlertmanagerCodec(),
            replicas,
            TimeProvider.System
        );
        var live = await (await observer.ObserveAsync(desired, Token)).SeenByAsync(desired);
        var context = new AlertmanagerComparison(desired.WithLiveState(live), live, AlertmanagerHashes.Rendered);
        var drifts = new AlertmanagerDrift(context).Detect(await _cluster.CompareAsync(context, Objects(context)));
        return new(context.Desired, live with { Drifts = drifts }, AlertmanagerHashes.Rendered);
    }

    private ServerDriftMatrix CreateMatrix() => new(_cluster, async () =>
        {
            var context = await ObserveAsync(_desired);
            return (context, Objects(context));
        });
}
