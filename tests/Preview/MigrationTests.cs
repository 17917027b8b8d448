using GitOpsOperator.Domains.Prometheus.Preview.Impact;
using GitOpsOperator.Monitoring.Live.Access;
using GitOpsOperator.Preview.Impact;
using static GitOpsOperator.OperatorKit.Previews.PreviewManifests;

namespace GitOpsOperator.Preview.Tests;

/// <summary>Plans an upgrade to Prometheus 3 and a change of shards for a checkout with two pods and a single inventory.</summary>
[Tier(Tier.Test)]
public sealed class MigrationTests(MigrationTests.History history) : IClassFixture<MigrationTests.History>
{
    private const string Old = "version: v2.53.3";
    private const string New = "version: v3.5.3";

    private static readonly string[] Recordings =
    [
        "record: 'job:fast', expr: 'sum by (job) (rate(seconds_bucket{le=\"1\"}[5m]))'",
        "record: 'job:buckets', expr: 'sum by (job, le) (rate(seconds_bucket[5m]))'",
        "record: 'job:pauses', expr: 'max by (job, quantile) (pause)'",
        "record: 'job:p100', expr: 'max by (job) (errors)', labels: {quantile: '1'}",
        "record: 'instance:errors', expr: 'sum by (instance) (errors)'",
        "record: 'job:trend', expr: 'holt_winters(stock[9m], 0.5, 0.5)'",
    ];

    [Theory]
    [InlineData("job:fast > 0", AlertLossKind.Outage)]
    [InlineData("job:buckets{le=\"1\"} > 0", AlertLossKind.Outage)]
    [InlineData("job:pauses{quantile=\"1\"} > 0", AlertLossKind.Outage)]
    [InlineData("pause{quantile=\"1\"} * on (instance) group_left up > 9", AlertLossKind.Outage)]
    [InlineData("seconds_bucket{le=~\"1048576|1048576.0\"} > 0", AlertLossKind.Outage)]
    [InlineData("job:trend > 0", AlertLossKind.Outage)]
    [InlineData("seconds_bucket{le=~\"0.5|1\"} > 0", AlertLossKind.AtRisk)]
    [InlineData("absent(seconds_bucket{le=\"1\"})", AlertLossKind.AtRisk)]
    [InlineData("rare_bucket{job=\"checkout\",le=\"1\"} > 0", AlertLossKind.AtRisk)]
    [InlineData("seconds_bucket{le=~\"1|1.0\"} > 0", null)]
    [InlineData("seconds_bucket{le=~`1(\\.0)?`} > 0", null)]
    [InlineData("seconds_bucket{le=\"1\"} > 0 or seconds_bucket{le=\"1.0\"} > 0", null)]
    [InlineData("seconds_bucket{le=\"0.5\"} / ignoring (le) seconds_bucket{le=\"+Inf\"} > 0", null)]
    [InlineData("histogram_quantile(0.9, job:buckets) > 1", null)]
    [InlineData("job:p100{quantile=\"1\"} > 0", null)]
    [InlineData("errors{code=~\"5..\"} > 0", null)]
    public async Task Upgrade_names_the_alert_only_if_it_breaks(string expression, AlertLossKind? expected)
    {
        var rules = WithAlert(expression);

        var preview = await PreviewAsync(Prometheus(Old) + rules, Prometheus(New) + rules);

        Assert.Equal(expected, preview.Losses.SingleOrDefault()?.Kind);
    }

    [Theory]
    [InlineData("job:fast > 0", "le=~\"1|1.0\"")]
    [InlineData("job:fast > 0", "le=\"1.0\"")]
    [InlineData("seconds_bucket{le=\"1\"} > 0", "le=\"1.0\"")]
    public async Task Upgrade_that_also_adapts_its_rules_loses_nothing(string expression, string matcher)
    {
        var rules = WithAlert(expression);

        var preview = await PreviewAsync(
            Prometheus(Old) + rules,
            Prometheus(New) + rules.Replace("le=\"1\"", matcher, StringComparison.Ordinal)
        );

        Assert.Empty(preview.Losses);
    }

    [Fact]
    public async Task Upgrade_within_Prometheus_2_keeps_the_bounds()
    {
        var rules = WithAlert("job:fast > 0");

        Assert.Empty((await PreviewAsync(Prometheus(Old) + rules, Prometheus("version: v2.55.1") + rules)).Losses);
    }

