using System.Text.RegularExpressions;
using GitOpsOperator.OperatorKit.Page;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Reconcile.Reviews.Text;

namespace GitOpsOperator.Operator.Tests.Outputs.Page;

public sealed partial class PullPageTests
{
    private const string Path = "/pulls/platform/7";

    private static readonly PullReport Report = PageSample.Open(7, "A change", "alice", PageSample.Review([]));

    /// <summary><c>AfterTheMergeTests</c> checks that the page receives the text of the comment that was posted.</summary>
    [Fact]
    public async Task Page_has_every_word_of_every_golden_comment()
    {
        var sample = new PageSample(healthy: 0);
        await using var page = await ServedPage.StartAsync(sample);
        var files = Directory.GetFiles(Checkout.File("tests", "Forge", "golden-comments"), "*.md");
        Assert.NotEmpty(files);
        foreach (var comment in files.Select(File.ReadAllText))
        {
            sample.State.PullRequests.SetOpen("platform", [Report with { Text = comment }]);

            var html = ExtractComment(await page.GetAsync(Path));

            Assert.Equal(ListWords(Markup().Replace(comment, " ")), ListWords(Tag().Replace(html, " ")));
            Assert.DoesNotMatch(@"\*\*|\|---|style=", html);
        }
    }

    [Theory]
    [InlineData("<script>alert(1)</script>")]
    [InlineData("<details open ontoggle=alert(1)>")]
    [InlineData("<meta http-equiv=refresh content=0>")]
    [InlineData("text <form action=/api/poll><input>")]
    [InlineData("[link](javascript:alert(1))")]
    [InlineData("![image](/api/refresh)")]
    public async Task Markup_that_a_user_added_to_a_comment_is_shown_as_text(string markup)
    {
        var sample = new PageSample(healthy: 0);
        sample.State.PullRequests.SetOpen("platform", [Report with { Text = markup }]);
        await using var page = await ServedPage.StartAsync(sample);

        var html = ExtractComment(await page.GetAsync(Path));

        Assert.Contains("&lt;", html, StringComparison.Ordinal);
        Assert.DoesNotMatch("<(?!/?p>|/a>)", html);
    }

    [Fact]
    public async Task Partly_checked_review_is_not_green()
    {
        var sample = new PageSample(healthy: 0);
        var review = PageSample.Review([]) with { SkippedChecks = ["the nodes"] };
        sample.State.PullRequests.SetOpen("platform", [PageSample.Open(7, "A change", "alice", review)]);
        await using var page = await ServedPage.StartAsync(sample);

        Assert.Contains("verdict busy\">Partly checked", await page.GetAsync("/"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Review_of_an_earlier_commit_is_marked_as_outdated()
    {
        var sample = new PageSample(healthy: 0);
        sample.State.PullRequests.SetOpen("platform", [PageSample.Open(7, "A change", "alice", PageSample.Review([]), head: "c0ffee")]);
        await using var page = await ServedPage.StartAsync(sample);

        Assert.Contains("verdict busy\">Outdated", await page.GetAsync("/"), StringComparison.Ordinal);
        Assert.Contains("describes an earlier commit", await page.GetAsync(Path), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Closed_pull_request_leaves_the_overview_and_keeps_its_page()
    {
        var sample = new PageSample(healthy: 0);
        sample.State.PullRequests.SetOpen("platform", [Report]);
        sample.State.PullRequests.SetOpen("platform", []);
        await using var page = await ServedPage.StartAsync(sample);

        Assert.DoesNotContain(Path, await page.GetAsync("/"), StringComparison.Ordinal);
        Assert.Contains("no longer open", await page.GetAsync(Path), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, HttpStatusCode.ServiceUnavailable, "Not loaded yet")]
    [InlineData(false, HttpStatusCode.NotFound, "Not found")]
    public async Task Unknown_pull_request_is_missing_only_after_the_first_review_pass(bool isLoading, HttpStatusCode code, string title)
    {
        var sample = new PageSample(healthy: 0).WithRoutineChanges();
        sample.State.PullRequests.SetLoading("platform", isLoading);
        await using var page = await ServedPage.StartAsync(sample);

        var response = await OperatorWorld.QueryAsync(page.Address, Path);

        Assert.Equal(code, response.Code);
        Assert.Contains($"<h1>{title}</h1>", response.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Clusters_of_a_merge_are_read_back_from_its_comment()
    {
        ClusterKey[] clusters = [new("etcd", "default", "orders"), new("valkey", "shop", "www.carts")];
        var progress = new MergeProgress(PageSample.Commit, [.. clusters.Select(key => new ClusterProgress(key, ProgressStage.Done))]);

        var text = ProgressMarkdown.Render(progress, "production", "| etcd/withdrawn | changed |", 65_000);

        Assert.Equal(clusters, PullReport.FromFinalComment("platform", Report.Pull, text).Clusters);
    }

    [Fact]
    public void Only_the_latest_closed_pull_requests_are_kept_but_every_unfinished_rollout()
    {
        var sample = new PageSample(healthy: 0).WithRoutineChanges();
        sample.Merge(ProgressStage.Underway);
        foreach (var number in Enumerable.Range(1, 50))
        {
            sample.State.PullRequests.SetOpen("platform", [Report with { Pull = Report.Pull with { Number = number } }]);
        }

        Assert.Equal(
            [50, 128, .. Enumerable.Range(30, 20).Reverse()],
            sample.State.PullRequests.List("platform").Select(report => report.Pull.Number)
        );
    }

    private static string ExtractComment(string html) => html.Split("class=\"markdown\">")[1].Split("</div>")[0];

    private static string ListWords(string text) =>
        string.Join(' ', Word().Matches(WebUtility.HtmlDecode(text)).Select(word => word.Value));

    [GeneratedRegex(@"</?(?:details|summary|samp|br)>|<!-- final -->|\]\(https://[^)]*\)|```diff")]
    private static partial Regex Markup();

    [GeneratedRegex("<[^>]*>")]
    private static partial Regex Tag();

    [GeneratedRegex(@"[\p{L}\p{N}]+")]
    private static partial Regex Word();
}
