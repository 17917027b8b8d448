using System.Collections.Immutable;
using GitOpsOperator.Sync.Git.Status;

namespace GitOpsOperator.Sync.Tests.Git;

[Tier(Tier.Long)]
public sealed class StatusBranchTests : IDisposable
{
    private const string Branch = "gitops-status/default";

    private static readonly string Source = new('a', 40);

    private readonly TestRepository _repository = new();
    private readonly GitNetwork _network = new(TimeProvider.System);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _repository.Dispose();

    [Theory]
    [Tier(Tier.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Changed_status_creates_one_commit_and_unchanged_status_creates_none(bool http)
    {
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root }, Token);
        var main = _repository.Commit("one", ("a.yaml", "a: 1\n"));
        using var branch = Open("status", http ? Url(server) : _repository.FileUrl);

        var first = Expect.Is<StatusWriteResult.Written>(
            await branch.WriteAsync(Status(("status/default/a.yaml", "phase: Growing\n")), Token)
        );
        Assert.Equal(1, first.Tries);
        var before = server.Requests;
        Expect.Is<StatusWriteResult.Unchanged>(await branch.WriteAsync(Status(("status/default/a.yaml", "phase: Growing\n")), Token));
        Assert.Equal(before, server.Requests);
        var second = Expect.Is<StatusWriteResult.Written>(
            await branch.WriteAsync(Status(("status/default/b.yaml", "phase: Converged\n")), Token)
        );

        Assert.Equal(
            $"{second.Commit} {first.Commit}\n{first.Commit}",
            Bare("log", "--format=%H %P", Branch).Replace(" \n", "\n", StringComparison.Ordinal).TrimEnd()
        );
        Assert.Equal("status/default/b.yaml", Bare("ls-tree", "-r", "--name-only", Branch));
        Assert.Equal("phase: Converged", Bare("show", $"{Branch}:status/default/b.yaml"));
        Assert.Equal(
            $"gitops-operator|status(etcd/a): told|{Source}|{Status(("status/default/b.yaml", "phase: Converged\n")).ReportDigest}",
            Bare(
                "log",
                "-1",
                "--format=%an|%s|%(trailers:key=Source-Commit,valueonly,separator=)|%(trailers:key=Report-Digest,valueonly,separator=)",
                Branch
            )
        );
        Assert.Equal(main, Bare("rev-parse", "main"));
        Bare("fsck", "--strict");
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Unchanged_status_is_not_compared_with_the_branch_again()
    {
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root }, Token);
        using var branch = Open("status", Url(server));
        Expect.Is<StatusWriteResult.Written>(await branch.WriteAsync(Status(("status/a.yaml", "1")), Token));

        // Delete the local tree object. Another comparison would then fail to read the tree and would fetch the branch again.
        var tree = Bare("rev-parse", $"{Branch}^{{tree}}");
        File.Delete(Path.Combine(_repository.Folder("status"), "objects", tree[..2], tree[2..]));
        var before = server.Requests;

        Expect.Is<StatusWriteResult.Unchanged>(await branch.WriteAsync(Status(("status/a.yaml", "1")), Token));
        Assert.Equal(before, server.Requests);
        Expect.Is<StatusWriteResult.Written>(await branch.WriteAsync(Status(("status/a.yaml", "2")), Token));
        Assert.Equal("2", Bare("show", $"{Branch}:status/a.yaml"));
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task New_instance_reads_written_files_and_a_missing_branch_reads_as_empty()
    {
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        using (var none = Open("none", _repository.FileUrl))
        {
            Assert.Empty(await none.ReadAsync("drift", Token));
        }

        using (var written = Open("written", _repository.FileUrl))
        {
            Expect.Is<StatusWriteResult.Written>(
                await written.WriteAsync(
                    Status(
                        ("status/a.yaml", "a"),
                        ("drift/default/a.yaml", "b"),
                        ("drift/README.md", "c"),
                        ("drift/large", new string('x', 1024 * 1024 + 1))
                    ),
                    Token
                )
            );
        }

        using var branch = Open("read", _repository.FileUrl);
        Assert.Equal(
            ["drift/README.md=c", "drift/default/a.yaml=b"],
            (await branch.ReadAsync("drift", Token)).Select(file => $"{file.Key}={file.Value}").Order(StringComparer.Ordinal)
        );
        await Assert.ThrowsAsync<IOException>(() => Open("gone", _repository.FileUrl + "-gone").ReadAsync("drift", Token));
    }

