using System.Buffers;
using System.Net.WebSockets;
using System.Text;

namespace GitOpsOperator.Reconcile.Connecting;

/// <summary>
/// A connection to one pod port over the kubelet's WebSocket channels. Each message starts with its channel number, and the first two bytes
/// on each channel contain the port (see <c>portforward/websocket.go</c> in Kubernetes). The client library's own streams are unsuitable
/// because they block writes during a pending read, which breaks HTTP/2 and TLS.
/// </summary>
internal sealed class PortForwardStream(WebSocket socket) : Stream
{
    private const byte DataChannel = 0;
    private const byte ErrorChannel = 1;
    private const int PortLength = 2;

    private readonly byte[] _buffer = new byte[32 * 1024];

    /// <summary>
    /// For each WebSocket channel, the number of leading bytes that still have to be skipped. These bytes contain the port number.
    /// </summary>
    private readonly int[] _portBytesToSkip = [PortLength, PortLength];

    private ReadOnlyMemory<byte> _unreadPayload;
    private bool _isInMessage;
    private byte _channel;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <exception cref="IOException">The kubelet could not connect to the pod, or the connection broke.</exception>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (_unreadPayload.IsEmpty)
        {
            var received = await ReceiveAsync(cancellationToken);
            if (received.MessageType == WebSocketMessageType.Close)
            {
                return 0;
            }

            _unreadPayload = ConsumeHeaderAndGetPayload(_buffer.AsMemory(0, received.Count), received.EndOfMessage);
            if (_channel == ErrorChannel && !_unreadPayload.IsEmpty)
            {
                throw new IOException(Encoding.UTF8.GetString(_unreadPayload.Span));
            }
        }

        var length = Math.Min(buffer.Length, _unreadPayload.Length);
        _unreadPayload[..length].CopyTo(buffer);
        _unreadPayload = _unreadPayload[length..];
        return length;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        // Send the data in a single frame, because the kubelet treats each frame as a separate message.
        var message = ArrayPool<byte>.Shared.Rent(buffer.Length + 1);
        try
        {
            message[0] = DataChannel;
            buffer.CopyTo(message.AsMemory(1));
            await socket.SendAsync(
                message.AsMemory(0, buffer.Length + 1),
                WebSocketMessageType.Binary,
                endOfMessage: true,
                cancellationToken
            );
        }
        catch (WebSocketException exception)
        {
            throw new IOException(exception.Message, exception);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(message);
        }
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    /// <summary>Has no effect, because writes are not buffered.</summary>
    public override void Flush() { }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            socket.Dispose();
        }

        base.Dispose(disposing);
    }

    private async Task<ValueWebSocketReceiveResult> ReceiveAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await socket.ReceiveAsync(_buffer.AsMemory(), cancellationToken);
        }
        catch (WebSocketException exception)
        {
            throw new IOException(exception.Message, exception);
        }
    }

    /// <summary>Returns the payload of a message fragment, without the channel number and the port prefix.</summary>
    private ReadOnlyMemory<byte> ConsumeHeaderAndGetPayload(ReadOnlyMemory<byte> fragment, bool isLastFragment)
    {
        var startsMessage = !_isInMessage && !fragment.IsEmpty;
        var channelData = startsMessage ? ConsumeChannelNumber(fragment) : fragment;
        _isInMessage = !isLastFragment;
        return ConsumePortPrefix(channelData);
    }

    private ReadOnlyMemory<byte> ConsumeChannelNumber(ReadOnlyMemory<byte> fragment)
    {
        _channel = fragment.Span[0];
        if (_channel > ErrorChannel)
        {
            throw new IOException($"unknown port forwarding channel {_channel}");
        }

        return fragment[1..];
    }

    private ReadOnlyMemory<byte> ConsumePortPrefix(ReadOnlyMemory<byte> channelData)
    {
        var prefixLength = Math.Min(_portBytesToSkip[_channel], channelData.Length);
        _portBytesToSkip[_channel] -= prefixLength;
        return channelData[prefixLength..];
    }
}
