using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Clusters;

/// <summary>
/// Identifies the subset of clusters that one of several operators manages. Clusters are assigned by rendezvous hashing, so each cluster
/// belongs to the shard with the highest hash for its key. A new shard receives clusters from all existing shards, and no cluster moves
/// between existing shards.
/// </summary>
/// <param name="Index">The zero-based index of the shard.</param>
/// <param name="Of">The total number of shards.</param>
public readonly record struct Shard(int Index, int Of)
{
    private const string HolderEnding = " shards";

    /// <summary>
    /// The maximum number of shards. With more shards, the cost of their watches would make them slower than a single operator.
    /// </summary>
    public const int Most = 32;

    /// <summary>The single shard of an unsharded operator, which contains all clusters.</summary>
    public static readonly Shard Whole = new(0, 1);

    public bool IsWhole => Of == 1;

    /// <summary>
    /// The holder identity that all shards use on their common Lease. It locks out operators that have a different shard count.
    /// </summary>
    public string CommonHolder => string.Create(CultureInfo.InvariantCulture, $"{Of}{HolderEnding}");

    /// <summary>Returns the shards that hold a common Lease. If a single replica holds the Lease, returns only <c>Whole</c>.</summary>
    /// <param name="holder">The Lease's <c>holderIdentity</c>.</param>
    public static IEnumerable<Shard> HoldingLease(string? holder) =>
        holder?.EndsWith(HolderEnding, StringComparison.Ordinal) == true
        && int.TryParse(holder[..^HolderEnding.Length], NumberStyles.None, CultureInfo.InvariantCulture, out var of)
            ? Enumerable.Range(0, of).Select(index => new Shard(index, of))
            : [Whole];

    /// <summary>Returns the instance name of this shard, derived from the operator ID that all shards share.</summary>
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
