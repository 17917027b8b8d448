using System.Collections.Concurrent;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Drift.Tests.Cache;

public sealed class KubernetesCacheTests
{
    private static readonly OwnerId Owner = new("default");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Foreign_objects_are_cached_as_metadata_without_downloading_their_bodies()
    {
        await using var server = await ApiServer.StartAsync(new(), Token);
        using var admin = new Kubernetes(server.ClientConfiguration());
        await CreateAsync(admin, "ours", Owner.Label, "somebody");
        await CreateAsync(admin, "others", "another", "somebody");
        await CreateAsync(admin, "nobodys", null, "somebody");
        await CreateAsync(admin, "stripped", null, ObjectLabels.FieldManager);
        await using var world = World.Start(server);
        var maps = world.Request();
        await world.RunAsync();

        Assert.Equal("ours", maps.Find("default", "ours")?.Data["of"]);
        Assert.Equal("stripped", maps.Find("default", "stripped")?.Data["of"]);
        Assert.Equal(("others", null), (maps.Find("default", "others")?.Name(), maps.Find("default", "others")?.Data));
        Assert.Equal(("nobodys", null), (maps.Find("default", "nobodys")?.Name(), maps.Find("default", "nobodys")?.Data));
        Assert.False(Ownership.IsOwned(maps.Find("default", "others")!.Metadata, Owner));
        Assert.False(Ownership.IsOwned(maps.Find("default", "nobodys")!.Metadata, Owner));
        Assert.DoesNotContain(world.Sent, text => text.Contains("body-of-others", StringComparison.Ordinal));
        Assert.DoesNotContain(world.Sent, text => text.Contains("body-of-nobodys", StringComparison.Ordinal));
        Assert.Contains(world.Sent, text => text.Contains("body-of-ours", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Objects_are_listed_by_their_current_cluster_label()
    {
        await using var server = await ApiServer.StartAsync(new(), Token);
        using var admin = new Kubernetes(server.ClientConfiguration());
        await CreateAsync(admin, "ours", Owner.Label, ObjectLabels.FieldManager);
        await using var world = World.Start(server);
        var maps = world.Request();
        await world.RunAsync();
        string Count() =>
            string.Join(' ', ((string[])["", "orders", "carts"]).Select(cluster => maps.ListByCluster("default", cluster).Count()));
        async Task<string> CountAfterLabelingAsync(string cluster)
        {
            var patch = new { metadata = new { labels = new Dictionary<string, string> { [ObjectLabels.Cluster] = cluster } } };
            await admin.CoreV1.PatchNamespacedConfigMapAsync(
                new(patch, V1Patch.PatchType.MergePatch),
                "ours",
                "default",
                cancellationToken: Token
            );
            await maps.WaitAsync(new("default", "ours"), map => map?.GetLabel(ObjectLabels.Cluster) == cluster, Token);
            return Count();
        }

        Assert.Equal("1 0 0", Count());
        Assert.Equal("0 1 0", await CountAfterLabelingAsync("orders"));
        Assert.Equal("0 0 1", await CountAfterLabelingAsync("carts"));
        await admin.CoreV1.DeleteNamespacedConfigMapAsync("ours", "default", cancellationToken: Token);
        await maps.WaitAsync(new("default", "ours"), map => map is null, Token);
        Assert.Equal("0 0 0", Count());
    }

    [Fact]
    public async Task Object_stays_cached_while_its_owner_label_is_removed_and_restored()
    {
        await using var server = await ApiServer.StartAsync(new(), Token);
        using var admin = new Kubernetes(server.ClientConfiguration());
        await CreateAsync(admin, "ours", Owner.Label, ObjectLabels.FieldManager);
        await using var world = World.Start(server);
        var seen = new ConcurrentQueue<V1ConfigMap>();
        var maps = world.Request(seen.Enqueue);
        await world.RunAsync();
        List<string> versions = [maps.Find("default", "ours").ResourceVersion()];

        foreach (var label in (string?[])[null, Owner.Label, null, Owner.Label])
        {
            var labels = new Dictionary<string, string?> { [ObjectLabels.Owner] = label };
            var patched = await admin.CoreV1.PatchNamespacedConfigMapAsync(
                new V1Patch(new { metadata = new { labels } }, V1Patch.PatchType.MergePatch),
                "ours",
                "default",
                fieldManager: "vandal",
                cancellationToken: Token
            );
            versions.Add(patched.ResourceVersion());
            await maps.WaitAsync(
                new("default", "ours"),
                item => (item ?? throw new InvalidOperationException("It was missing")).ResourceVersion() == patched.ResourceVersion(),
                Token
            );
        }

        // WaitAsync can return before the cache has notified all subscribers.
        await Eventually.TrueAsync(() => seen.Any(item => item.ResourceVersion() == versions[^1]), () => "no last notification", Token);

        // A version is reported twice if a fetch by name returns it before the watch does.
        Assert.Equal(versions, seen.Select(item => item.ResourceVersion()).Distinct());
        Assert.All(seen, item => Assert.Equal("ours", item.Data?["of"]));
        await admin.CoreV1.DeleteNamespacedConfigMapAsync("ours", "default", cancellationToken: Token);
        await maps.WaitAsync(new("default", "ours"), item => item is null, Token);
    }

    [Fact]
    public async Task Namespace_scoped_cache_requests_and_holds_only_its_own_namespaces()
    {
        await using var server = await ApiServer.StartAsync(new(), Token);
        using var admin = new Kubernetes(server.ClientConfiguration());
        await CreateAsync(admin, "ours", Owner.Label, "somebody");
        await CreateAsync(admin, "elsewhere", Owner.Label, "somebody", "kube-public");
        await CreateAsync(admin, "system", Owner.Label, "somebody", "kube-system");
        await using var world = World.Start(server, "default", "kube-system");
        var view = new KubernetesView(world.Cache, secrets: true);
        await world.RunAsync();
        await view.WaitSyncedAsync(Token);

        Assert.Equal(["ours", "system"], view.ConfigMaps.Objects.Values.Select(item => item.Name()).Order());
        Assert.All([.. world.Calls.Calls, .. world.Calls.Watches], call =>
            Assert.Matches("^(GET )?/(api|apis/[a-z]+)/v1/namespaces/(default|kube-system)/", call)
        );
    }

    [Fact]
    public async Task Views_of_the_same_kind_share_watches()
    {
        await using var server = await ApiServer.StartAsync(new(), Token);
        await using var world = World.Start(server);
        var firstView = new KubernetesView(world.Cache);
        var another = new KubernetesView(world.Cache, secrets: true);
        await world.RunAsync();
        await Task.WhenAll(firstView.WaitSyncedAsync(Token), another.WaitSyncedAsync(Token));

        Assert.Same(firstView.ConfigMaps, another.ConfigMaps);
        await Eventually.TrueAsync(() => world.Calls.Watches.Length == 11, () => string.Join('\n', world.Calls.Watches), Token);
    }

    [Fact]
    public async Task Change_signals_exist_only_for_clusters_with_a_subscriber()
    {
        await using var server = await ApiServer.StartAsync(new(), Token);
        using var admin = new Kubernetes(server.ClientConfiguration());
        await using var world = World.Start(server);
        var view = new KubernetesView(world.Cache);
        await world.RunAsync();
        await view.WaitSyncedAsync(Token);
        var orders = view.GetChangeSignal("default", "orders");
        var seen = orders.Count;

        foreach (var name in (string[])["preview-1", "preview-2", "orders"])
        {
            var labels = new Dictionary<string, string> { [ObjectLabels.Instance] = name, [ObjectLabels.Owner] = Owner.Label };
            var map = new V1ConfigMap
            {
                Metadata = new() { Name = name, Labels = labels },
            };
            await admin.CoreV1.CreateNamespacedConfigMapAsync(map, "default", cancellationToken: Token);
        }

        await orders.WaitAsync(seen, Token);
        Assert.Equal(1, view.SignalCount);
    }

    private static Task<V1ConfigMap> CreateAsync(
        Kubernetes admin,
        string name,
        string? owner,
        string manager,
        string @namespace = "default"
    )
    {
        var map = new V1ConfigMap
        {
            Metadata = new()
            {
                Name = name,
                Labels = owner is null ? null : new Dictionary<string, string> { [ObjectLabels.Owner] = owner },
            },
            Data = new Dictionary<string, string> { ["of"] = name, ["body"] = $"body-of-{name}" },
        };
        return admin.CoreV1.CreateNamespacedConfigMapAsync(map, @namespace, fieldManager: manager, cancellationToken: Token);
    }

    private sealed class World : IAsyncDisposable
    {
        private readonly CancellationTokenSource _stop = new();
        private readonly ResponseRecorder _recorder = new();
        private readonly ApiConnection _connection;
        private Task _running = Task.CompletedTask;

        private World(ApiServer server, string[] namespaces)
        {
            _connection = ApiConnection.Open(server.ClientConfiguration(), MaxAge, TimeProvider.System, Calls, _recorder);
            var options = new CacheOptions { MaxAge = MaxAge, Namespaces = [.. namespaces] };
            Cache = new(_connection, Owner, options, TimeProvider.System, NullLoggerFactory.Instance);
        }

        public KubernetesCache Cache { get; }

        public CallCounter Calls { get; } = new();

        public string[] Sent => [.. _recorder.Responses];

        private static TimeSpan MaxAge => TimeSpan.FromSeconds(30);

        public static World Start(ApiServer server, params string[] namespaces) => new(server, namespaces);

        public CachedKind<V1ConfigMap> Request(Action<V1ConfigMap>? changed = null) =>
            Cache.RegisterWatch<V1ConfigMap>(ApiResources.ConfigMaps, CacheContent.OwnedAndNames, changed ?? (_ => { }));

        public async Task RunAsync()
        {
            _running = Cache.RunAsync(_stop.Token);
            await Task.WhenAll(Cache.Kinds.Select(kind => kind.Synced)).WaitAsync(Token);
        }

        public async ValueTask DisposeAsync()
        {
            await _stop.CancelAsync();
            await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _connection.Dispose();
            _stop.Dispose();
        }
    }

    /// <summary>Records the body of every response, except for watch responses.</summary>
    private sealed class ResponseRecorder : DelegatingHandler
    {
        public ConcurrentQueue<string> Responses { get; } = [];

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            if (!request.RequestUri!.Query.Contains("watch=true", StringComparison.Ordinal))
            {
                await response.Content.LoadIntoBufferAsync(cancellationToken);
                Responses.Enqueue(await response.Content.ReadAsStringAsync(cancellationToken));
            }

            return response;
        }
    }
}
