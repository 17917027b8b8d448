using GitOpsOperator.OperatorKit.Page;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Operator.Tests.Outputs.Page;

public sealed class ClusterPageTests
{
    private const string Path = "/clusters/etcd/default/orders";

    private static readonly ClusterReport Refused = PageSample.Converged("orders", 0) with
    {
        Phase = ClusterPhase.Refused,
        AcceptedRevision = "0123456789",
        Blocker = new(ReconcileBlockers.StorageChange, "cannot shrink the volumes", "Keep their size"),
    };

    [Fact]
    public async Task Refused_commit_is_shown_separately_from_the_running_commit()
    {
        var sample = new PageSample(healthy: 0);
        sample.Add("platform", Refused);
        await using var page = await ServedPage.StartAsync(sample);

        AssertCommits(await page.GetAsync(Path), running: "0123456789", refused: PageSample.Commit);
        Assert.Contains("<code>01234567</code>", await page.GetAsync("/?q=012345"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Refused_commit_and_its_reason_are_shown_during_a_failure_or_repair(bool hasFailed)
    {
        var sample = new PageSample(healthy: 0);
        var repairing = Refused with { Phase = ClusterPhase.Progressing, Blocker = null, Refusal = Refused.Blocker };
        sample.Add("platform", hasFailed ? Refused.WithFailure(new TimeoutException()) : repairing);
        await using var page = await ServedPage.StartAsync(sample);

        var html = await page.GetAsync(Path);

        AssertCommits(html, running: "0123456789", refused: PageSample.Commit);
        Assert.Matches("(?s)>refused</dt>.*cannot shrink the volumes. Keep their size.*</dl>", html);
    }

    [Fact]
    public async Task Commit_that_is_not_accepted_yet_is_pending()
    {
        var sample = new PageSample(healthy: 0);
        sample.Add("platform", Refused with { Phase = ClusterPhase.Suspended, Blocker = null });
        await using var page = await ServedPage.StartAsync(sample);

        Assert.Matches($"(?s)>running</dt>.*0123456789.*>pending</dt>.*{PageSample.Commit}.*</dl>", await page.GetAsync(Path));
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Misspelled_field_shows_both_commits_and_suggests_the_field()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await world.StartOperatorAsync("operator");
        var html = "";
        await UntilShownAsync("orders-0, to respond");
        var running = world.Head;

        world.Commit("orders.yaml", text => text.Replace("size: 3", "sise: 3", StringComparison.Ordinal));

        await UntilShownAsync("the latest manifest is invalid");
        await UntilShownAsync(">refused</dt>");
        AssertCommits(html, running, refused: world.Head);
        Assert.Matches("the latest manifest is invalid[^<]*Did you mean &quot;size", html);
        Assert.Matches(@"(?s)<h2>Members.*observed\s*<time[^>]*>\d+s</time>\s*ago", html);

        Task UntilShownAsync(string text) =>
            OperatorWorld.UntilAsync(
                async () => (html = (await OperatorWorld.QueryAsync(host, Path)).Text).Contains(text, StringComparison.Ordinal),
                () => $"{text} is shown: {html}"
            );
    }

    [Fact]
    public async Task Error_in_a_selected_resource_is_shown_on_its_cluster_and_at_the_top_of_the_overview()
    {
        var sample = new PageSample(healthy: 0);
        var skipped = SkippedResource.Create("rules.yaml:1", "PrometheusRule default/api", "the manifest is invalid");
        sample.Add("platform", PageSample.Converged("main", 3) with { Skipped = [skipped] });
        Finding error = new(
            FindingSeverity.Error,
            new("rules.yaml", 8, 9),
            "spec.gruops",
            "unknown field",
            "unknown-field",
            new("prometheusrule", "default", "api")
        );
        var otherError = error with { Field = "spec.other", Subject = new("prometheusrule", "default", "other") };
        var otherFileError = otherError with { Location = new("other.yaml", 1, 1), Subject = null };
        sample.SetRepository(new("platform", PageSample.Commit, null, [error, otherError, otherFileError]));
        await using var page = await ServedPage.StartAsync(sample);

        var html = await page.GetAsync("/clusters/prometheus/default/main");

        Assert.Matches("""(?s)id="errors" class="notice bad">.*spec.gruops: unknown field.*default/api is skipped.*<dl>""", html);
        Assert.DoesNotContain("spec.other", html, StringComparison.Ordinal);
        Assert.Matches("""(?s)3 errors in manifests.*class="bad">1 selected resource rejected""", await page.GetAsync("/"));
    }

    [Fact]
    public async Task Selected_resources_show_their_commits_with_the_refused_ones_first()
    {
        var sample = new PageSample(healthy: 0);
        var active = new SelectedResourceReport("PodMonitor default/api", "api.yaml:1", IsActive: true, "active")
        {
            IsIncluded = true,
            RunningCommit = "aaaaaaaaaa",
        };
        var refused = active with { Name = "PodMonitor default/web", IsActive = false, IsRefused = true, Commit = "bbbbbbbbbb" };
        var unselected = new SelectedResourceReport("PodMonitor other/db", "db.yaml:1", IsActive: false, "not selected");
        sample.Add("platform", PageSample.Converged("main", 3) with { SelectedResources = [active, refused, unselected] });
        await using var page = await ServedPage.StartAsync(sample);

        var html = await page.GetAsync("/clusters/prometheus/default/main");

        Assert.Matches("(?s)default/web.*>aaaaaaaa<.*>bbbbbbbb<.*default/api.*>aaaaaaaa<", html);
        Assert.DoesNotContain("other/db", html, StringComparison.Ordinal);
    }

    private static void AssertCommits(string html, string running, string refused) =>
        Assert.Matches($"(?s)>running</dt>.*{running}.*>refused</dt>.*{refused}.*</dl>", html);
}
