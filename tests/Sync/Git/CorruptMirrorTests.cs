namespace GitOpsOperator.Sync.Tests.Git;

/// <summary>A mirror is only a copy, so the operator must rebuild it after any corruption and keep the accepted revision.</summary>
[Tier(Tier.Long)]
public sealed class CorruptMirrorTests : IDisposable
{
    private readonly TestRepository _repository = new();
    private readonly FakeTimeProvider _time = new();
    private readonly GitNetwork _network = new(TimeProvider.System);

    public static TheoryData<string> Damages => [.. Damage.Keys];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static IReadOnlyDictionary<string, Action<string>> Damage { get; } =
        new Dictionary<string, Action<string>>(StringComparer.Ordinal)
        {
            ["config empty"] = mirror => File.WriteAllText(Path.Combine(mirror, "config"), ""),
            ["config missing"] = mirror => File.Delete(Path.Combine(mirror, "config")),
            ["config garbage"] = mirror => File.WriteAllText(Path.Combine(mirror, "config"), "[core\n\0\0\0"),
            ["HEAD missing"] = mirror => File.Delete(Path.Combine(mirror, "HEAD")),
            ["HEAD garbage"] = mirror => File.WriteAllText(Path.Combine(mirror, "HEAD"), "\0\0\0"),
            ["accepted ref empty"] = mirror => File.WriteAllText(Path.Combine(mirror, "refs/gitops/accepted"), ""),
            ["accepted ref missing"] = mirror => File.Delete(Path.Combine(mirror, "refs/gitops/accepted")),
            ["fetched ref garbage"] = mirror => File.WriteAllText(Path.Combine(mirror, "refs/gitops/fetched"), "\0garbage"),
            ["fetched ref to nothing"] = mirror =>
                File.WriteAllText(Path.Combine(mirror, "refs/gitops/fetched"), new string('a', 40) + "\n"),
            ["refs gone"] = mirror => Directory.Delete(Path.Combine(mirror, "refs"), recursive: true),
            ["objects gone"] = mirror => Directory.Delete(Path.Combine(mirror, "objects"), recursive: true),
            ["packs truncated"] = mirror => Packs(mirror, ".pack", file => file.SetLength(file.Length / 2)),
            ["packs emptied"] = mirror => Packs(mirror, ".pack", file => file.SetLength(0)),
            ["packs overwritten"] = mirror => Packs(mirror, ".pack", file => Overwrite(file)),
            ["packs missing"] = mirror => Packs(mirror, ".pack", file => File.Delete(file.Name)),
            ["indexes truncated"] = mirror => Packs(mirror, ".idx", file => file.SetLength(file.Length / 2)),
            ["indexes missing"] = mirror => Packs(mirror, ".idx", file => File.Delete(file.Name)),
            ["a lock left behind"] = mirror => File.WriteAllText(Path.Combine(mirror, "refs/gitops/accepted.lock"), ""),
            ["a folder as lock"] = mirror => Directory.CreateDirectory(Path.Combine(mirror, "refs/gitops/fetched.lock/x")),
            ["everything gone"] = mirror => Directory.Delete(mirror, recursive: true),
        };

    public void Dispose()
    {
        _network.Dispose();
        _repository.Dispose();
    }

    /// <summary>Covers both a mirror that is in use and a mirror that a previous operator process left behind.</summary>
    [Theory]
    [MemberData(nameof(Damages))]
    public async Task Corrupt_mirror_is_rebuilt_automatically(string damage)
    {
        _repository.Commit("zero", ("a.yaml", "0"));
        var first = _repository.Commit("one", ("a.yaml", "1"), ("b/c.yaml", "2"));
        var running = Open("running");
        Expect.Is<PollResult.Advanced>(await running.PollAsync(Token));
        using (var earlier = Open("restarted"))
        {
            Expect.Is<PollResult.Advanced>(await earlier.PollAsync(Token));
        }

        Damage[damage](_repository.Folder("running"));
        Damage[damage](_repository.Folder("restarted"));
        using var restarted = Open("restarted");
        await FollowAsync(restarted, first);
        var second = _repository.Commit("two", ("a.yaml", "3"));
        foreach (var mirror in (GitMirror[])[running, restarted])
        {
            await FollowAsync(mirror, second);
            Assert.Equal(
                ["a.yaml", "b/c.yaml"],
                Expect.Is<RevisionFiles.Read>(mirror.ReadFiles(second)).Files.Select(file => file.Path).Order(StringComparer.Ordinal)
            );
            Assert.Equal(first, mirror.FindLastChanges(second, [new("b/c.yaml")])[new("b/c.yaml")]);
            Assert.False(Directory.Exists(_repository.Folder("running.new")));
        }

        running.Dispose();
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("everything but ours")]
    [InlineData("packs truncated")]
    [InlineData("refs gone")]
    public async Task Rewritten_branch_is_still_rejected_after_a_mirror_rebuild(string damage)
    {
        _repository.Commit("zero", ("a.yaml", "0"));
        var accepted = _repository.Commit("one", ("a.yaml", "1"));
        using (var mirror = Open("mirror"))
        {
            Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
        }

        if (damage == "everything but ours")
        {
            foreach (var folder in new DirectoryInfo(_repository.Folder("mirror")).EnumerateDirectories())
            {
                folder.Delete(recursive: true);
            }
        }
        else
        {
            Damage[damage](_repository.Folder("mirror"));
        }

        _repository.Git(_repository.Work, "reset", "--quiet", "--hard", "HEAD~1");
        _repository.Git(_repository.Work, "commit", "--quiet", "--allow-empty", "-m", "other");
        _repository.Git(_repository.Work, "push", "--quiet", "--force", "origin", "main");

        using var again = Open("mirror");
        for (var poll = 0; poll < 2; poll++)
        {
            var failed = Expect.Is<PollResult.Failed>(await again.PollAsync(Token));
            Assert.True(failed.Error.Kind == SyncErrorKind.Rewritten, failed.Error.ToString());
            Assert.Equal(accepted, again.Revision);
        }

        _repository.Git(_repository.Work, "push", "--quiet", "--force", "origin", $"{accepted}:main");
        Assert.Equal(new PollResult.Unchanged(accepted), await again.PollAsync(Token));
        Expect.Is<RevisionFiles.Read>(again.ReadFiles(accepted));
    }

