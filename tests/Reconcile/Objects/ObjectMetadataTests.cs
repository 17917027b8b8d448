using GitOpsOperator.Reconcile.Backups.Scheduling;
using GitOpsOperator.Reconcile.Engine.Loop.Timing;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Values;
using GitOpsOperator.TestKit;

namespace GitOpsOperator.Reconcile.Tests.Objects;

/// <summary>Runs the loop of a cluster that has a ConfigMap and a Service. Its only step, a repair, applies both.</summary>
public sealed class ObjectMetadataTests : IAsyncLifetime
{
    private const string Denial = "admission webhook denied the request: unknown team";
    private static readonly ClusterKey World = NumberDomain.Cluster;
    private static readonly OwnerId Owner = new("test");

    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _tasks = [];
    private ApiServer _server = null!;
    private ApiConnection _connection = null!;
    private Kubernetes _client = null!;
    private NumberDomain _domain = null!;
    private OwnedObjects _objects = null!;
    private IClusterControl _loop = null!;
    private volatile bool _isBroken = true;

    /// <summary>Receives the URL and the body of a patch, and returns the reason to reject it.</summary>
    private volatile Func<string, string, Task<string?>> _admit = (_, _) => Task.FromResult<string?>(null);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string? ServiceTeam => _objects.View.Services.Find(World.Namespace, World.Name)?.GetLabel("team");

