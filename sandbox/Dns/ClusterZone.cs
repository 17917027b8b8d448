namespace GitOpsOperator.Sandbox.Dns;

/// <summary>Resolves DNS names in the cluster. Queries are never forwarded, because the sandbox has no external network.</summary>
internal sealed class ClusterZone(ServiceRecords records)
{
    // A query for class ANY includes class IN.
    private const ushort AnyClass = 255;

    /// <returns>The response, or null if the message must be ignored.</returns>
    public DnsResponse? Resolve(ReadOnlyMemory<byte> message)
    {
        if (DnsQuery.Read(message) is not { } query)
        {
            return null;
        }

        return query switch
        {
            { Operation: not 0 } => new(query, DnsCode.NotImplemented),
            { IsMalformed: true } => new(query, DnsCode.FormatError),
            { Extension.Version: > 0 } => new(query, DnsCode.BadVersion),
            { Class: not (DnsQuery.Internet or AnyClass) } => new(query, DnsCode.Refused),
            _ => Find(query),
        };
    }

    private DnsResponse Find(DnsQuery query)
    {
        var nothing = new DnsResponse(query, DnsCode.NoError) { Zone = ServiceRecords.ClusterDomain };
        if (records.Targets(query.Name) is { } targets)
        {
            return query.Type == DnsType.Service ? nothing with { Targets = targets } : nothing;
        }

        if (records.Names(query.Name) is { } names)
        {
            return query.Type == DnsType.Pointer ? nothing with { Names = names } : nothing;
        }

        // An existing name without a record of this type, such as AAAA, is not an error. Resolvers query both A and AAAA, and stop on
        // NXDOMAIN.
        if (records.Addresses(query.Name) is not { } addresses)
        {
            return nothing with { Code = DnsCode.NameError };
        }

        return query.Type == DnsType.Address ? nothing with { Addresses = addresses } : nothing;
    }
}
