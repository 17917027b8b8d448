namespace GitOpsOperator.Sync.Tests.Git;

/// <summary>A mirror's disk usage must depend only on the tracked branch and the open pull requests.</summary>
[Tier(Tier.Long)]
public sealed class PruningTests : IDisposable
{
    private const int Megabyte = 1024 * 1024;

    private readonly TestRepository _repository = new();
    private readonly GitNetwork _network = new(TimeProvider.System);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _network.Dispose();
        _repository.Dispose();
    }

    [Fact]
    public async Task Pruning_removes_only_objects_of_closed_pull_requests()
    {
        var main = _repository.Commit("main", ("a.yaml", "1"));
        using var mirror = GitMirror.Open(_repository.Folder("mirror"), new() { Url = _repository.FileUrl }, _network);
        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
        var heads = new List<string>();
        foreach (var number in (int[])[1, 2, 3])
        {
            heads.Add(Propose(number));
            Assert.Equal(heads[^1], (await mirror.FetchProposalAsync($"refs/pull/{number}/head", $"{number}", Token)).Commit);
        }

        Assert.InRange(mirror.Size, 30 * Megabyte, 40 * Megabyte);
        await mirror.RemoveProposalAsync("1", Token);
        await mirror.RemoveProposalAsync("2", Token);
        var (before, after) = Assert.NotNull(await mirror.PruneAsync(Token));

        Assert.InRange(before, 30 * Megabyte, 40 * Megabyte);
        Assert.InRange(after, 10 * Megabyte, 15 * Megabyte);
        Assert.Equal(after, mirror.Size);
        Assert.False(mirror.HasCommit(heads[0]));
        Expect.Is<MergeOutcome.Merged>(mirror.Merge(main, heads[2]));
        Assert.Null(await mirror.PruneAsync(Token));
        Expect.Is<RevisionFiles.Read>(mirror.ReadFiles(main));
        Assert.Equal(new PollResult.Unchanged(main), await mirror.PollAsync(Token));
        var next = _repository.Commit("next", ("a.yaml", "2"));
        Assert.Equal(next, Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token)).Revision);
        _repository.Git(_repository.Folder("mirror"), "fsck", "--strict");
    }

    [Fact]
    public async Task Mirror_size_limit_blocks_pull_request_fetches_but_not_the_tracked_branch()
    {
        // Use HTTP, because each byte is counted twice with Git's local transport.
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root }, Token);
        _repository.Commit("main", ("a.yaml", "1"));
        using var mirror = GitMirror.Open(
            _repository.Folder("mirror"),
            new()
            {
                Url = new Uri(server.Address, "repo.git").ToString(),
                Limits = new() { MaxMirrorBytes = 15 * Megabyte },
            },
            _network
        );
        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
        var heads = ((int[])[1, 2]).Select(Propose).ToList();
        Assert.Equal((heads[0], null), await mirror.FetchProposalAsync("refs/pull/1/head", "1", Token));
        for (var time = 0; time < 2; time++)
        {
            var (none, error) = await mirror.FetchProposalAsync("refs/pull/2/head", "2", Token);
            Assert.Null(none);
            Assert.Contains("limits.maxMirrorBytes", error?.Message, StringComparison.Ordinal);
        }

        var next = _repository.Commit("next", ("a.yaml", "2"));
        Assert.Equal(next, Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token)).Revision);
        await mirror.RemoveProposalAsync("1", Token);
        Assert.Equal((heads[1], null), await mirror.FetchProposalAsync("refs/pull/2/head", "2", Token));
    }

    [Fact]
    public async Task Failed_repack_leaves_no_temporary_pack()
    {
        const string Failing =
            "[ \"$1\" = pack-objects ] || exec git \"$@\"; echo half >objects/pack/tmp_pack_x; echo 'it is too much' >&2; exit 1";
        using var network = new GitNetwork(TimeProvider.System, _repository.Program(Failing));
        _repository.Commit("main", ("a.yaml", "1"));
        using var mirror = GitMirror.Open(_repository.Folder("mirror"), new() { Url = _repository.FileUrl }, network);
        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
        foreach (var number in (int[])[1, 2])
        {
            Assert.Equal((Propose(number), null), await mirror.FetchProposalAsync($"refs/pull/{number}/head", $"{number}", Token));
        }

        var error = await Assert.ThrowsAsync<IOException>(() => mirror.PruneAsync(Token));

        Assert.Contains("it is too much", error.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.EnumerateFiles(_repository.Folder("mirror"), "tmp_pack_*", SearchOption.AllDirectories));
    }

    /// <summary>Creates a pull request that adds 10 MB of incompressible data.</summary>
    private string Propose(int number)
    {
        var noise = new byte[10 * Megabyte];
        new Random(number).NextBytes(noise);
        var git = (string[] arguments) => _repository.Git(_repository.Work, arguments);
        git(["checkout", "--quiet", "-b", $"proposal-{number}", "main"]);
        File.WriteAllBytes(Path.Combine(_repository.Work, $"{number}.bin"), noise);
        git(["add", "--all"]);
        git(["commit", "--quiet", "-m", $"{number}"]);
        git(["push", "--quiet", "origin", $"HEAD:refs/pull/{number}/head"]);
        var head = git(["rev-parse", "HEAD"]);
        git(["checkout", "--quiet", "main"]);
        return head;
    }
}
