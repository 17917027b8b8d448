using System.Diagnostics;
using System.Text.RegularExpressions;
using GitOpsOperator.Operator.Outputs.Page;
using GitOpsOperator.OperatorKit.Page;
using GitOpsOperator.Reconcile.Status.Text;

namespace GitOpsOperator.Operator.Tests.Outputs.Page;

public sealed partial class OverviewTests
{
    private const string Commit = "3f2a1bc9d8e7f60514233241506f7e8d9cab1f23";

    [Fact]
    public async Task Clusters_with_problems_come_first_and_identical_clusters_share_a_row()
    {
        await using var page = await ServedPage.StartAsync(new PageSample(healthy: 70).WithTroubles());
        var text = await page.GetAsync("/");
        Assert.Equal(
            ["etcd/billing", "etcd/ledger", "etcd/orders", "60 etcd clusters", "10 prometheus clusters"],
            Row().Matches(text).Select(row => row.Groups[1].Value)
        );
        Assert.Contains("All <b>73</b>", text, StringComparison.Ordinal);
        Assert.Contains("Blocked <b>1</b>", text, StringComparison.Ordinal);
        Assert.Contains("Converged <b>70</b>", text, StringComparison.Ordinal);
        Assert.Contains(">etcd/team-042</a>", text, StringComparison.Ordinal);
    }

    /// <summary>A live update matches rows by key, so one of two rows with the same key would disappear.</summary>
    [Fact]
    public async Task Rows_that_differ_only_in_findings_have_distinct_keys()
    {
        var sample = new PageSample(healthy: 0);
        foreach (var number in Enumerable.Range(0, 40))
        {
            var report = PageSample.Converged($"team-{number:00}", 1);
            sample.Add("platform", number < 4 ? report with { Findings = ["a.yaml:1:1: warning: large [size]"] } : report);
        }

        await using var page = await ServedPage.StartAsync(sample);
        var keys = Key().Matches(await page.GetAsync("/?q=team-")).Select(row => row.Groups[1].Value).ToList();

        Assert.Equal(2, keys.Distinct().Count());
    }

    [GeneratedRegex("<tr data-key=\"([^\"]*etcd[^\"]*)\"", RegexOptions.CultureInvariant)]
    private static partial Regex Key();

    [Theory]
    [InlineData("/?phase=Progressing", "etcd/orders")]
    [InlineData("/?q=TEAM-04%203.5.3", "prometheus/team-045")]
    [InlineData("/?q=orders-3", "etcd/orders")]
    [InlineData("/?q=default/billing", "etcd/billing")]
    [InlineData("/?q=3f2a1bc9%20quorum", "etcd/billing")]
    [InlineData("/?phase=Converged&q=orders")]
    public async Task Filters_show_only_matching_clusters(string path, params string[] visible)
    {
        await using var page = await ServedPage.StartAsync(new(healthy: 70));
        Assert.Equal(visible, Row().Matches(await page.GetAsync(path)).Select(row => row.Groups[1].Value));
    }

    [Fact]
    public async Task Degraded_and_unavailable_clusters_have_their_own_count_filter_and_row()
    {
        var sample = new PageSample(healthy: 70);
        sample.Add("platform", PageSample.Degrade(PageSample.Converged("team-001", 1)));
        var outage = new Condition(Condition.Unavailable, true, "QuorumLost", "no quorum");
        sample.Add("platform", PageSample.Converged("team-002", 2) with { Phase = ClusterPhase.Blocked, Conditions = [outage] });
        await using var page = await ServedPage.StartAsync(sample);

        var html = await page.GetAsync("/");

        Assert.Matches("(?s)bad\">Unavailable <b>1<.*Blocked <b>1<.*bad\">Degraded <b>1<.*Converged <b>68<", html);
        Assert.Contains("etcd/team-001", Row().Matches(html).Select(row => row.Groups[1].Value));
        Assert.Equal("etcd/team-001", Assert.Single(Row().Matches(await page.GetAsync("/?phase=Degraded"))).Groups[1].Value);
        Assert.Equal("etcd/billing", Assert.Single(Row().Matches(await page.GetAsync("/?phase=Blocked"))).Groups[1].Value);
    }

