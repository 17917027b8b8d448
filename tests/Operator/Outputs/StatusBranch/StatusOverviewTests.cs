using System.Collections.Immutable;
using System.Text.RegularExpressions;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Operator.Outputs.StatusBranch;

namespace GitOpsOperator.Operator.Tests.Outputs.StatusBranch;

public sealed class StatusOverviewTests
{
    private static readonly RepositorySnapshot Repository = new("platform", Url: "")
    {
        StatusId = "production",
        Applied = new(new('a', 40), default, "Author", "Grow [b](x)"),
    };

    private static readonly ClusterReport Healthy = new()
    {
        Cluster = new("etcd", "shop", "a"),
        Desired = "3 members",
        Phase = ClusterPhase.Converged,
        Summary = "3/3 healthy",
    };

    private static readonly ClusterReport Blocked = (Healthy with { Cluster = new("etcd", "shop", "b") }).WithBlocker(
        new(new("update-failed"), "b-2 does not start", "Revert the version")
    ) with
    {
        Drifts = [new(DriftFact.CreateNotChecked("Pod/b-2", "", "no response"), default, ResolvedAt: null, "none", When: null)],
    };

    [Theory]
    [InlineData("README.md")]
    [InlineData("status/README.md")]
    public void Overview_lists_the_commit_and_the_problems_first_and_its_links_resolve(string path)
    {
        var files = Render(Healthy, Blocked);

        Assert.Matches("(?s)production/platform.*aaaaaaaa.*b-2 does not start.*Revert the version.*Clusters.*shop/b.*shop/a", files[path]);
        var links = Regex
            .Matches(files[path], @"[^\\]\]\((.*?)\)")
            .Select(link => new Uri(new($"file:///{path}"), link.Groups[1].Value).AbsolutePath[1..])
            .ToHashSet();
        Assert.Contains("drift/shop/b.md", links);
        Assert.Empty(links.Except(files.Keys));
    }

    [Fact]
    public void Problem_remains_until_a_restarted_operator_has_observed_the_cluster()
    {
        var files = Render(Blocked);

        Assert.Equal(files, StatusTree.RenderFiles([new EarlierFiles(files).RestoreRenderedCluster(Blocked.Cluster)], Repository));
    }

    [Fact]
    public void Sync_error_or_emergency_stop_replaces_the_claim_that_there_are_no_problems()
    {
        var overview = Render(Healthy)["README.md"];

        Assert.Contains("No problems", overview, StringComparison.Ordinal);
        Assert.Matches("(?s)Problems.*incident", StatusOverview.Render([], Repository, emergencyStop: "incident"));
        Assert.DoesNotContain("No problems", StatusOverview.WithSyncErrorBanner(overview, "timeout"), StringComparison.Ordinal);
    }

    private static ImmutableSortedDictionary<string, string> Render(params ClusterReport[] reports) =>
        StatusTree.RenderFiles(
            [.. reports.Select(report => RenderedCluster.Render(report, StatusFiles.GetBasePath(report.Cluster)))],
            Repository
        );
}
