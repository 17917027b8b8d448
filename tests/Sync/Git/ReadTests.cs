using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Manifests;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Tests.Git;

public sealed class ReadTests : IDisposable
{
    private readonly TestRepository _repository = new();
    private readonly GitNetwork _network = new(TimeProvider.System);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task Only_YAML_files_under_the_path_are_read_with_their_blob_IDs()
    {
        _repository.Commit(
            "one",
            ("c/a.yaml", "a"),
            ("c/deep/er/b.YML", "b"),
            ("c/readme.md", "no"),
            ("ca.yaml", "no"),
            ("other/c.yaml", "no")
        );
        var files = Expect.Is<RevisionFiles.Read>(await ReadAsync("c"));
        Assert.Equal(["c/a.yaml", "c/deep/er/b.YML"], files.Files.Select(file => file.Path));
        Assert.Equal(_repository.Git(_repository.Work, "rev-parse", "HEAD:c/a.yaml"), files.Files[0].BlobId);
        Assert.Empty(files.Findings);
        Assert.Equal(["c/a.yaml"], Expect.Is<RevisionFiles.Read>(await ReadAsync("c/a.yaml")).Files.Select(file => file.Path));
    }

    [Fact]
    public async Task Missing_or_empty_path_is_reported_instead_of_an_empty_desired_state()
    {
        _repository.Commit("one", ("clusters/a.yaml", "a: 1\n"));
        using var mirror = Open("clusters");
        Expect.Is<RevisionFiles.Read>(mirror.ReadFiles(Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token)).Revision));

        _repository.Commit("moved", ("clusters/a.yaml", null), ("cluster/a.yaml", "a: 1\n"));
        var missing = Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
        Expect.Is<RevisionFiles.PathMissing>(mirror.ReadFiles(missing.Revision));

        _repository.Commit("emptied", ("clusters/readme.md", "nothing here\n"));
        Expect.Is<RevisionFiles.Empty>(mirror.ReadFiles(Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token)).Revision));
    }

    [Fact]
    public async Task Unsafe_tree_entries_are_rejected_and_other_files_are_read()
    {
        using (var bare = new Repository(_repository.Bare))
        {
            var inner = new RawTree(bare).File("x.yaml").Write();
            new RawTree(bare)
                .File("good.yaml")
                .File("link.yaml", "../../etc/passwd", "120000")
                .Entry("120000", "linked", new RawTree(bare).Write())
                .Entry("160000", "module", new ObjectId(new string('b', 40)))
                .Entry("160000", "module.yaml", new ObjectId(new string('b', 40)))
                .Entry("40000", "..", inner)
                .Entry("40000", ".GIT", inner)
                .Entry("40000", "git~1", inner)
                .File("back\\slash.yaml")
                .File("slash/ed.yaml")
                .File("new\nline.yaml")
                .File([.. "bad"u8, 0xff, .. ".yaml"u8])
                .File("Case.yaml")
                .File("case.yaml")
                .Entry("40000", "Folder", inner)
                .Entry("40000", "folder", inner)
                .File("gone.yaml", "gone", "100664")
                .Commit();
        }

        var files = Expect.Is<RevisionFiles.Read>(await ReadAsync(""));

        Assert.Equal(["gone.yaml", "good.yaml"], files.Files.Select(file => file.Path).Order(StringComparer.Ordinal));
        string[] errors =
        [
            "..",
            ".GIT",
            "git~1",
            "back\\slash.yaml",
            "slash/ed.yaml",
            "new line.yaml",
            "bad\uFFFD.yaml",
            "Case.yaml",
            "case.yaml",
            "Folder",
            "folder",
            "link.yaml",
            "module.yaml",
        ];
        Assert.Equal(
            errors.Order(StringComparer.Ordinal),
            files
                .Findings.Where(finding => finding.Severity == FindingSeverity.Error)
                .Select(finding => finding.Location.Path)
                .Order(StringComparer.Ordinal)
        );
        Assert.Equal(
            ["linked", "module"],
            files
                .Findings.Where(finding => finding.Severity == FindingSeverity.Warning)
                .Select(finding => finding.Location.Path)
                .Order(StringComparer.Ordinal)
        );
        Assert.Equal(errors.Length + 2, files.Refused.Length);
        Assert.DoesNotContain(files.Findings, finding => finding.ToString().Contains('\n', StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("..")]
    [InlineData("a/../b")]
    [InlineData("/a")]
    [InlineData("a/")]
    [InlineData("a//b")]
    [InlineData(".git")]
    [InlineData("a\\b")]
    public void Unsafe_or_malformed_path_is_rejected(string path) => Assert.Throws<ArgumentException>(() => Open(path));

    [Fact]
    public async Task Oversized_file_is_skipped_and_exceeding_total_limits_rejects_the_revision()
    {
        _repository.Commit("one", ("a.yaml", new string('a', 100)), ("b.yaml", "b"), ("c/d.yaml", "d"));
        var files = Expect.Is<RevisionFiles.Read>(await ReadAsync("", new() { MaxFileBytes = 50 }));
        Assert.Equal(["a.yaml"], files.Refused);
        Assert.Equal(["b.yaml", "c/d.yaml"], files.Files.Select(file => file.Path));
        Assert.Equal("file-too-large", Assert.Single(files.Findings).Rule);

        foreach (var limits in (RepositoryLimits[])[new() { MaxFiles = 2 }, new() { MaxTotalBytes = 101 }, new() { MaxTreeEntries = 3 }])
        {
            Expect.Is<RevisionFiles.TooLarge>(await ReadAsync("", limits));
        }

        Assert.Equal(
            3,
            Expect
                .Is<RevisionFiles.Read>(
                    await ReadAsync(
                        "",
                        new()
                        {
                            MaxFiles = 3,
                            MaxTotalBytes = 102,
                            MaxTreeEntries = 4,
                        }
                    )
                )
                .Files.Length
        );
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Tree_bomb_is_rejected_as_too_large()
    {
        using (var bare = new Repository(_repository.Bare))
        {
            var names = Enumerable.Range(0, 10).Select(number => $"f{number}").ToList();
            var level = names.Aggregate(new RawTree(bare), (tree, name) => tree.File(name + ".yaml")).Write();
            for (var depth = 0; depth < 8; depth++)
            {
                var below = level;
                level = names.Aggregate(new RawTree(bare), (tree, name) => tree.Entry("40000", name, below)).Write();
            }

            new RawTree(bare).Entry("40000", "bomb", level).Commit();
        }

        Expect.Is<RevisionFiles.TooLarge>(await ReadAsync("").WaitAsync(Token));
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Excessively_nested_tree_is_rejected()
    {
        using (var bare = new Repository(_repository.Bare))
        {
            var level = new RawTree(bare).File("a.yaml").Write();
            for (var depth = 0; depth < 2000; depth++)
            {
                level = new RawTree(bare).Entry("40000", "d", level).Write();
            }

            new RawTree(bare).Entry("40000", "d", level).Commit();
        }

        Expect.Is<RevisionFiles.TooLarge>(await ReadAsync(""));
    }

    /// <summary>
    /// The mirror looks up a few files individually, but compares whole commits if there are many files. The test covers both cases.
    /// </summary>
    [Theory]
    [Tier(Tier.Long)]
    [InlineData(6)]
    [InlineData(24)]
    public async Task Last_commit_that_changed_a_file_matches_git_log(int files)
    {
        var random = new Random(7);
        var paths = Enumerable.Range(0, files).Select(number => $"c{number % 2}/f{number}.yaml").ToArray();
        _repository.Commit("first", [.. paths.Select(path => (path, (string?)"0"))]);
        using var mirror = Open("");
        for (var round = 0; round < 3; round++)
        {
            for (var commit = 0; commit < 6; commit++)
            {
                _repository.Commit("next", (paths[random.Next(paths.Length)], random.Next(3).ToString()));
            }

            _repository.Git(_repository.Work, "checkout", "--quiet", "-b", $"side{round}");
            _repository.Commit("side", (paths[0], $"side {round}"));
            _repository.Git(_repository.Work, "checkout", "--quiet", "main");
            _repository.Commit("main", (paths[1], $"main {round}"));
            _repository.Git(_repository.Work, "merge", "--quiet", "--no-ff", "-m", "merge", $"side{round}");
            _repository.Git(_repository.Work, "push", "--quiet", "origin", "main");

            var revision = Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token)).Revision;
            var found = mirror
                .FindLastChanges(revision, paths.Append("no/such.yaml").Select(path => new ManifestFiles(path)))
                .ToDictionary(entry => entry.Key.Path, entry => entry.Value);
            Assert.Equal(paths.Length, found.Count);
            foreach (var path in paths)
            {
                Assert.Equal(_repository.Git(_repository.Work, "log", "-1", "--format=%H", revision, "--", path), found[path]);
            }
        }
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task History_search_stops_at_the_commit_limit()
    {
        _repository.Commit("one", ("a.yaml", "a"));
        for (var commit = 0; commit < 5; commit++)
        {
            _repository.Commit("next", ("b.yaml", commit.ToString()));
        }

        using var mirror = Open("", new() { MaxHistoryCommits = 3 });
        var revision = Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token)).Revision;
        Assert.Equal(["b.yaml"], mirror.FindLastChanges(revision, [new("a.yaml"), new("b.yaml")]).Keys.Select(files => files.Path));
    }

    [Fact]
    public async Task Read_of_a_corrupt_mirror_fails_and_the_next_poll_rebuilds_it()
    {
        var revision = _repository.Commit("one", ("clusters/a.yaml", "a: 1\n"));
        using var mirror = Open("clusters");
        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
        foreach (var file in Directory.EnumerateFiles(_repository.Folder("mirror/objects"), "*", SearchOption.AllDirectories))
        {
            File.Delete(file);
        }

        var damaged = Assert.ThrowsAny<IOException>(() => mirror.ReadFiles(revision));
        Assert.Contains("rebuilds the mirror", damaged.Message, StringComparison.Ordinal);
        Assert.Equal(new PollResult.Unchanged(revision), await mirror.PollAsync(Token));
        Expect.Is<RevisionFiles.Read>(mirror.ReadFiles(revision));
    }

    private async Task<RevisionFiles> ReadAsync(string path, RepositoryLimits? limits = null)
    {
        using var mirror = Open(path, limits);
        var poll = await mirror.PollAsync(Token);
        Assert.False(poll is PollResult.Failed, poll.ToString());
        return mirror.ReadFiles(mirror.Revision!);
    }

    private GitMirror Open(string path, RepositoryLimits? limits = null) =>
        GitMirror.Open(
            _repository.Folder("mirror"),
            new()
            {
                Url = _repository.FileUrl,
                Path = path,
                Limits = limits ?? new(),
            },
            _network
        );
}
