using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Clusters;

/// <summary>
/// The part of all clusters that one of several operators manages. By rendezvous hashing: each cluster is of the shard that gets the
/// highest number for it, so that another shard takes clusters from all, and none moves between those that were there.
/// </summary>
/// <param name="Index">Counted from 0.</param>
/// <param name="Of">How many there are.</param>
public readonly record struct Shard(int Index, int Of)
{
    private const string HolderEnding = " shards";

    /// <summary>More than this would be slower than one, for what each of them watches.</summary>
    public const int Most = 32;

    /// <summary>All of them.</summary>
    public static readonly Shard Whole = new(0, 1);

    public bool IsWhole => Of == 1;

    /// <summary>
    /// The holder name that all shards share on their common Lease. It keeps out operators with another number of shards.
    /// </summary>
    public string CommonHolder => string.Create(CultureInfo.InvariantCulture, $"{Of}{HolderEnding}");

    /// <summary>The shards that hold a common Lease; one that is whole where it is held by a replica.</summary>
    /// <param name="holder">The Lease's <c>holderIdentity</c>.</param>
    public static IEnumerable<Shard> HoldingLease(string? holder) =>
        holder?.EndsWith(HolderEnding, StringComparison.Ordinal) == true
        && int.TryParse(holder[..^HolderEnding.Length], NumberStyles.None, CultureInfo.InvariantCulture, out var of)
            ? Enumerable.Range(0, of).Select(index => new Shard(index, of))
            : [Whole];

    /// <summary>The name of the shard's own operator, by the id that all share.</summary>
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

    /// <summary><c>INDEX/OF</c>, as the environment gives it.</summary>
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
