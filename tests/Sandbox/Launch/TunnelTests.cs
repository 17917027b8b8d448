using System.Net.Sockets;
using System.Security.Cryptography;
using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.Sandbox.Tests.Launch;

/// <summary>Runs both ends of a tunnel in one process, with real sockets on each side.</summary>
public sealed class TunnelTests : IAsyncLifetime
{
    private readonly List<NetworkStream> _streams = [];
    private readonly List<Tunnel> _tunnels = [];
    private readonly Socket _entrance = Listen();
    private readonly Socket _server = Listen();
    private readonly List<Task> _ends = [];
    private EndPoint _target = new IPEndPoint(IPAddress.Loopback, 0);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _target = _server.LocalEndPoint!;
        using var between = Listen();
        _streams.Add(new(await SocketForwarder.ConnectAsync(between.LocalEndPoint!, Cancelled), ownsSocket: true));
        _streams.Add(new(await between.AcceptAsync(Cancelled), ownsSocket: true));
        _tunnels.AddRange(_streams.Select(stream => new Tunnel(stream, stream)));
        _ends.Add(_tunnels[0].AcceptAsync(_entrance, Cancelled));
        _ends.Add(_tunnels[1].ConnectAsync(token => SocketForwarder.ConnectAsync(_target, token), Cancelled));
    }

    public async ValueTask DisposeAsync()
    {
        // Each end of the tunnel stops when its input is closed.
        _streams.ForEach(stream => stream.Socket.Shutdown(SocketShutdown.Send));
        await Task.WhenAll(_ends).WaitAsync(TestWaitLimit.Left, CancellationToken.None);
        _tunnels.ForEach(tunnel => tunnel.Dispose());
        _streams.ForEach(stream => stream.Dispose());
        _entrance.Dispose();
        _server.Dispose();
    }

    [Fact]
    public async Task Concurrent_connections_do_not_mix_their_data()
    {
        await Task.WhenAll(
            Enumerable
                .Range(0, 20)
                .Select(async index =>
                {
                    using var client = await ConnectAsync();
                    using var server = await _server.AcceptAsync(Cancelled);
                    var sent = RandomNumberGenerator.GetBytes(500_000 + index);

                    // The accepted socket may belong to any client. It echoes its input, so each client must still receive its own data.
                    var echoing = EchoAsync(server);
                    var sending = SendAsync(client, sent);
                    Assert.Equal(sent, await ReceiveAllAsync(client));
                    await Task.WhenAll(echoing, sending);
                })
        );
    }

    [Fact]
    public async Task Half_close_leaves_the_other_direction_open()
    {
        using var client = await ConnectAsync();
        using var server = await _server.AcceptAsync(Cancelled);
        client.Shutdown(SocketShutdown.Send);
        Assert.Empty(await ReceiveAllAsync(server));

        await SendAsync(server, [1, 2, 3]);

        Assert.Equal([1, 2, 3], await ReceiveAllAsync(client));
    }

    [Fact]
    public async Task Unreachable_server_closes_the_connection_but_not_the_tunnel()
    {
        using (var closedListener = Listen())
        {
            _target = closedListener.LocalEndPoint!;
        }

        // The reset can arrive before the client's connect call completes.
        await Assert.ThrowsAsync<SocketException>(async () =>
        {
            using var client = await ConnectAsync();
            await ReceiveAllAsync(client);
        });

        _target = _server.LocalEndPoint!;
        using var second = await ConnectAsync();
        using var server = await _server.AcceptAsync(Cancelled);
        await SendAsync(second, [7]);
        Assert.Equal([7], await ReceiveAllAsync(server));
    }

    [Fact]
    public async Task Connection_reset_propagates_to_the_other_end()
    {
        var client = await ConnectAsync();
        using var server = await _server.AcceptAsync(Cancelled);
        client.LingerState = new(enable: true, seconds: 0);

        client.Dispose();

        await Assert.ThrowsAsync<SocketException>(() => ReceiveAllAsync(server));
    }

    private static Socket Listen()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        socket.Listen();
        return socket;
    }

    private Task<Socket> ConnectAsync() => SocketForwarder.ConnectAsync(_entrance.LocalEndPoint!, Cancelled);

    private static async Task SendAsync(Socket socket, byte[] bytes)
    {
        for (var sent = 0; sent < bytes.Length; )
        {
            sent += await socket.SendAsync(bytes.AsMemory(sent), Cancelled);
        }

        socket.Shutdown(SocketShutdown.Send);
    }

    private static async Task EchoAsync(Socket socket)
    {
        await foreach (var bytes in ChunksAsync(socket))
        {
            for (var sent = 0; sent < bytes.Length; )
            {
                sent += await socket.SendAsync(bytes[sent..], Cancelled);
            }
        }

        socket.Shutdown(SocketShutdown.Send);
    }

    private static async Task<byte[]> ReceiveAllAsync(Socket socket)
    {
        using var received = new MemoryStream();
        await foreach (var bytes in ChunksAsync(socket))
        {
            received.Write(bytes.Span);
        }

        return received.ToArray();
    }

    private static async IAsyncEnumerable<ReadOnlyMemory<byte>> ChunksAsync(Socket socket)
    {
        var buffer = new byte[16 * 1024];
        while (await socket.ReceiveAsync(buffer, Cancelled) is var length and > 0)
        {
            yield return buffer.AsMemory(0, length);
        }
    }
}
