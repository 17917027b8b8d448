namespace GitOpsOperator.Domains.Etcd.Tests;

/// <summary>The base class of fake members. Every call that a subclass does not override fails the test.</summary>
internal abstract class FakeMember : IEtcdEndpoint, IEtcdUsers
{
    public IEtcdUsers Users => this;

    public void Dispose() { }

    public virtual Task<EndpointStatus> GetStatusAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    public virtual Task ReadLinearizablyAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    public virtual Task<MembershipLive> GetMembershipAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task<MembershipLive> GetLocalMembershipAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task<DataHash> GetHashAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task<bool> HasHistoryAsync(long? revision, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task<string?> DescribeTopPrefixesAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task CompactAsync(long? revision, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task DefragmentAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task DisarmAsync(MemberAlarm alarm, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task EnableDowngradeAsync(EtcdVersion targetVersion, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task CancelDowngradeAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task<MemberEntry> AddLearnerAsync(string peerUrl, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task UpdatePeerUrlAsync(ulong memberId, string peerUrl, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task PromoteAsync(ulong memberId, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task RemoveAsync(ulong memberId, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task MoveLeaderAsync(ulong toMemberId, CancellationToken cancellationToken) => throw new NotSupportedException();

    public virtual Task<AuthLive> ReadAsync(AuthLive? previous, CancellationToken cancellationToken) => throw new NotSupportedException();

    public virtual Task<AuthLive> ReadWithoutStatusAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task<bool> AcceptsPasswordAsync(string name, string password, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    public Task ApplyAsync(EtcdRole role, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task ApplyAsync(EtcdUser user, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task SetPasswordAsync(string name, string? password, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task RemoveUserAsync(string name, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task RemoveRoleAsync(string name, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task EnableAsync(CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task DisableAsync(CancellationToken cancellationToken) => throw new NotSupportedException();
}
