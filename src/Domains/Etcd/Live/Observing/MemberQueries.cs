using GitOpsOperator.Domains.Etcd.Live.Access;

namespace GitOpsOperator.Domains.Etcd.Live;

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
        var responses = await Task.WhenAll(
            indexes.Select(async index => (index, Response: await QueryEndpointAsync(names.GetClientUrl(index), cancellationToken)))
        );
        return responses
            .Where(result => result.Response is not null)
            .ToImmutableDictionary(result => result.index, result => result.Response!);
    }

    /// <summary>Returns etcd's users and roles, or null if they cannot be read safely from a voter.</summary>
    /// <param name="previous">The previous result, which avoids rereading unchanged users and roles.</param>
    public async Task<AuthLive?> GetAuthAsync(EtcdLive live, AuthLive? previous, CancellationToken cancellationToken)
    {
        if (AuthStatusSupport.IsSafe(live))
        {
            return await CallUsersAsync(live, users => users.ReadAsync(previous, cancellationToken));
        }

        // Rebuilding a lost record cannot wait until all members are upgraded and responsive, because both can depend on the record.
        return live.Record is null && AuthStatusSupport.HasNewMember(live)
            ? await CallUsersAsync(live, users => users.ReadWithoutStatusAsync(cancellationToken))
            : null;
    }

    /// <summary>Runs an authentication query on a healthy voter. Returns null if the query fails.</summary>
    public Task<AuthLive?> CallUsersAsync(EtcdLive live, Func<IEtcdUsers, Task<AuthLive>> query) =>
        CallVoterAsync<AuthLive?>(live, async voter => await query(voter.Users), null);

    /// <inheritdoc cref="EtcdLive.HasHistory"/>
    public Task<bool> HasHistoryAsync(EtcdLive live, CancellationToken cancellationToken) =>
        CallVoterAsync(live, voter => voter.HasHistoryAsync(cancellationToken), false);

    /// <inheritdoc cref="EtcdLive.LargestKeyPrefixes"/>
    public Task<string?> DescribeTopPrefixesAsync(EtcdLive live, CancellationToken cancellationToken) =>
        CallVoterAsync(live, voter => voter.DescribeTopPrefixesAsync(cancellationToken), null);

    public async Task<ImmutableArray<MissingConnection>> FindMissingConnectionsAsync(EtcdLive live, CancellationToken cancellationToken)
    {
        var voters = live.Voters.ToArray();
        var missingByVoter = await Task.WhenAll(voters.Select(FindMissingAsync));
        return [.. missingByVoter.SelectMany(pairs => pairs)];

        async Task<IEnumerable<MissingConnection>> FindMissingAsync(MemberLive voter)
        {
            var activePeers = await endpoints.ReadActivePeersAsync(names.GetMetricsUrl(voter.Index), cancellationToken);
            var inactivePeers = activePeers is null ? [] : voters.Where(peer => !activePeers.Contains(peer.Entry!.Id));
            return inactivePeers.Where(peer => peer.Index != voter.Index).Select(peer => new MissingConnection(voter.Index, peer.Index));
        }
    }

    /// <summary>
    /// Returns the hash of each voter's data. etcd rejects writes during a <c>CORRUPT</c> alarm, so the data does not change. Members with
    /// intact data therefore report the same hash and compaction revision once they reach the same applied index.
    /// </summary>
    public async Task<MemberHashes> GetHashesAsync(EtcdLive live, CancellationToken cancellationToken)
    {
        var appliedIndex = live.Voters.Max(voter => MemberHealth.GetStatus(voter)?.AppliedIndex ?? 0);
        var responses = await Task.WhenAll(
            live.Voters.Where(voter => !MemberHealth.IsUnresponsive(voter))
                .Select(async voter =>
                    (voter.Index, Response: await GetHashAsync(names.GetClientUrl(voter.Index), appliedIndex, cancellationToken))
                )
        );
        var hashed = responses.Where(result => result.Response.Hash is not null);
        var refused = responses.Where(result => result.Response.Refusal is not null);
        return new(
            hashed.ToDictionary(result => result.Index, result => result.Response.Hash!),
            refused.ToDictionary(result => result.Index, result => result.Response.Refusal!)
        );
    }

    /// <returns>
    /// The hash or etcd's error message. Both are null if the member is unreachable or has not reached the applied index.
    /// </returns>
    private async Task<(DataHash? Hash, string? Refusal)> GetHashAsync(string url, ulong appliedIndex, CancellationToken cancellationToken)
    {
        try
        {
            var status = await endpoints.GetEndpoint(url).GetStatusAsync(cancellationToken);
            if (status.AppliedIndex < appliedIndex)
            {
                return default;
            }
        }
        catch (EtcdCallException)
        {
            return default;
        }

        try
        {
            return (await endpoints.GetEndpoint(url).GetHashAsync(cancellationToken), null);
        }
        catch (EtcdCallException exception)
        {
            return exception.Failure == EtcdFailure.Unreachable ? default : (null, exception.Detail);
        }
    }

    /// <summary>
    /// Returns the etcd member list from a member with a quorum, preferably the leader. Also returns the members that report a different
    /// list. This query runs after the status queries, so that the list is recent enough to include every member that responded to a status
    /// query.
    /// </summary>
    public async Task<(MembershipLive? List, ImmutableArray<OtherListLive> Others)> ListMembersAsync(
        ImmutableDictionary<int, EndpointLive> responses,
        CancellationToken cancellationToken
    )
    {
        var indexesWithQuorum = responses
            .Select(response => (Index: response.Key, (response.Value as EndpointLive.Reachable)?.Status))
            .Where(response => response.Status is { LinearizableRead: true })
            .OrderByDescending(response => response.Status!.LeaderId == response.Status.MemberId)
            .ThenBy(response => response.Index)
            .Select(response => response.Index);
        var lists = await Task.WhenAll(
            indexesWithQuorum.Select(async index =>
                (Index: index, List: await GetMembershipAtAsync(names.GetClientUrl(index), cancellationToken))
            )
        );
        return MemberListComparison.Compare(lists);
    }

    /// <summary>
    /// Returns the most up-to-date local copy of the etcd member list, or null if that copy is unavailable. The copy comes from the
    /// responding member with the highest applied index. The operator uses the copy when quorum is lost.
    /// </summary>
    public async Task<MembershipLive?> GetNewestMembershipAsync(
        ImmutableDictionary<int, EndpointLive> responses,
        CancellationToken cancellationToken
    )
    {
        var newestMember = responses
            .Select(response => (Index: response.Key, (response.Value as EndpointLive.Reachable)?.Status))
            .Where(response => response.Status is not null)
            .OrderByDescending(response => response.Status!.AppliedIndex)
            .ThenBy(response => response.Index)
            .FirstOrDefault();
        try
        {
            return newestMember.Status is null
                ? null
                : await endpoints.GetEndpoint(names.GetClientUrl(newestMember.Index)).GetLocalMembershipAsync(cancellationToken);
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
        EndpointStatus? status;
        try
        {
            status = await endpoints.GetEndpoint(url).GetStatusAsync(cancellationToken);
        }
        catch (EtcdCallException exception) when (exception.Failure == EtcdFailure.NeedsUser)
        {
            status = null;
        }
        catch (EtcdCallException)
        {
            endpoints.Close(url);
            return null;
        }

        if (status is { IsLearner: true })
        {
            return new EndpointLive.Reachable(status);
        }

        var (hasQuorum, needsUser) = await ProbeQuorumAsync(url, cancellationToken);
        return status is null
            ? new EndpointLive.Closed(hasQuorum)
            : new EndpointLive.Reachable(status with { LinearizableRead = hasQuorum, NeedsUser = needsUser });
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

    private async Task<T> CallVoterAsync<T>(EtcdLive live, Func<IEtcdEndpoint, Task<T>> query, T fallback)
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
}
