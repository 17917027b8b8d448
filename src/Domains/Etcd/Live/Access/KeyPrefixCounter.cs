using Etcdserverpb;
using GitOpsOperator.Domains.Etcd.Spec;
using Google.Protobuf;
using Grpc.Core;

namespace GitOpsOperator.Domains.Etcd.Live.Access;

/// <summary>
/// Finds the key prefixes that contain the most keys. The scan jumps from one prefix to the next, and etcd counts the keys under each
/// prefix in its in-memory index. The scan therefore transfers no values, regardless of the database size.
/// </summary>
internal sealed class KeyPrefixCounter(EtcdEndpoint endpoint, KV.KVClient client)
{
    /// <summary>The maximum number of prefixes to scan. The Kubernetes API server uses about 100.</summary>
    private const int MaxPrefixes = 300;

    private const byte Slash = (byte)'/';

    private static ReadOnlySpan<byte> OtherSeparators => ":-._"u8;

    /// <summary>
    /// Describes the prefixes that contain more than 5% of the keys, largest first, as in <c>70% match /registry/events/*</c>. Percentages
    /// are rounded to the nearest 10, so that the reported status does not change constantly. Returns null if there are too many prefixes
    /// to scan, or if no prefix exceeds 5%.
    /// </summary>
    public async Task<string?> DescribeTopPrefixesAsync(CancellationToken cancellationToken)
    {
        var groups = new List<(KeyRange Keys, long Count)>();
        byte[] startKey = [0];
        while (startKey.Length > 0)
        {
            var response = await ReadRangeAsync(startKey, [0], new() { Limit = 1, KeysOnly = true }, cancellationToken);
            if (response.Kvs.Count == 0)
            {
                break;
            }

            if (groups.Count == MaxPrefixes)
            {
                return null;
            }

            var group = KeyRange.FromPrefix(GetPrefix(response.Kvs[0].Key.Span));
            var end = KeyRange.ToBytes(group.End);
            var counted = await ReadRangeAsync(KeyRange.ToBytes(group.Key), end, new() { CountOnly = true }, cancellationToken);
            groups.Add((group, counted.Count));
            startKey = end is [0] ? [] : end;
        }

        return DescribeShares(groups);
    }

    private static string? DescribeShares(List<(KeyRange Keys, long Count)> groups)
    {
        var totalKeys = groups.Sum(group => group.Count);
        var topPrefixes = groups
            .Select(group => (group.Keys, Tenths: (int)Math.Round(10.0 * group.Count / totalKeys)))
            .Where(group => group.Tenths > 0)
            .OrderByDescending(group => group.Tenths)
            .Select(group => string.Create(CultureInfo.InvariantCulture, $"{group.Tenths * 10}% match {group.Keys.Display}"));
        return string.Join(", ", topPrefixes) is { Length: > 0 } description ? description : null;
    }

    /// <summary>
    /// Returns the prefix of a key, based on common naming conventions. For example, the prefix is <c>/registry/events/</c> for
    /// <c>/registry/events/shop/a</c>, <c>orders/</c> for <c>orders/7</c>, and <c>job-</c> for <c>job-7</c>.
    /// </summary>
    private static ReadOnlySpan<byte> GetPrefix(ReadOnlySpan<byte> key)
    {
        var maxSlashes = key[0] == Slash ? 3 : 1;
        var end = 0;
        for (var slashes = 0; slashes < maxSlashes && key[end..].Contains(Slash); slashes++)
        {
            end += key[end..].IndexOf(Slash) + 1;
        }

        if (end > 1)
        {
            return key[..end];
        }

        return key.IndexOfAny(OtherSeparators) is > 0 and var separator ? key[..(separator + 1)] : key;
    }

    private Task<RangeResponse> ReadRangeAsync(byte[] startKey, byte[] end, RangeRequest range, CancellationToken cancellationToken)
    {
        range.Key = ByteString.CopyFrom(startKey);
        range.RangeEnd = ByteString.CopyFrom(end);
        range.Serializable = true;
        return endpoint.CallAsync("Range", token => client.RangeAsync(range, new CallOptions(cancellationToken: token)), cancellationToken);
    }
}
