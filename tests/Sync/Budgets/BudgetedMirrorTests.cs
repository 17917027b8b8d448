using GitOpsOperator.Sync.Budgets;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Git.Network;
using GitOpsOperator.TestKit.Git;

namespace GitOpsOperator.Sync.Tests.Budgets;

/// <summary>Two mirrors on one disk, in one container.</summary>
[Tier(Tier.Long)]
public sealed class BudgetedMirrorTests : IDisposable
{
    private const int Mebibyte = 1024 * 1024;

    private readonly TestRepository _first = new();
    private readonly TestRepository _second = new();
    private readonly GitNetwork _network = new(TimeProvider.System);

    /// <summary>Two shares of 4 MiB, and a pool of 8 MiB.</summary>
    private readonly SharedBudget _disk = new("disk", "limits.diskBytes", 16 * Mebibyte, 0.5, ["first", "second"]);

    private ChildMemory _children = new(long.MaxValue, 16 * Mebibyte, "limits.memoryBytes");
    private int _seed;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _network.Dispose();
        _first.Dispose();
        _second.Dispose();
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task One_borrows_the_pool_and_the_other_has_its_share_and_no_more()
    {
        using var first = Open("first", _first);
        using var second = Open("second", _second);
        CommitNoise(_first, 11.5);
        Expect.Is<PollResult.Advanced>(await first.PollAsync(Token));

        CommitNoise(_second, 3.5);
        Expect.Is<PollResult.Advanced>(await second.PollAsync(Token));
        CommitNoise(_second, 2);
        var error = Expect.Is<PollResult.Failed>(await second.PollAsync(Token)).Error;

        Assert.Equal(SyncErrorKind.Full, error.Kind);
        Assert.Contains("limits.diskBytes", error.Message, StringComparison.Ordinal);
        Assert.InRange(BytesOnDisk(_first) + BytesOnDisk(_second), 11 * Mebibyte, _disk.Bytes);
        _first.Commit("Goes on", ("a.yaml", "2"));
        Expect.Is<PollResult.Advanced>(await first.PollAsync(Token));
    }

    [Fact]
    public async Task Proposals_have_half_and_give_way_to_the_followed_branch()
    {
        using var first = Open("first", _first);
        _first.Commit("Begins", ("a.yaml", "1"));
        Expect.Is<PollResult.Advanced>(await first.PollAsync(Token));
        Propose(1, 5);
        Propose(2, 2);

        Assert.Null((await first.FetchProposalAsync("refs/pull/1/head", "1", Token)).Error);
        Assert.Equal(SyncErrorKind.Full, (await first.FetchProposalAsync("refs/pull/2/head", "2", Token)).Error?.Kind);

        CommitNoise(_first, 9);
        Expect.Is<PollResult.Advanced>(await first.PollAsync(Token));
        Assert.InRange(BytesOnDisk(_first), 9 * Mebibyte, 10 * Mebibyte);
    }

    [Fact]
    public async Task A_commit_that_has_no_room_leaves_the_accepted_revision_in_the_copy()
    {
        using var first = Open("first", _first);
        var accepted = CommitNoise(_first, 4);
        Expect.Is<PollResult.Advanced>(await first.PollAsync(Token));
        Propose(1, 0.1);
        Assert.Null((await first.FetchProposalAsync("refs/pull/1/head", "1", Token)).Error);
        CommitNoise(_first, 9);

        Assert.Equal(SyncErrorKind.Full, Expect.Is<PollResult.Failed>(await first.PollAsync(Token)).Error.Kind);
        Assert.True(first.Has(accepted));
    }

    [Fact]
    public async Task A_copy_is_kept_while_only_a_call_of_another_repository_is_in_the_way()
    {
        using var first = Open("first", _first);
        var followed = CommitNoise(_first, 5);
        Expect.Is<PollResult.Advanced>(await first.PollAsync(Token));
        CommitNoise(_first, 0.5);

        using (var call = _disk["second"].Reserve())
        {
            call.GrowUpTo(long.MaxValue);
            Assert.Equal(SyncErrorKind.Full, Expect.Is<PollResult.Failed>(await first.PollAsync(Token)).Error.Kind);
            Assert.True(first.Has(followed));
        }

        Expect.Is<PollResult.Advanced>(await first.PollAsync(Token));
    }

