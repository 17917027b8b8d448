using GitOpsOperator.Domains.Prometheus.Preview.Impact;
using GitOpsOperator.Monitoring.Live.Access;
using GitOpsOperator.Preview.Impact;

namespace GitOpsOperator.Preview.Tests;

/// <summary>Upgrades a server without rules to Prometheus 3, while it forwards histograms and summaries.</summary>
[Tier(Tier.Test)]
public sealed class ForwardedBoundsTests(MigrationTests.History history) : IClassFixture<MigrationTests.History>
{
    [Theory]
    [InlineData("seconds_bucket", true), InlineData("pause", true), InlineData("errors", false)]
    public async Task Upgrade_is_undecided_if_a_forwarded_bound_changes(string forwardedMetric, bool isUndecided) =>
        Assert.Equal(isUndecided ? [AlertLossKind.Undecided] : [], (await ListLossesAsync(forwardedMetric)).Select(loss => loss.Kind));

    [Fact]
    public async Task Upgrade_names_only_the_remote_alerts_that_match_on_a_bound()
    {
        var losses = await RemoteAlertTests.FollowAsync(
            await ListLossesAsync("seconds_bucket"),
            "alert: Bound, expr: 'seconds_bucket{le=\"1\"} > 0'",
            "alert: Quantile, expr: 'histogram_quantile(0.9, sum by (le) (seconds_bucket)) > 1'"
        );

        Assert.Equal([("Bound", AlertLossKind.Undecided)], losses.Select(loss => (loss.Alert, loss.Kind)));
    }

    private async Task<List<AlertLoss>> ListLossesAsync(string forwardedMetric)
    {
        var configuration = ConfigWriter.Write(
            (ConfigMapping)
                ConfigParser.Parse(
                    $$"""
                    remote_write:
                    - url: http://prometheus-operated.team-a.svc/api/v1/write
                      write_relabel_configs: [{action: keep, source_labels: [__name__], regex: {{forwardedMetric}}}]
                    """
                )!
        );
        using var server = new RemoteServer(new HttpClient { BaseAddress = new(history.Server.Url) }, "prometheus");
        var tracer = new AlertTracer(server, (_, text) => text, () => new([configuration], [configuration])) { UpgradesToVersion3 = true };
        var change = new RuleChange(null, AlertRuleSet.Empty, AlertRuleSet.Empty, new RuleReplayer(server, (_, text) => text), tracer);
        var limits = new PreviewLimits(10, TestWaitLimit.Left, TestWaitLimit.Left)
        {
            History = TimeSpan.FromMinutes(30),
            End = BackfilledPrometheus.Start.AddMinutes(MigrationTests.History.Minutes),
        };
        var engine = new PreviewEngine(_ => [], limits, TimeProvider.System);
        return [.. (await engine.RunAsync([change], [], TestContext.Current.CancellationToken)).Losses];
    }
}
