using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace GitOpsOperator.Operator.Clusters;

/// <summary>
/// Identifies one operator's share of the clusters when several operators divide the work. Clusters are assigned by rendezvous hashing:
/// each cluster belongs to the shard with the highest hash for the cluster's key. A new shard receives clusters from all existing shards,
/// and no cluster moves between existing shards.
/// </summary>
/// <param name="Index">The zero-based index of the shard.</param>
/// <param name="Of">The total number of shards.</param>
public readonly record struct Shard(int Index, int Of)
{
    private const string HolderSuffix = " shards";

    /// <summary>
    /// The maximum number of shards. With more shards, the additional Kubernetes watches would make sharding slower than a single operator.
    /// </summary>
    public const int MaxCount = 32;

    /// <summary>The only shard of an operator that does not use sharding. This shard contains all clusters.</summary>
    public static readonly Shard Unsharded = new(0, 1);

    public bool IsUnsharded => Of == 1;

    /// <summary>
    /// The <c>holderIdentity</c> that all shards write to their shared Lease. The identity contains the shard count, so an operator with a
    /// different shard count cannot acquire the Lease.
    /// </summary>
    public string CommonHolder => string.Create(CultureInfo.InvariantCulture, $"{Of}{HolderSuffix}");

    /// <summary>
    /// Lists the operator's shards, based on the shard count in the shared Lease's holder identity. Returns only <c>Unsharded</c> if the
    /// holder is a replica of an unsharded operator.
    /// </summary>
    public static IEnumerable<Shard> ListFromHolder(string? holder)
    {
        if (holder is null || !holder.EndsWith(HolderSuffix, StringComparison.Ordinal))
        {
            return [Unsharded];
        }

        var countText = holder[..^HolderSuffix.Length];
        return TryParseNumber(countText, out var count) ? Enumerable.Range(0, count).Select(index => new Shard(index, count)) : [Unsharded];
    }

    /// <summary>Returns this shard's ID, such as <c>default-shard-1</c>. Without sharding, returns the operator ID.</summary>
    public string GetInstanceName(string operatorId) =>
        IsUnsharded ? operatorId : string.Create(CultureInfo.InvariantCulture, $"{operatorId}-shard-{Index}");

    public bool Contains(ClusterKey cluster)
    {
        if (IsUnsharded)
        {
            return true;
        }

        var maxHash = 0UL;
        var ownerIndex = 0;
        for (var index = 0; index < Of; index++)
        {
            var hashInput = string.Create(CultureInfo.InvariantCulture, $"{index} {cluster}");
            var hash = BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(hashInput)));
            if (hash > maxHash)
            {
                maxHash = hash;
                ownerIndex = index;
            }
        }

        return ownerIndex == Index;
    }

    /// <summary>Parses the <c>INDEX/OF</c> format of the <c>GITOPS_OPERATOR_SHARD</c> environment variable.</summary>
    public static bool TryParse(string? text, out Shard shard)
    {
        if (
            text?.Split('/') is [var indexText, var countText]
            && TryParseNumber(indexText, out var index)
            && TryParseNumber(countText, out var count)
        )
        {
            shard = new(index, count);
            return true;
        }

        shard = default;
        return false;
    }

    private static bool TryParseNumber(string text, out int number) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);
}
