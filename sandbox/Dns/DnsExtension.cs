namespace GitOpsOperator.Sandbox.Dns;

/// <summary>The EDNS parameters of a message (RFC 6891): the largest UDP payload that the sender accepts, and the EDNS version.</summary>
internal sealed record DnsExtension(ushort DatagramSize, byte Version)
{
    /// <summary>The size of a record's fixed fields: type, class, TTL and data length.</summary>
    public const int FixedSize = 10;

    /// <summary>This server's parameters. The payload size is small enough to avoid IP fragmentation.</summary>
    public static readonly DnsExtension Own = new(1232, 0);
}
