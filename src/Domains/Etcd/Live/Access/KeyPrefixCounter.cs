using Etcdserverpb;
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

    /// <summary>As the start of a range, this key selects the first key. As the end, it selects all remaining keys.</summary>
    private static readonly byte[] UnboundedKey = [0];

    private static ReadOnlySpan<byte> OtherSeparators => ":-._"u8;

    /// <summary>
    /// Describes the prefixes that contain more than 5% of the keys, largest first, as in <c>70% match /registry/events/*</c>. Percentages
    /// are rounded to the nearest 10, so that the reported status does not change constantly. Returns null if there are too many prefixes
    /// to scan, or if no prefix exceeds 5%.
    /// </summary>
    public async Task<string?> DescribeTopPrefixesAsync(CancellationToken cancellationToken)
    {
        var prefixCounts = new List<PrefixCount>();
        var nextKey = await ReadFirstKeyFromAsync(UnboundedKey, cancellationToken);
        while (nextKey is not null)
        {
            if (prefixCounts.Count == MaxPrefixes)
            {
                return null;
            }

            var prefixRange = KeyRange.FromPrefix(GetPrefix(nextKey.Span));
            var rangeStart = KeyRange.ToBytes(prefixRange.Key);
            var rangeEnd = KeyRange.ToBytes(prefixRange.End);
            var countResponse = await ReadRangeAsync(rangeStart, rangeEnd, new() { CountOnly = true }, cancellationToken);
            prefixCounts.Add(new(prefixRange, countResponse.Count));

            var isLastPrefix = rangeEnd.Length == 0 || rangeEnd.SequenceEqual(UnboundedKey);
            nextKey = isLastPrefix ? null : await ReadFirstKeyFromAsync(rangeEnd, cancellationToken);
        }

        return DescribeShares(prefixCounts);
    }

    private async Task<ByteString?> ReadFirstKeyFromAsync(byte[] startKey, CancellationToken cancellationToken)
    {
        var response = await ReadRangeAsync(startKey, UnboundedKey, new() { Limit = 1, KeysOnly = true }, cancellationToken);
        return response.Kvs.Count == 0 ? null : response.Kvs[0].Key;
    }

    private static string? DescribeShares(List<PrefixCount> prefixCounts)
    {
        var totalKeyCount = prefixCounts.Sum(prefix => prefix.KeyCount);
        var shareDescriptions = prefixCounts
            .Select(prefix => (prefix.Keys, Percent: ComputePercentToNearestTen(prefix.KeyCount, totalKeyCount)))
            .Where(share => share.Percent > 0)
            .OrderByDescending(share => share.Percent)
            .Select(share => string.Create(CultureInfo.InvariantCulture, $"{share.Percent}% match {share.Keys.Display}"))
            .ToList();
        return shareDescriptions.Count == 0 ? null : string.Join(", ", shareDescriptions);
    }

    private static int ComputePercentToNearestTen(long keyCount, long totalKeyCount)
    {
        var tenths = (int)Math.Round(10.0 * keyCount / totalKeyCount);
        return 10 * tenths;
    }

    /// <summary>
    /// Returns the prefix of a key, based on common naming conventions. For example, the prefix is <c>/registry/events/</c> for
    /// <c>/registry/events/shop/a</c>, <c>orders/</c> for <c>orders/7</c>, and <c>job-</c> for <c>job-7</c>.
    /// </summary>
    private static ReadOnlySpan<byte> GetPrefix(ReadOnlySpan<byte> key)
    {
        const int SlashesInAbsolutePrefix = 3;
        const int SlashesInRelativePrefix = 1;
        var maxSlashCount = key[0] == Slash ? SlashesInAbsolutePrefix : SlashesInRelativePrefix;
        var pathPrefix = TakeThroughSlashes(key, maxSlashCount);
        if (pathPrefix.Length > 1)
        {
            return pathPrefix;
        }

        var separatorIndex = key.IndexOfAny(OtherSeparators);
        return separatorIndex > 0 ? key[..(separatorIndex + 1)] : key;
    }

    private static ReadOnlySpan<byte> TakeThroughSlashes(ReadOnlySpan<byte> key, int maxSlashCount)
    {
        var prefixLength = 0;
        for (var slashCount = 0; slashCount < maxSlashCount; slashCount++)
        {
            var slashOffset = key[prefixLength..].IndexOf(Slash);
            if (slashOffset < 0)
            {
                break;
            }

            prefixLength += slashOffset + 1;
        }

        return key[..prefixLength];
    }

    private Task<RangeResponse> ReadRangeAsync(byte[] startKey, byte[] endKey, RangeRequest request, CancellationToken cancellationToken)
    {
        request.Key = ByteString.CopyFrom(startKey);
        request.RangeEnd = ByteString.CopyFrom(endKey);
        request.Serializable = true;
        return endpoint.CallAsync(
            "Range",
            token => client.RangeAsync(request, new CallOptions(cancellationToken: token)),
            cancellationToken
        );
    }

    private readonly record struct PrefixCount(KeyRange Keys, long KeyCount);
}
