using System.Collections.Immutable;
using System.Net.Sockets;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Drift.Tests.Cache;

/// <summary>Tests an API server or proxy that accepts connections and requests but never responds.</summary>
[Tier(Tier.Test)]
public sealed class UnresponsiveServerTests
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>
    /// This test uses the system clock, because HTTP/2 pings do. The detection time therefore depends on the machine's load.
    /// </summary>
    [Fact]
    public async Task Unresponsive_connection_makes_the_view_stale_until_it_recovers()
    {
        await using var server = await ApiServer.StartAsync(new(), Token);
        await using var way = new StallingProxy(new Uri(server.ClientConfiguration().Host).Port);
        var configuration = server.ClientConfiguration();
        configuration.Host = $"https://127.0.0.1:{way.Port}";
        using var connection = ApiConnection.Open(configuration, MaxAge, TimeProvider.System);
        var (cache, view) = Watch(connection, TimeProvider.System);
        using var stop = new CancellationTokenSource();
        var running = cache.RunAsync(stop.Token);
        await view.WaitSyncedAsync(Token);

        way.StopResponding();
        await Eventually.TrueAsync(() => view.AgeIfStale is not null, "stale", Token);
        Assert.Throws<StaleViewException>(view.EnsureFresh);

        way.Speak();
        await Eventually.TrueAsync(() => view.AgeIfStale is null, () => $"fresh again: {view.AgeIfStale}", Token);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    [Fact]
    public async Task Unresponsive_server_with_open_connections_is_detected_within_MaxAge()
    {
        await using var server = await ApiServer.StartAsync(new(), Token);
        var time = new FakeTimeProvider();
        var idle = new InFlightRequestTracker();
        var mute = new UnresponsiveApiHandler();
        using var connection = ApiConnection.Open(server.ClientConfiguration(), MaxAge, time, [], [mute, idle]);
        var (cache, view) = Watch(connection, time);
        using var stop = new CancellationTokenSource();
        var running = InFlightRequestTracker.Run(() => cache.RunAsync(stop.Token));
        await view.WaitSyncedAsync(Token);

        // An idle server must not be treated as unresponsive.
        for (var passed = TimeSpan.Zero; passed < 2 * MaxAge; passed += Step)
        {
            view.EnsureFresh();
            await PassAsync();
        }

        mute.StopResponding();
        var noticed = TimeSpan.Zero;
        for (; view.AgeIfStale is null; noticed += Step)
        {
            await PassAsync();
        }

        Assert.InRange(noticed, Step, MaxAge + Step);
        Assert.Throws<StaleViewException>(view.EnsureFresh);

        mute.Speak();
        await Eventually.SucceedsAsync(
            async () =>
            {
                await PassAsync();
                view.EnsureFresh();
            },
            () => $"fresh again: {view.AgeIfStale}",
            Token
        );
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);

        async Task PassAsync()
        {
            await idle.MoveAsync(() => time.Advance(Step), Token);
        }
    }

    private static (KubernetesCache Cache, KubernetesView View) Watch(ApiConnection connection, TimeProvider time)
    {
        var cache = new KubernetesCache(connection, new("default"), new() { MaxAge = MaxAge }, time, NullLoggerFactory.Instance);
        return (cache, new(cache));
    }

    /// <summary>Holds all new requests after <c>StopResponding</c> is called. Open watches are not affected.</summary>
    private sealed class UnresponsiveApiHandler : DelegatingHandler
    {
        private volatile TaskCompletionSource _speaks = new();

        public UnresponsiveApiHandler() => _speaks.SetResult();

        public void StopResponding() => _speaks = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Speak() => _speaks.TrySetResult();

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await _speaks.Task.WaitAsync(cancellationToken);
            return await base.SendAsync(request, cancellationToken);
        }
    }

    /// <summary>A TCP proxy that accepts connections but drops all data after <c>StopResponding</c> is called.</summary>
    private sealed class StallingProxy : IAsyncDisposable
    {
        private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
        private readonly CancellationTokenSource _stop = new();
        private readonly int _to;
        private readonly Task _accepting;
        private volatile bool _isUnresponsive;
        private ImmutableList<Socket> _sockets = [];

        public StallingProxy(int to)
        {
            _to = to;
            _listener.Start();
            _accepting = AcceptAsync();
        }

        public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

        public void StopResponding() => _isUnresponsive = true;

        /// <summary>Resumes forwarding. Connections that have already lost data remain unresponsive.</summary>
        public void Speak() => _isUnresponsive = false;

        public async ValueTask DisposeAsync()
        {
            await _stop.CancelAsync();
            _listener.Stop();
            foreach (var socket in _sockets)
            {
                socket.Dispose();
            }

            await _accepting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _stop.Dispose();
        }

        private async Task AcceptAsync()
        {
            while (true)
            {
                var client = await _listener.AcceptSocketAsync(_stop.Token);
                var server = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
                await server.ConnectAsync(IPAddress.Loopback, _to, _stop.Token);
                ImmutableInterlocked.Update(ref _sockets, sockets => sockets.Add(client).Add(server));
                _ = PassAsync(client, server);
                _ = PassAsync(server, client);
            }
        }

        private async Task PassAsync(Socket from, Socket to)
        {
            var buffer = new byte[16 * 1024];
            var lost = false;
            try
            {
                while (await from.ReceiveAsync(buffer, _stop.Token) is > 0 and var count)
                {
                    lost |= _isUnresponsive;
                    if (!lost)
                    {
                        await to.SendAsync(buffer.AsMemory(0, count), _stop.Token);
                    }
                }

                to.Shutdown(SocketShutdown.Send);
            }
            catch (Exception ended) when (ended is SocketException or ObjectDisposedException or OperationCanceledException)
            {
                // One side closed the connection, so forwarding ends.
            }
        }
    }
}
