using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Live.Access;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// What is asked of a cluster's members, each at its own address. What one does not say is not known, and nothing is done on it.
/// </summary>
internal sealed class MemberQueries(EtcdEndpoints endpoints, EtcdNames names)
{
    /// <summary>How each of these members is; one that does not answer is not among the answers.</summary>
    public async Task<ImmutableDictionary<int, EndpointLive>> GetEndpointsAsync(
        ImmutableArray<int> indexes,
        CancellationToken cancellationToken
    )
    {
        var answers = await Task.WhenAll(
            indexes.Select(async index => (index, Answer: await AskAsync(names.ClientUrl(index), cancellationToken)))
        );
        return answers.Where(asked => asked.Answer is not null).ToImmutableDictionary(asked => asked.index, asked => asked.Answer!);
    }

    /// <summary>etcd's users and roles; null where no voter says.</summary>
    /// <param name="known">What was said last, which saves asking for what has not changed.</param>
    public Task<AuthLive?> GetAuthAsync(EtcdLive live, AuthLive? known, CancellationToken cancellationToken) =>
        AskVoterAsync<AuthLive?>(live, async voter => await voter.Users.ReadAsync(known, cancellationToken), null);

    /// <inheritdoc cref="EtcdLive.HasHistory"/>
    public Task<bool> HasHistoryAsync(EtcdLive live, CancellationToken cancellationToken) =>
        AskVoterAsync(live, voter => voter.HasHistoryAsync(cancellationToken), false);

    /// <inheritdoc cref="EtcdLive.MostKeys"/>
    public Task<string?> MostKeysAsync(EtcdLive live, CancellationToken cancellationToken) =>
        AskVoterAsync(live, voter => voter.MostKeysAsync(cancellationToken), null);

    /// <summary>The connections that voters lack, as each says itself; empty where none is known to be missing.</summary>
    public async Task<ImmutableArray<MissingConnection>> FindMissingConnectionsAsync(EtcdLive live, CancellationToken cancellationToken)
    {
        var voters = live.Voters.ToArray();
        var missing = await Task.WhenAll(
            voters.Select(async voter =>
                await endpoints.ActivePeersAsync(names.MetricsUrl(voter.Index), cancellationToken) is { } active
                    ? voters
                        .Where(peer => peer.Index != voter.Index && !active.Contains(peer.Entry!.Id))
                        .Select(peer => new MissingConnection(voter.Index, peer.Index))
                    : []
            )
        );
        return [.. missing.SelectMany(pairs => pairs)];
    }

    /// <summary>
    /// What each voter has stored. etcd takes no writes while a member is said to be corrupt, so equal members are equal down to their
    /// compaction, once each has applied what others had applied before.
    /// </summary>
    public async Task<MemberHashes> HashesAsync(EtcdLive live, CancellationToken cancellationToken)
    {
        var applied = live.Voters.Max(voter => MemberHealth.Status(voter)?.AppliedIndex ?? 0);
        var answers = await Task.WhenAll(
            live.Voters.Where(voter => !MemberHealth.IsSilent(voter))
                .Select(async voter => (voter.Index, Answer: await HashAsync(names.ClientUrl(voter.Index), applied, cancellationToken)))
        );
        return new(
            answers.Where(asked => asked.Answer.Hash is not null).ToDictionary(asked => asked.Index, asked => asked.Answer.Hash!),
            answers.Where(asked => asked.Answer.Refusal is not null).ToDictionary(asked => asked.Index, asked => asked.Answer.Refusal!)
        );
    }

    /// <returns>Neither where the member is not there yet, or has not applied as much.</returns>
    private async Task<(DataHash? Hash, string? Refusal)> HashAsync(string url, ulong applied, CancellationToken cancellationToken)
    {
        try
        {
            if ((await endpoints.At(url).StatusAsync(cancellationToken)).AppliedIndex < applied)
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
            return (await endpoints.At(url).HashAsync(cancellationToken), null);
        }
        catch (EtcdCallException e)
        {
            return e.Failure == EtcdFailure.Unreachable ? default : (null, e.Detail);
        }
    }

