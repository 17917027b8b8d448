using System.Collections.Concurrent;
using GitOpsOperator.Drift.Cache.Watching;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Drift.Tests.Cache;

public sealed class BodyReaderTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Unreadable_object_is_reported_and_does_not_block_other_reads()
    {
        await using var server = await ApiServer.StartAsync(new(), Token);
        using var admin = new Kubernetes(server.ClientConfiguration());
        await admin.CoreV1.CreateNamespacedConfigMapAsync(
            new() { Metadata = new() { Name = "good" } },
            "default",
            cancellationToken: Token
        );
        var maxAge = TimeSpan.FromSeconds(30);
        using var connection = ApiConnection.Open(server.ClientConfiguration(), maxAge, TimeProvider.System, new BrokenObject());
        var reflectors = new ReflectorFactory(connection.Reader, connection.Liveness, maxAge, TimeProvider.System, NullLogger.Instance);
        var arrived = new ConcurrentQueue<string>();
        var reader = new BodyReader<V1ConfigMap>(reflectors, ApiResources.ConfigMaps, (key, _) => arrived.Enqueue(key.Name));
        reader.FindOrRequest(new("default", "broken"), "1");
        reader.FindOrRequest(new("default", "good"), "1");
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);

        var running = reader.RunAsync(stop.Token);

        await Eventually.TrueAsync(() => arrived.Contains("good"), "the second object is read", Token);
        Assert.Contains("cannot read default/broken", $"{reader.Age}", StringComparison.Ordinal);
        reader.Forget(new("default", "broken"));
        await Eventually.TrueAsync(() => reader.Age is null, "the view is current again", Token);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    [Fact]
    public async Task Object_that_waits_for_its_fetch_ages_the_cache()
    {
        await using var server = await ApiServer.StartAsync(new(), Token);
        var (maxAge, time) = (TimeSpan.FromSeconds(10), new FakeTimeProvider());
        using var connection = ApiConnection.Open(server.ClientConfiguration(), maxAge, time);
        var reflectors = new ReflectorFactory(connection.Reader, connection.Liveness, maxAge, time, NullLogger.Instance);
        var reader = new BodyReader<V1ConfigMap>(reflectors, ApiResources.ConfigMaps, (_, _) => { });

        reader.FindOrRequest(new("default", "queued"), "1");
        time.Advance(TimeSpan.FromSeconds(8));
        reader.FindOrRequest(new("default", "queued"), "2");
        time.Advance(TimeSpan.FromSeconds(4));

        Assert.Equal(TimeSpan.FromSeconds(12), reader.Age?.Age);
        reader.Forget(new("default", "queued"));
        Assert.Null(reader.Age);
    }

    private sealed class BrokenObject : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            request.RequestUri!.AbsolutePath.EndsWith("/broken", StringComparison.Ordinal)
                ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.InternalServerError) { RequestMessage = request })
                : base.SendAsync(request, cancellationToken);
    }
}
