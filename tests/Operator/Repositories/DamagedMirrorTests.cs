using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Git.Network;

namespace GitOpsOperator.Operator.Tests.Repositories;

/// <summary>The operator reports an error while the local mirror of a repository is corrupt, and clears the error after recovery.</summary>
[Tier(Tier.Test)]
public sealed class DamagedMirrorTests : IAsyncDisposable
{
    private readonly TestRepository _repository = new();
    private readonly GitNetwork _network = new(TimeProvider.System);
    private readonly ClusterSupervisor _clusters = new([], new(), new(), Shard.Unsharded, _ => { });
    private readonly RepositorySnapshots _known;

    public DamagedMirrorTests() => _known = new([new("platform", _repository.FileUrl)]);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        await _clusters.DisposeAsync();
        _network.Dispose();
        _repository.Dispose();
    }

    [Fact]
    public async Task Damaged_mirror_is_reported_and_recovers_once_the_remote_is_reachable()
    {
        using var mirror = GitMirror.Open(_repository.Folder("mirror"), new() { Url = _repository.FileUrl }, _network);
        var follower = FollowedRepository.Of("platform", mirror, _clusters, _known);
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        await follower.SyncAsync(Token);
        Assert.Null(follower.Report.Error);
        var polled = _known["platform"].LastPolled;

        Directory.Delete(Path.Combine(_repository.Folder("mirror"), "objects"), recursive: true);
        Directory.Move(_repository.Bare, _repository.Bare + ".away");
        await follower.SyncAsync(Token);
        Assert.Contains("is corrupt", follower.Report.Error, StringComparison.Ordinal);
        Assert.Equal(polled, _known["platform"].LastPolled);

        Directory.Move(_repository.Bare + ".away", _repository.Bare);
        var second = _repository.Commit("two", ("a.yaml", "a: 2\n"));
        await follower.SyncAsync(Token);
        Assert.Null(follower.Report.Error);
        Assert.Equal(second, _known["platform"].Applied?.Revision);
    }
}
