using System.Globalization;
using Etcdserverpb;
using GitOpsOperator.Domains.Etcd.Spec;
using Google.Protobuf;
using Grpc.Core;

namespace GitOpsOperator.Domains.Etcd.Live.Access;

/// <summary>
/// Finds the prefixes that most keys of an etcd have. Groups are found by jumping from one to the next, and etcd counts each by its index
/// alone, so that no value is read, however many there are.
/// </summary>
internal sealed class KeyCensus(EtcdEndpoint endpoint, KV.KVClient keys)
{
    /// <summary>The API server of Kubernetes has about a hundred.</summary>
    private const int MostGroups = 300;

    private const byte Slash = (byte)'/';

    private static ReadOnlySpan<byte> OtherSeparators => ":-._"u8;

    /// <summary>
    /// The groups that hold a tenth of the keys or more, the largest first, as in <c>70 % are /registry/events/*</c>. Rounded, since it is
    /// said in a status, which is not to change all the time. Null where there are too many groups to tell, or none is large.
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
            .Select(group => string.Create(CultureInfo.InvariantCulture, $"{group.Tenths * 10} % are {group.Keys.Display}"));
        return string.Join(", ", large) is { Length: > 0 } said ? said : null;
    }

    /// <summary>
    /// What people build keys from: <c>/registry/events/</c> of <c>/registry/events/shop/a</c>, <c>orders/</c> of <c>orders/7</c>,
    /// <c>job-</c> of <c>job-7</c>.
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
