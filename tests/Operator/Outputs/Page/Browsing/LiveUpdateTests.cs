using GitOpsOperator.OperatorKit.Page;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Operator.Tests.Outputs.Page.Browsing;

/// <summary>Tests what a user sees in a page that stays open while the operator's state changes.</summary>
[Tier(Tier.Long)]
public sealed class LiveUpdateTests : IAsyncLifetime
{
    private const string OrdersPath = "/clusters/etcd/default/orders";
    private const string PullPath = "/pulls/platform/128";

    private readonly PageSample _sample = new PageSample(healthy: 70).WithRoutineChanges();
    private Browser _browser = null!;
    private ServedPage _page = null!;

    public async ValueTask InitializeAsync()
    {
        _browser = await Browser.StartAsync();
        _page = await ServedPage.StartAsync(_sample);
    }

    public async ValueTask DisposeAsync()
    {
        await _browser.DisposeAsync();
        await _page.DisposeAsync();
    }

    [Fact]
    public async Task Reverted_edit_shows_its_field_values_author_and_time()
    {
        await ShowAsync(OrdersPath);
        var report = _sample.Progressing(PageSample.Commit);
        _sample.Add("platform", report with { Drifts = [report.Drifts[0] with { ResolvedAt = _sample.Now }] });

        Assert.Matches(
            @"limits\.memory\s+drift\s+2Gi\s+4Gi\s+kubectl-edit \(Update, 2026-03-14T08:42:00Z\)\s+resolved at",
            await RefreshAsync()
        );
    }

    [Theory]
    [InlineData(OrdersPath)]
    [InlineData(PullPath)]
    public async Task Page_shows_the_error_of_its_own_repository_until_it_clears(string path)
    {
        await ShowAsync(path);
        SetError("teams", "access denied");
        Assert.DoesNotContain("Cannot sync", await RefreshAsync(), StringComparison.Ordinal);

        SetError("platform", "access denied");
        Assert.Matches(@"^\s*Cannot sync repository platform\s+access denied", await RefreshAsync());

        SetError("platform", null);
        Assert.DoesNotContain("Cannot sync", await RefreshAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Pull_request_page_follows_the_merge_and_links_to_its_cluster()
    {
        await ShowAsync(PullPath);

        _sample.Merge(ProgressStage.Underway);
        Assert.Contains("In progress: 1 cluster being updated", await RefreshAsync(), StringComparison.Ordinal);
        Assert.Contains(PullPath, await _page.GetAsync("/"), StringComparison.Ordinal);
        await _browser.EvaluateAsync("document.querySelector('#comment details').open = true");

        _sample.Merge(ProgressStage.Done);
        Assert.Matches("(?s)Done: 1 cluster updated.*Safe: 4 steps", await RefreshAsync());

        await ShowAsync(PullPath);
        await _browser.EvaluateAsync("document.querySelector('#clusters a').click()");
        await _browser.UntilAsync("document.title === 'etcd/billing'");
    }

    [Fact]
    public async Task Page_of_a_cluster_that_no_longer_exists_drops_its_status()
    {
        await ShowAsync(OrdersPath);
        _sample.State.Clusters.MarkFullyListedAndUpdateOrphans("platform", [], []);

        Assert.Matches(@"^\s*Not found", await RefreshAsync());
    }

    [Fact]
    public async Task Filter_keeps_its_focus_and_works_after_banners_appear_and_clear()
    {
        await ShowAsync("/");
        await _browser.EvaluateAsync("window.originalInput = q; q.focus()");
        _sample.WithTroubles();
        Assert.Contains("Cannot sync", await RefreshAsync(), StringComparison.Ordinal);
        _sample.WithRoutineChanges().State.StatusWriteErrors.Clear();
        Assert.DoesNotContain("Cannot", await RefreshAsync(), StringComparison.Ordinal);

        Assert.True((bool?)await _browser.EvaluateAsync("document.activeElement === originalInput"));
        await _browser.EvaluateAsync("document.execCommand('insertText', false, 'team-042')");
        await _browser.UntilAsync("location.search === '?q=team-042' && document.querySelectorAll('#clusters tbody tr').length === 1");
    }

    [Fact]
    public async Task Group_stays_open_when_its_first_cluster_leaves_it()
    {
        await ShowAsync("/");
        await _browser.EvaluateAsync("document.querySelector('details').open = true");
        _sample.Add("platform", PageSample.Converged("billing", 0) with { Phase = ClusterPhase.Progressing });

        Assert.Contains("etcd/team-042", await RefreshAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Updates_resume_seconds_after_a_request_hangs()
    {
        await ShowAsync(OrdersPath);
        await _browser.EvaluateAsync(
            """
            const realFetch = fetch, realSetTimeout = setTimeout;
            window.fetch = (url, { signal }) => {
                window.fetch = realFetch;
                return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
            };
            window.setTimeout = (action, delay) => realSetTimeout(action, window.lastDelay = delay);
            refresh()
            """
        );
        Assert.Equal(
            "5000 true",
            (string?)await _browser.EvaluateAsync("`${lastDelay} ${document.body.innerText.includes('failing since')}`")
        );

        _sample.Add("platform", PageSample.Converged("orders", 0) with { Summary = "5/5 healthy" });
        await _browser.UntilAsync("document.body.innerText.includes('5/5 healthy') && !document.body.innerText.includes('failing since')");
    }

    private Task ShowAsync(string path) => _browser.ShowAsync(new(_page.Address, path), 1360, 800, dark: false);

    private void SetError(string repository, string? error) => _sample.SetRepository(new(repository, PageSample.Commit, error, []));

    /// <summary>Updates the page without waiting for its timer, and returns the visible text.</summary>
    private async Task<string> RefreshAsync() =>
        (string)(await _browser.EvaluateAsync("refresh().then(() => document.querySelector('main').innerText)"))!;
}
