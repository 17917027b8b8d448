using System.Text;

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

    private readonly byte[] _buffer = new byte[ushort.MaxValue];

    public static string Encode(string line) =>
        string.Create(CultureInfo.InvariantCulture, $"{PrefixLength + Encoding.UTF8.GetByteCount(line):x4}{line}");

    /// <returns>The line without its trailing newline, or null at the end of a list.</returns>
    /// <exception cref="InvalidDataException">The length prefix is invalid.</exception>
    /// <exception cref="EndOfStreamException">The response is truncated.</exception>
    public async Task<string?> ReadAsync(CancellationToken cancellationToken)
    {
        await stream.ReadExactlyAsync(_buffer.AsMemory(0, PrefixLength), cancellationToken);
        var head = Encoding.ASCII.GetString(_buffer, 0, PrefixLength);
        if (!int.TryParse(head, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var length) || length == PrefixLength - 1)
        {
            throw new InvalidDataException("invalid Git protocol response");
        }

        if (length < PrefixLength)
        {
            return null;
        }

        await stream.ReadExactlyAsync(_buffer.AsMemory(0, length - PrefixLength), cancellationToken);
        return Encoding.UTF8.GetString(_buffer, 0, length - PrefixLength).TrimEnd('\n');
    }
}
