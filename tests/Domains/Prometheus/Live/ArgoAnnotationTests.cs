using System.Collections.Concurrent;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Cache.Api;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.Upstream;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Engine.Loop;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Sandbox.Api;
using k8s;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

/// <summary>Checks that the objects of a Prometheus get the annotations that stop Argo CD from pruning them.</summary>
public sealed class ArgoAnnotationTests : IAsyncLifetime, IDisposable
{
    private const string SyncOptions = "argocd.argoproj.io/sync-options";
    private const string Namespace = "monitoring";

    private static readonly PrometheusDesired Desired = PrometheusTestStates.Desired("ruleSelector: {}");

    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _running = [];
    private ApiServer _api = null!;
    private ApiConnection _connection = null!;
    private DomainServices _services = null!;
    private PrometheusDomain.Runtime _domain = null!;
    private KubernetesView _view = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IEnumerable<IKubernetesObject<V1ObjectMeta>> Objects =>
        [
            .. _view.StatefulSets.Objects.Values,
            .. _view.Secrets!.Objects.Values,
            .. _view.ConfigMaps.Objects.Values.Where(map => map.Name().StartsWith("prometheus-", StringComparison.Ordinal)),
            .. _view.DisruptionBudgets.Objects.Values,
            .. _view.Claims.Objects.Values,
        ];

    public async ValueTask InitializeAsync()
    {
        var (time, maxAge) = (TimeProvider.System, TimeSpan.FromMinutes(5));
        _api = await ApiServer.StartAsync(new(), Token);
        _connection = ApiConnection.Open(_api.ClientConfiguration(), maxAge, time);
        await _connection.Client.CoreV1.CreateNamespaceAsync(new() { Metadata = new() { Name = Namespace } }, cancellationToken: Token);
        var cache = new KubernetesCache(_connection, Desired.Owner, new() { MaxAge = maxAge }, time, NullLoggerFactory.Instance);
        _services = new(_connection.Client, cache, Desired.Owner, Leadership.Unconditional, new(), time, NullLoggerFactory.Instance);
        _domain = new(new(_services, new() { Promtool = "/there/is/none" }, MonitoringKind.Prometheus));
        _view = new(cache, secrets: true, claims: PrometheusNames.MayBeReplicaClaim);
        _running.Add(cache.RunAsync(_stop.Token));
        await _domain.WaitSyncedAsync(Token);
        await _view.WaitSyncedAsync(Token);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _domain.DisposeAsync();
        _connection.Dispose();
        await _api.DisposeAsync();
        Dispose();
    }

    public void Dispose() => _stop.Dispose();

