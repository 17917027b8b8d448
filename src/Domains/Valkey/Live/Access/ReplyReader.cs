using System.Text;

namespace GitOpsOperator.Domains.Valkey.Live.Access;

/// <summary>Reads RESP2 (https://valkey.io/topics/protocol/). Sizes are limited, because an imported server can send anything.</summary>
internal sealed class ReplyReader(Stream stream)
{
    private const int MaxReplyBytes = 64 << 20;
    private const int MaxItems = 1 << 20;
    private const int MaxDepth = 16;

    private byte[] _buffer = new byte[8192];
    private int _start;
    private int _end;
    private int _itemCount;

    /// <exception cref="IOException">The connection has failed, or the reply is invalid.</exception>
    public async Task<ServerReply> ReadAsync(CancellationToken cancellationToken)
    {
        _buffer.AsSpan(_start.._end).CopyTo(_buffer);
        (_start, _end, _itemCount) = (0, _end - _start, 0);
        return await ReadValueAsync(depth: 0, cancellationToken);
    }

    private async ValueTask<ServerReply> ReadValueAsync(int depth, CancellationToken cancellationToken)
    {
        int lineLength;
        while ((lineLength = _buffer.AsSpan(_start.._end).IndexOf("\r\n"u8)) < 0)
        {
            await ReceiveAsync(cancellationToken);
        }

        var line = TakeLine(lineLength);
        if (line is [('+' or '-' or ':') and var type, .. var text] && ++_itemCount <= MaxItems)
        {
            return new(text, [], IsError: type == '-');
        }

        var length = 0;
        var hasLength = line is ['$' or '*', .. var digits] && int.TryParse(digits, CultureInfo.InvariantCulture, out length);
        if (!hasLength || depth > MaxDepth || ++_itemCount > MaxItems)
        {
            throw new IOException("the server does not use the Valkey protocol");
        }

        if (line[0] == '$' && length >= 0)
        {
            while (_end - _start - 2 < length)
            {
                await ReceiveAsync(cancellationToken);
            }

            return new(TakeLine(length), []);
        }

        List<ServerReply> items = [];
        while (items.Count < length)
        {
            items.Add(await ReadValueAsync(depth + 1, cancellationToken));
        }

        return new("", [.. items]);
    }

    private string TakeLine(int length)
    {
        var text = Encoding.UTF8.GetString(_buffer, _start, length);
        _start += length + 2;
        return text;
    }

    private async ValueTask ReceiveAsync(CancellationToken cancellationToken)
    {
        if (_end == _buffer.Length)
        {
            Array.Resize(ref _buffer, _end < MaxReplyBytes ? _end * 2 : throw new IOException("the server's reply is too large"));
        }

        var count = await stream.ReadAsync(_buffer.AsMemory(_end), cancellationToken);
        _end += count > 0 ? count : throw new IOException("the server has closed the connection");
    }
}
