using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Domains.Etcd.Live.Observing;
using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Domains.Etcd.Steps.Execution;

/// <summary>Sends the requests that change etcd's members and users.</summary>
internal sealed partial class EtcdExecution
{
    private const string NoVoter = "cannot apply the change because no voting member can serve linearizable reads";

    private IEtcdEndpoint GetVoter(int? excludedIndex = null) =>
        ListVoters(excludedIndex).FirstOrDefault() ?? throw new StepStoppedException(NoVoter);

    private Task CallVoterAsync(Func<IEtcdEndpoint, Task> change)
    {
        var voter = GetVoter();
        return CallIfFreshAsync(() => change(voter));
    }

    /// <summary>
    /// Rereads the etcd member list first, because the operator may already have sent the request before a restart. If two operators race,
    /// etcd rejects the duplicate peer URL.
    /// </summary>
    private async Task AddLearnerAsync(int memberIndex, CancellationToken cancellationToken)
    {
        var membership = await GetVoter().GetMembershipAsync(cancellationToken);
        if (membership.Entries.Any(memberEntry => Names.ParsePeerIndex(memberEntry.PeerUrl) == memberIndex))
        {
            return;
        }

        // Each voter checks cluster health using its own peer connections. After a peer's address changes, one voter may consider that
        // peer unhealthy long after the other voters have reconnected. Any voter can accept the request, so try them all.
        var peerUrl = Names.GetPeerUrl(memberIndex, Accepted.Transport.IsEncrypted(memberIndex));
        EtcdCallException? refusal = null;
        foreach (var voter in ListVoters())
        {
            try
            {
                await CallIfFreshAsync(() => voter.AddLearnerAsync(peerUrl, cancellationToken));
                return;
            }
            catch (EtcdCallException exception) when (exception.Failure == EtcdFailure.UnhealthyCluster)
            {
                refusal = exception;
            }
        }

        throw new StepStoppedException($"etcd rejected the new member because a peer is unreachable: {refusal?.Detail}");
    }

    private async Task PromoteAsync(int memberIndex, ulong memberId, CancellationToken cancellationToken)
    {
        var voter = GetVoter();

        // etcd also promotes a learner that has died since it caught up. A cluster with one voter would then lose quorum.
        _ = await QueryStatusAsync(memberIndex, cancellationToken)
            ?? throw new StepStoppedException($"{Names.GetMemberName(memberIndex)} is not responding");
        await CallIfFreshAsync(() => voter.PromoteAsync(memberId, cancellationToken));
    }

    private Task RemoveMemberAsync(int memberIndex, ulong memberId, CancellationToken cancellationToken)
    {
        async Task ConfirmAsync(MemberEntry entry)
        {
            var name = Names.GetMemberName(memberIndex);
            if (Names.ParsePeerIndex(entry.PeerUrl) != memberIndex)
            {
                throw new StepStoppedException(
                    $"cannot remove member {memberId:x} because its peer URL {entry.PeerUrl} does not belong to {name}"
                );
            }

            // The member was declared lost in an observation that may be several seconds old. If the voter is alive again, it still has its
            // data and must be kept.
            var isPresumedLost = Live.Record?.Intent is EtcdIntent.Remove { Reason: RemovalReason.Lost or RemovalReason.Wiped };
            if (!entry.IsLearner && isPresumedLost && await IsAliveAsync(memberIndex, cancellationToken))
            {
                throw new StepStoppedException($"{name} is responding again");
            }
        }

        // Send the request to another voter, because a member stops responding as soon as it is removed.
        return RemoveIfListedAsync(GetVoter(excludedIndex: memberIndex), memberId, ConfirmAsync, cancellationToken);
    }

    private Task RemoveUnknownMemberAsync(ulong memberId, string peerUrl, CancellationToken cancellationToken)
    {
        async Task ConfirmAsync(MemberEntry entry)
        {
            if (entry.Started)
            {
                throw new StepStoppedException($"the member at {peerUrl} has now started");
            }

            // Another operator instance records a member before it adds it. Rewriting the observed record fails if that has happened.
            var mayBeFromOtherOperator = Names.ParsePeerIndex(peerUrl) is not null;
            if (mayBeFromOtherOperator)
            {
                var record = Live.Record ?? throw new StepStoppedException("the operator's record (ConfigMap) is missing");
                await SendAsync([new EtcdWrite.ConfirmFresh(), new Write.Store(record)], cancellationToken);
            }
        }

        return RemoveIfListedAsync(GetVoter(), memberId, ConfirmAsync, cancellationToken);
    }

    private async Task RemoveIfListedAsync(
        IEtcdEndpoint voter,
        ulong memberId,
        Func<MemberEntry, Task> confirm,
        CancellationToken cancellationToken
    )
    {
        var membership = await voter.GetMembershipAsync(cancellationToken);
        if (membership.Entries.FirstOrDefault(memberEntry => memberEntry.Id == memberId) is not { } listedEntry)
        {
            return;
        }

        await confirm(listedEntry);
        try
        {
            await CallIfFreshAsync(() => voter.RemoveAsync(memberId, cancellationToken));
        }
        catch (EtcdCallException exception) when (exception.Failure == EtcdFailure.NotFound)
        {
            // The member was already removed, possibly by this operator before a restart.
        }
    }

    /// <summary>Changing the peer URL does not close the existing peer connections. They last until the member restarts.</summary>
    private Task UpdatePeerUrlAsync(int memberIndex, MemberEntry entry, CancellationToken cancellationToken) =>
        (ListVoters(excludedIndex: memberIndex).FirstOrDefault() ?? GetVoter()).UpdatePeerUrlAsync(
            entry.Id,
            entry.PeerUrl,
            cancellationToken
        );

    /// <summary>
    /// Chooses a voter that reports the downgrade, even if that voter is not the leader. An etcd 3.5 member executes this request but never
    /// responds (https://github.com/etcd-io/etcd/issues/15878).
    /// </summary>
    private Task CancelDowngradeAsync(CancellationToken cancellationToken)
    {
        var voter = Live.Members.Where(MemberHealth.IsHealthyVoter)
            .FirstOrDefault(member => MemberHealth.GetStatus(member)!.DowngradeTarget is not null)
            ?? throw new StepStoppedException(NoVoter);
        return CallIfFreshAsync(() => GetEndpoint(voter.Index).CancelDowngradeAsync(cancellationToken));
    }

    private async Task ApplyUserAsync(EtcdUser user, CancellationToken cancellationToken)
    {
        var changesPassword = Live.Auth?.FindUser(user.Name)?.Password != user.Password;
        var password = changesPassword && user.Password is { } source ? await ReadPasswordAsync(source, cancellationToken) : null;
        await CallVoterAsync(async voter =>
        {
            if (changesPassword)
            {
                await voter.Users.SetPasswordAsync(user.Name, password, cancellationToken);
            }

            await voter.Users.ApplyAsync(user, cancellationToken);
        });
    }

    private async Task<string?> ReadPasswordAsync(EtcdPassword source, CancellationToken cancellationToken)
    {
        var secret = await OwnedObjects.FindAsync(Kinds.Secrets, GetKey(source.Secret), cancellationToken);
        var (password, error) = PasswordSecret.ReadPassword(secret, source);
        return error is null ? password : throw new StepStoppedException(error);
    }
}
