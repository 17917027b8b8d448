namespace GitOpsOperator.Domains.Prometheus.Steps;

/// <summary>
/// Calculates which shards scrape which targets. Shard <c>i</c> of <c>n</c> scrapes the targets whose hash modulo <c>n</c> is <c>i</c>.
/// During resharding, shards use different values of <c>n</c>. To verify that no target is dropped, this class tests every hash remainder
/// up to the least common multiple of those values.
/// </summary>
internal static class TargetShares
{
    /// <summary>
    /// The maximum number of hash remainders to test when checking for dropped targets. If there are more remainders, the check is skipped
    /// and the replica may load the new files. Reaching the limit requires hundreds of shards.
    /// </summary>
    private const long MaxModulus = 100_000;

    /// <summary>
    /// Returns true if a replica can load the files without leaving any target unscraped. Every target that the replica would drop must
    /// already be scraped by another replica.
    /// </summary>
    public static bool CanLoadWithoutDroppingTargets(
        PrometheusComparison context,
        ShardLive shard,
        ReplicaLive replica,
        PrometheusFiles files
    )
    {
        var currentShare = GetShare(shard, replica);
        var nextShare = new Share(shard.Index, files.Shards[shard.Index].ScrapingShards);
        if (currentShare == nextShare)
        {
            return true;
        }

        Share[] otherShares =
        [
            .. from liveShard in context.Live.Shards
            from peer in liveShard.RetainedReplicas
            where peer.PodUid != replica.PodUid && context.Processes.HasCaughtUp(peer)
            select GetShare(liveShard, peer),
        ];
        var commonModulus = otherShares
            .Append(currentShare)
            .Append(nextShare)
            .Where(share => share.Count > 0)
            .Aggregate(1L, (multiple, share) => ComputeLeastCommonMultiple(multiple, share.Count));
        var isTooCostlyToCheck = commonModulus > MaxModulus;
        if (isTooCostlyToCheck)
        {
            return true;
        }

        for (var remainder = 0L; remainder < commonModulus; remainder++)
        {
            var isDropped = currentShare.Contains(remainder) && !nextShare.Contains(remainder);
            if (isDropped && !otherShares.Any(share => share.Contains(remainder)))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Returns the share of targets that a replica scrapes. An unresponsive replica is assumed to scrape all targets.</summary>
    private static Share GetShare(ShardLive shard, ReplicaLive replica) =>
        replica.GetProcess() is { } server ? new(shard.Index, server.ScrapingShards) : new(Index: 0, Count: 1);

    private static long ComputeLeastCommonMultiple(long left, long right)
    {
        var divisor = left;
        var remainder = right;
        while (remainder != 0)
        {
            (divisor, remainder) = (remainder, divisor % remainder);
        }

        return left / divisor * right;
    }

    /// <param name="Count">The modulus for target hashes, or 0 if the shard has no targets.</param>
    private readonly record struct Share(int Index, int Count)
    {
        public bool Contains(long remainder) => Count > 0 && remainder % Count == Index;
    }
}