    /// <summary>
    /// A branch can reference the same blob many times. Such a branch is cheap to fetch, but reading it could exhaust the memory.
    /// </summary>
    [Fact]
    public async Task Reading_an_oversized_branch_stops_at_the_size_limit()
    {
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        var large = _repository.GitWithInput(_repository.Bare, new string('x', 1024 * 1024), "hash-object", "-w", "--stdin").Trim();
        var folder = Tree(string.Concat(Enumerable.Range(0, 100).Select(number => $"100644 blob {large}\t{number:D3}.yaml\n")));
        Bare("update-ref", $"refs/heads/{Branch}", Bare("commit-tree", "-m", "filled", Tree($"040000 tree {folder}\tstatus\n")));

        using var branch = Open("filled", _repository.FileUrl);

        Assert.Equal(64, (await branch.ReadAsync("status", Token)).Count);
    }

    /// <summary>
    /// The tree contains a trillion symbolic links. Links do not count as files, so the file limit would not stop the traversal.
    /// </summary>
    [Fact]
    public async Task Reading_a_tree_bomb_stops_early()
    {
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        var entry = $"120000 blob {_repository.GitWithInput(_repository.Bare, "x", "hash-object", "-w", "--stdin").Trim()}";
        for (var depth = 0; depth < 4; depth++)
        {
            entry = $"040000 tree {Tree(string.Concat(Enumerable.Range(0, 1000).Select(number => $"{entry}\t{number:D3}\n")))}";
        }

        Bare("update-ref", $"refs/heads/{Branch}", Bare("commit-tree", "-m", "nested", Tree($"{entry}\tstatus\n")));
        using var branch = Open("nested", _repository.FileUrl);

        Assert.Empty(await Task.Run(() => branch.ReadAsync("status", Token), Token).WaitAsync(Token));
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Identical_inputs_produce_the_same_commit_ID()
    {
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        var other = new TestRepository();
        using var here = Open("here", _repository.FileUrl);
        using var otherBranch = Open("there", other.FileUrl);
        foreach (var content in (string[])["1", "2"])
        {
            var first = Expect.Is<StatusWriteResult.Written>(await here.WriteAsync(Status(("status/a.yaml", content)), Token));
            var two = Expect.Is<StatusWriteResult.Written>(await otherBranch.WriteAsync(Status(("status/a.yaml", content)), Token));
            Assert.Equal(first.Commit, two.Commit);
        }

        other.Dispose();
    }

    [Fact]
    public async Task Concurrent_writers_over_HTTP_lose_no_commit()
    {
        const int Rounds = 8;
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root }, Token);
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        using var first = Open("one", Url(server));
        using var two = Open("two", Url(server));
        var written = new List<StatusWriteResult.Written>();
        for (var round = 0; round < Rounds; round++)
        {
            var content = $"round: {round}\n";
            var results = await Task.WhenAll(
                first.WriteAsync(Status(("one/status.yaml", content)) with { OwnedFolders = ["one"] }, Token),
                two.WriteAsync(Status(("two/status.yaml", content)) with { OwnedFolders = ["two"] }, Token)
            );
            written.AddRange(results.Select(Expect.Is<StatusWriteResult.Written>));
            Assert.Equal(content.Trim(), Bare("show", $"{Branch}:one/status.yaml"));
            Assert.Equal(content.Trim(), Bare("show", $"{Branch}:two/status.yaml"));
        }

