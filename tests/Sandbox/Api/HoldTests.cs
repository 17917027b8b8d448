using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.Sandbox.Api.Http;
using Microsoft.AspNetCore.Http;
using static GitOpsOperator.Sandbox.Tests.Api.Samples;

namespace GitOpsOperator.Sandbox.Tests.Api;

/// <summary>Tests held writes, and whether a write is visible while its client waits for the response.</summary>
public sealed class HoldTests : IAsyncLifetime
{
    private const string Held = "configmaps/a";

    private ApiServer _server = null!;
    private Kubernetes _client = null!;

    private static CancellationToken Ct => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _server = await ApiServer.StartAsync(new ApiServerOptions(), Ct);
        _client = new Kubernetes(_server.ClientConfiguration());
        await _client.CoreV1.CreateNamespacedConfigMapAsync(ConfigMap("a", ("k", "old")), "default", cancellationToken: Ct);
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _server.DisposeAsync();
    }

    [Theory]
    [InlineData(HoldPoint.Before, "old")]
    [InlineData(HoldPoint.After, "new")]
    public async Task Held_write_takes_effect_per_its_hold_point_and_responds_after_release(HoldPoint point, string seen)
    {
        using var hold = _server.Holds.Next(point, Held);
        var writing = WriteAsync("new", Ct);
        await hold.Held.WaitAsync(Ct);
        Assert.Equal(seen, await ReadAsync());
        Assert.False(writing.IsCompleted);

        hold.Dispose();
        Assert.Equal("new", (await writing.WaitAsync(Ct)).Data["k"]);
        Assert.Equal("new", await ReadAsync());
    }

    [Fact]
    public async Task Write_of_a_killed_client_leaves_the_hold_for_the_next_write()
    {
        using var hold = _server.Holds.Next(HoldPoint.After, Held);
        var aborted = new DefaultHttpContext { Request = { Method = "PUT", Path = $"/{Held}" }, RequestAborted = new(canceled: true) };
        await HeldWrites.HandleAsync(_server.Holds, aborted, _ => Task.CompletedTask);

        var writing = WriteAsync("new", Ct);

        Assert.Same(hold.Held, await Task.WhenAny(hold.Held, writing));
        hold.Dispose();
        await writing;
    }

    [Fact]
    public async Task Write_that_is_held_before_it_takes_effect_can_be_held_again_afterwards()
    {
        using var before = _server.Holds.Next(HoldPoint.Before, Held);
        var writing = WriteAsync("new", Ct);
        var write = await before.Held.WaitAsync(Ct);

        using var after = _server.Holds.Next(HoldPoint.After, Held);
        before.Dispose();

        Assert.Same(after.Held, await Task.WhenAny(after.Held, writing));
        Assert.Equal(write, await after.Held);
        Assert.Equal("new", await ReadAsync());
    }

    [Fact]
    public async Task Background_patch_for_Argo_CD_does_not_consume_a_hold()
    {
        const string Patch = """{"metadata": {"annotations": {"argocd.argoproj.io/sync-options": "Prune=false"}}}""";
        using var hold = _server.Holds.Next(HoldPoint.Before, Held);

        var patching = _client.CoreV1.PatchNamespacedConfigMapAsync(
            new V1Patch(Patch, V1Patch.PatchType.MergePatch),
            "a",
            "default",
            cancellationToken: Ct
        );

        Assert.Same(patching, await Task.WhenAny(hold.Held, patching));
        Assert.Equal("Prune=false", (await patching).GetAnnotation("argocd.argoproj.io/sync-options"));
    }

    [Fact]
    public async Task Hold_applies_only_to_the_first_write_to_the_named_object()
    {
        using var hold = _server.Holds.Next(HoldPoint.After, Held);
        await _client.CoreV1.CreateNamespacedConfigMapAsync(ConfigMap("aa"), "default", cancellationToken: Ct);
        await _client
            .CoreV1.ReplaceNamespacedConfigMapAsync(ConfigMap("aa", ("k", "v")), "aa", "default", cancellationToken: Ct)
            .WaitAsync(Ct);
        Assert.False(hold.Held.IsCompleted);

        var first = WriteAsync("first", Ct);
        await hold.Held.WaitAsync(Ct);
        await WriteAsync("second", Ct).WaitAsync(Ct);
        Assert.False(first.IsCompleted);
        hold.Dispose();
        await first.WaitAsync(Ct);
    }

    [Fact]
    public async Task Held_write_is_discarded_if_the_client_cancels_before_it_is_applied()
    {
        using var hold = _server.Holds.Next(HoldPoint.Before, Held);
        using var leaving = CancellationTokenSource.CreateLinkedTokenSource(Ct);
        var writing = WriteAsync("new", leaving.Token);
        await hold.Held.WaitAsync(Ct);
        await leaving.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => writing.WaitAsync(Ct));
        await hold.Left.WaitAsync(Ct);

        await WriteAsync("later", Ct);
        hold.Dispose();
        Assert.Equal("later", await ReadAsync());
    }

    private Task<V1ConfigMap> WriteAsync(string value, CancellationToken cancellationToken) =>
        _client.CoreV1.ReplaceNamespacedConfigMapAsync(ConfigMap("a", ("k", value)), "a", "default", cancellationToken: cancellationToken);

    private async Task<string> ReadAsync() =>
        (await _client.CoreV1.ReadNamespacedConfigMapAsync("a", "default", cancellationToken: Ct)).Data["k"];
}
