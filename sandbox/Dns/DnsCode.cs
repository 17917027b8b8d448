namespace GitOpsOperator.Sandbox.Dns;

/// <summary>DNS response codes (RCODE).</summary>
internal enum DnsCode : ushort
{
    NoError = 0,
    FormatError = 1,
    NameError = 3,
    NotImplemented = 4,
    Refused = 5,

    /// <summary>An EDNS code. Its upper bits are stored in the OPT record.</summary>
    BadVersion = 16,
}