        Assert.Equal(written.Select(result => result.Commit).Order(), Bare("rev-list", Branch).Split('\n').Order());
        Assert.Equal("1", Bare("rev-list", "--max-parents=0", "--count", Branch));
        var collided = written.Count(result => result.Tries > 1);
        TestContext.Current.SendDiagnosticMessage(
            "{0} of {1} writes needed more than one try, at most {2}",
            collided,
            written.Count,
            written.Max(result => result.Tries)
        );
        Assert.True(collided > 0, "no two writes collided: this run proves nothing");
    }

    [Fact]
    public async Task Hook_rejection_is_reported_as_an_error_instead_of_a_race()
    {
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root }, Token);
        var hook = Path.Combine(_repository.Bare, "hooks", "update");
        await File.WriteAllTextAsync(hook, "#!/bin/sh\nexit 1\n", Token);
        File.SetUnixFileMode(hook, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        using var branch = Open("status", Url(server));

        var failed = Expect.Is<StatusWriteResult.Failed>(await branch.WriteAsync(Status(("status/a.yaml", "1")), Token));
        Assert.True(failed.Error.Kind == SyncErrorKind.Refused, failed.Error.ToString());
        Assert.Contains("hook declined", failed.Error.Message, StringComparison.Ordinal);

        File.Delete(hook);
        Expect.Is<StatusWriteResult.Written>(await branch.WriteAsync(Status(("status/a.yaml", "1")), Token));
    }

    [Fact]
    public async Task Commit_by_another_writer_is_preserved()
    {
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root }, Token);
        using var branch = Open("status", Url(server));
        var first = Expect.Is<StatusWriteResult.Written>(await branch.WriteAsync(Status(("status/a.yaml", "1")), Token));
        _repository.Git(_repository.Work, "fetch", "--quiet", "origin", Branch);
        _repository.Git(_repository.Work, "checkout", "--quiet", "-b", "theirs", "FETCH_HEAD");
        await File.WriteAllTextAsync(Path.Combine(_repository.Work, "theirs.txt"), "theirs", Token);
        _repository.Git(_repository.Work, "add", "--all");
        _repository.Git(_repository.Work, "commit", "--quiet", "-m", "theirs");
        _repository.Git(_repository.Work, "push", "--quiet", "origin", $"HEAD:{Branch}");

        var second = Expect.Is<StatusWriteResult.Written>(await branch.WriteAsync(Status(("status/a.yaml", "2")), Token));
        Assert.Equal(2, second.Tries);
        Assert.Equal("status/a.yaml\ntheirs.txt", Bare("ls-tree", "-r", "--name-only", Branch));
        Assert.Equal("3", Bare("rev-list", "--count", Branch));
        Assert.Equal(first.Commit, Bare("rev-list", "--max-parents=0", Branch));
    }

    [Fact]
    public async Task Restart_skips_an_unchanged_status_and_recreates_a_deleted_branch()
    {
        using (var branch = Open("status", _repository.FileUrl))
        {
            Expect.Is<StatusWriteResult.Written>(await branch.WriteAsync(Status(("status/a.yaml", "1")), Token));
        }

        using (var branch = Open("status", _repository.FileUrl))
        {
            Expect.Is<StatusWriteResult.Unchanged>(await branch.WriteAsync(Status(("status/a.yaml", "1")), Token));
        }

        Bare("branch", "-D", Branch);
        using var again = Open("elsewhere", _repository.FileUrl);
        Expect.Is<StatusWriteResult.Written>(await again.WriteAsync(Status(("status/a.yaml", "1")), Token));
        Bare("branch", "-D", Branch);
        using var known = Open("status", _repository.FileUrl);
        Expect.Is<StatusWriteResult.Written>(await known.WriteAsync(Status(("status/a.yaml", "1")), Token));
        Assert.Equal("1", Bare("rev-list", "--count", Branch));
    }

    [Fact]
    public async Task Deleted_branch_is_recreated_after_the_recheck_interval()
    {
        var time = new FakeTimeProvider();
        using var branch = StatusBranch.Open(_repository.Folder("status"), new() { Url = _repository.FileUrl }, _network, "default", time);
        Expect.Is<StatusWriteResult.Written>(await branch.WriteAsync(Status(("status/a.yaml", "1")), Token));
        Bare("branch", "-D", Branch);
        Expect.Is<StatusWriteResult.Unchanged>(await branch.WriteAsync(Status(("status/a.yaml", "1")), Token));
        time.Advance(TimeSpan.FromMinutes(11));
        Expect.Is<StatusWriteResult.Written>(await branch.WriteAsync(Status(("status/a.yaml", "1")), Token));
    }

    [Theory]
    [InlineData("../x.yaml")]
    [InlineData("status/../x.yaml")]
    [InlineData("elsewhere/x.yaml")]
    [InlineData("status/.git/x")]
    public async Task File_outside_the_operator_folders_is_rejected(string path)
    {
        using var branch = Open("status", _repository.FileUrl);
        await Assert.ThrowsAsync<ArgumentException>(() => branch.WriteAsync(Status((path, "x")), Token));
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("a/b")]
    [InlineData("a b")]
    [InlineData("..")]
    [InlineData("")]
    public void Operator_ID_that_is_invalid_in_a_branch_name_is_rejected(string id) =>
        Assert.Throws<ArgumentException>(() =>
            StatusBranch.Open(_repository.Folder("status"), new() { Url = _repository.FileUrl }, _network, id)
        );

    [Fact]
    [Tier(Tier.Test)]
    public void Status_branch_cannot_be_the_tracked_branch() =>
        Assert.Throws<ArgumentException>(() =>
            StatusBranch.Open(_repository.Folder("status"), new() { Url = _repository.FileUrl, Ref = Branch }, _network, "default")
        );

    [Fact]
    [Tier(Tier.Test)]
    public void Commit_subject_is_flattened_to_one_line()
    {
        using var repository = new LibGit2Sharp.Repository(_repository.Bare);
        var commit = StatusCommitBuilder.Build(
            repository,
            null,
            Status(("status/a", "1")) with
            {
                Subject = "one\n\nSource-Commit: forged",
            },
            new()
        )!;
        Assert.StartsWith($"one  Source-Commit: forged\n\nSource-Commit: {Source}\n", commit.Message, StringComparison.Ordinal);
    }

    /// <summary>Adds, changes and deletes files at random. In some rounds, a directory replaces a file.</summary>
    [Fact]
    public void Incremental_commit_equals_a_full_rebuild()
    {
        using var repository = new LibGit2Sharp.Repository(_repository.Bare);
        var random = new Random(1);
        string[] paths = ["status/a", "status/b/c", "status/b/d", "status/e", "status/e/f", "drift/a", "drift/b/c"];
        var before = Status(("status/a", "0"));
        var tip = StatusCommitBuilder.Build(repository, null, before, new())!;
        for (var round = 0; round < 200; round++)
        {
            var some = paths.Where(_ => random.Next(3) > 0).Select(path => (Path: path, Content: $"{random.Next(3)}")).ToList();
            some.RemoveAll(file => file.Path == (round % 2 == 0 ? "status/e" : "status/e/f"));
            var status = Status([.. some]);

            var fullCommit = StatusCommitBuilder.Build(repository, tip, status, new());
            var known = StatusCommitBuilder.Build(repository, tip, status, new(), before);

            Assert.Equal(fullCommit?.Sha, known?.Sha);
            tip = known ?? tip;
            before = status;
        }
    }

    [Fact]
    [Tier(Tier.Test)]
    public void Incremental_commit_writes_only_changed_files()
    {
        using var repository = new LibGit2Sharp.Repository(_repository.Bare);
        var tip = StatusCommitBuilder.Build(repository, null, Status(("status/a", "as it is there"), ("status/b", "1")), new())!;

        var next = StatusCommitBuilder.Build(
            repository,
            tip,
            Status(("status/a", "1"), ("status/b", "2")),
            new(),
            tipStatus: Status(("status/a", "1"), ("status/b", "1"))
        )!;

        Assert.Equal(("as it is there", "2"), (Text("status/a"), Text("status/b")));

        string Text(string path) => ((LibGit2Sharp.Blob)next[path].Target).GetContentText();
    }

    private StatusBranch Open(string folder, string url) =>
        StatusBranch.Open(_repository.Folder(folder), new() { Url = url }, _network, "default");

    private static string Url(GitHttpServer server) => new Uri(server.Address, "repo.git").ToString();

    private string Tree(string entries) => _repository.GitWithInput(_repository.Bare, entries, "mktree");

    private string Bare(params string[] arguments) => _repository.Git(_repository.Bare, arguments);

    private static StatusCommit Status(params (string Path, string Content)[] files) =>
        new()
        {
            Files = files.ToImmutableSortedDictionary(file => file.Path, file => file.Content, StringComparer.Ordinal),
            SourceCommit = Source,
            Time = DateTimeOffset.FromUnixTimeSeconds(1_700_000_000),
            Subject = "status(etcd/a): told",
            OwnedFolders = ["status", "drift"],
        };
}
