using GitOpsOperator.Domains.Prometheus.Preview.Impact;
using GitOpsOperator.Monitoring.Live.Access;
using GitOpsOperator.OperatorKit.Running;
using GitOpsOperator.Preview.Impact;
using static GitOpsOperator.OperatorKit.Previews.PreviewManifests;

namespace GitOpsOperator.Preview.Tests;

/// <summary>Plans an upgrade to Prometheus 3 and a change of shards for a checkout with two pods and a single inventory.</summary>
[Tier(Tier.Test)]
public sealed class MigrationTests(MigrationTests.History history) : IClassFixture<MigrationTests.History>
{
    private const string Old = "version: v2.53.3";
    private const string New = "version: v3.5.3";

    private const string KeepBounds = "{action: keep, sourceLabels: [le], regex: '|0.5|1|.Inf'}";
    private const string RestoreBounds = "{sourceLabels: [le], regex: '(\\d+)\\.0+', targetLabel: le}";

    private static readonly string[] Recordings =
    [
        "record: 'job:fast', expr: 'sum by (job) (rate(seconds_bucket{le=\"1\"}[5m]))'",
        "record: 'job:buckets', expr: 'sum by (job, le) (rate(seconds_bucket[5m]))'",
        "record: 'job:pauses', expr: 'max by (job, quantile) (pause)'",
        "record: 'job:p100', expr: 'max by (job) (errors)', labels: {quantile: '1'}",
        "record: 'instance:errors', expr: 'sum by (instance) (errors)'",
        "record: 'job:trend', expr: 'holt_winters(stock[9m], 0.5, 0.5)'",
        "record: 'job:growth', expr: 'delta(stock[1m:1m])'",
    ];

    [Theory]
    [InlineData("job:fast > 0", AlertLossKind.Outage)]
    [InlineData("job:buckets{le=\"1\"} > 0", AlertLossKind.Outage)]
    [InlineData("job:pauses{quantile=\"1\"} > 0", AlertLossKind.Outage)]
    [InlineData("pause{quantile=\"1\"} * on (instance) group_left up > 9", AlertLossKind.Outage)]
    [InlineData("seconds_bucket{le=~\"1048576|1048576.0\"} > 0", AlertLossKind.Outage)]
    [InlineData("job:trend > 0", AlertLossKind.Outage)]
    [InlineData("rate(errors[1m:1m]) > 0", AlertLossKind.Outage)]
    [InlineData("rate(errors[30s:]) > 0", AlertLossKind.Outage)]
    [InlineData("job:growth > 0", AlertLossKind.Outage)]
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
    [InlineData("rate(errors[2m:1m]) + rate(errors[1m:]) + max_over_time(errors[1m:1m]) > 0", null)]
    [InlineData("federated_bucket{le=\"1\"} > 0", null)]
    public async Task Upgrade_names_the_alert_only_if_it_breaks(string expression, AlertLossKind? expected)
    {
        var rules = WithAlert(expression);

        var preview = await PreviewAsync(Prometheus(Old) + rules, Prometheus(New) + rules);

        Assert.Equal(expected, preview.Losses.SingleOrDefault()?.Kind);
    }

    [Theory]
    [InlineData("job:fast > 0", "le=~\"1|1.0\"", null)]
    [InlineData("seconds_bucket{le=\"1\"} > 999", "le=~\"1|1.0\"", null)]
    [InlineData("job:fast > 0", "le=\"1.0\"", AlertLossKind.Outage)]
    [InlineData("seconds_bucket{le=\"1\"} > 0", "le=\"1.0\"", AlertLossKind.Outage)]
    [InlineData("seconds_bucket{le=\"1\"} > 999", "le=\"1.0\"", AlertLossKind.Outage)]
    public async Task Rules_that_change_with_the_upgrade_must_work_on_both_versions(
        string expression,
        string matcher,
        AlertLossKind? expected
    )
    {
        var rules = WithAlert(expression);

        var preview = await PreviewAsync(
            Prometheus(Old) + rules,
            Prometheus(New) + rules.Replace("le=\"1\"", matcher, StringComparison.Ordinal)
        );

        Assert.Equal(expected, preview.Losses.SingleOrDefault()?.Kind);
    }