    [Fact]
    [Tier(Tier.Long)]
    public async Task New_objects_are_created_with_the_annotations()
    {
        StartLoop();

        await Eventually.TrueAsync(() => _view.StatefulSets.Objects.Count > 0, "the StatefulSet", Token);

        Assert.All(Objects, item => Assert.True(IsProtected(item), item.Name()));
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Objects_of_an_earlier_release_are_annotated_without_a_restart_or_drift()
    {
        var set = await CreateAsEarlierReleaseAsync();
        var pod = Assert.Single(_view.Pods.Objects.Values);

        StartLoop();
        _running.AddRange(_domain.BackgroundTasks.Select(task => task(_stop.Token)));
        await Eventually.TrueAsync(
            () => Objects.All(IsProtected),
            () => $"annotations on {string.Join(", ", Objects.Where(item => !IsProtected(item)).Select(item => item.Name()))}",
            Token
        );

        var annotated = Assert.Single(_view.StatefulSets.Objects.Values);
        Assert.Equal(KubernetesJson.Serialize(set.Spec), KubernetesJson.Serialize(annotated.Spec));
        Assert.Equal(pod.Uid(), Assert.Single(_view.Pods.Objects.Values).Uid());
        Assert.Empty(ObjectDrift.Compare(Render(), set));
        Assert.Empty(ObjectDrift.Compare(Render(), annotated));
    }

    [Fact]
    public async Task Objects_of_other_clusters_and_unlisted_PVCs_are_not_annotated()
    {
        await CreateAsEarlierReleaseAsync();

        await new ArgoAnnotator(_services, _view, "prometheus").AnnotateAsync(new("prometheus", Namespace, "other"), [], Token);
        await new ArgoAnnotator(_services, _view, "alertmanager").AnnotateAsync(Desired.Cluster, [], Token);
        await new ArgoAnnotator(_services with { Owner = new("other") }, _view, "prometheus").AnnotateAsync(Desired.Cluster, [], Token);

        await AssertNothingIsAnnotatedAsync();
    }

    /// <summary>A mutating webhook could change the image during the patch, which would restart all replicas at once.</summary>
    [Fact]
    public async Task Running_pods_are_not_patched()
    {
        await CreateAsEarlierReleaseAsync();

        await new ArgoAnnotator(_services, _view, "prometheus").AnnotateAsync(Desired.Cluster, [], Token);

        var sets = await _connection.Client.AppsV1.ListNamespacedStatefulSetAsync(Namespace, cancellationToken: Token);
        var pods = await _connection.Client.CoreV1.ListNamespacedPodAsync(Namespace, cancellationToken: Token);
        Assert.True(IsProtected(Assert.Single(sets.Items)));
        Assert.Null(Assert.Single(pods.Items).GetAnnotation(SyncOptions));
    }

    [Fact]
    public async Task Standby_replica_and_stopped_operator_write_nothing()
    {
        await CreateAsEarlierReleaseAsync();

        foreach (var services in new[] { _services with { Leadership = new Standby() }, _services with { ChangeControl = new Stopped() } })
        {
            var claim = Assert.Single(_view.Claims.Objects.Values);
            await new ArgoAnnotator(services, _view, "prometheus").AnnotateAsync(Desired.Cluster, [claim.Uid()], Token);
        }

        await AssertNothingIsAnnotatedAsync();
    }

    [Fact]
    public async Task Patches_use_the_account_that_the_repository_impersonates()
    {
        await CreateAsEarlierReleaseAsync();
        var recorder = new AccountRecorder();
        using var client = new Kubernetes(_api.ClientConfiguration(), recorder);
        var annotator = new ArgoAnnotator(_services with { Kubernetes = client }, _view, "prometheus");
        _running.Add(annotator.RunAsync(_stop.Token));

        await Impersonation.RunAsync("team-a/deployer", () => Task.Run(() => annotator.EnqueueCluster(Desired.Cluster, []), Token));
        await Eventually.TrueAsync(() => _view.DisruptionBudgets.Objects.Values.All(IsProtected), "the last patch", Token);

        Assert.Equal(["team-a/deployer"], recorder.Accounts.Distinct());
    }

    [Theory]
    [InlineData("Replace=true", "Replace=true,Prune=false,Delete=false")]
    [InlineData("Prune=confirm", "Prune=confirm,Delete=false")]
    [InlineData("Delete=false, Prune=false", "Delete=false, Prune=false")]
    public void Existing_options_are_kept(string existing, string expected)
    {
        var claim = new V1PersistentVolumeClaim { Metadata = new() };
        claim.SetAnnotation(SyncOptions, existing);

        Assert.Equal(expected, PruneProtection.Protect(claim).GetAnnotation(SyncOptions));
    }

    /// <summary>Otherwise, the operator would assume that the pods have not received their configuration yet.</summary>
    [Fact]
    public void Patched_annotations_do_not_count_as_newly_written_files()
    {
        var applied = new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);
        var secret = new V1Secret { Metadata = new() { ManagedFields = [Entry("Apply", applied), Entry("Update", applied.AddDays(1))] } };

        Assert.Equal(applied, SetReader.GetLastApplyTime(secret));

        static V1ManagedFieldsEntry Entry(string operation, DateTime time) =>
            new()
            {
                Manager = "gitops-operator",
                Operation = operation,
                Time = time,
            };
    }

