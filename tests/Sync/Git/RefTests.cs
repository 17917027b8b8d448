namespace GitOpsOperator.Sync.Tests.Git;

[Tier(Tier.Long)]
public sealed class RefTests : IDisposable
{
    private readonly TestRepository _repository = new();
    private readonly GitNetwork _network = new(TimeProvider.System);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _repository.Dispose();

    [Fact]
    [Tier(Tier.Test)]
    public async Task Ref_can_be_a_branch_tag_or_commit_in_short_or_full_form()
    {
        var first = _repository.Commit("one", ("a.yaml", "1"));
        Git("tag", "-a", "-m", "annotated", "v1");
        Git("tag", "light");
        Git("push", "--quiet", "origin", "v1", "light");
        var second = _repository.Commit("two", ("a.yaml", "2"));
        foreach (
            var (name, revision) in ((string, string)[])
                [("main", second), ("refs/heads/main", second), ("v1", first), ("refs/tags/v1", first), ("light", first), (first, first)]
        )
        {
            using var mirror = Open(name);
            Assert.Equal(revision, Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token)).Revision);
            Assert.Equal(new PollResult.Unchanged(revision), await mirror.PollAsync(Token));
            Assert.Equal(
                "1,2".Split(',')[revision == first ? 0 : 1],
                System.Text.Encoding.UTF8.GetString(Expect.Is<RevisionFiles.Read>(mirror.ReadFiles(revision)).Files[0].Content.Span)
            );
        }
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("release")]
    [InlineData("cccccccccccccccccccccccccccccccccccccccc")]
    public async Task Missing_ref_is_reported_and_tracked_once_it_exists(string name)
    {
        _repository.Commit("one", ("a.yaml", "1"));
        using var mirror = Open(name);
        var failed = Expect.Is<PollResult.Failed>(await mirror.PollAsync(Token));
        Assert.Equal(SyncErrorKind.RefMissing, failed.Error.Kind);
        Assert.Contains(name, failed.Error.Message, StringComparison.Ordinal);
        Assert.Null(mirror.Revision);
        if (name == "release")
        {
            Git("push", "--quiet", "origin", "main:release");
            Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
            Git("push", "--quiet", "origin", ":release");
            Assert.Equal(SyncErrorKind.RefMissing, Expect.Is<PollResult.Failed>(await mirror.PollAsync(Token)).Error.Kind);
            Assert.NotNull(mirror.Revision);
        }
    }

    [Fact]
    public async Task Rewritten_branch_is_rejected_until_allowed_or_restored()
    {
        _repository.Commit("zero", ("a.yaml", "0"));
        var accepted = _repository.Commit("one", ("a.yaml", "1"));
        using (var mirror = Open("main"))
        {
            Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
            Git("reset", "--quiet", "--hard", "HEAD~1");
            File.WriteAllText(Path.Combine(_repository.Work, "a.yaml"), "other");
            Git("commit", "--quiet", "-am", "other");
            Git("push", "--quiet", "--force", "origin", "main");
            for (var poll = 0; poll < 2; poll++)
            {
                Assert.Equal(SyncErrorKind.Rewritten, Expect.Is<PollResult.Failed>(await mirror.PollAsync(Token)).Error.Kind);
                Assert.Equal(accepted, mirror.Revision);
            }

            Git("push", "--quiet", "--force", "origin", $"{accepted}:main");
            Assert.Equal(new PollResult.Unchanged(accepted), await mirror.PollAsync(Token));
            Git("push", "--quiet", "--force", "origin", "main");
        }

        // The rewrite is still rejected after a restart. It is accepted only if the option allows rewrites.
        using (var mirror = Open("main"))
        {
            Assert.Equal(SyncErrorKind.Rewritten, Expect.Is<PollResult.Failed>(await mirror.PollAsync(Token)).Error.Kind);
        }

        using var allowing = Open("main", allowRewrite: true);
        var advanced = Expect.Is<PollResult.Advanced>(await allowing.PollAsync(Token));
        Assert.True(advanced.NotDescendant);
        Assert.Equal(accepted, advanced.From);
    }

    [Fact]
    public async Task Changing_the_configured_ref_is_not_treated_as_a_rewrite()
    {
        _repository.Commit("one", ("a.yaml", "1"));
        Git("checkout", "--quiet", "--orphan", "other");
        var other = _repository.Commit("other", ("a.yaml", "2"));
        using (var mirror = Open("main"))
        {
            Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
        }

        using var second = Open("other");
        Assert.Null(second.Revision);
        Assert.Equal(new PollResult.Advanced(null, other, false), await second.PollAsync(Token));
    }

    [Fact]
    public async Task Accepted_revision_survives_a_restart()
    {
        var first = _repository.Commit("one", ("a.yaml", "1"));
        using (var mirror = Open("main"))
        {
            Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
        }

        using var again = Open("main");
        Assert.Equal(first, again.Revision);
        Assert.Equal(new PollResult.Unchanged(first), await again.PollAsync(Token));
    }

    /// <summary>Simulates a new pod, in which the mirror is empty and the accepted revision comes from Kubernetes.</summary>
    [Fact]
    [Tier(Tier.Test)]
    public async Task Previously_accepted_commit_is_fetched_into_an_empty_mirror()
    {
        var revision = _repository.Commit("one", ("a.yaml", "a: 1\n"));
        using var mirror = Open(revision);
        mirror.SetAcceptedRevisionIfValid(revision);

        Assert.Equal(new PollResult.Unchanged(revision), await mirror.PollAsync(Token));

        Assert.Single(Expect.Is<RevisionFiles.Read>(mirror.ReadFiles(revision)).Files);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task Ref_name_may_contain_Unicode_and_punctuation(bool http)
    {
        const string Name = "größe/(3,5)!100%";
        var revision = _repository.Commit("one", ("a.yaml", "a: 1\n"));
        _repository.Git(_repository.Bare, "branch", Name, revision);
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root }, Token);
        var url = http ? $"{server.Address}repo.git" : _repository.FileUrl;
        using var mirror = GitMirror.Open(_repository.Folder("mirror"), new() { Url = url, Ref = Name }, _network);

        Assert.Equal(revision, Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token)).Revision);
        Assert.Equal(new PollResult.Unchanged(revision), await mirror.PollAsync(Token));
    }

    [Theory]
    [InlineData("main^{tree}", "--annotate"), InlineData("main:a.yaml", "--annotate"), InlineData("main^{tree}", "--no-sign")]
    public async Task Tag_of_a_tree_or_blob_is_reported_as_unsupported(string target, string kind)
    {
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        _repository.Git(_repository.Bare, ["tag", kind, .. kind == "--annotate" ? (string[])["-m", "no commit"] : [], "v1", target]);
        using var mirror = Open("refs/tags/v1");

        var error = Expect.Is<PollResult.Failed>(await mirror.PollAsync(Token)).Error;

        Assert.Equal(SyncErrorKind.Unsupported, error.Kind);
        Assert.Contains("tree or file instead of a commit", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("https://user:hush@example.org/x.git")]
    [InlineData("https://example.org/x.git?token=hush")]
    [InlineData("ssh://example.org/x.git")]
    [InlineData("git@example.org:x.git")]
    [InlineData("ext::sh -c hush")]
    [InlineData("relative/hush")]
    [InlineData("https:///hush")]
    [InlineData("")]
    public void Disallowed_URL_is_rejected_without_echoing_it(string url)
    {
        var error = Assert.Single(new RepositoryOptions { Url = url }.Validate());
        Assert.StartsWith("url ", error, StringComparison.Ordinal);
        Assert.DoesNotContain("hush", error, StringComparison.Ordinal);
        Assert.Throws<ArgumentException>(() => GitMirror.Open(_repository.Folder("mirror"), new() { Url = url }, _network));
    }

    [Theory]
    [InlineData("-x")]
    [InlineData("a..b")]
    [InlineData("a:b")]
    [InlineData("+refs/heads/main")]
    [InlineData("refs/heads/*")]
    [InlineData("a b")]
    [InlineData("a@{1}")]
    [InlineData("a.lock")]
    [InlineData("a\n")]
    [InlineData("")]
    public void Unsafe_ref_name_is_rejected(string name) =>
        Assert.Contains("ref ", Assert.Single(new RepositoryOptions { Url = "/x", Ref = name }.Validate()), StringComparison.Ordinal);

    private GitMirror Open(string name, bool allowRewrite = false) =>
        GitMirror.Open(
            _repository.Folder("mirror"),
            new()
            {
                Url = _repository.FileUrl,
                Ref = name,
                AllowRewrite = allowRewrite,
            },
            _network
        );

    private string Git(params string[] arguments) => _repository.Git(_repository.Work, arguments);
}