    [Theory]
    [InlineData("0", "0.0")]
    [InlineData("0.50", "0.5")]
    [InlineData("0.0001", "0.0001")]
    [InlineData("0.000025", "2.5e-05")]
    [InlineData("100000", "100000.0")]
    [InlineData("1e+06", "1e+06")]
    [InlineData("-1048576", "-1.048576e+06")]
    [InlineData("+Inf", "+Inf")]
    public void Bound_has_the_format_of_OpenMetrics(string scraped, string stored) =>
        Assert.Equal(stored, UpgradeImpact.FormatBound(scraped));

    [Theory]
    [InlineData("absent(up{job=\"inventory\"})", AlertLossKind.AtRisk)]
    [InlineData("(sum(stock) or vector(0)) < 1", AlertLossKind.AtRisk)]
    [InlineData("sum(errors) > 0", AlertLossKind.AtRisk)]
    [InlineData("topk(1, errors) > 0", AlertLossKind.AtRisk)]
    [InlineData("job:fast > 0", AlertLossKind.AtRisk)]
    [InlineData("errors * on (pod) group_left stock > 0", AlertLossKind.AtRisk)]
    [InlineData("errors > scalar(sum(stock))", AlertLossKind.AtRisk)]
    [InlineData("sum(rare{job=\"checkout\"}) > 0", AlertLossKind.AtRisk)]
    [InlineData("sum(rare) > 0", AlertLossKind.Undecided)]
    [InlineData("vector(1)", null)]
    [InlineData("up == 0", null)]
    [InlineData("sum(stock) > 0", null)]
    [InlineData("sum by (pod) (errors) > 0", null)]
    [InlineData("sum by (instance) (rare) > 0", null)]
    [InlineData("instance:errors > 0", null)]
    [InlineData("pause * on (instance) group_left up > 9", null)]
    [InlineData("errors / ignoring (code) up > 0", null)]
    [InlineData("histogram_quantile(0.9, rate(seconds_bucket[5m])) > 1", null)]
    public async Task Sharding_names_the_alert_only_if_it_needs_several_targets(string expression, AlertLossKind? expected)
    {
        var rules = WithAlert(expression);

        var preview = await PreviewAsync(Prometheus(Old) + rules, Prometheus(Old, "shards: 2") + rules);

        Assert.Equal(expected, preview.Losses.SingleOrDefault()?.Kind);
    }

    private static string WithAlert(string expression) => Rules([.. Recordings, $"alert: A, expr: '{expression}'"]);

    private async Task<AlertPreview> PreviewAsync(string running, string proposed)
    {
        using var server = new PreviewedPrometheus(running, [new ServerAddress(new($"{history.Server.Url}/"), null)])
        {
            Version = "2.53.3",
            Limits = new(100, TestWaitLimit.Left, TestWaitLimit.Left)
            {
                History = TimeSpan.FromMinutes(30),
                End = BackfilledPrometheus.Start.AddMinutes(History.Minutes),
            },
        };
        return await server.PreviewAsync(proposed);
    }

    public sealed class History : IAsyncLifetime
    {
        public const int Minutes = 120;

        private static readonly string[] SeriesOfPod =
        [
            "up{",
            "errors{code=\"500\",",
            "pause{quantile=\"0.5\",",
            "pause{quantile=\"1\",",
            "seconds_bucket{le=\"0.5\",",
            "seconds_bucket{le=\"1\",",
            "seconds_bucket{le=\"1048576\",",
            "seconds_bucket{le=\"+Inf\",",
        ];

        public BackfilledPrometheus Server { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            string[] names =
            [
                .. from pod in "ab" from start in SeriesOfPod select $"{start}job=\"checkout\",instance=\"{pod}\",pod=\"{pod}\"}}",
                "job:fast{job=\"checkout\"}",
                "up{job=\"inventory\",instance=\"c\"}",
                "stock{job=\"inventory\",instance=\"c\",pod=\"a\"}",
                "stock{job=\"inventory\",instance=\"c\",pod=\"b\"}",
            ];
            int?[] values = [.. Enumerable.Range(1, Minutes + 1).Select(value => (int?)value)];
            Server = await BackfilledPrometheus.StartAsync(
                Binaries.FindLatest("prometheus"),
                names.Select(name => (name, values)),
                configuration: "",
                TestContext.Current.CancellationToken
            );
        }

        public ValueTask DisposeAsync() => Server.DisposeAsync();
    }
}
