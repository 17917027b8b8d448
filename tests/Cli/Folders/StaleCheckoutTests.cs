using System.Text;
using System.Text.Json;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.TestKit.Git;
using LibGit2Sharp;

namespace GitOpsOperator.Cli.Tests.Folders;

[Tier(Tier.Test)]
public sealed class StaleCheckoutTests
{
    [Fact]
    [Tier(Tier.Long)]
    public async Task Plan_warns_first_in_every_format_if_the_checkout_is_behind()
    {
        await using var world = await OperatorWorld.StartAsync();
        var first = world.Head;
        world.Commit("orders.yaml", text => text.Replace("size: 3", "size: 5", StringComparison.Ordinal));
        var followed = world.Head;
        var host = await world.StartOperatorAsync("operator");
        await OperatorWorld.UntilAsync(
            () => Task.FromResult(OperatorWorld.State(host).Repositories.All.All(repository => repository.Report.Revision == followed)),
            "the operator follows the second commit"
        );
        var current = await PlanAsync("text");
        Assert.StartsWith("etcd/orders", current.Text, StringComparison.Ordinal);

        using (var checkout = new Repository(world.Repository))
        {
            checkout.Reset(ResetMode.Hard, first);
        }

        var warning = $"this checkout is behind the operator's current commit ({followed[..8]}";
        var stale = await PlanAsync("text");
        Assert.Equal(current.Code, stale.Code);
        Assert.StartsWith($"Warning: {warning}", stale.Text, StringComparison.Ordinal);
        Assert.StartsWith($"> **Warning:** {warning}", (await PlanAsync("markdown")).Text, StringComparison.Ordinal);

        // The text is standard output followed by standard error.
        var json = (await PlanAsync("json")).Text.Split($"Warning: {warning}");
        Assert.Equal(2, json.Length);
        Assert.StartsWith(warning, (string?)Assert.Single(ParseFirstValue(json[0])["warnings"]!.AsArray()), StringComparison.Ordinal);

        Task<(int Code, string Text)> PlanAsync(string format) =>
            Programs.RunAsync(
                Path.Combine(AppContext.BaseDirectory, "gitops-operator"),
                [
                    "plan",
                    world.Repository,
                    "--output",
                    format,
                    "--server",
                    $"{host.Services.GetRequiredService<HttpEndpoint>().Address}",
                    "--operator",
                    "default/default",
                    "--kubeconfig",
                    world.Kubeconfig,
                ],
                "",
                TestContext.Current.CancellationToken
            );
    }

    [Fact]
    public void Checkout_contains_its_ancestors_but_not_diverged_or_unfetched_commits()
    {
        using var git = new TestRepository();
        var first = git.Commit("First");
        var second = git.Commit("Second");
        git.Git(git.Work, "checkout", "--quiet", "-b", "feature", first);
        git.Commit("Feature");

        Assert.True(CheckoutHistory.HeadContainsCommit(git.Work, first));
        Assert.False(CheckoutHistory.HeadContainsCommit(git.Work, second));
        Assert.False(CheckoutHistory.HeadContainsCommit(git.Work, new('1', 40)));
    }

    [Fact]
    public void Shallow_clone_is_not_reported_as_behind()
    {
        using var git = new TestRepository();
        var first = git.Commit("First");
        var second = git.Commit("Second");
        var clone = git.Folder("shallow");
        git.Git(git.Work, "clone", "--quiet", "--depth=1", "--branch=main", git.FileUrl, clone);

        Assert.True(CheckoutHistory.HeadContainsCommit(clone, second));
        Assert.Contains(
            "shallow",
            Assert.Throws<IOException>(() => CheckoutHistory.HeadContainsCommit(clone, first)).Message,
            StringComparison.Ordinal
        );
    }

    private static JsonNode ParseFirstValue(string text)
    {
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(text));
        return JsonNode.Parse(ref reader)!;
    }
}