    [Fact]
    public async Task Rebuild_reports_an_unavailable_remote_and_completes_when_it_returns()
    {
        _repository.Commit("one", ("a.yaml", "1"));
        using var mirror = Open("mirror");
        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
        Damage["objects gone"](_repository.Folder("mirror"));
        Directory.Move(_repository.Bare, _repository.Bare + ".away");
        for (var poll = 0; poll < 3; poll++)
        {
            var failed = Expect.Is<PollResult.Failed>(await mirror.PollAsync(Token));
            Assert.Contains("is corrupt", failed.Error.Message, StringComparison.Ordinal);
            Assert.Contains("repository not found", failed.Error.Message, StringComparison.Ordinal);
        }

        Directory.Move(_repository.Bare + ".away", _repository.Bare);
        Expect.Is<PollResult.Unchanged>(await mirror.PollAsync(Token));
        Expect.Is<RevisionFiles.Read>(mirror.ReadFiles(mirror.Revision!));
    }

    [Fact]
    public async Task Unwritable_state_directory_fails_polls_until_it_is_fixed()
    {
        _repository.Commit("one", ("a.yaml", "1"));
        await File.WriteAllTextAsync(_repository.Folder("state"), "a file where the folder should be", Token);
        using var mirror = Open("state/mirror");
        var failed = Expect.Is<PollResult.Failed>(await mirror.PollAsync(Token));
        Assert.Equal(SyncErrorKind.Local, failed.Error.Kind);
        Assert.Contains("stateDirectory", failed.Error.Message, StringComparison.Ordinal);

        File.Delete(_repository.Folder("state"));
        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
    }

    /// <summary>
    /// libgit2 reported these messages on a full volume. The mirror is intact in that case, and a rebuilt copy would not fit.
    /// </summary>
    [Theory]
    [InlineData("cannot extend packfile '/state/mirror/objects/pack/pack_git2_1': No space left on device")]
    [InlineData("failed to initialize repository with template 'description': No space left on device")]
    [InlineData("no error")]
    public void Full_disk_is_not_treated_as_corruption(string message)
    {
        Assert.IsType<IOException>(CorruptMirrorException.FromError("/state/mirror", new(message)));
        Assert.Equal(SyncErrorKind.Local, GitNetworkErrors.ToReply(message, isSsh: false, new()).Error);
        Assert.False(GitNetworkErrors.MayBeCorruption(message));
    }

    [Fact]
    public void Repeated_rebuilds_back_off_exponentially()
    {
        var pause = new RebuildBackoff(_time);
        var waits = new List<double>();
        for (var rebuild = 0; rebuild < 9; rebuild++)
        {
            Assert.True(pause.IsOver);
            pause.RecordRebuildAttempt();
            Assert.False(pause.IsOver);
            waits.Add(pause.Remaining.TotalMinutes);
            _time.Advance(pause.Remaining);
        }

        Assert.Equal([2, 4, 8, 16, 32, 64, 120, 120, 120], waits);
        _time.Advance(TimeSpan.FromHours(9));
        pause.RecordRebuildAttempt();
        Assert.Equal(TimeSpan.FromMinutes(2), pause.Remaining);
    }

    /// <summary>
    /// Polls and reads the revision. If the corruption appears only during the read, a second poll must repair the mirror.
    /// </summary>
    private static async Task FollowAsync(GitMirror mirror, string revision)
    {
        var poll = await mirror.PollAsync(Token);
        try
        {
            mirror.ReadFiles(revision);
            mirror.FindLastChanges(revision, [new("a.yaml"), new("b/c.yaml")]);
        }
        catch (IOException)
        {
            poll = await mirror.PollAsync(Token);
        }

        Assert.True(poll is PollResult.Advanced or PollResult.Unchanged, poll.ToString());
        Assert.Equal(revision, mirror.Revision);
        Expect.Is<RevisionFiles.Read>(mirror.ReadFiles(revision));
    }

    private GitMirror Open(string folder) => GitMirror.Open(_repository.Folder(folder), new() { Url = _repository.FileUrl }, _network);

    private static void Packs(string mirror, string extension, Action<FileStream> change)
    {
        foreach (var path in Directory.EnumerateFiles(Path.Combine(mirror, "objects/pack"), "*" + extension))
        {
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            using var file = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
            change(file);
        }
    }

    private static void Overwrite(FileStream file)
    {
        file.Position = 12;
        file.Write(new byte[file.Length - 32]);
    }
}
