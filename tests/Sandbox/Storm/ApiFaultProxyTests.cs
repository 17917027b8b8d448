using System.Net.Sockets;
using GitOpsOperator.Sandbox.Launch;
using GitOpsOperator.Sandbox.Storm;

namespace GitOpsOperator.Sandbox.Tests.Storm;

public sealed class ApiFaultProxyTests
{
    private static readonly TimeSpan ALittle = TimeSpan.FromMilliseconds(300);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Request_sent_during_a_freeze_is_answered_after_the_thaw()
    {
        await using var ways = new ProxiedEchoServer();
        using var client = await ways.ConnectAsync();
        await SendRequestAsync(client);

        ways.Way.Freeze();
        var response = SendRequestAsync(client);
        await Task.WhenAny(response, Task.Delay(ALittle, Cancelled));
        Assert.False(response.IsCompleted);
        ways.Way.Thaw();

        await response.WaitAsync(Cancelled);
    }

    [Fact]
    public async Task Configured_latency_delays_responses()
    {
        await using var ways = new ProxiedEchoServer();
        using var client = await ways.ConnectAsync();
        ways.Way.Late = ALittle;
        var startedAt = Stopwatch.GetTimestamp();

        await SendRequestAsync(client).WaitAsync(Cancelled);

        // A timer can fire up to one clock tick early.
        Assert.True(Stopwatch.GetElapsedTime(startedAt) >= ALittle * 0.9);
    }

    [Fact]
    public async Task Client_disconnect_closes_the_upstream_connection()
    {
        await using var ways = new ProxiedEchoServer();
        using (var client = await ways.ConnectAsync())
        {
            await SendRequestAsync(client);
        }

        await ways.ServedToItsEnd.WaitAsync(Cancelled);
    }

    private static async Task SendRequestAsync(Socket client)
    {
        await client.SendAsync("ask"u8.ToArray(), Cancelled);
        Assert.Equal(3, await client.ReceiveAsync(new byte[3], Cancelled));
    }

    /// <summary>An echo server behind an <c>ApiFaultProxy</c> proxy.</summary>
    private sealed class ProxiedEchoServer : IAsyncDisposable
    {
        private readonly CancellationTokenSource _over = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        private readonly Socket _server = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        private readonly Task _carrying;

        public ProxiedEchoServer()
        {
            _server.Bind(new IPEndPoint(IPAddress.Loopback, 0));
            _server.Listen();
            ServedToItsEnd = EchoAsync();
            _carrying = Way.RunAsync(((IPEndPoint)_server.LocalEndPoint!).Port, _over.Token);
        }

        public ApiFaultProxy Way { get; } = new(TimeProvider.System);

        public Task ServedToItsEnd { get; }

        public Task<Socket> ConnectAsync() => SocketForwarder.ConnectAsync(new IPEndPoint(IPAddress.Loopback, Way.Port), Cancelled);

        public async ValueTask DisposeAsync()
        {
            await _over.CancelAsync();
            await _carrying;
            Way.Dispose();
            _server.Dispose();
            _over.Dispose();
        }

        private async Task EchoAsync()
        {
            using var accepted = await _server.AcceptAsync(Cancelled);
            var buffer = new byte[16];
            while (await accepted.ReceiveAsync(buffer, Cancelled) is var length and > 0)
            {
                await accepted.SendAsync(buffer.AsMemory(0, length), Cancelled);
            }
        }
    }
}
