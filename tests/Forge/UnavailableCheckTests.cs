using GitOpsOperator.Sync.Charts;
using GitOpsOperator.TestKit.Charts;

namespace GitOpsOperator.Forge.Tests;

/// <summary>A bot must not merge a change whose check was skipped only because a server is unavailable for now.</summary>
[Tier(Tier.Long)]
public sealed class UnavailableCheckTests : IAsyncLifetime
{
    private const string Bot = "renovate[bot]";

    private readonly FakeTimeProvider _time = new(DateTimeOffset.UnixEpoch.AddYears(56));
    private ChartRepositoryServer _server = null!;
    private ImageRegistries _registries = null!;

    public async ValueTask InitializeAsync()
    {
        _server = await ChartRepositoryServer.StartAsync();
        (_server.DefaultStatus, _server.DefaultContentType) = (503, ChartRepositoryServer.ImageType);
        _registries = new([new($"oci+{_server.Origin}")], new Dictionary<string, string>(), _time);
    }

    public async ValueTask DisposeAsync()
    {
        _registries.Dispose();
        await _server.DisposeAsync();
    }

    [GitHubTheory]
    [InlineData(200, "success", "Safe")]
    [InlineData(404, "failure", "Not allowed. At risk")]
    [InlineData(403, "success", "Partly checked")]
    public async Task Check_is_pending_until_the_registry_answers(int laterStatus, string state, string headline)
    {
        await using var repository = await ProposeAsync(Bot);
        Assert.Equal("pending", await ReviewAsync(repository));
        Assert.Contains("HTTP 503", repository.Headline(7), StringComparison.Ordinal);
        Assert.DoesNotContain("To apply the change, merge", repository.Comment(7), StringComparison.Ordinal);

        _server.DefaultStatus = laterStatus;

        Assert.Equal(state, await ReviewAsync(repository, TimeSpan.FromMinutes(2)));
        Assert.StartsWith($"**{headline}", repository.Headline(7), StringComparison.Ordinal);
    }

    [GitHubTheory]
    [InlineData(false, "success")]
    [InlineData(true, "failure")]
    public async Task Lasting_failure_settles_after_an_hour_although_the_target_branch_moves(bool needsEveryCheck, string state)
    {
        await using var repository = await ProposeAsync(Bot);
        repository.VerdictRules.AddRange(needsEveryCheck ? [new([Bot], ["safe"])] : []);
        repository.Forget();
        Assert.Equal("pending", await ReviewAsync(repository));
        repository.Git.Commit("Unrelated", ("README.md", "Text"));
        await repository.FollowAsync();

        Assert.Equal("pending", await ReviewAsync(repository, TimeSpan.FromMinutes(59)));
        Assert.Equal(state, await ReviewAsync(repository, TimeSpan.FromMinutes(2)));
        Assert.Equal(state, await ReviewAsync(repository, TimeSpan.FromMinutes(2)));
    }

    [GitHubTheory]
    [InlineData(0, "pending")]
    [InlineData(61, "success")]
    public async Task Merge_queue_shares_the_hour_with_its_pull_request(int minutes, string state)
    {
        await using var repository = await ProposeAsync(Bot);
        await ReviewAsync(repository);
        await ReviewAsync(repository, TimeSpan.FromMinutes(minutes));

        var queued = MergeQueueTests.Queue(repository, 7, (ReviewedRepository.File, ReviewedRepository.Document(5)));
        await ReviewAsync(repository);

        Assert.Equal(state, repository.Forge.Statuses.Last(status => status.Commit == queued).State);
    }

    [GitHubFact]
    public async Task Person_does_not_wait()
    {
        await using var repository = await ProposeAsync("alice");

        Assert.Equal("success", await ReviewAsync(repository));
    }

    [GitHubTheory]
    [InlineData(503, "pending")]
    [InlineData(403, "success")]
    public async Task Chart_upgrade_is_pending_while_its_repository_is_unavailable(int status, string state)
    {
        _server.Routes.Clear();
        _server.DefaultStatus = status;
        await using var repository = await HelmReviewTests.StartAsync(_server.Url);
        repository.ChartSettings.Helm = new() { Locations = [new() { Url = _server.Url }] };
        repository.Forget();
        repository.Propose(7, Bot, files: ("app.yaml", HelmReviewTests.Release("shop", "2.0.0")));

        Assert.Equal(state, await ReviewAsync(repository));
    }

    private async Task<ReviewedRepository> ProposeAsync(string author)
    {
        var repository = await ReviewedRepository.StartAsync(_time);
        repository.Registries = _registries;
        repository.Clusters.NewImages = [$"{new Uri(_server.Origin).Authority}/etcd:v3.5.30"];
        repository.Forget();
        repository.Propose(7, author, files: (ReviewedRepository.File, ReviewedRepository.Document(5)));
        return repository;
    }

    private async Task<string> ReviewAsync(ReviewedRepository repository, TimeSpan pause = default)
    {
        _time.Advance(pause);
        await repository.PassAsync();
        return repository.Forge.Statuses.Last().State;
    }
}
