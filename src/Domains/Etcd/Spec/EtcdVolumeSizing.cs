namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>What a member's volume has to hold, in bytes.</summary>
internal static class EtcdVolumeSizing
{
    public const long Mebibyte = 1 << 20;

    /// <summary>
    /// Files of 64 MB each: the five that etcd keeps by default (<c>--max-wals</c>) and the one that it makes ahead.
    /// </summary>
    public const long Log = 384 * Mebibyte;

    /// <summary>Below it etcd does not even start: it makes two files of its log at once.</summary>
    public const long Least = 128 * Mebibyte;

    /// <summary>etcd's own quota (server/storage/quota.go, DefaultQuotaBytes).</summary>
    private const long DefaultQuota = 2048 * Mebibyte;

    private const long LeastQuota = 64 * Mebibyte;

    /// <summary>The size of the data at which a member takes no more writes.</summary>
    public static long QuotaOf(EtcdSpec spec) => spec.Options.QuotaBackendBytes ?? QuotaThatFits(spec) ?? DefaultQuota;

    /// <summary>
    /// The quota where the document gives none and etcd's own would let the data outgrow the volume: a full volume stops the member, a
    /// full quota only its writes. Null where etcd's own is right.
    /// </summary>
    public static long? QuotaThatFits(EtcdSpec spec) =>
        spec.Options.QuotaBackendBytes is null && VolumeOf(spec) is { } volume && volume < DefaultQuota + Log
            ? Math.Max(volume - Log, LeastQuota)
            : null;

    /// <summary>Null where there is none of a size.</summary>
    public static long? VolumeOf(EtcdSpec spec) => spec.Storage is EtcdStorage.Persistent { Size: var size } ? (long)size.Units : null;
}
