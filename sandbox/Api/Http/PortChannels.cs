using System.Buffers.Binary;
using System.Globalization;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Text;

namespace GitOpsOperator.Sandbox.Api.Http;

/// <summary>
/// Implements the WebSocket protocol for <c>pods/portforward</c> that client libraries use. kubectl uses a different protocol. Each message
/// starts with a channel number. Each port has a data channel and an error channel, and the first message on both is the port number (see
/// <c>portforward/websocket.go</c> in Kubernetes).
/// </summary>
internal sealed class PortChannels : IDisposable
{
    private const string Protocol = "v4.channel.k8s.io";

    private const int BufferSize = 32 * 1024;

    private readonly IContainers _containers;
    private readonly ApiRequest _request;
    private readonly WebSocket _socket;
    private readonly int[] _ports;
    private readonly Pipe[] _inputs;
    private readonly SemaphoreSlim _sending = new(1);

    private PortChannels(IContainers containers, ApiRequest request, WebSocket socket, int[] ports)
    {
        _containers = containers;
        _request = request;
        _socket = socket;
        _ports = ports;
        _inputs = [.. ports.Select(_ => new Pipe())];
    }

    public void Dispose() => _sending.Dispose();

    /// <exception cref="ApiException">The pod is not running, the client uses another protocol, or the query has no port.</exception>
    public static async Task ServeAsync(IContainers containers, ApiRequest request, CancellationToken cancellationToken)
    {
        containers.CheckRuns(request.NamespaceOrNone, request.Name!);
        var sockets = request.Http.HttpContext.WebSockets;
        if (!sockets.IsWebSocketRequest || !sockets.WebSocketRequestedProtocols.Contains(Protocol))
        {
            throw ApiException.NotImplemented("kubectl port-forward (reach a pod's address with `gitops-sandbox exec`)");
        }

        int[] ports = [.. request.Http.Query["ports"].SelectMany(value => (value ?? "").Split(',')).Select(ParsePort)];
        if (ports.Length == 0)
        {
            throw ApiException.BadRequest("query parameter \"ports\" is required");
        }

        using var socket = await sockets.AcceptWebSocketAsync(Protocol);
        using var channels = new PortChannels(containers, request, socket, ports);
        await channels.RunAsync(cancellationToken);
    }

    private static int ParsePort(string text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port > 0
            ? port
            : throw ApiException.BadRequest($"unable to parse \"{text}\" as a port");

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var receiving = ReceiveAsync(over);
        try
        {
            var port = new byte[sizeof(ushort)];
            for (var index = 0; index < _ports.Length; index++)
            {
                BinaryPrimitives.WriteUInt16LittleEndian(port, (ushort)_ports[index]);
                await SendAsync(GetDataChannel(index), port, over.Token);
                await SendAsync(GetErrorChannel(index), port, over.Token);
            }

            await Task.WhenAll(_ports.Select((_, index) => ForwardAsync(index, over.Token)));
            await _socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, over.Token);
        }
        catch (Exception e) when (e is IOException or SocketException or WebSocketException or OperationCanceledException)
        {
            // The client or the pod disconnected, which stops forwarding on all ports.
        }
        finally
        {
            await over.CancelAsync();
            await receiving;
        }
    }

    private async Task ForwardAsync(int index, CancellationToken cancellationToken)
    {
        Socket socket;
        try
        {
            socket = await _containers.ConnectAsync(_request.NamespaceOrNone, _request.Name!, _ports[index], cancellationToken);
        }
        catch (Exception e) when (e is SocketException or ApiException)
        {
            var text = $"error forwarding port {_ports[index]} to pod {_request.Name}: {e.Message}";
            await SendAsync(GetErrorChannel(index), Encoding.UTF8.GetBytes(text), cancellationToken);
            return;
        }

        await using var connection = new NetworkStream(socket, ownsSocket: true);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var sending = _inputs[index].Reader.CopyToAsync(connection, ended.Token);
        var buffer = new byte[BufferSize];
        while (await connection.ReadAsync(buffer, cancellationToken) is > 0 and var length)
        {
            await SendAsync(GetDataChannel(index), buffer.AsMemory(0, length), cancellationToken);
        }

        await ended.CancelAsync();
        await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Passes the client's messages to their ports. Stops all forwarding when the client disconnects.</summary>
    private async Task ReceiveAsync(CancellationTokenSource over)
    {
        var buffer = new byte[BufferSize];
        try
        {
            var channel = 0;
            var hasStarted = false;
            while (await _socket.ReceiveAsync(buffer.AsMemory(), over.Token) is { MessageType: not WebSocketMessageType.Close } message)
            {
                var content = buffer.AsMemory(0, message.Count);
                if (!hasStarted && !content.IsEmpty)
                {
                    channel = content.Span[0];
                    content = content[1..];
                }

                hasStarted = !message.EndOfMessage;
                if (channel % 2 == 0 && channel / 2 < _inputs.Length)
                {
                    await _inputs[channel / 2].Writer.WriteAsync(content, over.Token);
                }
            }
        }
        catch (Exception e) when (e is WebSocketException or OperationCanceledException)
        {
            // The connection failed, or forwarding has finished.
        }

        await over.CancelAsync();
    }

    private async Task SendAsync(int channel, ReadOnlyMemory<byte> content, CancellationToken cancellationToken)
    {
        var message = new byte[content.Length + 1];
        message[0] = (byte)channel;
        content.CopyTo(message.AsMemory(1));
        await _sending.WaitAsync(cancellationToken);
        try
        {
            await _socket.SendAsync(message.AsMemory(), WebSocketMessageType.Binary, endOfMessage: true, cancellationToken);
        }
        finally
        {
            _sending.Release();
        }
    }

    private static int GetDataChannel(int index) => 2 * index;

    private static int GetErrorChannel(int index) => (2 * index) + 1;
}
