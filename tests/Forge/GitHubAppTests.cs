namespace GitOpsOperator.Forge.Tests;

/// <summary>Tests authentication as a GitHub App installation.</summary>
[Tier(Tier.Long)]
public sealed class GitHubAppTests
{
    [GitHubFact]
    [Tier(Tier.Test)]
    public async Task Installation_token_is_reused_and_renewed_shortly_before_expiry()
    {
        using var key = RSA.Create(2048);
        var time = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddYears(56));
        await using var repository = await ReviewedRepository.StartAsAppAsync(key, key, time);

        await repository.PassAsync();
        var first = repository.Forge.InstallationToken;
        await repository.PassAsync();
        Assert.Equal(first, repository.Forge.InstallationToken);

        time.Advance(TimeSpan.FromMinutes(56));
        repository.Forge.TokenEnds = time.GetUtcNow().AddHours(1);
        await repository.PassAsync();

        Assert.NotEqual(first, repository.Forge.InstallationToken);
        Assert.Single(repository.Forge.CommentsBy("gitops[bot]", 7));
    }

    [GitHubTheory, InlineData("GET"), InlineData("POST")]
    public async Task New_token_is_retried_until_the_API_knows_it(string method)
    {
        using var key = RSA.Create(2048);
        var time = new ShortDelaySkippingClock();
        await using var repository = await ReviewedRepository.StartAsAppAsync(key, key, time);
        var worksFrom = time.GetUtcNow().AddSeconds(4);
        repository.Forge.Before = request =>
            request.Method == method && request.Path.StartsWithSegments("/repos") && time.GetUtcNow() < worksFrom
                ? new(401, """{"message":"Bad credentials"}""", [])
                : null;

        await repository.PassAsync();

        Assert.Single(repository.Forge.CommentsBy("gitops[bot]", 7));
        Assert.Single(repository.Forge.Requests, request => request.Contains("/access_tokens", StringComparison.Ordinal));
    }

    [GitHubFact]
    public async Task App_recognizes_its_own_comment_after_a_restart()
    {
        using var key = RSA.Create(2048);
        await using var repository = await ReviewedRepository.StartAsAppAsync(
            key,
            key,
            new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddYears(56))
        );

        await repository.PassAsync();
        repository.Forget();
        await repository.PassAsync();

        Assert.Single(repository.Forge.Comments);
    }

    [GitHubFact]
    public async Task Revoked_installation_token_is_replaced()
    {
        using var key = RSA.Create(2048);
        var time = new ShortDelaySkippingClock();
        await using var repository = await ReviewedRepository.StartAsAppAsync(key, key, time);
        await repository.PassAsync();
        repository.Forge.InstallationToken = null;

        await repository.PassAsync();
        time.Advance(TimeSpan.FromMinutes(1));
        await repository.PassAsync();

        Assert.NotNull(repository.Forge.InstallationToken);
    }

    [GitHubFact]
    public async Task Wrong_private_key_is_logged_and_no_comment_is_posted()
    {
        using var key = RSA.Create(2048);
        using var other = RSA.Create(2048);
        await using var repository = await ReviewedRepository.StartAsAppAsync(
            key,
            other,
            new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddYears(56))
        );

        await repository.PassAsync();

        Assert.Empty(repository.Forge.Comments);
        Assert.Contains("rejected the GitHub App", repository.Log, StringComparison.Ordinal);
    }
}
