using Etcdserverpb;

namespace GitOpsOperator.Domains.Etcd.Live.Access;

public sealed partial class EtcdEndpoint
{
    private static readonly EtcdVersion FirstWithLinearizableList = new(3, 5, 0);

    /// <summary>
    /// True if the last status response came from a release that serves a linearizable member list. Each status response counts for one
    /// member list only, because the member could later restart with an older release.
    /// </summary>
    private bool _listsLinearizably;

    /// <remarks>
    /// etcd 3.4 serves MemberList from the member's local state, which may be stale. Unless the member has just reported a newer release,
    /// this method starts with a linearizable read. That read guarantees that the member has applied all previously committed changes.
    /// </remarks>
    public async Task<MembershipLive> GetMembershipAsync(CancellationToken cancellationToken)
    {
        var hasLinearizableList = Interlocked.Exchange(ref _listsLinearizably, false);
        if (!hasLinearizableList)
        {
            await WaitUntilUpToDateAsync(cancellationToken);
        }

        return await ListMembersAsync(isLinearizable: true, cancellationToken);
    }

    private async Task WaitUntilUpToDateAsync(CancellationToken cancellationToken)
    {
        try
        {
            await ReadLinearizablyAsync(cancellationToken);
        }
        catch (EtcdCallException exception) when (exception.Failure == EtcdFailure.NeedsUser)
        {
            // etcd checks permissions after the quorum read, so this authentication error proves that the member is up to date. Releases
            // before 3.4.42, 3.5.28 and 3.6.9 return the etcd member list without authentication.
        }
    }

    public Task<MembershipLive> GetLocalMembershipAsync(CancellationToken cancellationToken) =>
        ListMembersAsync(isLinearizable: false, cancellationToken);

    private async Task<MembershipLive> ListMembersAsync(bool isLinearizable, CancellationToken cancellationToken)
    {
        var response = await CallAsync(
            "MemberList",
            token => new Cluster.ClusterClient(_channel).MemberListAsync(new() { Linearizable = isLinearizable }, CreateOptions(token)),
            cancellationToken
        );
        return new(response.Header.ClusterId, [.. response.Members.Select(ToEntry)]);
    }

    public async Task<MemberEntry> AddLearnerAsync(string peerUrl, CancellationToken cancellationToken)
    {
        var response = await CallAsync(
            "MemberAdd",
            token =>
                new Cluster.ClusterClient(_channel).MemberAddAsync(
                    new() { PeerURLs = { peerUrl }, IsLearner = true },
                    CreateOptions(token)
                ),
            cancellationToken
        );
        return ToEntry(response.Member);
    }

    public Task UpdatePeerUrlAsync(ulong memberId, string peerUrl, CancellationToken cancellationToken) =>
        CallAsync(
            "MemberUpdate",
            token =>
                new Cluster.ClusterClient(_channel).MemberUpdateAsync(
                    new() { ID = memberId, PeerURLs = { peerUrl } },
                    CreateOptions(token)
                ),
            cancellationToken
        );

    public Task PromoteAsync(ulong memberId, CancellationToken cancellationToken) =>
        CallAsync(
            "MemberPromote",
            token => new Cluster.ClusterClient(_channel).MemberPromoteAsync(new() { ID = memberId }, CreateOptions(token)),
            cancellationToken
        );

    public Task RemoveAsync(ulong memberId, CancellationToken cancellationToken) =>
        CallAsync(
            "MemberRemove",
            token => new Cluster.ClusterClient(_channel).MemberRemoveAsync(new() { ID = memberId }, CreateOptions(token)),
            cancellationToken
        );

    public Task MoveLeaderAsync(ulong toMemberId, CancellationToken cancellationToken) =>
        CallAsync(
            "MoveLeader",
            token => new Maintenance.MaintenanceClient(_channel).MoveLeaderAsync(new() { TargetID = toMemberId }, CreateOptions(token)),
            cancellationToken
        );

    private static MemberEntry ToEntry(Member member) =>
        new(member.ID, member.Name, string.Join(',', member.PeerURLs.Order(StringComparer.Ordinal)), member.IsLearner)
        {
            ClientUrls = string.Join(',', member.ClientURLs),
        };
}