    /// <summary>
    /// The list as one member with quorum has it, the leader first, and who of the others has another one. They are asked once all have
    /// said how they are, so that whoever has answered may be listed.
    /// </summary>
    public async Task<(MembershipLive? List, ImmutableArray<OtherListLive> Others)> ListMembersAsync(
        ImmutableDictionary<int, EndpointLive> answers,
        CancellationToken cancellationToken
    )
    {
        var able = answers
            .Select(answer => (Index: answer.Key, (answer.Value as EndpointLive.Reachable)?.Status))
            .Where(answer => answer.Status is { LinearizableRead: true })
            .OrderByDescending(answer => answer.Status!.LeaderId == answer.Status.MemberId)
            .ThenBy(answer => answer.Index)
            .Select(answer => answer.Index);
        var told = await Task.WhenAll(
            able.Select(async index => (Index: index, List: await GetMembershipAtAsync(names.ClientUrl(index), cancellationToken)))
        );
        return EtcdLists.Compare(told);
    }

    /// <summary>
    /// The list as the member has it that knows most of those that answer. It is asked where none can reach a majority. Null if nobody
    /// says.
    /// </summary>
    public async Task<MembershipLive?> GetNewestMembershipAsync(
        ImmutableDictionary<int, EndpointLive> answers,
        CancellationToken cancellationToken
    )
    {
        var one = answers
            .Select(answer => (Index: answer.Key, (answer.Value as EndpointLive.Reachable)?.Status))
            .Where(answer => answer.Status is not null)
            .OrderByDescending(answer => answer.Status!.AppliedIndex)
            .ThenBy(answer => answer.Index)
            .FirstOrDefault();
        try
        {
            return one.Status is null ? null : await endpoints.At(names.ClientUrl(one.Index)).OwnListAsync(cancellationToken);
        }
        catch (EtcdCallException)
        {
            return null;
        }
    }

    /// <summary>Null where the member no longer gives it: whom it lists is not known then, so it confirms nobody's list.</summary>
    public async Task<MembershipLive?> GetMembershipAtAsync(string url, CancellationToken cancellationToken)
    {
        try
        {
            return await endpoints.At(url).MembershipAsync(cancellationToken);
        }
        catch (EtcdCallException)
        {
            return null;
        }
    }

    /// <summary>Asks one member, and no other, how it is. Null if it does not answer.</summary>
    public async Task<EndpointLive?> AskAsync(string url, CancellationToken cancellationToken)
    {
        EndpointStatus? status;
        try
        {
            status = await endpoints.At(url).StatusAsync(cancellationToken);
        }
        catch (EtcdCallException e) when (e.Failure == EtcdFailure.NeedsUser)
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

        var (hasQuorum, needsUser) = await ReadAsync(url, cancellationToken);
        return status is null
            ? new EndpointLive.Closed(hasQuorum)
            : new EndpointLive.Reachable(status with { LinearizableRead = hasQuorum, NeedsUser = needsUser });
    }

    private async Task<(bool HasQuorum, bool NeedsUser)> ReadAsync(string url, CancellationToken cancellationToken)
    {
        try
        {
            await endpoints.At(url).ReadLinearizablyAsync(cancellationToken);
            return (true, false);
        }
        catch (EtcdCallException e)
        {
            // It lives. Whose the read is, etcd asks after it went through quorum; any other fault means that it could not.
            return (e.Failure == EtcdFailure.NeedsUser, e.Failure == EtcdFailure.NeedsUser);
        }
    }

    private async Task<T> AskVoterAsync<T>(EtcdLive live, Func<IEtcdEndpoint, Task<T>> ask, T otherwise)
    {
        if (live.Voters.FirstOrDefault(MemberHealth.IsHealthyVoter) is not { } voter)
        {
            return otherwise;
        }

        try
        {
            return await ask(endpoints.At(names.ClientUrl(voter.Index)));
        }
        catch (EtcdCallException)
        {
            return otherwise;
        }
    }
}
