using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using GitOpsOperator.Specs;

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
    private const string HolderEnding = " shards";

    /// <summary>
    /// The maximum number of shards. With more shards, the additional Kubernetes watches would make sharding slower than a single operator.
    /// </summary>
    public const int Most = 32;

    /// <summary>The only shard of an operator that does not use sharding. This shard contains all clusters.</summary>
    public static readonly Shard Whole = new(0, 1);

    public bool IsWhole => Of == 1;

    /// <summary>
    /// The <c>holderIdentity</c> that all shards write to their shared Lease. The identity contains the shard count, so an operator with a
    /// different shard count cannot acquire the Lease.
    /// </summary>
    public string CommonHolder => string.Create(CultureInfo.InvariantCulture, $"{Of}{HolderEnding}");

    /// <summary>
    /// Lists the operator's shards, based on the shard count in the shared Lease's holder identity. Returns only <c>Whole</c> if the holder
    /// is a replica of an unsharded operator.
    /// </summary>
    /// <param name="holder">The Lease's <c>holderIdentity</c>.</param>
    public static IEnumerable<Shard> HoldingLease(string? holder) =>
        holder?.EndsWith(HolderEnding, StringComparison.Ordinal) == true
        && int.TryParse(holder[..^HolderEnding.Length], NumberStyles.None, CultureInfo.InvariantCulture, out var of)
            ? Enumerable.Range(0, of).Select(index => new Shard(index, of))
            : [Whole];

    /// <summary>Returns this shard's ID, such as <c>default-shard-1</c>. Without sharding, returns the operator ID.</summary>
    public string InstanceOf(string operatorId) =>
        IsWhole ? operatorId : string.Create(CultureInfo.InvariantCulture, $"{operatorId}-shard-{Index}");

    public bool Has(ClusterKey cluster)
    {
        if (IsWhole)
        {
            return true;
        }

        var best = 0UL;
        var at = 0;
        for (var index = 0; index < Of; index++)
        {
            var text = string.Create(CultureInfo.InvariantCulture, $"{index} {cluster}");
            var number = BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
            (best, at) = number > best ? (number, index) : (best, at);
        }

        return at == Index;
    }

    /// <summary>Parses the <c>INDEX/OF</c> format of the <c>GITOPS_OPERATOR_SHARD</c> environment variable.</summary>
    public static bool TryParse(string? text, out Shard shard)
    {
        shard = default;
        if (
            text?.Split('/') is not [var index, var of]
            || !int.TryParse(index, NumberStyles.None, CultureInfo.InvariantCulture, out var at)
            || !int.TryParse(of, NumberStyles.None, CultureInfo.InvariantCulture, out var all)
        )
        {
            return false;
        }

        shard = new(at, all);
        return true;
    }
}
