using System.Buffers.Binary;
using System.Net;

namespace GitOpsOperator.Sandbox.Dns;

/// <summary>A DNS response and its wire encoding.</summary>
internal sealed record DnsResponse(DnsQuery Query, DnsCode Code)
{
    // Disable caching, because the addresses change whenever a pod's readiness changes.
    private const uint TimeToLive = 0;

    private const ushort ResponseBit = 0x8000;
    private const ushort AuthoritativeBit = 0x0400;
    private const ushort TruncatedBit = 0x0200;

    // The opcode and the "recursion desired" flag are copied from the query.
    private const ushort KeptBits = 0x7900;
    private const int MinDatagram = 512;

    public IReadOnlyList<IPAddress> Addresses { get; init; } = [];

    public IReadOnlyList<ServiceTarget> Targets { get; init; } = [];

    /// <summary>The names for a reverse lookup (PTR records).</summary>
    public IReadOnlyList<string> Names { get; init; } = [];

    /// <summary>The zone for the SOA record in a negative response, or null if the response is not authoritative.</summary>
    public string? Zone { get; init; }

    /// <summary>Encodes the complete response for TCP.</summary>
    public byte[] ToBytes() => Write(truncated: false);

    /// <summary>Encodes the response for UDP. An oversized response is marked as truncated, so that the client retries over TCP.</summary>
    public byte[] ToDatagram()
    {
        var limit = Math.Clamp((int)(Query.Extension?.DatagramSize ?? MinDatagram), MinDatagram, DnsExtension.Own.DatagramSize);
        var fullMessage = ToBytes();
        return fullMessage.Length <= limit ? fullMessage : Write(truncated: true);
    }

    private byte[] Write(bool truncated)
    {
        var bytes = new List<byte>(MinDatagram);
        var records = truncated ? 0 : Addresses.Count + Targets.Count + Names.Count;
        var hasNothing = !truncated && records == 0 && Zone is not null;
        var authoritative = Zone is not null;
        Number(bytes, Query.Id);
        Number(
            bytes,
            (ushort)(
                ResponseBit
                | (Query.Flags & KeptBits)
                | (authoritative ? AuthoritativeBit : 0)
                | (truncated ? TruncatedBit : 0)
                | ((ushort)Code & 0xF)
            )
        );
        Number(bytes, (ushort)(Query.IsMalformed ? 0 : 1));
        Number(bytes, (ushort)records);
        Number(bytes, (ushort)(hasNothing ? 1 : 0));
        Number(bytes, (ushort)(Query.Extension is null ? 0 : 1));
        bytes.AddRange(Query.QuerySection.Span);
        foreach (var address in truncated ? [] : Addresses)
        {
            Record(bytes, DnsType.Address, content => content.AddRange(address.GetAddressBytes()));
        }

        foreach (var target in truncated ? [] : Targets)
        {
            Record(bytes, DnsType.Service, content =>
            {
                // All targets have the same priority and weight.
                Number(content, 0);
                Number(content, 0);
                Number(content, (ushort)target.Port);
                DnsName.Write(content, target.Host);
            });
        }

        foreach (var name in truncated ? [] : Names)
        {
            Record(bytes, DnsType.Pointer, content => DnsName.Write(content, name));
        }

        if (hasNothing)
        {
            StartOfAuthority(bytes, Zone!);
        }

        if (Query.Extension is not null)
        {
            bytes.AddRange([
                0,
                .. Bytes((ushort)DnsType.Extension),
                .. Bytes(DnsExtension.Own.DatagramSize),
                (byte)((ushort)Code >> 4),
                DnsExtension.Own.Version,
                0,
                0,
                0,
                0,
            ]);
        }

        return [.. bytes];
    }

    // Each record's name is a pointer to the name in the question, which directly follows the header.
    private static void Record(List<byte> bytes, DnsType type, Action<List<byte>> write)
    {
        bytes.AddRange([DnsName.Pointer, DnsQuery.HeaderSize]);
        Content(bytes, type, write);
    }

    /// <summary>Writes the SOA record. Its last field is the TTL for negative caching.</summary>
    private static void StartOfAuthority(List<byte> bytes, string zone)
    {
        DnsName.Write(bytes, zone);
        Content(bytes, DnsType.StartOfAuthority, content =>
        {
            DnsName.Write(content, "ns.dns." + zone);
            DnsName.Write(content, "hostmaster." + zone);
            foreach (var number in (uint[])[1, 60, 60, 60, TimeToLive])
            {
                Number(content, number);
            }
        });
    }

    private static void Content(List<byte> bytes, DnsType type, Action<List<byte>> write)
    {
        var content = new List<byte>();
        write(content);
        Number(bytes, (ushort)type);
        Number(bytes, DnsQuery.Internet);
        Number(bytes, TimeToLive);
        Number(bytes, (ushort)content.Count);
        bytes.AddRange(content);
    }

    private static void Number(List<byte> bytes, ushort number) => bytes.AddRange(Bytes(number));

    private static void Number(List<byte> bytes, uint number)
    {
        var four = new byte[4];
        BinaryPrimitives.WriteUInt32BigEndian(four, number);
        bytes.AddRange(four);
    }

    private static byte[] Bytes(ushort number) => [(byte)(number >> 8), (byte)number];
}
