namespace GitOpsOperator.Forge.Tests;

[Tier(Tier.Test)]
public sealed class BotUpgradeTests
{
    [GitHubTheory]
    [InlineData("bot", 3, false, "success", "✅")]
    [InlineData("Bot", 1, false, "failure", "❌")]
    [InlineData("bot", 3, true, "failure", "❌")]
    [InlineData("alice", 1, false, "success", "⚠️")]
    [InlineData("alice", 3, true, "success", "⚠️")]
    public async Task Bot_passes_only_with_a_safe_and_complete_plan(string author, int size, bool skipsCheck, string state, string symbol)
    {
        await using var repository = await ProposeUpgradeAsync(author, size);
        repository.Clusters.Amend = (_, plan) => plan with { NotChecked = skipsCheck ? ["quotas"] : [] };
        repository.VerdictRules.Add(new(Authors: ["bot"], Verdicts: ["safe"]));
        repository.Forget();

        await repository.PassAsync();

        Assert.Equal(state, Assert.Single(repository.Forge.Statuses).State);
        Assert.StartsWith($"{symbol} **default/clusters**", repository.Comment(7), StringComparison.Ordinal);
        var advice = size == 1 ? "Merge only if the loss" : "To apply the change, merge";
        Assert.Equal(state == "success", repository.Comment(7).Contains(advice, StringComparison.Ordinal));
    }

    [GitHubTheory]
    [InlineData("Bot", "upgrade", 1, false, "failure")]
    [InlineData("User", "renovate/etcd-3.x", 1, false, "failure")]
    [InlineData("Bot", "upgrade", 3, false, "success")]
    [InlineData("Bot", "upgrade", 3, true, "success")]
    [InlineData("User", "renovate-settings", 1, false, "success")]
    public async Task Harmful_upgrade_fails_by_default_only_for_a_bot(string type, string branch, int size, bool skipsCheck, string state)
    {
        await using var repository = await ProposeUpgradeAsync("updater", size);
        repository.Forge.Pulls[7]["user"]!["type"] = type;
        repository.Forge.Pulls[7]["head"]!["ref"] = branch;
        repository.Clusters.Amend = (_, plan) => plan with { NotChecked = skipsCheck ? ["quotas"] : [] };

        await repository.PassAsync();

        Assert.Equal(state, Assert.Single(repository.Forge.Statuses).State);
    }

    [GitHubFact]
    public async Task Unrelated_change_of_a_bot_passes_by_default()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Propose(7, "dependabot[bot]", files: ("README.md", "Not a manifest"));

        await repository.PassAsync();

        Assert.Equal("success", Assert.Single(repository.Forge.Statuses).State);
    }

    [GitHubTheory]
    [InlineData("renovate[bot]", "success")]
    [InlineData(null, "failure")]
    public async Task Harmful_upgrade_of_a_bot_passes_only_if_the_rule_names_the_bot(string? listedAuthor, string state)
    {
        await using var repository = await ProposeUpgradeAsync("renovate[bot]", size: 1);
        repository.VerdictRules.Add(new(listedAuthor is null ? [] : [listedAuthor], ["safe", "outage", "atRisk", "cannotBeUndone"]));
        repository.Forget();

        await repository.PassAsync();

        Assert.Equal(state, Assert.Single(repository.Forge.Statuses).State);
    }

    [GitHubFact]
    public async Task Upgrade_is_an_improvement_although_an_old_advisory_remains()
    {
        // The modeled cluster has no TLS, so only a suspension keeps the plan from being refused.
        await using var repository = await ProposeUpgradeAsync("bot", 3, "  tls: {}\n  suspend: true");

        await repository.PassAsync();

        Assert.DoesNotContain("known bug", repository.Comment(7).Split("<details>")[0], StringComparison.Ordinal);
        Assert.Matches("(?s)resolves 1 existing warning.*corrupt its data", repository.Comment(7));
        Assert.DoesNotContain("TLS handshakes", repository.Comment(7), StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Rejected_comment_is_reported_until_a_retry_succeeds()
    {
        await using var repository = await ProposeUpgradeAsync("bot", 3);
        repository.Forge.Before = request =>
            request.Path.Value!.EndsWith("/comments", StringComparison.Ordinal) ? new(403, """{"message":"no scope"}""", []) : null;
        await repository.PassAsync();
        await repository.PassAsync();
        Assert.Contains("pull request 7", repository.Pulls.FindError("clusters"), StringComparison.Ordinal);

        repository.Forge.Before = _ => null;
        ((FakeTimeProvider)repository.Time).Advance(TimeSpan.FromMinutes(5));
        await repository.PassAsync();
        Assert.Null(repository.Pulls.FindError("clusters"));
    }

    private static async Task<ReviewedRepository> ProposeUpgradeAsync(string author, int size, string more = "# Before the upgrade")
    {
        var repository = await ReviewedRepository.StartAsync();
        var manifest = ReviewedRepository.Document(size, more: more);
        repository.Git.Commit("Prepare", (ReviewedRepository.File, manifest));
        await repository.FollowAsync();
        repository.Clusters.Live[EtcdTestStates.Orders] = EtcdTestStates.Running(size);
        repository.Propose(7, author, files: (ReviewedRepository.File, manifest.Replace("3.5.16", "3.5.30", StringComparison.Ordinal)));
        return repository;
    }
}
