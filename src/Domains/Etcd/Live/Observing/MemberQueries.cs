using GitOpsOperator.Domains.Etcd.Live.Access;

namespace GitOpsOperator.Domains.Etcd.Live.Observing;

/// <summary>
/// Queries a cluster's members, each at its own address. If a member does not respond, its state is unknown, and the operator does not act
/// on that unknown state.
/// </summary>
internal sealed class MemberQueries(EtcdEndpoints endpoints, EtcdNames names)
{
    /// <summary>Returns the endpoint state of the specified members, omitting members that do not respond.</summary>
    public async Task<ImmutableDictionary<int, EndpointLive>> GetEndpointsAsync(
        ImmutableArray<int> indexes,
        CancellationToken cancellationToken
    )
    {
        var responses = await Task.WhenAll(indexes.Select(index => QueryEndpointAsync(names.GetClientUrl(index), cancellationToken)));
        var responseByIndex = ImmutableDictionary.CreateBuilder<int, EndpointLive>();
        foreach (var (index, response) in indexes.Zip(responses))
        {
            if (response is not null)
            {
                responseByIndex.Add(index, response);
            }
        }

        return responseByIndex.ToImmutable();
    }

    /// <summary>Returns etcd's users and roles, or null if they cannot be read safely from a voter.</summary>
    /// <param name="previous">The previous result, which avoids rereading unchanged users and roles.</param>
    public async Task<AuthLive?> GetAuthAsync(EtcdLive live, AuthLive? previous, CancellationToken cancellationToken)
    {
        if (AuthStatusSupport.IsSafe(live))
        {
            return await QueryAuthOnVoterAsync(live, users => users.ReadAsync(previous, cancellationToken));
        }

        // Rebuilding a lost record cannot wait until all members are upgraded and responsive, because both can depend on the record.
        var isNeededToRebuildRecord = live.Record is null && AuthStatusSupport.HasNewMember(live);
        return isNeededToRebuildRecord ? await QueryAuthOnVoterAsync(live, users => users.ReadWithoutStatusAsync(cancellationToken)) : null;
    }

    /// <summary>Runs an authentication query on a healthy voter. Returns null if the query fails.</summary>
    public Task<AuthLive?> QueryAuthOnVoterAsync(EtcdLive live, Func<IEtcdUsers, Task<AuthLive>> query) =>
        QueryHealthyVoterAsync<AuthLive?>(live, async voter => await query(voter.Users), fallback: null);

    /// <inheritdoc cref="IEtcdEndpoint.HasHistoryAsync"/>
    public Task<bool?> HasHistoryAsync(EtcdLive live, long? revision, CancellationToken cancellationToken) =>
        QueryHealthyVoterAsync<bool?>(live, async voter => await voter.HasHistoryAsync(revision, cancellationToken), fallback: null);

    /// <inheritdoc cref="EtcdLive.LargestKeyPrefixes"/>
    public Task<string?> DescribeTopPrefixesAsync(EtcdLive live, CancellationToken cancellationToken) =>
        QueryHealthyVoterAsync(live, voter => voter.DescribeTopPrefixesAsync(cancellationToken), fallback: null);

    public async Task<ImmutableArray<MissingConnection>> FindMissingConnectionsAsync(EtcdLive live, CancellationToken cancellationToken)
    {
        var voters = live.Voters.ToArray();
        var missingConnectionsPerVoter = await Task.WhenAll(
            voters.Select(voter => FindMissingConnectionsOfVoterAsync(voter, voters, cancellationToken))
        );
        return [.. missingConnectionsPerVoter.SelectMany(connections => connections)];
    }

    private async Task<IEnumerable<MissingConnection>> FindMissingConnectionsOfVoterAsync(
        MemberLive voter,
        MemberLive[] allVoters,
        CancellationToken cancellationToken
    )
    {
        var activePeerIds = await endpoints.ReadActivePeersAsync(names.GetMetricsUrl(voter.Index), cancellationToken);
        if (activePeerIds is null)
        {
            return [];
        }

        var disconnectedPeers = allVoters.Where(peer => peer.Index != voter.Index && !activePeerIds.Contains(peer.Entry!.Id));
        return disconnectedPeers.Select(peer => new MissingConnection(voter.Index, peer.Index));
    }

