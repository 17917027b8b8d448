using System.Text.Json.Nodes;
using GitOpsOperator.OperatorKit.Page;

namespace GitOpsOperator.Operator.Tests.Outputs.Page.Browsing;

/// <summary>Tests the web UI in a real browser. Set <c>UPDATE_DOCS=1</c> to regenerate the screenshots in docs/.</summary>
[Tier(Tier.Long)]
public sealed class BrowserTests
{
    private const int Desktop = 1360;
    private const int Phone = 390;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Web_UI_passes_accessibility_checks_and_fits_the_viewport()
    {
        await using var browser = await Browser.StartAsync();
        var sample = new PageSample(healthy: 70).WithTroubles();
        await using var page = await ServedPage.StartAsync(sample);
        sample.Time.Advance(TimeSpan.FromMinutes(30));
        var axe = await File.ReadAllTextAsync(Path.Combine(Browser.Folder, "axe.min.js"), Token);
        List<string> found = [];
        foreach (var path in (string[])["/", "/clusters/etcd/default/orders", "/clusters/etcd/default/billing", "/pulls/platform/131"])
        {
            foreach (var (width, dark) in ((int, bool)[])[(Desktop, false), (Desktop, true), (Phone, false), (Phone, true)])
            {
                await browser.ShowAsync(new(page.Address, path), width, 800, dark);
                await browser.EvaluateAsync($"{axe}; 0");
                var violations = (JsonArray)
                    (
                        await browser.EvaluateAsync(
                            """
                            axe.run().then(found => found.passes.length < 10
                                ? ['axe has hardly found anything to look at']
                                : found.violations.flatMap(rule =>
                                    rule.nodes.map(node => `${rule.id}: ${node.html}: ${node.failureSummary}`)))
                            """
                        )
                    )!;
                found.AddRange(violations.Select(violation => $"{path}, {width} px{(dark ? ", dark" : "")}: {violation}"));
                Assert.False(
                    (bool)(await browser.EvaluateAsync($"document.documentElement.scrollWidth > {width}"))!,
                    $"{path} is wider than {width} px"
                );
            }
        }

        Assert.Empty(found);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Live_update_preserves_focus_scroll_position_filter_and_open_sections()
    {
        await using var browser = await Browser.StartAsync();
        var sample = new PageSample(healthy: 70);
        await using var page = await ServedPage.StartAsync(sample);
        await browser.ShowAsync(page.Address, Desktop, 300, dark: false);
        await browser.EvaluateAsync(
            "document.querySelector('details').open = true; q.focus(); q.value = 'etcd'; q.setSelectionRange(1, 2); scrollTo(0, 200); "
                + "q.dispatchEvent(new InputEvent('input', { bubbles: true }))"
        );
        await browser.UntilAsync("!document.body.textContent.includes('prometheus')");
        Assert.Equal("?q=etcd", (string?)await browser.EvaluateAsync("location.search"));

        sample.Add("platform", PageSample.Converged("orders", 0) with { Summary = "5/5 healthy" });
        await browser.UntilAsync("document.body.textContent.includes('5/5 healthy')");
        Assert.Equal(
            "q 1 true 200",
            (string?)
                await browser.EvaluateAsync(
                    "[document.activeElement.id, q.selectionStart, document.querySelector('details').open, scrollY].join(' ')"
                )
        );
    }

    [Fact]
    public async Task Web_UI_shows_a_notice_and_keeps_its_content_if_the_operator_stops_responding()
    {
        await using var browser = await Browser.StartAsync();
        await using (var page = await ServedPage.StartAsync(new(healthy: 1)))
        {
            await browser.ShowAsync(page.Address, Desktop, 800, dark: false);
        }

        await browser.UntilAsync("document.getElementById('no-answer').textContent.includes('failing since')");
        Assert.Contains("billing", (string?)await browser.EvaluateAsync("document.body.textContent"), StringComparison.Ordinal);
    }

    /// <summary>A phone widens its viewport to fit the content, so the test compares with the screen's width.</summary>
    [Theory]
    [InlineData(Phone)]
    [InlineData(1000)]
    [InlineData(Desktop)]
    public async Task Long_names_drift_plans_and_waves_fit_the_screen(int width)
    {
        await using var browser = await Browser.StartAsync();
        var sample = new PageSample(healthy: 0).WithRoutineChanges().WithWaves();
        var report = sample.Progressing(PageSample.Commit) with
        {
            Cluster = new("etcd", "payments-production-eu", "checkout-session-locks"),
        };
        sample.Add("platform", report with { Path = "clusters/payments-production-eu/checkout-session-locks.yaml" });
        await using var page = await ServedPage.StartAsync(sample);
        var folder = Directory.CreateDirectory(Checkout.File("out")).FullName;
        foreach (
            var (name, path) in ((string, string)[])
                [("waves", "/"), ("drift", $"/clusters/{report.Cluster}"), ("plan", "/pulls/platform/128")]
        )
        {
            await browser.ShowAsync(new(page.Address, path), width, 800, dark: false);
            await browser.EvaluateAsync("document.querySelectorAll('#comment details').forEach(section => section.open = true)");
            await browser.ScreenshotAsync(Path.Combine(folder, $"page-{name}-{width}.png"));
            await browser.EvaluateAsync("document.querySelectorAll('details').forEach(section => section.open = true)");

            Assert.InRange((int)(await browser.EvaluateAsync("document.documentElement.scrollWidth"))!, 1, width);
        }
    }

    [Fact]
    public async Task Documentation_screenshots_are_captured()
    {
        await using var browser = await Browser.StartAsync();
        var sample = new PageSample(healthy: 70);
        sample.Add("platform", sample.Grown(0));
        await using var page = await ServedPage.StartAsync(sample);
        for (var minute = 0; minute < 240; minute++)
        {
            sample.Add("platform", sample.Grown(minute));
            sample.Time.Advance(TimeSpan.FromMinutes(1));
        }

        sample.Add("platform", sample.Grown(240));
        sample.WithTroubles(unchangedTitle: "Add the on-call contacts to the README", invalidTitle: "Upgrade billing to etcd 3.6");
        var folder = Checkout.File(Environment.GetEnvironmentVariable("UPDATE_DOCS") == "1" ? "docs" : "out");
        Directory.CreateDirectory(folder);
        await TakeAsync(page, "/", Desktop, dark: false, "page.png");
        await TakeAsync(page, "/clusters/etcd/default/orders", Desktop, dark: true, "page-cluster.png");
        await TakeAsync(page, "/?phase=Progressing", Phone, dark: false, "page-phone.png");
        await using var healthyPage = await ServedPage.StartAsync(new PageSample(healthy: 0).WithRoutineChanges());
        await TakeAsync(healthyPage, "/", Desktop, dark: false, "page-healthy.png");

        async Task TakeAsync(ServedPage served, string path, int width, bool dark, string picture)
        {
            await browser.ShowAsync(new(served.Address, path), width, 800, dark);
            var file = Path.Combine(folder, picture);
            await browser.ScreenshotAsync(file);
            Assert.Equal("PNG"u8, File.ReadAllBytes(file).AsSpan(1, 3));
        }
    }
}
