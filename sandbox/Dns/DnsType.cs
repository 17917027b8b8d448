namespace GitOpsOperator.Sandbox.Dns;

/// <summary>The supported DNS record types. Queries for other types return no records.</summary>
internal enum DnsType : ushort
{
    None = 0,
    Address = 1,
    StartOfAuthority = 6,

    /// <summary>A PTR record, which maps an address to a name (RFC 1035 §3.5).</summary>
    Pointer = 12,
    Service = 33,
    Extension = 41,
}