    /// <summary>
    /// Returns the hash of each voter's data. etcd rejects writes during a <c>CORRUPT</c> alarm, so the data does not change. Members with
    /// intact data therefore report the same hash and compaction revision once they reach the same applied index.
    /// </summary>
    public async Task<MemberHashes> GetHashesAsync(EtcdLive live, CancellationToken cancellationToken)
    {
        var highestAppliedIndex = live.Voters.Max(voter => MemberHealth.GetStatus(voter)?.AppliedIndex ?? 0);
        var responsiveIndexes = live.Voters.Where(voter => !MemberHealth.IsUnresponsive(voter)).Select(voter => voter.Index).ToArray();
        var responses = await Task.WhenAll(
            responsiveIndexes.Select(index => GetHashAsync(names.GetClientUrl(index), highestAppliedIndex, cancellationToken))
        );

        var hashByIndex = new Dictionary<int, DataHash>();
        var refusalByIndex = new Dictionary<int, string>();
        foreach (var (index, response) in responsiveIndexes.Zip(responses))
        {
            if (response.Hash is not null)
            {
                hashByIndex.Add(index, response.Hash);
            }
            else if (response.Refusal is not null)
            {
                refusalByIndex.Add(index, response.Refusal);
            }
        }

        return new(hashByIndex, refusalByIndex);
    }

    /// <returns>
    /// The hash or etcd's error message. Both are null if the member is unreachable or has not reached the applied index.
    /// </returns>
    private async Task<(DataHash? Hash, string? Refusal)> GetHashAsync(string url, ulong appliedIndex, CancellationToken cancellationToken)
    {
        if (!await HasReachedAppliedIndexAsync(url, appliedIndex, cancellationToken))
        {
            return (Hash: null, Refusal: null);
        }

        try
        {
            var hash = await endpoints.GetEndpoint(url).GetHashAsync(cancellationToken);
            return (hash, Refusal: null);
        }
        catch (EtcdCallException exception)
        {
            var refusal = exception.Failure == EtcdFailure.Unreachable ? null : exception.Detail;
            return (Hash: null, refusal);
        }
    }

    private async Task<bool> HasReachedAppliedIndexAsync(string url, ulong appliedIndex, CancellationToken cancellationToken)
    {
        try
        {
            var status = await endpoints.GetEndpoint(url).GetStatusAsync(cancellationToken);
            return status.AppliedIndex >= appliedIndex;
        }
        catch (EtcdCallException)
        {
            return false;
        }
    }

    /// <summary>
    /// Returns the etcd member list from a member with a quorum, preferably the leader. Also returns the members that report a different
    /// list. This query runs after the status queries, so that the list is recent enough to include every member that responded to a status
    /// query.
    /// </summary>
    public async Task<(MembershipLive? List, ImmutableArray<OtherListLive> DivergentLists)> ListMembersAsync(
        ImmutableDictionary<int, EndpointLive> responseByIndex,
        CancellationToken cancellationToken
    )
    {
        var indexesLeaderFirst = ListReachableMembers(responseByIndex)
            .Where(member => member.Status.ServesLinearizableReads)
            .OrderByDescending(member => member.Status.LeaderId == member.Status.MemberId)
            .ThenBy(member => member.Index)
            .Select(member => member.Index)
            .ToArray();
        var memberLists = await Task.WhenAll(
            indexesLeaderFirst.Select(index => GetMembershipAtAsync(names.GetClientUrl(index), cancellationToken))
        );
        return MemberListComparison.ChooseAuthoritativeList([.. indexesLeaderFirst.Zip(memberLists)]);
    }

