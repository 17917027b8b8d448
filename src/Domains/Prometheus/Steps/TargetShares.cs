using GitOpsOperator.Domains.Prometheus.Live;

namespace GitOpsOperator.Domains.Prometheus.Steps;

/// <summary>
/// Which shard has which targets, by the remainder of their hash: shard <c>i</c> of <c>n</c> has those whose hash leaves <c>i</c> when it
/// is divided by <c>n</c>. Where shards divide by different numbers, as in the middle of a change, all is told by their common multiple.
/// </summary>
internal static class TargetShares
{
    /// <summary>Beyond this many classes of targets, which takes hundreds of shards, nothing is worked out.</summary>
    private const long MaxClasses = 100_000;

    /// <summary>Whether a replica can load files without letting go of a target that nobody else has found.</summary>
    public static bool CanLoad(PrometheusComparison s, ShardLive shard, ReplicaLive replica, PrometheusFiles files)
    {
        var has = Find(shard, replica);
        var gets = new Share(shard.Index, files.Shards[shard.Index].ScrapingShards);
        if (has == gets)
        {
            return true;
        }

        Share[] others =
        [
            .. s.Live.Shards.SelectMany(one =>
                one.Staying.Where(other => other.PodUid != replica.PodUid && s.HasCaughtUp(other)).Select(other => Find(one, other))
            ),
        ];
        var classes = others
            .Append(has)
            .Append(gets)
            .Where(share => share.Count > 0)
            .Aggregate(1L, (all, share) => Multiple(all, share.Count));
        for (var remainder = 0L; remainder < classes && classes <= MaxClasses; remainder++)
        {
            if (has.Contains(remainder) && !gets.Contains(remainder) && !others.Any(other => other.Contains(remainder)))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>One that does not answer may have any target.</summary>
    private static Share Find(ShardLive shard, ReplicaLive replica) =>
        replica.Process() is { } server ? new(shard.Index, server.ScrapingShards) : new(0, 1);

    private static long Multiple(long one, long other)
    {
        var a = one;
        var b = other;
        while (b != 0)
        {
            (a, b) = (b, a % b);
        }

        return one / a * other;
    }

    /// <param name="Count">By which hashes are divided; 0 where it has no targets.</param>
    private readonly record struct Share(int Index, int Count)
    {
        public bool Contains(long remainder) => Count > 0 && remainder % Count == Index;
    }
}
