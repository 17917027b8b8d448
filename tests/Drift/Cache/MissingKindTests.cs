using GitOpsOperator.Drift.Cache.Watching;
using GitOpsOperator.TestKit.Drift;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Drift.Tests.Cache;

public sealed class MissingKindTests
{
    private static readonly TimeSpan Between = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(1);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Missing_optional_kind_is_treated_as_empty_until_the_server_serves_it()
    {
        await using var api = await ScriptedApi.StartAsync();
        var time = new FakeTimeProvider();
        var idle = new InFlightRequestTracker();
        using var connection = api.Open(MaxAge, time, idle);
        var reflector = new Reflector<V1PodDisruptionBudget>(
            connection.Reader,
            connection.Liveness,
            new(ApiResources.DisruptionBudgets),
            item => item,
            _ => { },
            MaxAge,
            time,
            new(NullLogger.Instance),
            NullLogger.Instance
        );
        using var stop = new CancellationTokenSource();
        var running = InFlightRequestTracker.Run(() => reflector.RunAsync(stop.Token));

        // A real API server returns plain text here instead of a Status object.
        await (await api.NextListAsync()).RespondAsync("404 page not found\n", HttpStatusCode.NotFound);
        await reflector.Synced.WaitAsync(Token);
        Assert.False(reflector.Served);
        Assert.Equal(TimeSpan.Zero, reflector.Age.Age);
        Assert.Empty(reflector.Snapshot.Objects);

        await (await NextListAsync()).RespondAsync(
            """
            {"kind":"PodDisruptionBudgetList","apiVersion":"policy/v1","metadata":{"resourceVersion":"10"},
             "items":[{"metadata":{"namespace":"default","name":"orders-voters","resourceVersion":"3"}}]}
            """
        );
        await Eventually.TrueAsync(() => reflector.Snapshot.Objects.Count == 1, "listed", Token);
        Assert.True(reflector.Served);
        var watch = await api.NextWatchAsync();
        Assert.Equal("10", watch.Query["resourceVersion"]);

        // An API server that is starting has not loaded its CRDs yet, so the cache must keep its objects after a single 404.
        await watch.SendAsync("ERROR", """{"kind":"Status","code":410,"reason":"Expired","message":"too old"}""");
        watch.End();
        await (await api.NextListAsync()).RespondAsync("404 page not found\n", HttpStatusCode.NotFound);
        await Eventually.TrueAsync(() => !reflector.Served, "not served", Token);
        Assert.Single(reflector.Snapshot.Objects);
        await (await NextListAsync()).RespondAsync("404 page not found\n", HttpStatusCode.NotFound);
        await Eventually.TrueAsync(() => reflector.Snapshot.Objects.IsEmpty, "given up", Token);

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);

        async Task<ScriptedApi.Exchange> NextListAsync()
        {
            await idle.MoveAsync(() => time.Advance(Between), Token);
            return await api.NextListAsync();
        }
    }

    [Fact]
    public async Task Missing_kind_is_logged_once_across_reflectors_until_it_appears()
    {
        await using var api = await ScriptedApi.StartAsync();
        using var connection = api.Open(MaxAge);
        var log = new RecordingLogger<KubernetesCache>();
        var reflectors = new ReflectorFactory(connection.Reader, connection.Liveness, MaxAge, TimeProvider.System, log);

        // A kind can have many reflectors. Each namespace has its own, and an unused reflector is stopped and later recreated.
        foreach (var exists in (bool[])[false, false, true, false, false])
        {
            var reflector = reflectors.Create<V1PodDisruptionBudget>(
                new(ApiResources.DisruptionBudgets, "default"),
                item => item,
                _ => { }
            );
            using var stop = new CancellationTokenSource();
            var running = reflector.RunAsync(stop.Token);
            var list = await api.NextListAsync();
            await (
                exists
                    ? list.RespondAsync("""{"kind":"PodDisruptionBudgetList","metadata":{"resourceVersion":"10"},"items":[]}""")
                    : list.RespondAsync("404 page not found\n", HttpStatusCode.NotFound)
            );
            await reflector.Synced.WaitAsync(Token);
            if (exists)
            {
                await api.NextWatchAsync();
            }

            await stop.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        }

        Assert.Equal(
            [LogLevel.Warning, LogLevel.Information, LogLevel.Warning],
            log.Lines.Where(line => line.Text.Contains("PodDisruptionBudget in API group policy", StringComparison.Ordinal))
                .Select(line => line.Level)
        );
    }

    [Fact]
    public async Task Required_kind_that_returns_404_leaves_the_cache_stale_and_unsynced()
    {
        await using var api = await ScriptedApi.StartAsync();
        var time = new FakeTimeProvider();
        var idle = new InFlightRequestTracker();
        using var connection = api.Open(MaxAge, time, idle);
        var reflector = new Reflector<V1ConfigMap>(
            connection.Reader,
            connection.Liveness,
            new(ApiResources.ConfigMaps),
            item => item,
            _ => { },
            MaxAge,
            time,
            new(NullLogger.Instance),
            NullLogger.Instance
        );
        using var stop = new CancellationTokenSource();
        var running = InFlightRequestTracker.Run(() => reflector.RunAsync(stop.Token));

        await (await api.NextListAsync()).RespondAsync("404 page not found\n", HttpStatusCode.NotFound);
        await idle.MoveAsync(() => time.Advance(MaxAge), Token);
        Assert.True(reflector.Age.Age >= MaxAge, reflector.Age.ToString());
        Assert.False(reflector.Synced.IsCompleted);
        await api.NextListAsync();

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }
}
