using System.Buffers.Binary;
using System.Text;

namespace GitOpsOperator.Sandbox.Dns;

/// <summary>A parsed DNS query (RFC 1035 §4.1 and RFC 6891). A malformed query has only its ID and flags.</summary>
/// <param name="Flags">The header flags as received, for use in the response.</param>
/// <param name="QuerySection">The raw question section, which the response repeats. It is empty if the query is malformed.</param>
/// <param name="Name">The queried name in lowercase, without the trailing dot.</param>
/// <param name="Extension">The client's EDNS parameters, or null if the client does not use EDNS.</param>
internal sealed record DnsQuery(
    ushort Id,
    ushort Flags,
    ReadOnlyMemory<byte> QuerySection,
    string Name,
    DnsType Type,
    ushort Class,
    DnsExtension? Extension
)
{
    public const int HeaderSize = 12;
    public const ushort Internet = 1;
    private const ushort ResponseBit = 0x8000;
    private const int OperationShift = 11;

    /// <summary>The opcode. Only 0, a standard query, is supported.</summary>
    public int Operation => (Flags >> OperationShift) & 0xF;

    public bool IsMalformed => QuerySection.IsEmpty;

    /// <summary>Parses a query. Returns null if the message is too short or is itself a response.</summary>
    public static DnsQuery? Read(ReadOnlyMemory<byte> message)
    {
        var bytes = message.Span;
        if (bytes.Length < HeaderSize)
        {
            return null;
        }

        var id = BinaryPrimitives.ReadUInt16BigEndian(bytes);
        var flags = BinaryPrimitives.ReadUInt16BigEndian(bytes[2..]);
        if ((flags & ResponseBit) != 0)
        {
            return null;
        }

        var malformed = new DnsQuery(id, flags, default, "", default, 0, null);
        var queryCount = Count(bytes, 4);
        var recordCount = Count(bytes, 6);
        var authorities = Count(bytes, 8);
        var additional = Count(bytes, 10);
        var at = HeaderSize;
        if (queryCount != 1 || ReadName(bytes, ref at) is not { } name || bytes.Length - at < 4)
        {
            return malformed;
        }

        var type = (DnsType)BinaryPrimitives.ReadUInt16BigEndian(bytes[at..]);
        var @class = BinaryPrimitives.ReadUInt16BigEndian(bytes[(at + 2)..]);
        at += 4;
        var querySection = message[HeaderSize..at];
        return TryReadExtension(bytes, at, recordCount + authorities, additional, out var extension)
            ? new(id, flags, querySection, name, type, @class, extension)
            : malformed;
    }

    private static ushort Count(ReadOnlySpan<byte> bytes, int at) => BinaryPrimitives.ReadUInt16BigEndian(bytes[at..]);

    /// <summary>Reads the name in the question. It is the first name in the message, so it cannot contain a compression pointer.</summary>
    private static string? ReadName(ReadOnlySpan<byte> bytes, ref int at)
    {
        var name = new StringBuilder();
        for (var start = at; at < bytes.Length && at - start < DnsName.MaxLength; )
        {
            var length = bytes[at++];
            if (length == 0)
            {
                return name.ToString();
            }

            if (length > DnsName.MaxLabel || at + length > bytes.Length)
            {
                return null;
            }

            if (name.Length > 0)
            {
                name.Append('.');
            }

            // Cluster names are ASCII. A non-ASCII byte or a dot inside a label becomes "?", which matches no name.
            name.Append(Encoding.ASCII.GetString(bytes.Slice(at, length)).Replace('.', '?').ToLowerInvariant());
            at += length;
        }

        return null;
    }

    private static bool TryReadExtension(ReadOnlySpan<byte> bytes, int at, int before, int additional, out DnsExtension? extension)
    {
        extension = null;
        for (var record = 0; record < before + additional; record++)
        {
            var start = at;
            if (!TrySkipName(bytes, ref at) || bytes.Length - at < DnsExtension.FixedSize)
            {
                return false;
            }

            var fields = bytes.Slice(at, DnsExtension.FixedSize);
            at += DnsExtension.FixedSize + BinaryPrimitives.ReadUInt16BigEndian(fields[8..]);
            if (at > bytes.Length)
            {
                return false;
            }

            if (record >= before && BinaryPrimitives.ReadUInt16BigEndian(fields) == (ushort)DnsType.Extension)
            {
                // A message can have only one OPT record, and its name must be the root.
                if (extension is not null || bytes[start] != 0)
                {
                    return false;
                }

                extension = new(BinaryPrimitives.ReadUInt16BigEndian(fields[2..]), fields[5]);
            }
        }

        return true;
    }

    private static bool TrySkipName(ReadOnlySpan<byte> bytes, ref int at)
    {
        while (at < bytes.Length)
        {
            var length = bytes[at++];
            if (length == 0)
            {
                return true;
            }

            if (length >= DnsName.Pointer)
            {
                // A pointer terminates the name, so skipping the name does not require following the pointer.
                at++;
                return at <= bytes.Length;
            }

            if (length > DnsName.MaxLabel)
            {
                return false;
            }

            at += length;
        }

        return false;
    }
}