    private static IEnumerable<ReachableMember> ListReachableMembers(ImmutableDictionary<int, EndpointLive> responseByIndex)
    {
        foreach (var (index, response) in responseByIndex)
        {
            if (response is EndpointLive.Reachable reachable)
            {
                yield return new(index, reachable.Status);
            }
        }
    }

    /// <summary>
    /// Returns the most up-to-date local copy of the etcd member list, or null if that copy is unavailable. The copy comes from the
    /// responding member with the highest applied index. The operator uses the copy when quorum is lost.
    /// </summary>
    public async Task<MembershipLive?> GetNewestMembershipAsync(
        ImmutableDictionary<int, EndpointLive> responseByIndex,
        CancellationToken cancellationToken
    )
    {
        var mostUpToDateMember = ListReachableMembers(responseByIndex)
            .OrderByDescending(member => member.Status.AppliedIndex)
            .ThenBy(member => member.Index)
            .FirstOrDefault();
        if (mostUpToDateMember is null)
        {
            return null;
        }

        try
        {
            return await endpoints.GetEndpoint(names.GetClientUrl(mostUpToDateMember.Index)).GetLocalMembershipAsync(cancellationToken);
        }
        catch (EtcdCallException)
        {
            return null;
        }
    }

    /// <summary>
    /// Returns the etcd member list as one member reports it, or null if the call fails. A null result never counts as agreement with
    /// another member's list.
    /// </summary>
    public async Task<MembershipLive?> GetMembershipAtAsync(string url, CancellationToken cancellationToken)
    {
        try
        {
            return await endpoints.GetEndpoint(url).GetMembershipAsync(cancellationToken);
        }
        catch (EtcdCallException)
        {
            return null;
        }
    }

    /// <summary>Returns the endpoint state of exactly one member, or null if the member does not respond.</summary>
    public async Task<EndpointLive?> QueryEndpointAsync(string url, CancellationToken cancellationToken)
    {
        EndpointStatus status;
        try
        {
            status = await endpoints.GetEndpoint(url).GetStatusAsync(cancellationToken);
        }
        catch (EtcdCallException exception) when (exception.Failure == EtcdFailure.NeedsUser)
        {
            var quorumProbe = await ProbeQuorumAsync(url, cancellationToken);
            return new EndpointLive.Closed(quorumProbe.HasQuorum);
        }
        catch (EtcdCallException)
        {
            endpoints.Close(url);
            return null;
        }

        if (status.IsLearner)
        {
            return new EndpointLive.Reachable(status);
        }

        var (hasQuorum, needsUser) = await ProbeQuorumAsync(url, cancellationToken);
        return new EndpointLive.Reachable(status with { ServesLinearizableReads = hasQuorum, NeedsUser = needsUser });
    }

    private async Task<(bool HasQuorum, bool NeedsUser)> ProbeQuorumAsync(string url, CancellationToken cancellationToken)
    {
        try
        {
            await endpoints.GetEndpoint(url).ReadLinearizablyAsync(cancellationToken);
            return (HasQuorum: true, NeedsUser: false);
        }
        catch (EtcdCallException exception)
        {
            // etcd checks permissions after the quorum read, so an authentication error proves quorum. Any other error means that the
            // quorum read failed.
            var isAuthError = exception.Failure == EtcdFailure.NeedsUser;
            return (HasQuorum: isAuthError, NeedsUser: isAuthError);
        }
    }

    private async Task<T> QueryHealthyVoterAsync<T>(EtcdLive live, Func<IEtcdEndpoint, Task<T>> query, T fallback)
    {
        if (live.Voters.FirstOrDefault(MemberHealth.IsHealthyVoter) is not { } voter)
        {
            return fallback;
        }

        try
        {
            return await query(endpoints.GetEndpoint(names.GetClientUrl(voter.Index)));
        }
        catch (EtcdCallException)
        {
            return fallback;
        }
    }

    private sealed record ReachableMember(int Index, EndpointStatus Status);
}