    [Theory, InlineData("team=shpo"), InlineData(null)]
    public async Task Rejected_label_blocks_the_cluster_but_no_repair(string? labels)
    {
        await ConvergeAsync("team=shop");
        RejectIf(
            (url, body) =>
                url.Contains("/services/", StringComparison.Ordinal) && !body.Contains("\"team\":\"shop\"", StringComparison.Ordinal)
        );

        Desire(labels);
        await WaitAsync(report => report.Blocker?.Kind == ReconcileBlockers.WriteRefused);
        await RepairAsync();

        await WaitAsync(report => report.Blocker?.Reason.Contains(Denial, StringComparison.Ordinal) == true);
        Assert.Contains(MetadataList.Labels, _loop.Report!.Remedy, StringComparison.Ordinal);
        Assert.Equal("shop", _objects.View.ConfigMaps.Find(World.Namespace, World.Name)!.GetLabel("team"));
        await ConvergeAsync("team=shop");
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Required_label_repairs_a_blocked_cluster(bool isRunning)
    {
        if (isRunning)
        {
            await ConvergeAsync(labels: null);
        }

        RejectIf((_, body) => !body.Contains("shop", StringComparison.Ordinal));
        _isBroken = true;
        Desire(labels: null);
        _domain.Change();
        await WaitAsync(report => report.Blocker is not null);

        await ConvergeAsync("team=shop");
        Assert.Equal("shop", ServiceTeam);
    }

    [Fact]
    public async Task Hanging_update_delays_convergence_but_no_repair()
    {
        await ConvergeAsync("team=shop");
        var response = new TaskCompletionSource<string?>();
        _admit = (_, body) => body.Contains("team=web", StringComparison.Ordinal) ? response.Task : Task.FromResult<string?>(null);

        Desire("team=web");
        await RepairAsync();
        await WaitAsync(report => _loop.IsCurrent && report.Summary == "waits");

        response.SetResult(null);
        await WaitAsync(report => report.IsAtRest && ServiceTeam == "web");
    }

    [Fact]
    public async Task Missing_PVC_gets_the_labels_of_the_other_objects_without_a_manifest()
    {
        var labels = new Dictionary<string, string> { ["app"] = "world" };
        var set = new V1StatefulSet
        {
            Metadata = CreateMetadata(),
            Spec = new()
            {
                Replicas = 1,
                Selector = new() { MatchLabels = labels },
                Template = new()
                {
                    Metadata = new() { Labels = labels },
                    Spec = new() { Containers = [new() { Name = "main", Image = "main" }] },
                },
                VolumeClaimTemplates =
                [
                    new()
                    {
                        Metadata = new() { Name = "data" },
                        Spec = new()
                        {
                            AccessModes = ["ReadWriteOnce"],
                            Resources = new() { Requests = new Dictionary<string, ResourceQuantity> { ["storage"] = new("1Gi") } },
                        },
                    },
                ],
            },
        };
        await _objects.ApplyAsync(
            _objects.Kinds.StatefulSets,
            new ObjectMetadata($"{World}", "team=shop", "").AddTo(set.Initialize()),
            Token
        );

        _loop.TryKeepAcceptedManifest(new("", "c0ffee"));
        await RepairAsync();
        await WaitAsync(report => report.IsAtRest);

        var claims = await _client.CoreV1.ListNamespacedPersistentVolumeClaimAsync(World.Namespace, cancellationToken: Token);
        Assert.Equal("shop", Assert.Single(claims.Items).GetLabel("team"));
    }

    [Fact]
    public async Task Label_of_another_tool_survives_an_update_and_a_repair()
    {
        await ConvergeAsync(labels: null);
        await _objects.PatchAsync(
            _objects.Kinds.Services,
            new(World.Namespace, World.Name),
            Owner,
            new { metadata = new { labels = new { team = "theirs" } } },
            Token
        );

        await ConvergeAsync("team=shop");
        await RepairAsync();

        Assert.Equal("theirs", ServiceTeam);
    }

    [Theory, InlineData(null, 0), InlineData("admission webhook does not support dry run", 1)]
    public async Task Plan_of_a_label_change_has_changes_and_lists_a_skipped_dry_run(string? error, int skippedCount)
    {
        await ConvergeAsync("team=shop");
        _admit = (_, _) => Task.FromResult(error);

        var plan = (await _domain.Runtime.PlanAsync(NumberDomain.Document("1", "team=web"), new("", "c0ffee"), Token)).Conclude();

        Assert.Equal((PlanVerdict.Changes, skippedCount), (plan.Verdict, plan.NotChecked.Length));
        Assert.True(plan.UpdatesMetadata);
        Assert.StartsWith("Plan: only bookkeeping", PlanText.FormatSummary(plan), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Snapshot_request_belongs_to_no_cluster_with_an_unlabeled_record()
    {
        var request = SnapshotRequest.Render(World with { Domain = "other" }, "request", Owner.Label, "now.db", "test");
        await _objects.ApplyAsync(_objects.Kinds.ConfigMaps, request, Token);

        Assert.Empty(new GeneratedObjects(_objects.View, Owner, World, application => application is null).All);
    }

    public async ValueTask InitializeAsync()
    {
        _server = await ApiServer.StartAsync(new(), Token);
        var (time, loggers) = (TimeProvider.System, NullLoggerFactory.Instance);
        _connection = ApiConnection.Open(_server.ClientConfiguration(), TimeSpan.FromMinutes(1), time);
        _client = new(_server.ClientConfiguration(), new Webhook(this));
        var cache = new KubernetesCache(_connection, Owner, new(), time, loggers);
        var backoff = new Backoff(TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(20));
        var timing = new ReconcileTiming
        {
            MinInterval = TimeSpan.FromMilliseconds(1),
            Progress = backoff,
            Failure = backoff,
        };
        _domain = new(new(_client, cache, Owner, Leadership.Unconditional, timing, time, loggers))
        {
            Observe = (_, _) => Task.FromResult(_isBroken ? 0 : 1),
            Next = (_, number) => number == 1 ? new Decision<NumberStep>.Converged() : new Decision<NumberStep>.Act(new("repair")),
            Execute = (_, token) => ApplyObjectsAsync(token),
            Recorded = "1",
        };
        _objects = new(_client, _domain.View, Leadership.Unconditional, time);
        _tasks.Add(cache.RunAsync(_stop.Token));
        await _domain.View.WaitSyncedAsync(Token);
        _loop = _domain.Runtime.CreateControl(World, () => { });
        _tasks.Add(_loop.RunAsync(_stop.Token));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(_tasks));
        await _domain.Runtime.DisposeAsync();
        _client.Dispose();
        _connection.Dispose();
        await _server.DisposeAsync();
        _stop.Dispose();
    }

    private static V1ObjectMeta CreateMetadata() =>
        new()
        {
            Name = World.Name,
            NamespaceProperty = World.Namespace,
            Labels = new Dictionary<string, string>
            {
                [ObjectLabels.Application] = World.Domain,
                [ObjectLabels.Cluster] = World.Name,
                [ObjectLabels.Owner] = Owner.Label,
            },
        };

    private async Task<StepOutcome> ApplyObjectsAsync(CancellationToken cancellationToken)
    {
        var service = new V1Service
        {
            Metadata = CreateMetadata(),
            Spec = new() { Ports = [new() { Port = 80 }] },
        };
        await _objects.ApplyAsync(
            _objects.Kinds.ConfigMaps,
            new V1ConfigMap { Metadata = CreateMetadata() }.Initialize(),
            cancellationToken
        );
        await _objects.ApplyAsync(_objects.Kinds.Services, service.Initialize(), cancellationToken);
        _isBroken = false;
        return new StepOutcome.Done();
    }

    private void RejectIf(Func<string, string, bool> isRejected) =>
        _admit = (url, body) => Task.FromResult(isRejected(url, body) ? Denial : null);

    private void Desire(string? labels) => _loop.SetDesired(NumberDomain.Document("1", labels), new("", "c0ffee"));

    private async Task ConvergeAsync(string? labels)
    {
        Desire(labels);
        await _loop.ReconcileNowAsync().WaitAsync(Token);
        await WaitAsync(report => report.IsAtRest && !_isBroken);
    }

    /// <summary>The loop reports a step after running it, so only the next pass shows the state after the repair.</summary>
    private async Task RepairAsync()
    {
        _isBroken = true;
        _domain.Change();
        await WaitAsync(_ => !_isBroken);
        await _loop.ReconcileNowAsync().WaitAsync(Token);
    }

    private Task WaitAsync(Func<ClusterReport, bool> holds) =>
        Eventually.TrueAsync(
            () => _loop.Report is { } report && holds(report),
            () => $"{_loop.Report?.Summary} {_loop.Report?.Activity}",
            Token
        );

    private sealed class Webhook(ObjectMetadataTests test) : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var error =
                request.Method == HttpMethod.Patch
                    ? await test._admit($"{request.RequestUri}", await request.Content!.ReadAsStringAsync(cancellationToken))
                        .WaitAsync(cancellationToken)
                    : null;
            return error is null
                ? await base.SendAsync(request, cancellationToken)
                : new(HttpStatusCode.BadRequest) { Content = new StringContent(error), RequestMessage = request };
        }
    }
}