    [Fact]
    public async Task Failing_backup_is_shown_although_the_cluster_has_converged()
    {
        var sample = new PageSample(healthy: 70);
        var failure = new Condition("BackedUp", false, "Failed", "the bucket is missing");
        sample.Add("platform", PageSample.Converged("team-001", 1) with { Conditions = [failure] });
        await using var page = await ServedPage.StartAsync(sample);

        Assert.Matches("class=\"bad\">[^<]*the bucket is missing", await page.GetAsync("/"));
        Assert.Contains(
            "notice bad\"><p>the bucket is missing",
            await page.GetAsync("/clusters/etcd/default/team-001"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Degraded_cluster_is_listed_before_a_progressing_one()
    {
        var sample = new PageSample(healthy: 0);
        sample.Add("platform", PageSample.Degrade(PageSample.Converged("search", 0)));
        await using var page = await ServedPage.StartAsync(sample);

        Assert.Matches("(?s)>etcd/search<.*>etcd/orders<", await page.GetAsync("/"));
    }

    [Fact]
    public async Task Selected_phase_keeps_its_tab_without_clusters()
    {
        await using var page = await ServedPage.StartAsync(new PageSample(healthy: 0));

        Assert.Matches("aria-current=\"true\"[^>]*>Refused <b>0<", await page.GetAsync("/?phase=Refused"));
    }

    [Fact]
    public async Task Repository_with_an_unusable_commit_also_shows_the_applied_one()
    {
        var sample = new PageSample(healthy: 0);
        var applied = new Sync.Git.Mirror.RevisionInfo("0123456789", sample.Now, "alice", "Scale orders");
        sample.State.Repositories.PublishPollResult(sample.State.Repositories["platform"] with { Applied = applied });
        sample.SetRepository(new("platform", PageSample.Commit, "kustomize failed", []));
        await using var page = await ServedPage.StartAsync(sample);

        Assert.Matches("(?s)applied: .*<code>01234567</code>", await page.GetAsync("/"));
    }

    [Fact]
    public void Group_keeps_its_key_when_its_summary_changes()
    {
        static string GetKey(string summary)
        {
            var reports = Enumerable.Range(0, 40).Select(number => PageSample.Converged($"team-{number}", 0) with { Summary = summary });
            var list = ClusterList.Create([.. reports.Select(report => new ReportedCluster("platform", null, report))], new("", null));
            return Assert.Single(list.Rows).Key;
        }

        Assert.Equal(GetKey("3/3 healthy"), GetKey("2/3 healthy"));
    }

    [Fact]
    public async Task Repository_and_manifest_errors_are_shown_prominently()
    {
        await using var page = await ServedPage.StartAsync(new PageSample(healthy: 0).WithTroubles());
        var text = await page.GetAsync("/");
        var clusters = text.IndexOf("<h1>Clusters</h1>", StringComparison.Ordinal);
        Assert.InRange(text.IndexOf("Cannot sync repository teams", StringComparison.Ordinal), 0, clusters);
        Assert.InRange(text.IndexOf("status branch for repository platform", StringComparison.Ordinal), 0, clusters);

        var ledger = await page.GetAsync("/clusters/etcd/default/ledger");
        Assert.Contains("Correct clusters/ledger.yaml:9:12", ledger, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Commits_files_and_pull_requests_are_linked_for_a_known_Git_provider()
    {
        await using var page = await ServedPage.StartAsync(new PageSample(healthy: 1).WithTroubles());
        var text = await page.GetAsync("/");
        Assert.Contains($"href=\"https://github.com/example/platform/commit/{Commit}\"", text, StringComparison.Ordinal);
        Assert.Contains($"href=\"https://github.com/example/platform/blob/{Commit}/clusters/orders.yaml\"", text, StringComparison.Ordinal);
        Assert.Contains("href=\"https://github.com/example/platform/pull/128\"", text, StringComparison.Ordinal);
        Assert.Contains(">Five members for orders</a>", text, StringComparison.Ordinal);
        Assert.Contains("Upgrade &lt;b&gt;billing&lt;/b&gt; to 3.6", text, StringComparison.Ordinal);

        // Files in a repository with a local path have no link.
        Assert.Contains("<span title=\"clusters/team-000.yaml\">team-000.yaml</span>", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Cluster_page_shows_progress_member_metrics_and_charts()
    {
        var sample = new PageSample(healthy: 0);
        await using var page = await ServedPage.StartAsync(sample);
        sample.Time.Advance(TimeSpan.FromMinutes(90));
        var text = await page.GetAsync("/clusters/etcd/default/orders");
        Assert.Contains("<progress max=\"4\" value=\"1\"", text, StringComparison.Ordinal);
        Assert.Contains("step 2 of 4", text, StringComparison.Ordinal);
        Assert.Contains("<td data-label=\"data\">1.2Gi of 2Gi</td>", text, StringComparison.Ordinal);
        Assert.Contains("aria-label=\"data over the last 90m, now 1.2Gi of 2Gi\"", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Overview_of_a_thousand_clusters_stays_under_300_kB()
    {
        var sample = new PageSample(healthy: 0);
        foreach (var number in Enumerable.Range(0, 1000))
        {
            // Every tenth cluster has a different summary, because real clusters are never all identical.
            var report = PageSample.Converged($"team-{number:0000}", number);
            sample.Add("platform", number % 10 == 0 ? report with { Summary = $"3/3 healthy, {number} keys" } : report);
        }

        await using var page = await ServedPage.StartAsync(sample);
        await page.GetAsync("/");
        var watch = Stopwatch.StartNew();
        var bytes = Encoding.UTF8.GetByteCount(await page.GetAsync("/"));
        TestContext.Current.TestOutputHelper?.WriteLine($"1,000 clusters: {ByteSize.Format(bytes)} in {watch.ElapsedMilliseconds} ms");
        Assert.InRange(bytes, 50_000, 300_000);
    }

    [GeneratedRegex("<td data-label=\"cluster\">\\s*(?:<a [^>]*>|<details>\\s*<summary>)([^<]*)<")]
    private static partial Regex Row();
}
