namespace GitOpsOperator.Sync.Git.Network;

/// <summary>
/// Reads and writes Git's pkt-line format, in which each line starts with its length as four hexadecimal digits. See gitprotocol-common(5).
/// </summary>
internal sealed class PacketLines(Stream stream)
{
    /// <summary>The packet that ends a list.</summary>
    public const string Flush = "0000";

    /// <summary>The packet that separates a command from its arguments.</summary>
    public const string Delimiter = "0001";

    private const int PrefixLength = 4;

    /// <summary>The lengths 0 to 2 mark control packets, and a line has a length of at least 4.</summary>
    private const int UndefinedLength = 3;

    private readonly byte[] _buffer = new byte[ushort.MaxValue];

    public static string Encode(string line) =>
        string.Create(CultureInfo.InvariantCulture, $"{PrefixLength + Encoding.UTF8.GetByteCount(line):x4}{line}");

    /// <returns>The line without its trailing newline, or null at the end of a list.</returns>
    /// <exception cref="InvalidDataException">The length prefix is invalid.</exception>
    /// <exception cref="EndOfStreamException">The response is truncated.</exception>
    public async Task<string?> ReadAsync(CancellationToken cancellationToken)
    {
        await stream.ReadExactlyAsync(_buffer.AsMemory(0, PrefixLength), cancellationToken);
        var lengthPrefix = Encoding.ASCII.GetString(_buffer, 0, PrefixLength);
        var isHexNumber = int.TryParse(lengthPrefix, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var length);
        if (!isHexNumber || length == UndefinedLength)
        {
            throw new InvalidDataException("invalid Git protocol response");
        }

        var isControlPacket = length < PrefixLength;
        if (isControlPacket)
        {
            return null;
        }

        await stream.ReadExactlyAsync(_buffer.AsMemory(0, length - PrefixLength), cancellationToken);
        return Encoding.UTF8.GetString(_buffer, 0, length - PrefixLength).TrimEnd('\n');
    }
}
