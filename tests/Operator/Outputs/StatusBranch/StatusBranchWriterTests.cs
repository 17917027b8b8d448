using GitOpsOperator.Operator.Outputs.StatusBranch;
using GitOpsOperator.Operator.Tests.Repositories;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Git.Network;
using Microsoft.Extensions.Logging.Abstractions;
using Branch = GitOpsOperator.Sync.Git.Status.StatusBranch;

namespace GitOpsOperator.Operator.Tests.Outputs.StatusBranch;

/// <summary>Writes the reports of many clusters to the status branch of a real repository.</summary>
[Tier(Tier.Long)]
public sealed class StatusBranchWriterTests : IDisposable
{
    private const int Many = 40;
    private const string Repository = "platform";

    private readonly TestRepository _git = new();
    private readonly Branch _branch;
    private readonly SemaphoreSlim _slots = new(1);
    private readonly OperatorState _state;
    private readonly StatusTree _tree;
    private readonly StatusBranchWriter _writer;

    public StatusBranchWriterTests()
    {
        _branch = Branch.Open(
            _git.Folder("status"),
            new RepositoryOptions { Url = _git.FileUrl },
            new GitNetwork(TimeProvider.System),
            "default"
        );
        _state = new(LeadershipState.CreateAlwaysActive(TimeProvider.System), new([new(Repository, _git.FileUrl)]));
        _tree = new(Repository, _state.Clusters, _ => []);
        _writer = new(
            Repository,
            _state,
            _tree,
            _branch,
            _slots,
            _ => Task.FromResult<string?>("kubernetes-1"),
            TimeSpan.Zero,
            TimeProvider.System,
            NullLogger<StatusBranchWriter>.Instance
        );
        var source = _git.Commit("Documents", ("clusters.yaml", "a: 1\n"));
        _state.Repositories.PublishPollResult(
            _state.Repositories[Repository] with
            {
                Applied = new(source, DateTimeOffset.UnixEpoch, "a", "Documents"),
                IsPolled = true,
            }
        );
        foreach (var number in Enumerable.Range(0, Many))
        {
            _state.Clusters.MarkManagedAndRemoveOldReports(Repository, Of(number));
            Report(number, "3/3 healthy");
        }
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _slots.Dispose();
        _branch.Dispose();
        _git.Dispose();
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Operator_in_another_Kubernetes_cluster_reports_a_conflict_and_does_not_write()
    {
        await _writer.WriteAsync(Token);
        var ownCommit = _git.Git(_git.Bare, "rev-parse", "gitops-status/default");
        using var branch = Branch.Open(_git.Folder("other"), new() { Url = _git.FileUrl }, new GitNetwork(TimeProvider.System), "default");
        var state = new OperatorState(LeadershipState.CreateAlwaysActive(TimeProvider.System), new([new(Repository, _git.FileUrl)]));
        state.Repositories.PublishPollResult(_state.Repositories[Repository]);
        var writer = new StatusBranchWriter(
            Repository,
            state,
            new(Repository, state.Clusters, _ => []),
            branch,
            _slots,
            _ => Task.FromResult<string?>("kubernetes-2"),
            TimeSpan.Zero,
            TimeProvider.System,
            NullLogger<StatusBranchWriter>.Instance
        );

        await writer.WriteAsync(Token);

        Assert.Equal(ownCommit, _git.Git(_git.Bare, "rev-parse", "gitops-status/default"));
        Assert.Contains("another Kubernetes cluster (ID kubernetes-1)", state.StatusWriteErrors[Repository], StringComparison.Ordinal);
        Assert.NotNull(branch.Conflict);

        // Delete the branch, as the error message recommends.
        _git.Git(_git.Work, "push", "--quiet", "origin", "--delete", "gitops-status/default");
        await writer.WriteAsync(Token);
        Assert.Empty(state.StatusWriteErrors);
        Assert.Null(branch.Conflict);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Write_waits_while_the_concurrency_limit_is_reached()
    {
        await _slots.WaitAsync(Token);
        var writing = _writer.WriteAsync(Token);
        await Assert.ThrowsAsync<TimeoutException>(() => writing.WaitAsync(TimeSpan.FromSeconds(1), Token));
        Assert.Empty(_tree.Clusters);

        _slots.Release();
        await writing;
        Assert.Equal(Many, _tree.Clusters.Count);
        Assert.Equal(1, _slots.CurrentCount);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Update_of_one_cluster_renders_only_its_file_and_keeps_the_others()
    {
        await _writer.WriteAsync(Token);
        var before = _tree.Clusters.ToList();
        Assert.Equal(Many, before.Count);

        Report(7, "2/3 healthy");
        await _writer.WriteAsync(Token);

        Assert.Equal([Of(7)], RenderedSince(before));
        Assert.Equal(["README.md", .. Enumerable.Range(0, Many).Select(number => $"default/c{number:00}.yaml")], Files("status"));
        Assert.Equal("status(etcd/c07): 2/3 healthy", Subject());
        Assert.Equal(["README.md", "status/README.md", "status/default/c07.yaml"], Changed());
    }

    /// <summary>The operator exits if a writer stops, so a writer must survive every error.</summary>
    [Fact]
    public async Task Writer_survives_a_disk_error_and_recovers()
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        await File.WriteAllTextAsync(_git.Folder("status"), "a file where the folder should be", Token);
        var running = _writer.RunAsync(stop.Token);
        Report(1, "2/3 healthy");
        await Task.Delay(TimeSpan.FromSeconds(1), Token);
        Assert.False(running.IsCompleted, running.Exception?.ToString());

        File.Delete(_git.Folder("status"));
        while (_git.Git(_git.Bare, "branch", "--list", "gitops-status/default").Length == 0)
        {
            Assert.False(running.IsCompleted, running.Exception?.ToString());
            _state.Repositories.PublishPollResult(_state.Repositories[Repository]);
            await Task.Delay(TimeSpan.FromMilliseconds(100), Token);
        }

        await stop.CancelAsync();
        await Task.WhenAny(running);
        Assert.False(running.IsFaulted, running.Exception?.ToString());
    }

    [Fact]
    public async Task Writer_does_not_push_before_the_existing_statuses_are_read()
    {
        var clusters = new ClusterReportStore();
        await using var supervisor = new ClusterSupervisor(
            [],
            new(new RepositoryScope(Repository, _git.FileUrl, "", [])),
            clusters,
            Shard.Unsharded,
            _ => { }
        );
        using var mirror = GitMirror.Open(_git.Folder("mirror"), new() { Url = _git.FileUrl }, new(TimeProvider.System));
        var isReachable = false;
        var follower = FollowedRepository.Of(Repository, mirror, supervisor, _state.Repositories, readStatuses: () =>
            isReachable ? RecordedClusterStatuses.None : throw new IOException("502")
        );
        _git.Commit("Another revision", ("clusters.yaml", "a: 2\n"));

        await follower.SyncAsync(Token);
        await _writer.WriteAsync(Token);
        Assert.Equal("", _git.Git(_git.Bare, "for-each-ref", "refs/heads/gitops-status"));

        isReachable = true;
        await follower.SyncAsync(Token);
        await _writer.WriteAsync(Token);
        Assert.NotEqual("", _git.Git(_git.Bare, "for-each-ref", "refs/heads/gitops-status"));
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Unchanged_status_creates_no_commit()
    {
        await _writer.WriteAsync(Token);
        var commit = Commit();
        Report(7, "3/3 healthy");
        await _writer.WriteAsync(Token);

        Assert.Equal(commit, Commit());
    }

    [Fact]
    public async Task Updates_of_several_clusters_are_combined_into_one_commit()
    {
        await _writer.WriteAsync(Token);
        var before = _tree.Clusters.ToList();
        var commit = Commit();
        Report(3, "1/3 healthy");
        Report(5, "2/3 healthy");
        Report(3, "2/3 healthy");
        _state.Clusters.MarkFullyListedAndUpdateOrphans(Repository, releasedClusters: [Of(9)], orphans: [Of(9)]);
        _state.Clusters.MarkFullyListedAndUpdateOrphans(Repository, releasedClusters: [Of(11)], orphans: [Of(9)]);
        await _writer.WriteAsync(Token);

        Assert.Equal([Of(3), Of(5), Of(9)], RenderedSince(before));
        Assert.Equal(Many - 1, _tree.Clusters.Count);
        Assert.DoesNotContain("default/c11.yaml", Files("status"));
        Assert.Contains("phase: Orphaned", Show("status/default/c09.yaml"), StringComparison.Ordinal);
        Assert.Contains("summary: 2/3 healthy", Show("status/default/c03.yaml"), StringComparison.Ordinal);
        Assert.Equal(commit, _git.Git(_git.Bare, "rev-parse", "gitops-status/default~1"));
    }

    [Fact]
    public async Task Added_or_removed_finding_updates_the_file_of_its_cluster()
    {
        await _writer.WriteAsync(Token);
        var before = _tree.Clusters.ToList();
        var known = _state.Repositories[Repository];
        var finding = new Finding(FindingSeverity.Warning, new("c02.yaml", 3, 1), "spec.size", "is even", "even-size", Of(2));
        _state.Repositories.PublishPollResult(known with { Report = known.Report with { Findings = [finding] } });
        await _writer.WriteAsync(Token);

        Assert.Equal([Of(2)], RenderedSince(before));
        Assert.Contains("is even", Show("status/default/c02.yaml"), StringComparison.Ordinal);

        _state.Repositories.PublishPollResult(known);
        await _writer.WriteAsync(Token);
        Assert.DoesNotContain("is even", Show("status/default/c02.yaml"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Update_that_could_not_be_written_is_included_in_the_next_write()
    {
        await _writer.WriteAsync(Token);
        var known = _state.Repositories[Repository];
        _state.Repositories.PublishPollResult(known with { Applied = null });
        Report(7, "2/3 healthy");
        await _writer.WriteAsync(Token);
        _state.Repositories.PublishPollResult(known);
        await _writer.WriteAsync(Token);

        Assert.Contains("summary: 2/3 healthy", Show("status/default/c07.yaml"), StringComparison.Ordinal);
    }

    private static ClusterKey Of(int number) => new("etcd", "default", $"c{number:00}");

    private void Report(int number, string headline) =>
        _state.Clusters.StoreReport(
            Repository,
            new()
            {
                Cluster = Of(number),
                Desired = "3 members of 3.5.16",
                Phase = ClusterPhase.Converged,
                Summary = headline,
            }
        );

    /// <summary>Returns the clusters that were rendered again. Unchanged clusters keep the same object instance.</summary>
    private IEnumerable<ClusterKey> RenderedSince(IReadOnlyCollection<RenderedCluster> before) =>
        _tree.Clusters.Where(cluster => !before.Any(known => ReferenceEquals(known, cluster))).Select(cluster => cluster.Report.Cluster);

    private string Commit() => _git.Git(_git.Bare, "rev-parse", "gitops-status/default");

    private string Subject() => _git.Git(_git.Bare, "log", "-1", "--format=%s", "gitops-status/default");

    private string Show(string path) => _git.Git(_git.Bare, "show", $"gitops-status/default:{path}");

    private string[] Files(string folder) =>
        _git.Git(_git.Bare, "ls-tree", "-r", "--name-only", $"gitops-status/default:{folder}").Split('\n');

    private string[] Changed() =>
        _git.Git(_git.Bare, "diff", "--name-only", "gitops-status/default~1", "gitops-status/default").Split('\n');
}
