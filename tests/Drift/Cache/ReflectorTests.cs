using System.Collections.Concurrent;
using GitOpsOperator.Drift.Cache.Watching;
using GitOpsOperator.TestKit.Drift;

namespace GitOpsOperator.Drift.Tests.Cache;

public sealed class ReflectorTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Reflector_lists_once_and_then_applies_watch_events()
    {
        await using var world = await World.StartAsync();
        await (await world.Api.NextListAsync()).RespondAsync(List("10", Item("a", "3"), Item("b", "4")));
        var watch = await world.Api.NextWatchAsync();
        Assert.Equal("10", watch.Query["resourceVersion"]);
        Assert.Equal("true", watch.Query["allowWatchBookmarks"]);
        await world.Reflector.Synced.WaitAsync(Token);

        await watch.SendAsync("MODIFIED", Item("a", "11"));
        await watch.SendAsync("DELETED", Item("b", "12"));
        await watch.SendAsync("ADDED", Item("c", "13"));
        await world.WaitAsync("a@11", "c@13");
        await world.WaitChangedAsync("a", "a", "b", "b", "c");
        world.AssertFresh();
        Assert.Equal(0, world.Api.Waiting);
    }

    [Fact]
    public async Task Paginated_list_is_published_only_after_the_last_page()
    {
        await using var world = await World.StartAsync();
        var first = await world.Api.NextListAsync();
        Assert.Equal("40", first.Query["limit"]);
        await first.RespondAsync(FirstPage(Item("a", "3")));
        var second = await world.Api.NextListAsync();
        Assert.Equal("more", second.Query["continue"]);
        Assert.False(world.Reflector.Synced.IsCompleted);
        Assert.Empty(world.Reflector.Snapshot.Objects);

        await second.RespondAsync(List("10", Item("b", "4")));
        await world.WaitAsync("a@3", "b@4");
    }

    [Fact]
    public async Task Closed_or_broken_watch_resumes_from_the_last_bookmark_or_event()
    {
        await using var world = await World.StartAsync();
        await (await world.Api.NextListAsync()).RespondAsync(List("10", Item("a", "3")));
        var watch = await world.Api.NextWatchAsync();
        await watch.SendAsync("BOOKMARK", Item("", "40"));
        watch.End();

        watch = await world.Api.NextWatchAsync();
        Assert.Equal("40", watch.Query["resourceVersion"]);
        await watch.SendAsync("MODIFIED", Item("a", "41"));
        await world.WaitAsync("a@41");
        watch.Break();

        watch = await world.Api.NextWatchAsync();
        Assert.Equal("41", watch.Query["resourceVersion"]);
        world.AssertFresh();
    }

    [Fact]
    public async Task Watch_that_closes_without_events_resumes_and_keeps_the_cache_fresh()
    {
        await using var world = await World.StartAsync();
        await (await world.Api.NextListAsync()).RespondAsync(List("10", Item("a", "3")));
        for (var quiet = 0; quiet < 3; quiet++)
        {
            (await world.Api.NextWatchAsync()).End();
        }

        Assert.Equal("10", (await world.Api.NextWatchAsync()).Query["resourceVersion"]);
        world.AssertFresh();
    }

    [Fact]
    public async Task Expired_watch_triggers_a_relist_that_reports_missed_changes()
    {
        await using var world = await World.StartAsync();
        await (await world.Api.NextListAsync()).RespondAsync(List("10", Item("a", "3"), Item("b", "4")));
        var watch = await world.Api.NextWatchAsync();
        await watch.SendAsync("ERROR", Expired);
        await (await world.Api.NextListAsync()).RespondAsync(List("90", Item("a", "3"), Item("c", "80")));
        await world.WaitAsync("a@3", "c@80");
        await world.WaitChangedAsync("a", "b", "b", "c");

        watch = await world.Api.NextWatchAsync();
        Assert.Equal("90", watch.Query["resourceVersion"]);
        await watch.RespondAsync(Expired, HttpStatusCode.Gone);
        await (await world.Api.NextListAsync()).RespondAsync(List("95"));
        await world.WaitAsync();
        world.AssertFresh();
    }

    [Fact]
    public async Task Malformed_watch_event_restarts_the_watch_from_the_last_valid_version()
    {
        await using var world = await World.StartAsync();
        await (await world.Api.NextListAsync()).RespondAsync(List("10"));
        var watch = await world.Api.NextWatchAsync();
        await watch.SendAsync("ADDED", Item("a", "11"));
        await watch.SendAsync("ADDED", "garbage");
        watch = await world.Api.NextWatchAsync();
        Assert.Equal("11", watch.Query["resourceVersion"]);
    }

    /// <summary>A malformed object must affect only the cluster that it belongs to.</summary>
    [Fact]
    public async Task Undeserializable_object_is_cached_with_its_metadata_and_error()
    {
        const string Odd = """{"metadata":{"namespace":"default","name":"odd","resourceVersion":"4"},"data":[1]}""";
        await using var world = await World.StartAsync();
        await (await world.Api.NextListAsync()).RespondAsync(List("10", Item("a", "3"), Odd));
        await world.WaitAsync("a@3", "odd@4");
        AssertInvalidObject(isExpected: true);

        var watch = await world.Api.NextWatchAsync();
        await watch.SendAsync("MODIFIED", Odd.Replace("\"4\"", "\"11\"", StringComparison.Ordinal));
        await world.WaitAsync("a@3", "odd@11");
        AssertInvalidObject(isExpected: true);

        await watch.SendAsync("MODIFIED", Item("odd", "12"));
        await world.WaitAsync("a@3", "odd@12");
        AssertInvalidObject(isExpected: false);

        void AssertInvalidObject(bool isExpected) =>
            Assert.Equal(
                isExpected ? ["odd"] : [],
                world.Reflector.Snapshot.Objects.Values.Where(IsOdd).Select(item => item.Metadata.Name)
            );

        static bool IsOdd(V1ConfigMap item) => ObjectReading.FindError(item) is not null;
    }

    [Fact]
    public async Task Server_outage_makes_the_cache_stale_until_a_relist_succeeds()
    {
        await using var world = await World.StartAsync(new FakeTimeProvider());
        var port = world.Api.Url.Port;
        await (await world.Api.NextListAsync()).RespondAsync(List("10", Item("a", "3")));
        await world.Api.NextWatchAsync();
        await world.Api.DisposeAsync();
        await world.WaitBrokenAsync();
        await world.PassAsync(MaxAge);
        world.AssertStale();
        Assert.Equal("ConfigMap in default", world.Reflector.Age.Kind);
        await world.WaitAsync("a@3");

        await using var again = await ScriptedApi.StartAsync(port);
        var list = again.NextListAsync();
        while (!list.IsCompleted)
        {
            // The retry delay may start after the clock was advanced, so advance the clock repeatedly.
            await world.TryPassAsync(MaxAge);
            await Task.Delay(5, Token);
        }

        await (await list).RespondAsync(List("20", Item("b", "15")));
        await world.WaitAsync("b@15");
        world.AssertFresh();
    }

    [Fact]
    public async Task Forbidden_initial_list_leaves_the_cache_stale_and_unsynced()
    {
        await using var world = await World.StartAsync(new FakeTimeProvider());
        await (await world.Api.NextListAsync()).RespondAsync("""{"kind":"Status","message":"no"}""", HttpStatusCode.Forbidden);
        await world.PassAsync(MaxAge);
        world.AssertStale();
        Assert.False(world.Reflector.Synced.IsCompleted);
        await (await world.Api.NextListAsync()).RespondAsync(List("20"));
        await world.Reflector.Synced.WaitAsync(Token);
    }

    [Fact]
    public async Task Expired_continue_token_restarts_the_list()
    {
        await using var world = await World.StartAsync();
        await (await world.Api.NextListAsync()).RespondAsync(FirstPage(Item("gone-meanwhile", "3")));
        var second = await world.Api.NextListAsync();
        Assert.Equal("more", second.Query["continue"]);
        await second.RespondAsync(Expired, HttpStatusCode.Gone);

        var again = await world.Api.NextListAsync();
        Assert.False(again.Query.ContainsKey("continue"));
        Assert.Empty(world.Reflector.Snapshot.Objects);
        await again.RespondAsync(List("20", Item("a", "15")));
        await world.WaitAsync("a@15");
    }

    [Fact]
    public async Task Watch_without_pings_times_out_before_the_cache_becomes_stale()
    {
        var time = new PauseReportingClock();
        await using var world = await World.StartAsync(time);
        await (await world.Api.NextListAsync()).RespondAsync(List("10", Item("a", "3")));
        var watch = await world.Api.NextWatchAsync();
        Assert.Equal($"{MaxAge.TotalSeconds / 2}", watch.Query["timeoutSeconds"]);
        await watch.SendAsync("BOOKMARK", Item("", "40"));
        await Eventually.TrueAsync(() => world.Reflector.Snapshot.Version == "40", "the bookmark has come", Token);

        // The reflector abandons an unresponsive watch before the cache is stale. The next event resets the age of the cache.
        await world.PassAsync(MaxAge * 3 / 4);
        await world.WaitBrokenAsync();
        world.AssertFresh();
        await time.PauseStarted.WaitAsync(Token);
        await world.PassAsync(Pause);
        var next = await world.Api.NextWatchAsync();
        Assert.Equal("40", next.Query["resourceVersion"]);
        await next.SendAsync("MODIFIED", Item("a", "41"));
        await world.WaitAsync("a@41");
        Assert.Equal(TimeSpan.Zero, world.Reflector.Age.Age);
    }

    [Fact]
    public async Task Metadata_is_listed_in_larger_pages()
    {
        await using var world = await World.StartAsync(metadataOnly: true);

        Assert.Equal("200", (await world.Api.NextListAsync()).Query["limit"]);
    }

    [Fact]
    public async Task Throttled_page_is_requested_again_after_the_servers_delay()
    {
        var time = new FakeTimeProvider();
        await using var world = await World.StartAsync(time);
        await (await world.Api.NextListAsync()).RespondAsync(FirstPage(Item("a", "3")));
        var throttledAt = time.GetUtcNow();
        await (await world.Api.NextListAsync()).ThrottleAsync(seconds: 20);

        var retry = await world.PassUntilRequestAsync();

        Assert.Equal("more", $"{retry.Query["continue"]}");
        Assert.True(time.GetUtcNow() - throttledAt >= TimeSpan.FromSeconds(20));
        await retry.RespondAsync(List("10", Item("b", "4")));
        await world.WaitAsync("a@3", "b@4");
    }

    [Fact]
    public async Task Idle_watch_with_pings_is_reopened_without_a_warning()
    {
        await using var world = await World.StartAsync(new FakeTimeProvider(), hasPings: true);
        await (await world.Api.NextListAsync()).RespondAsync(List("10"));
        await (await world.Api.NextWatchAsync()).SendAsync("ADDED", Item("a", "11"));
        await world.WaitAsync("a@11");

        await world.PassUntilRequestAsync();

        Assert.Empty(world.Log.Lines);
    }

    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(1);

    /// <summary>An upper bound for the retry delay after the first failure.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private const string Expired =
        """{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"Expired","code":410,"message":"too old"}""";

    private static string Item(string name, string version) =>
        $$$"""{"kind":"ConfigMap","apiVersion":"v1","metadata":{"namespace":"default","name":"{{{name}}}","""
        + $$$""" "resourceVersion":"{{{version}}}"}}""";

    private static string FirstPage(string item) =>
        $$"""{"kind":"ConfigMapList","apiVersion":"v1","metadata":{"resourceVersion":"10","continue":"more"},"items":[{{item}}]}""";

    private static string List(string version, params string[] items) =>
        $$"""{"kind":"ConfigMapList","apiVersion":"v1","metadata":{"resourceVersion":"{{version}}"},"items":["""
        + $$"""{{string.Join(',', items)}}]}""";

    private sealed class Protocol(bool hasPings) : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            response.Version = hasPings ? HttpVersion.Version20 : response.Version;
            return response;
        }
    }

    /// <summary>Reports the start of the first retry delay, which would not end if the clock advanced before it.</summary>
    private sealed class PauseReportingClock : FakeTimeProvider
    {
        private readonly TaskCompletionSource _pauseStarted = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task PauseStarted => _pauseStarted.Task;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            if (dueTime > TimeSpan.Zero && dueTime <= Pause)
            {
                _pauseStarted.TrySetResult();
            }

            return timer;
        }
    }

    private sealed class World : IAsyncDisposable
    {
        private readonly CancellationTokenSource _stop = new();
        private readonly ConcurrentQueue<string> _changed = [];
        private readonly FakeTimeProvider? _time;
        private readonly InFlightRequestTracker _idle = new();
        private readonly ApiConnection _connection;
        private readonly Task _running;

        private World(ScriptedApi api, FakeTimeProvider? time, bool metadataOnly, bool hasPings)
        {
            Api = api;
            _time = time;
            _connection = Api.Open(MaxAge, _time, _idle, new Protocol(hasPings));
            Reflector = new(
                _connection.Reader,
                _connection.Liveness,
                new(ApiResources.ConfigMaps, "default") { MetadataOnly = metadataOnly },
                item => item,
                item => _changed.Enqueue(item.Metadata.Name),
                MaxAge,
                _time ?? TimeProvider.System,
                new(NullLogger.Instance),
                Log
            );
            _running = InFlightRequestTracker.Run(() => Reflector.RunAsync(_stop.Token));
        }

        public ScriptedApi Api { get; }

        public RecordingLogger<World> Log { get; } = new();

        public Reflector<V1ConfigMap> Reflector { get; }

        /// <param name="time">A fake clock for tests of staleness, or null to use the system clock.</param>
        public static async Task<World> StartAsync(FakeTimeProvider? time = null, bool metadataOnly = false, bool hasPings = false) =>
            new(await ScriptedApi.StartAsync(), time, metadataOnly, hasPings);

        /// <summary>Advances the clock in small steps, because a delay may start at any time.</summary>
        public async Task<ScriptedApi.Exchange> PassUntilRequestAsync()
        {
            var request = Api.NextAsync();
            while (!request.IsCompleted)
            {
                await TryPassAsync(Pause);
                await Task.Delay(1, Token);
            }

            return await request;
        }

        /// <summary>Waits until no request is pending, and then advances the clock.</summary>
        public async Task PassAsync(TimeSpan time)
        {
            await _idle.MoveAsync(() => _time!.Advance(time), Token);
        }

        /// <summary>Advances the clock only if no request is pending, because the test may need to respond to that request first.</summary>
        public Task TryPassAsync(TimeSpan time) => _idle.TryMoveAsync(() => _time!.Advance(time), Token);

        public void AssertFresh() => Assert.True(Reflector.Age.Age < MaxAge, Reflector.Age.ToString());

        public void AssertStale() => Assert.True(Reflector.Age.Age >= MaxAge, Reflector.Age.ToString());

        /// <summary>Waits until the reflector detects that its watch has ended.</summary>
        public Task WaitBrokenAsync() => Eventually.TrueAsync(() => Reflector.Age.Reason is not null, "the watch is over", Token);

        /// <summary>
        /// Waits for the expected change notifications, which arrive after the cache is updated. Their order is ignored, because the
        /// objects of a list are reported in any order.
        /// </summary>
        public Task WaitChangedAsync(params string[] expected) =>
            Eventually.TrueAsync(
                () => _changed.Order().SequenceEqual(expected),
                $"{string.Join(',', _changed)} is {string.Join(',', expected)}",
                Token
            );

        public Task WaitAsync(params string[] expected) =>
            Eventually.TrueAsync(
                () =>
                    Reflector
                        .Snapshot.Objects.Values.Select(item => $"{item.Metadata.Name}@{item.Metadata.ResourceVersion}")
                        .Order()
                        .SequenceEqual(expected),
                string.Join(',', expected),
                Token
            );

        public async ValueTask DisposeAsync()
        {
            await _stop.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _running.WaitAsync(TestWaitLimit.Left, CancellationToken.None));
            await Api.DisposeAsync();
            _connection.Dispose();
            _stop.Dispose();
        }
    }
}
