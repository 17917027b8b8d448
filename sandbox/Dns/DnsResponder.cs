using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Sandbox.Dns;

/// <summary>The DNS server for pods. It listens on the node's address over UDP and TCP.</summary>
internal sealed class DnsResponder : IDisposable
{
    public const int Port = 53;

    // The maximum message size applies to both transports. Over TCP, each message has a two-byte length prefix.
    private const int MaxMessage = ushort.MaxValue;
    private const int LengthSize = 2;
    private const int Backlog = 128;

    /// <summary>The idle timeout for TCP connections. Resolvers send their query immediately, and retry if the connection closes.</summary>
    private static readonly TimeSpan IdleLimit = TimeSpan.FromSeconds(5);

    private readonly ClusterZone _zone;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Socket _datagrams = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
    private readonly Socket _streams = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    /// <param name="port">The port to listen on. 0 selects a free port.</param>
    public DnsResponder(ClusterZone zone, IPAddress address, TimeProvider time, ILogger logger, int port = Port)
    {
        _zone = zone;
        _time = time;
        _logger = logger;
        _streams.Bind(new IPEndPoint(address, port));
        _streams.Listen(Backlog);
        _datagrams.Bind(Endpoint);
    }

    /// <summary>The endpoint that the server listens on, for both UDP and TCP.</summary>
    public IPEndPoint Endpoint => (IPEndPoint)_streams.LocalEndPoint!;

    public Task RunAsync(CancellationToken cancellationToken) =>
        Task.WhenAny(ReceiveAsync(cancellationToken), AcceptAsync(cancellationToken)).Unwrap();

    public void Dispose()
    {
        _datagrams.Dispose();
        _streams.Dispose();
    }

    private async Task ReceiveAsync(CancellationToken cancellationToken)
    {
        var buffer = new byte[MaxMessage];
        while (true)
        {
            var received = await _datagrams.ReceiveFromAsync(buffer, SocketFlags.None, new IPEndPoint(IPAddress.Any, 0), cancellationToken);
            if (_zone.Resolve(buffer.AsMemory(0, received.ReceivedBytes))?.ToDatagram() is not { } response)
            {
                continue;
            }

            try
            {
                await _datagrams.SendToAsync(response, SocketFlags.None, received.RemoteEndPoint, cancellationToken);
            }
            catch (SocketException e)
            {
                // The client is unreachable, for example because its pod was just removed.
                _logger.LogDebug("cannot respond to {Asker}: {Reason}", received.RemoteEndPoint, e.Message);
            }
        }
    }

    private async Task AcceptAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            _ = ServeAsync(await _streams.AcceptAsync(cancellationToken), cancellationToken);
        }
    }

    private async Task ServeAsync(Socket socket, CancellationToken cancellationToken)
    {
        try
        {
            await using var stream = new NetworkStream(socket, ownsSocket: true);
            while (await ReadAsync(stream, cancellationToken) is { } message && _zone.Resolve(message)?.ToBytes() is { } response)
            {
                await stream.WriteAsync((byte[])[(byte)(response.Length >> 8), (byte)response.Length, .. response], cancellationToken);
            }
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            _logger.LogDebug("DNS client connection closed: {Reason}", e.Message);
        }
    }

    /// <summary>Reads the next message. Returns null if the client closed the connection.</summary>
    private async Task<byte[]?> ReadAsync(NetworkStream stream, CancellationToken cancellationToken)
    {
        using var idle = new CancellationTokenSource(IdleLimit, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(idle.Token, cancellationToken);
        var length = new byte[LengthSize];
        if (await stream.ReadAtLeastAsync(length, LengthSize, throwOnEndOfStream: false, either.Token) < LengthSize)
        {
            return null;
        }

        var message = new byte[BinaryPrimitives.ReadUInt16BigEndian(length)];
        await stream.ReadExactlyAsync(message, either.Token);
        return message;
    }
}