    [Fact]
    public async Task A_commit_that_unpacks_to_many_megabytes_is_refused_and_the_copy_stays_usable()
    {
        using var first = Open("first", _first);
        var main = _first.Commit("Begins", ("a.yaml", "1"));
        Expect.Is<PollResult.Advanced>(await first.PollAsync(Token));
        var huge = _first.GitWithInput(_first.Bare, new string('a', 17 * Mebibyte), "commit-tree", "-p", main, $"{main}^{{tree}}");
        _first.Git(_first.Bare, "update-ref", "refs/pull/1/head", huge);
        _first.Git(_first.Bare, "update-ref", "refs/heads/main", huge);

        SyncError?[] errors =
        [
            (await first.FetchProposalAsync("refs/pull/1/head", "1", Token)).Error,
            Expect.Is<PollResult.Failed>(await first.PollAsync(Token)).Error,
        ];

        Assert.All(errors, error => Assert.Contains($"commit {huge[..12]} is 17 MiB", error?.Message, StringComparison.Ordinal));
        Assert.False(first.Has(huge));
        _first.Git(_first.Bare, "update-ref", "refs/heads/main", main);
        _first.Commit("Goes on", ("a.yaml", "2"));
        Expect.Is<PollResult.Advanced>(await first.PollAsync(Token));
        _first.Git(_first.Folder("mirror"), "fsck", "--strict");
    }

    /// <summary>The first one's git holds its memory until it is ended, so that no measurement can miss it.</summary>
    [Fact]
    public async Task Of_two_calls_the_one_that_is_over_its_share_of_memory_is_ended()
    {
        _children = new(bytes: 1, 16 * Mebibyte, "limits.memoryBytes");
        const string Growing = "[ \"$1\" = fetch ] || exec git \"$@\"; { head -c 40000000 /dev/zero; sleep 600; } | tail -c 40000000";
        using var network = new GitNetwork(TimeProvider.System, _first.Program(Growing));
        using var first = Open("first", _first, network);
        using var second = Open("second", _second);
        _first.Commit("Begins", ("a.yaml", "1"));
        CommitNoise(_second, 1);

        var results = await Task.WhenAll(first.PollAsync(Token), second.PollAsync(Token));

        var error = Expect.Is<PollResult.Failed>(results[0]).Error;
        Assert.Equal(SyncErrorKind.TooLarge, error.Kind);
        Assert.Contains("limits.memoryBytes", error.Message, StringComparison.Ordinal);
        Expect.Is<PollResult.Advanced>(results[1]);
    }

    private static long BytesOnDisk(TestRepository repository) =>
        new DirectoryInfo(repository.Folder("mirror")).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length);

    private GitMirror Open(string name, TestRepository repository, GitNetwork? network = null) =>
        GitMirror.Open(
            repository.Folder("mirror"),
            new() { Url = repository.FileUrl, Share = new(name, _disk[name], _children) },
            network ?? _network
        );

    private void Propose(int number, double mebibytes)
    {
        _first.Git(_first.Work, "checkout", "--quiet", "-b", $"proposal-{number}", "main");
        CommitNoise(_first, mebibytes);
        _first.Git(_first.Work, "push", "--quiet", "origin", $"HEAD:refs/pull/{number}/head");
        _first.Git(_first.Work, "checkout", "--quiet", "main");
    }

    /// <summary>Commits a file that cannot be compressed.</summary>
    private string CommitNoise(TestRepository repository, double mebibytes)
    {
        var noise = new byte[(int)(mebibytes * Mebibyte)];
        new Random(++_seed).NextBytes(noise);
        File.WriteAllBytes(Path.Combine(repository.Work, $"{_seed}.bin"), noise);
        return repository.Commit("Noise");
    }
}