    [Theory]
    [InlineData("le=\"1\"", RestoreBounds, RestoreBounds, null)]
    [InlineData("le=\"1\"", "", RestoreBounds, null)]
    [InlineData("le=~\"1|1.0\"", KeepBounds, KeepBounds, AlertLossKind.Outage)]
    [InlineData("le=\"0.5\"", KeepBounds, KeepBounds, null)]
    public async Task Upgrade_normalizes_bounds_before_metric_relabeling(
        string matcher,
        string before,
        string after,
        AlertLossKind? expected
    )
    {
        var rules = WithAlert($"seconds_bucket{{{matcher}}} > 0");

        var preview = await PreviewAsync(WithMonitor(Old, before) + rules, WithMonitor(New, after) + rules);

        Assert.Equal(expected, preview.Losses.SingleOrDefault()?.Kind);
    }

    [Theory]
    [InlineData("pushed_bucket{le=\"1\"} > 0", null)]
    [InlineData("seconds_bucket{le=\"1\"} > 0", AlertLossKind.Outage)]
    public async Task Upgrade_keeps_the_bounds_of_received_series(string expression, AlertLossKind? expected)
    {
        const string Receiver = "enableRemoteWriteReceiver: true";
        var rules = WithAlert(expression);

        var preview = await PreviewAsync(Prometheus(Old, Receiver) + rules, Prometheus(New, Receiver) + rules);

        Assert.Equal(expected, preview.Losses.SingleOrDefault()?.Kind);
    }

    [Theory]
    [InlineData("errors > 998", "errors > 999", null)]
    [InlineData("job:buckets{le=\"1\"} > 999", "job:buckets{le=~\"1|1.0\"} > 999", null)]
    [InlineData("seconds_bucket{le=~\"1|1.0\"} > 999", "seconds_bucket{le=\"1\"} > 999", "A")]
    [InlineData("rate(errors[5m:1m]) > 999", "rate(errors[1m:1m]) > 999", "A")]
    public async Task Change_during_an_unfinished_upgrade_names_only_the_alerts_that_it_breaks(
        string before,
        string after,
        string? expected
    )
    {
        static string WithBrokenAlerts(string expression) =>
            Prometheus(New)
            + Rules([
                .. Recordings,
                $"alert: A, expr: '{expression}'",
                "alert: B, expr: 'job:buckets{le=\"1\"}'",
                "alert: C, expr: 'job:trend'",
            ]);

        var preview = await PreviewAsync(WithBrokenAlerts(before), WithBrokenAlerts(after));

        Assert.Equal(expected, preview.Losses.SingleOrDefault()?.Alert);
    }

    [Fact]
    public async Task Upgrade_on_the_target_branch_is_not_blamed_while_the_active_files_are_for_Prometheus_2()
    {
        var rules = WithAlert("job:trend > 998");
        var edited = Read<PrometheusManifest>(Prometheus(New) + WithAlert("job:trend > 999"));
        var cluster = new PreviewedCluster(edited, Read<PrometheusManifest>(Prometheus(New) + rules));
        using var server = CreateServer(Prometheus(Old) + rules, shardCount: 1);

        var builder = new AlertPreviewBuilder([(cluster, server)], [], server.Limits, server.Time);
        var preview = await builder.BuildAsync(TestContext.Current.CancellationToken);

        Assert.Empty(preview.Losses);
    }

