namespace GitOpsOperator.Domains.Etcd.Live.Observing;

/// <summary>
/// Queries the causes of a cluster's alarms, and caches the slow results. On a large database, these queries make an observation too old to
/// act on. The operator can repair the cluster only because the next observation reuses the results.
/// </summary>
internal sealed class AlarmInspector
{
    private readonly SlowQueryCache<MemberHashes> _hashCache = new();
    private readonly SlowQueryCache<string?> _prefixCache = new();
    private HashedVoter[] _hashedVoters = [];

    /// <summary>Adds the data hashes during a <c>CORRUPT</c> alarm, and the use of space during a <c>NOSPACE</c> alarm.</summary>
    public async Task<EtcdLive> AddAlarmDetailsAsync(
        EtcdLive live,
        MemberQueries queries,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        live = await AddHashesIfCorruptAsync(live, queries, time, cancellationToken);
        return await AddSpaceUsageIfFullAsync(live, queries, time, cancellationToken);
    }

    private async Task<EtcdLive> AddHashesIfCorruptAsync(
        EtcdLive live,
        MemberQueries queries,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        if (!live.Alarms.Any(alarm => alarm.Name == MemberAlarm.Corrupt))
        {
            _hashCache.Clear();
            return live;
        }

        DiscardOutdatedHashes(live);
        var hashes = await _hashCache.GetOrQueryAsync(() => queries.GetHashesAsync(live, cancellationToken), time);
        return live with { Hashes = hashes };
    }

    private async Task<EtcdLive> AddSpaceUsageIfFullAsync(
        EtcdLive live,
        MemberQueries queries,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        if (!live.Alarms.Any(alarm => alarm.Name == MemberAlarm.NoSpace))
        {
            _prefixCache.Clear();
            return live;
        }

        if (await queries.HasHistoryAsync(live, revision: null, cancellationToken) == true)
        {
            return live with { HasHistory = true };
        }

        var prefixes = await _prefixCache.GetOrQueryAsync(() => queries.DescribeTopPrefixesAsync(live, cancellationToken), time);
        return live with { LargestKeyPrefixes = prefixes };
    }

    /// <summary>
    /// The planner compares the hashes with each other, so all of them are discarded if any voter restarts or its revision changes.
    /// </summary>
    private void DiscardOutdatedHashes(EtcdLive live)
    {
        HashedVoter[] voters =
        [
            .. live.Voters.Select(voter => new HashedVoter(
                voter.Pod?.Uid,
                voter.Pod?.RestartCount,
                MemberHealth.GetStatus(voter)?.Revision
            )),
        ];
        if (!voters.SequenceEqual(_hashedVoters))
        {
            _hashCache.Clear();
            _hashedVoters = voters;
        }
    }

    private sealed record HashedVoter(string? PodUid, int? Restarts, long? Revision);
}
