using System.Collections.Immutable;
using GitOpsOperator.Sync.Git.Status;

namespace GitOpsOperator.Sync.Tests.Git;

/// <summary>
/// The status must eventually be written after any corruption of the status branch or its local copy. Failures are returned as results
/// instead of exceptions.
/// </summary>
[Tier(Tier.Long)]
public sealed class StatusFaultTests : IDisposable
{
    private const string Branch = "gitops-status/default";

    private readonly TestRepository _repository = new();
    private readonly GitNetwork _network = new(TimeProvider.System);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _network.Dispose();
        _repository.Dispose();
    }

    [Theory]
    [Tier(Tier.Long)]
    [InlineData("..", "")]
    [InlineData(".", "")]
    [InlineData(".git", "")]
    [InlineData("..", "status")]
    [InlineData("..", "drift")]
    public async Task Unusable_branch_tip_is_replaced_and_reported(string name, string folder)
    {
        using var branch = Open("status");
        Expect.Is<StatusWriteResult.Written>(await branch.WriteAsync(Status("1"), Token));
        var hostile = Push(name, folder);
        using var restarted = Open("restarted");

        foreach (var (writer, content) in ((StatusBranch, string)[])[(restarted, "2"), (branch, "3")])
        {
            _ = await writer.ReadAsync("status", Token);
            var written = Expect.Is<StatusWriteResult.Written>(await writer.WriteAsync(Status(content), Token));
            Assert.Equal(content, _repository.Git(_repository.Bare, "show", $"{Branch}:status/a.yaml"));
            var isUnusable = writer == restarted && folder.Length == 0;
            Assert.Equal(isUnusable, written.Replaced is not null);
            if (isUnusable)
            {
                Assert.StartsWith(hostile, written.Replaced, StringComparison.Ordinal);
                Assert.Equal("1", _repository.Git(_repository.Bare, "rev-list", "--count", Branch));
                Assert.Contains(hostile, _repository.Git(_repository.Bare, "log", "-1", "--format=%b", Branch), StringComparison.Ordinal);
            }
        }

        var names = _repository.Git(_repository.Bare, "ls-tree", "-r", "--name-only", Branch);
        Assert.Equal("status/a.yaml", names);
    }

    [Fact]
    public async Task Corrupt_local_copy_does_not_discard_the_branch_history()
    {
        using var branch = Open("status");
        Expect.Is<StatusWriteResult.Written>(await branch.WriteAsync(Status("1"), Token));
        Directory.Delete(Path.Combine(_repository.Folder("status"), "objects"), recursive: true);

        var written = Expect.Is<StatusWriteResult.Written>(await branch.WriteAsync(Status("2"), Token));
        Assert.Null(written.Replaced);
        Assert.Equal("2", _repository.Git(_repository.Bare, "rev-list", "--count", Branch));

        // Corrupt the copy again immediately, as a failing disk would. The rebuild is delayed, so the write fails. The remote branch must
        // not be replaced.
        foreach (
            var file in Directory.EnumerateFiles(Path.Combine(_repository.Folder("status"), "objects"), "*", SearchOption.AllDirectories)
        )
        {
            File.Delete(file);
        }

        Expect.Is<StatusWriteResult.Failed>(await branch.WriteAsync(Status("3"), Token));
        Assert.Equal("2", _repository.Git(_repository.Bare, "rev-list", "--count", Branch));

        using var restarted = Open("restarted");
        await File.WriteAllTextAsync(
            Path.Combine(Directory.CreateDirectory(_repository.Folder("restarted")).FullName, "config"),
            "[\0",
            Token
        );
        Assert.Equal(["status/a.yaml"], (await restarted.ReadAsync("status", Token)).Keys);
    }

    [Fact]
    public async Task Only_the_tip_is_fetched_and_the_remote_history_is_preserved()
    {
        using var first = Open("first");
        var oldest = Expect.Is<StatusWriteResult.Written>(await first.WriteAsync(Status("1"), Token)).Commit;
        Expect.Is<StatusWriteResult.Written>(await first.WriteAsync(Status("2"), Token));
        using var restarted = Open("restarted");

        Expect.Is<StatusWriteResult.Written>(await restarted.WriteAsync(Status("3"), Token));

        var fetched = _repository.Git(_repository.Folder("restarted"), "cat-file", "--batch-all-objects", "--batch-check");
        Assert.DoesNotContain(oldest, fetched, StringComparison.Ordinal);
        Assert.Equal("3", _repository.Git(_repository.Bare, "rev-list", "--count", Branch));
    }

    [Theory]
    [InlineData("one shard 0", "one shard 1", false)]
    [InlineData("one shard 0", "one shard 0", true)]
    [InlineData("one", "one shard 1", true)]
    [InlineData("one shard 0", "one", true)]
    [InlineData("one shard 0", "two", false)]
    public async Task Branch_owned_by_another_shard_or_Kubernetes_cluster_is_not_overwritten(string first, string second, bool isWritten)
    {
        using var firstWriter = Open("one");
        using var other = Open("other");
        Expect.Is<StatusWriteResult.Written>(await firstWriter.WriteAsync(Status("1") with { KubernetesCluster = first }, Token));

        await other.WriteAsync(Status("2") with { KubernetesCluster = second }, Token);

        Assert.Equal(isWritten ? "2" : "1", _repository.Git(_repository.Bare, "show", $"{Branch}:status/a.yaml"));
        Assert.Equal(isWritten, other.Conflict is null);
    }

    [Fact]
    public async Task Unwritable_folder_fails_the_write_until_it_is_fixed()
    {
        await File.WriteAllTextAsync(_repository.Folder("full"), "a file where the folder should be", Token);
        using var branch = Open("full/status");
        var failed = Expect.Is<StatusWriteResult.Failed>(await branch.WriteAsync(Status("1"), Token));
        Assert.Equal(SyncErrorKind.Local, failed.Error.Kind);
        await Assert.ThrowsAnyAsync<IOException>(() => branch.ReadAsync("status", Token));

        File.Delete(_repository.Folder("full"));
        Expect.Is<StatusWriteResult.Written>(await branch.WriteAsync(Status("1"), Token));
    }

    /// <summary>Adds a commit to the branch with a tree entry that a normal Git client would never write.</summary>
    private string Push(string name, string folder)
    {
        var blob = _repository.GitWithInput(_repository.Bare, "x", "hash-object", "-w", "--stdin");
        var tree = Tree($"100644 {name}\0", blob);
        if (folder.Length > 0)
        {
            tree = Tree($"40000 {folder}\0", tree);
        }

        var commit = _repository.Git(_repository.Bare, "commit-tree", "-p", Branch, "-m", "hostile", tree);
        _repository.Git(_repository.Bare, "update-ref", $"refs/heads/{Branch}", commit);
        return commit;

        string Tree(string entry, string id)
        {
            var file = _repository.Folder("tree");
            File.WriteAllBytes(file, [.. System.Text.Encoding.UTF8.GetBytes(entry), .. Convert.FromHexString(id)]);
            return _repository.Git(_repository.Bare, "hash-object", "-t", "tree", "-w", "--literally", file);
        }
    }

    private StatusBranch Open(string folder) =>
        StatusBranch.Open(_repository.Folder(folder), new() { Url = _repository.FileUrl }, _network, "default");

    private static StatusCommit Status(string content) =>
        new()
        {
            Files = ImmutableSortedDictionary<string, string>.Empty.Add("status/a.yaml", content),
            SourceCommit = new('a', 40),
            Time = DateTimeOffset.UnixEpoch,
            Subject = "status",
            OwnedFolders = ["status", "drift"],
        };
}