    [Fact]
    public async Task New_filter_of_bounds_during_an_unfinished_upgrade_names_the_alert()
    {
        var rules = WithAlert("seconds_bucket{le=~\"1|1.0\"} > 0");

        var preview = await PreviewAsync(WithMonitor(New, "") + rules, WithMonitor(New, KeepBounds) + rules);

        Assert.Equal(AlertLossKind.Outage, Assert.Single(preview.Losses).Kind);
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
        Assert.Equal(stored, BoundNormalization.FormatBound(scraped));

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

    [Theory]
    [InlineData(null, "absent(stock)", AlertLossKind.AtRisk)]
    [InlineData("errors > 999", "sum(errors) > 999", AlertLossKind.AtRisk)]
    [InlineData(null, "sum by (instance) (errors) > 999", null)]
    [InlineData("sum(errors) > 998", "sum(errors) > 999", null)]
    public async Task Sharded_server_names_a_new_or_rewritten_alert_that_needs_several_targets(
        string? before,
        string after,
        AlertLossKind? expected
    )
    {
        var server = Prometheus(Old, "shards: 2");

        var preview = await PreviewAsync(
            server + (before is null ? Rules(Recordings) : WithAlert(before)),
            server + WithAlert(after),
            shardCount: 2
        );

        Assert.Equal(expected, preview.Losses.SingleOrDefault()?.Kind);
    }

    private static string WithMonitor(string version, string relabeling) =>
        Prometheus(version, "serviceMonitorSelector: {}")
        + $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: ServiceMonitor
            metadata: {name: checkout, namespace: team-a}
            spec: {selector: {}, endpoints: [{port: web, metricRelabelings: [{{relabeling}}]}]}
            ---

            """;

    private static string WithAlert(string expression) => Rules([.. Recordings, $"alert: A, expr: '{expression}'"]);

    private async Task<AlertPreview> PreviewAsync(string running, string proposed, int shardCount = 1)
    {
        using var server = CreateServer(running, shardCount);
        return await server.PreviewAsync(proposed);
    }

    private PreviewedPrometheus CreateServer(string running, int shardCount)
    {
        ServerAddress[] replicas = [new(new($"{history.Server.Url}/"), null)];
        return new(running, [.. Enumerable.Repeat(replicas, shardCount)])
        {
            Version = "2.53.3",
            Limits = new(100, TestWaitLimit.Left, TestWaitLimit.Left)
            {
                History = TimeSpan.FromMinutes(30),
                End = BackfilledPrometheus.Start.AddMinutes(History.Minutes),
            },
        };
    }

    public sealed class History : IAsyncLifetime
    {
        public const int Minutes = 120;

        private static readonly string[] SeriesOfPod =
        [
            "up{",
            "errors{code=\"500\",",
            "federated_bucket{le=\"1\",",
            "pause{quantile=\"0.5\",",
            "pause{quantile=\"1\",",
            "seconds_bucket{le=\"0.5\",",
            "seconds_bucket{le=\"1\",",
            "seconds_bucket{le=\"1048576\",",
            "seconds_bucket{le=\"+Inf\",",
        ];

        private PodServer _exporter = null!;

        public BackfilledPrometheus Server { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            string[] names =
            [
                .. from pod in "ab" from start in SeriesOfPod select $"{start}job=\"checkout\",instance=\"{pod}\",pod=\"{pod}\"}}",
                "job:fast{job=\"checkout\"}",
                "job:buckets{job=\"checkout\",le=\"1\"}",
                "pushed_bucket{job=\"remote\",instance=\"d\",le=\"1\"}",
                "up{job=\"remote\",instance=\"d\"}",
                "up{job=\"inventory\",instance=\"c\"}",
                "stock{job=\"inventory\",instance=\"c\",pod=\"a\"}",
                "stock{job=\"inventory\",instance=\"c\",pod=\"b\"}",
            ];
            int?[] values = [.. Enumerable.Range(1, Minutes + 1).Select(value => (int?)value)];
            _exporter = await PodServer.StartAsync(context =>
            {
                context.Response.ContentType = "text/plain; version=0.0.4";
                return context.Response.WriteAsync(
                    "# TYPE federated_bucket untyped\nfederated_bucket{le=\"1\"} 1\n",
                    context.RequestAborted
                );
            });
            var configuration = $$"""
                scrape_configs:
                - job_name: serviceMonitor/team-a/checkout/0
                  scrape_interval: 1s
                  static_configs:
                  - {targets: ['127.0.0.1:{{_exporter.Port}}'], labels: {job: checkout, instance: a, pod: a} }
                  - {targets: ['127.0.0.1:{{_exporter.Port}}'], labels: {job: checkout, instance: b, pod: b} }

                """;
            var cancellationToken = TestContext.Current.CancellationToken;
            Server = await BackfilledPrometheus.StartAsync(
                Binaries.FindLatest("prometheus"),
                names.Select(name => (name, values)),
                configuration,
                cancellationToken
            );

            using var http = new HttpClient();
            await Eventually.ReturnsAsync(
                () => http.GetStringAsync($"{Server.Url}/api/v1/metadata", cancellationToken),
                response => response.Contains("federated_bucket", StringComparison.Ordinal),
                response => $"Prometheus has not scraped the exporter: {response}",
                cancellationToken
            );
        }

        public async ValueTask DisposeAsync()
        {
            await Server.DisposeAsync();
            await _exporter.DisposeAsync();
        }
    }
}
