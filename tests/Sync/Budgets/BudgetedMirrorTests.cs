using GitOpsOperator.Specs.Processes;
using GitOpsOperator.Sync.Budgets;

namespace GitOpsOperator.Sync.Tests.Budgets;

/// <summary>Tests two mirrors that share a disk budget and a memory budget.</summary>
[Tier(Tier.Long)]
public sealed class BudgetedMirrorTests : IDisposable
{
    private const int Mebibyte = 1024 * 1024;

    private readonly TestRepository _first = new();
    private readonly TestRepository _second = new();
    private readonly GitNetwork _network = new(TimeProvider.System);

    /// <summary>A budget with two guaranteed shares of 4 MiB and a shared pool of 8 MiB.</summary>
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
    [Tier(Tier.Long)]
    public async Task Repository_keeps_only_its_disk_share_when_another_uses_the_pool()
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
    public async Task Pull_requests_use_at_most_half_the_budget_and_yield_to_the_tracked_branch()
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
    public async Task Commit_over_the_disk_budget_leaves_the_accepted_revision_in_the_mirror()
    {
        using var first = Open("first", _first);
        var accepted = CommitNoise(_first, 4);
        Expect.Is<PollResult.Advanced>(await first.PollAsync(Token));
        Propose(1, 0.1);
        Assert.Null((await first.FetchProposalAsync("refs/pull/1/head", "1", Token)).Error);
        CommitNoise(_first, 9);

        Assert.Equal(SyncErrorKind.Full, Expect.Is<PollResult.Failed>(await first.PollAsync(Token)).Error.Kind);
        Assert.True(first.HasCommit(accepted));
    }

    [Fact]
    public async Task Mirror_is_kept_when_another_repository_temporarily_reserves_the_budget()
    {
        using var first = Open("first", _first);
        var followed = CommitNoise(_first, 5);
        Expect.Is<PollResult.Advanced>(await first.PollAsync(Token));
        CommitNoise(_first, 0.5);

        using (var call = _disk["second"].CreateTemporaryClaim())
        {
            call.GrowUpTo(long.MaxValue);
            Assert.Equal(SyncErrorKind.Full, Expect.Is<PollResult.Failed>(await first.PollAsync(Token)).Error.Kind);
            Assert.True(first.HasCommit(followed));
        }

        Expect.Is<PollResult.Advanced>(await first.PollAsync(Token));
    }

    [Fact]
    public async Task Oversized_commit_object_is_rejected_and_the_mirror_stays_usable()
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
        Assert.False(first.HasCommit(huge));
        _first.Git(_first.Bare, "update-ref", "refs/heads/main", main);
        _first.Commit("Goes on", ("a.yaml", "2"));
        Expect.Is<PollResult.Advanced>(await first.PollAsync(Token));
        _first.Git(_first.Folder("mirror"), "fsck", "--strict");
    }

    /// <summary>
    /// The first mirror's Git process holds its memory until it is terminated, so the periodic measurement cannot miss it.
    /// </summary>
    [Fact]
    public async Task Only_the_Git_process_over_its_memory_share_is_terminated()
    {
        _children = new(limitBytes: 1, 16 * Mebibyte, "limits.memoryBytes");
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
