using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Reconcile.Tests.Objects;

/// <summary>Nodes and controllers can modify the operator's objects at any time.</summary>
public sealed class OwnedObjectsTests
{
    private static readonly OwnerId Owner = new("default");
    private static readonly ObjectKey Key = new("default", "orders");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Conflicting_write_is_retried_and_keeps_the_concurrent_change(bool apply)
    {
        var (error, live) = await WriteAsync(apply, othersWrites: 2);

        Assert.Null(error);
        Assert.Equal("ours", live.Data["ours"]);
        Assert.Equal("2", live.Data["theirs"]);
    }

    [Fact]
    public async Task Write_fails_with_a_conflict_after_repeated_concurrent_changes()
    {
        var (error, _) = await WriteAsync(apply: false, othersWrites: int.MaxValue);

        Assert.Equal(HttpStatusCode.Conflict, Assert.IsType<KubernetesCallException>(error).StatusCode);
    }

    /// <summary>Server-side apply does not remove the key, because another field manager owns it.</summary>
    [Fact]
    public async Task Revert_removes_a_data_key_added_by_another_manager()
    {
        await using var server = await ApiServer.StartAsync(new(), Token);
        var maxAge = TimeSpan.FromSeconds(30);
        using var connection = ApiConnection.Open(server.ClientConfiguration(), maxAge, TimeProvider.System);
        var cache = new KubernetesCache(connection, Owner, new() { MaxAge = maxAge }, TimeProvider.System, NullLoggerFactory.Instance);
        var view = new KubernetesView(cache);
        using var stop = new CancellationTokenSource();
        var watching = cache.RunAsync(stop.Token);
        await view.WaitSyncedAsync(Token);
        var objects = new OwnedObjects(connection.Client, view, Leadership.Unconditional, TimeProvider.System);
        await objects.ApplyAsync(objects.Kinds.ConfigMaps, CreateOwnedMap("ours"), Token);
        await connection.Client.CoreV1.PatchNamespacedConfigMapAsync(
            new V1Patch(new { data = new { ours = "theirs", added = "theirs" } }, V1Patch.PatchType.MergePatch),
            Key.Name,
            Key.Namespace,
            fieldManager: "another",
            cancellationToken: Token
        );
        var drift = new DriftFact("ConfigMap/orders", "data", DriftClass.Drift, "ours", "theirs", null, Reverts: true, "reverted");

        await objects.RevertAsync(CreateOwnedMap("ours"), [drift], Owner, Token);

        var live = await connection.Client.CoreV1.ReadNamespacedConfigMapAsync(Key.Name, Key.Namespace, cancellationToken: Token);
        Assert.Equal([new("ours", "ours")], live.Data);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => watching);
    }

    /// <param name="othersWrites">
    /// The number of times that another client modifies the object immediately after the operator reads it.
    /// </param>
    private static async Task<(Exception? Error, V1ConfigMap Live)> WriteAsync(bool apply, int othersWrites)
    {
        await using var server = await ApiServer.StartAsync(new(), Token);
        var maxAge = TimeSpan.FromSeconds(30);
        using var connection = ApiConnection.Open(server.ClientConfiguration(), maxAge, TimeProvider.System);
        var client = connection.Client;
        var cache = new KubernetesCache(connection, Owner, new() { MaxAge = maxAge }, TimeProvider.System, NullLoggerFactory.Instance);
        var view = new KubernetesView(cache);
        using var stop = new CancellationTokenSource();
        var watching = cache.RunAsync(stop.Token);
        await view.WaitSyncedAsync(Token);
        var objects = new OwnedObjects(client, view, Leadership.Unconditional, TimeProvider.System);
        await objects.ApplyAsync(objects.Kinds.ConfigMaps, CreateOwnedMap("before"), Token);

        var writes = 0;
        var another = new AfterEachRead(async () =>
        {
            if (writes < othersWrites)
            {
                writes++;
                await client.CoreV1.PatchNamespacedConfigMapAsync(
                    new V1Patch(new { data = new { theirs = $"{writes}" } }, V1Patch.PatchType.MergePatch),
                    Key.Name,
                    Key.Namespace,
                    fieldManager: "another",
                    cancellationToken: Token
                );
            }
        });
        using var disturbedClient = new Kubernetes(server.ClientConfiguration(), another);
        var disturbed = new WritableKind<V1ConfigMap>(disturbedClient, view.ConfigMaps);
        var error = await Record.ExceptionAsync(() =>
            apply
                ? objects.ApplyAsync(disturbed, CreateOwnedMap("ours"), Token)
                : objects.PatchAsync(disturbed, Key, Owner, new { data = new { ours = "ours" } }, Token)
        );
        var live = await client.CoreV1.ReadNamespacedConfigMapAsync(Key.Name, Key.Namespace, cancellationToken: Token);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => watching);
        return (error, live);
    }

    private static V1ConfigMap CreateOwnedMap(string value) =>
        new()
        {
            ApiVersion = "v1",
            Kind = "ConfigMap",
            Metadata = new()
            {
                Name = Key.Name,
                NamespaceProperty = Key.Namespace,
                Labels = new Dictionary<string, string> { [ObjectLabels.Owner] = Owner.Label },
            },
            Data = new Dictionary<string, string> { ["ours"] = value },
        };

    private sealed class AfterEachRead(Func<Task> act) : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            if (request.Method == HttpMethod.Get)
            {
                await act();
            }

            return response;
        }
    }
}