    private static bool IsProtected(IKubernetesObject<V1ObjectMeta> item) =>
        item.GetAnnotation(SyncOptions) == "Prune=false,Delete=false"
        && item.GetAnnotation("argocd.argoproj.io/compare-options") == "IgnoreExtraneous";

    private static V1StatefulSet Render() => PrometheusRendering.RenderStatefulSet(Desired, shard: 0, replicas: 2);

    private void StartLoop()
    {
        var control = _domain.CreateControl(Desired.Cluster, () => { });
        control.SetDesired(Desired.Manifest, new(Desired.Repository, Desired.Commit));
        _running.Add(control.RunAsync(_stop.Token));
    }

    private async Task AssertNothingIsAnnotatedAsync()
    {
        var sets = await _connection.Client.AppsV1.ListNamespacedStatefulSetAsync(Namespace, cancellationToken: Token);
        var claims = await _connection.Client.CoreV1.ListNamespacedPersistentVolumeClaimAsync(Namespace, cancellationToken: Token);
        Assert.Null(Assert.Single(sets.Items).GetAnnotation(SyncOptions));
        Assert.Null(Assert.Single(claims.Items).GetAnnotation(SyncOptions));
    }

    /// <summary>Applies the rendered objects without annotations, and creates a pod and a PVC as the StatefulSet controller does.</summary>
    private async Task<V1StatefulSet> CreateAsEarlierReleaseAsync()
    {
        var client = _connection.Client;
        var objects = new OwnedObjects(client, _view, Leadership.Unconditional, TimeProvider.System);
        var files = (await PrometheusTestStates.Nothing(Desired).SeenByAsync(Desired)).Rendered.Files!;
        var set = Render();
        await objects.ApplyAsync(objects.Kinds.Secrets, PrometheusRendering.RenderConfiguration(Desired, files, shard: 0), Token);
        await objects.ApplyAsync(objects.Kinds.ConfigMaps, PrometheusRendering.RenderRules(Desired, files, configMapIndex: 0), Token);
        await objects.ApplyAsync(objects.Kinds.DisruptionBudgets, PrometheusRendering.RenderDisruptionBudget(Desired, shard: 0), Token);
        await objects.ApplyAsync(objects.Kinds.StatefulSets, set, Token);

        var pod = new V1Pod { Metadata = set.Spec.Template.Metadata, Spec = set.Spec.Template.Spec };
        pod.Metadata.Name = $"{set.Name()}-0";
        var claim = Assert.Single(set.Spec.VolumeClaimTemplates);
        claim.Metadata = new() { Name = $"{claim.Name()}-{pod.Name()}", Labels = set.Spec.Selector.MatchLabels };
        pod.Spec.Volumes.Add(
            new()
            {
                Name = Desired.Names.ClaimTemplate,
                PersistentVolumeClaim = new() { ClaimName = claim.Name() },
            }
        );
        await client.CoreV1.CreateNamespacedPersistentVolumeClaimAsync(claim, Namespace, fieldManager: "kube", cancellationToken: Token);
        await client.CoreV1.CreateNamespacedPodAsync(pod, Namespace, fieldManager: "kube", cancellationToken: Token);
        await Eventually.TrueAsync(() => _view.Pods.Objects.Count > 0 && _view.Claims.Objects.Count > 0, "the pod and its PVC", Token);
        return Assert.Single(_view.StatefulSets.Objects.Values);
    }

    private sealed class AccountRecorder : DelegatingHandler
    {
        public ConcurrentQueue<string?> Accounts { get; } = [];

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Accounts.Enqueue(Impersonation.Account);
            return base.SendAsync(request, cancellationToken);
        }
    }

    private sealed class Standby : ILeadership
    {
        public bool IsLeader => false;
    }

    private sealed class Stopped : IChangeControl
    {
        public ChangeSignal Changes { get; } = new();

        public Denied? ReserveSlotOrDeny(StepRequest step) => new(new BlockerRule("stopped"), "all changes are stopped", null);

        public void RenewSlot(ClusterKey cluster) { }

        public void ReleaseSlot(ClusterKey cluster) { }
    }
}
