using System.Globalization;
using Etcdserverpb;
using GitOpsOperator.Domains.Etcd.Spec;
using Google.Protobuf;
using Grpc.Core;

namespace GitOpsOperator.Domains.Etcd.Live.Access;

/// <summary>
/// Finds the key prefixes that contain the most keys. The scan jumps from one prefix to the next, and etcd counts the keys under each
/// prefix in its in-memory index. The scan therefore transfers no values, regardless of the database size.
/// </summary>
internal sealed class KeyPrefixCounter(EtcdEndpoint endpoint, KV.KVClient keys)
{
    /// <summary>The maximum number of prefixes to scan. The Kubernetes API server uses about 100.</summary>
    private const int MostGroups = 300;

    private const byte Slash = (byte)'/';

    private static ReadOnlySpan<byte> OtherSeparators => ":-._"u8;

    /// <summary>
    /// Describes the prefixes that contain more than 5% of the keys, largest first, as in <c>70% match /registry/events/*</c>. Percentages
    /// are rounded to the nearest 10, so that the reported status does not change constantly. Returns null if there are too many prefixes
    /// to scan, or if no prefix exceeds 5%.
    /// </summary>
    public async Task<string?> ReadAsync(CancellationToken cancellationToken)
    {
        var groups = new List<(KeyRange Keys, long Count)>();
        for (byte[] from = [0]; from.Length > 0; )
        {
            var next = await RangeAsync(from, [0], new() { Limit = 1, KeysOnly = true }, cancellationToken);
            if (next.Kvs.Count == 0)
            {
                break;
            }

            if (groups.Count == MostGroups)
            {
                return null;
            }

            var group = KeyRange.Below(GroupOf(next.Kvs[0].Key.Span));
            var end = KeyRange.Bytes(group.End);
            groups.Add((group, (await RangeAsync(KeyRange.Bytes(group.Key), end, new() { CountOnly = true }, cancellationToken)).Count));
            from = end is [0] ? [] : end;
        }

        var all = groups.Sum(group => group.Count);
        var large = groups
            .Select(group => (group.Keys, Tenths: (int)Math.Round(10.0 * group.Count / all)))
            .Where(group => group.Tenths > 0)
            .OrderByDescending(group => group.Tenths)
            .Select(group => string.Create(CultureInfo.InvariantCulture, $"{group.Tenths * 10}% match {group.Keys.Display}"));
        return string.Join(", ", large) is { Length: > 0 } said ? said : null;
    }

    /// <summary>
    /// Returns the prefix of a key, based on common naming conventions. For example, the prefix is <c>/registry/events/</c> for
    /// <c>/registry/events/shop/a</c>, <c>orders/</c> for <c>orders/7</c>, and <c>job-</c> for <c>job-7</c>.
    /// </summary>
    private static ReadOnlySpan<byte> GroupOf(ReadOnlySpan<byte> key)
    {
        var (end, levels) = key[0] == Slash ? (1, 2) : (0, 1);
        for (; levels > 0 && key[end..].IndexOf(Slash) is >= 0 and var length; levels--)
        {
            end += length + 1;
        }

        if (end > 1)
        {
            return key[..end];
        }

        return key.IndexOfAny(OtherSeparators) is > 0 and var separator ? key[..(separator + 1)] : key;
    }

    private Task<RangeResponse> RangeAsync(byte[] from, byte[] end, RangeRequest range, CancellationToken cancellationToken)
    {
        range.Key = ByteString.CopyFrom(from);
        range.RangeEnd = ByteString.CopyFrom(end);
        range.Serializable = true;
        return endpoint.CallAsync("Range", token => keys.RangeAsync(range, new CallOptions(cancellationToken: token)), cancellationToken);
    }
}
