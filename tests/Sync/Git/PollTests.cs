namespace GitOpsOperator.Sync.Tests.Git;

[Tier(Tier.Long)]
public sealed class PollTests : IDisposable
{
    private readonly TestRepository _repository = new();
    private readonly GitNetwork _network = new(TimeProvider.System);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _repository.Dispose();

    [Theory]
    [Tier(Tier.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Poll_advances_once_per_new_commit_and_is_otherwise_unchanged(bool http)
    {
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root }, Token);
        var url = http ? new Uri(server.Address, "repo.git").ToString() : _repository.FileUrl;
        var first = _repository.Commit("one", ("clusters/a.yaml", "a: 1\n"), ("README.md", "hello\n"));
        using var mirror = GitMirror.Open(_repository.Folder("mirror"), new() { Url = url, Path = "clusters" }, _network);

        var started = Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
        Assert.Null(started.From);
        Assert.Equal(first, started.Revision);
        var before = server.Requests;
        Assert.Equal(new PollResult.Unchanged(first), await Timed("unchanged poll", mirror));
        Assert.Equal(http ? 1 : 0, server.Requests - before);

        var second = _repository.Commit("two", ("clusters/a.yaml", "a: 2\n"), ("clusters/b.yml", "b: 1\n"), ("other/c.yaml", "c: 1\n"));
        var advanced = Expect.Is<PollResult.Advanced>(await Timed("advance", mirror));
        Assert.Equal((first, second), (advanced.From, advanced.Revision));
        Assert.Equal(new PollResult.Unchanged(second), await mirror.PollAsync(Token));

        var files = Expect.Is<RevisionFiles.Read>(mirror.ReadFiles(second));
        Assert.Equal(["clusters/a.yaml", "clusters/b.yml"], files.Files.Select(file => file.Path));
        Assert.Equal("a: 2\n"u8, files.Files[0].Content.Span);
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("main"), InlineData("v1")]
    public async Task Polling_an_unchanged_local_repository_starts_no_process(string name)
    {
        var revision = _repository.Commit("one", ("a.yaml", "a: 1\n"));
        _repository.Git(_repository.Bare, "tag", "--annotate", "-m", "first", "v1", revision);
        using var mirror = GitMirror.Open(_repository.Folder("mirror"), new() { Url = _repository.FileUrl, Ref = name }, _network);
        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
        var last = _network.LastProcessId;

        Assert.Equal(new PollResult.Unchanged(revision), await mirror.PollAsync(Token));
        _repository.Git(_repository.Bare, "pack-refs", "--all");
        Assert.Equal(new PollResult.Unchanged(revision), await mirror.PollAsync(Token));

        Assert.Equal(last, _network.LastProcessId);
        Directory.Delete(_repository.Bare, recursive: true);
        Assert.Equal(SyncErrorKind.NotFound, Expect.Is<PollResult.Failed>(await mirror.PollAsync(Token)).Error.Kind);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task SHA_256_repository_is_reported_as_unsupported(bool http)
    {
        var bare = Path.Combine(_repository.Root, "new.git");
        _repository.Git(_repository.Root, "init", "--quiet", "--bare", "--object-format=sha256", bare);
        var tree = _repository.Git(bare, "mktree");
        _repository.Git(bare, "update-ref", "refs/heads/main", _repository.Git(bare, "commit-tree", "-m", "one", tree));
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root }, Token);
        using var mirror = GitMirror.Open(_repository.Folder("mirror"), new() { Url = http ? $"{server.Address}new.git" : bare }, _network);

        var error = Expect.Is<PollResult.Failed>(await mirror.PollAsync(Token)).Error;

        Assert.Equal(SyncErrorKind.Unsupported, error.Kind);
        Assert.Contains("only SHA-1 is supported", error.Message, StringComparison.Ordinal);
    }

    /// <summary>Also covers a server without Git protocol version 2, which always advertises all refs.</summary>
    [Theory]
    [InlineData("exec git \"$@\"", 2)]
    [InlineData("unset GIT_PROTOCOL; exec git \"$@\"", 2000)]
    public async Task Poll_transfers_a_bounded_amount_of_data_despite_many_refs(string program, int maxBytes)
    {
        var revision = _repository.Commit("one", ("a.yaml", "a: 1\n"));
        var refs = Enumerable.Range(0, 1000).Select(number => $"create refs/pull/{number}/head {revision}\n");
        _repository.GitWithInput(_repository.Bare, string.Concat(refs), "update-ref", "--stdin");
        await using var server = await GitHttpServer.StartAsync(
            new() { Root = _repository.Root, GitProgram = _repository.Program(program) },
            Token
        );
        var url = new Uri(server.Address, "repo.git").ToString();
        using var mirror = GitMirror.Open(_repository.Folder("mirror"), new() { Url = url }, _network);
        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
        var before = _network.ProgressCount;

        Assert.Equal(new PollResult.Unchanged(revision), await mirror.PollAsync(Token));

        Assert.InRange(_network.ProgressCount - before, 1, maxBytes);
    }

    [Fact]
    public async Task Redirect_of_a_renamed_repository_is_followed()
    {
        var revision = _repository.Commit("one", ("a.yaml", "a: 1\n"));
        await using var server = await GitHttpServer.StartAsync(
            new()
            {
                Root = _repository.Root,
                Renamed = new Dictionary<string, string> { ["former.git"] = "repo.git" },
            },
            Token
        );
        var options = new RepositoryOptions { Url = new Uri(server.Address, "former.git").ToString() };
        using var mirror = GitMirror.Open(_repository.Folder("mirror"), options, _network);
        Assert.Equal(revision, Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token)).Revision);
    }

    private static async Task<PollResult> Timed(string description, GitMirror mirror)
    {
        var clock = Stopwatch.StartNew();
        var result = await mirror.PollAsync(Token);
        TestContext.Current.SendDiagnosticMessage("{0} of {1}: {2} ms", description, mirror.Options.Url, clock.ElapsedMilliseconds);
        return result;
    }
}
