using System.Diagnostics;
using GitOpsOperator.Monitoring.Live.Access;
using GitOpsOperator.Operator.PullRequests;
using GitOpsOperator.Reconcile.Reviews.Text;
using Microsoft.Extensions.Time.Testing;
using static GitOpsOperator.OperatorKit.Previews.PreviewManifests;

namespace GitOpsOperator.Preview.Tests;

/// <summary>Tests the queries of an alert preview, and how their results are reported.</summary>
public sealed class SeriesPreviewTests : IAsyncLifetime
{
    private const string Down = "alert: Down, expr: up == 0";
    private const string Enforced = "enforcedNamespaceLabel: namespace";

    private MockPrometheus _mock = null!;

    public async ValueTask InitializeAsync() => _mock = await MockPrometheus.StartAsync();

    public ValueTask DisposeAsync() => _mock.DisposeAsync();

    [Fact]
    public async Task Only_new_and_changed_rules_are_counted_and_compared_with_their_previous_version()
    {
        const string Warning = "alert: Slow, expr: up > 1, labels: {severity: warning}";
        const string Critical = "alert: Slow, expr: up > 5, labels: {severity: critical}";
        (_mock.Counts["up > 5"], _mock.Counts["up > 3"], _mock.Counts["up == 0"]) = (2, 14, 1);
        using var server = new PreviewedPrometheus(Prometheus() + Rules(Critical, Warning), [_mock.Address]);

        var preview = await server.PreviewAsync(Prometheus() + Rules(Down, Warning, Critical.Replace('5', '3')));

        Assert.Equal(
            [("Down", true, 1, null), ("Slow (critical)", false, 14, 2)],
            preview.Rules.Select(rule =>
                (rule.Alert, rule.Before is null, rule.Latest.History.LastSeriesCount, rule.Before?.History.LastSeriesCount)
            )
        );
        Assert.DoesNotContain("up > 1", _mock.Queries);
    }

    [Theory]
    [InlineData("rate(http_requets_total[5m]) > 0 and up", "http_requets_total")]
    [InlineData("absent(gone) or absent_over_time(gone[5m])", "")]
    [InlineData("absent(gone) or gone > 1", "gone")]
    [InlineData("ALERTS > 0", "")]
    [InlineData("job:up:sum == 0", "")]
    public async Task Metric_without_series_is_reported_unless_its_absence_is_expected(string expression, string missing)
    {
        using var server = new PreviewedPrometheus(Prometheus(), [_mock.Address]);

        var preview = await server.PreviewAsync(
            Prometheus() + Rules($"alert: A, expr: '{expression}'", "record: 'job:up:sum', expr: sum(up)")
        );

        var series = Assert.Single(preview.Rules).Latest.History;
        Assert.Equal(missing, string.Join(' ', series.MissingMetrics));
        Assert.Equal(0, series.LastSeriesCount);
    }

    [Fact]
    public async Task Every_query_is_restricted_to_the_enforced_namespace()
    {
        using var server = new PreviewedPrometheus(Prometheus(Enforced) + Rules(Down), [_mock.Address]);

        await server.PreviewAsync(Prometheus(Enforced) + Rules("""alert: Down, expr: 'up{namespace="team-b"} == 1'"""));

        Assert.Equal(["""up{namespace="team-a"} == 1""", """up{namespace="team-a"}""", """up{namespace="team-a"} == 0"""], _mock.Queries);
    }

    [Fact]
    public async Task Diagnoses_are_restricted_to_the_enforced_namespace()
    {
        _mock.Metrics.Add("sales");
        using var server = new PreviewedPrometheus(Prometheus(Enforced), [_mock.Address]);

        await server.PreviewAsync(Prometheus(Enforced) + Rules("alert: A, expr: 'rate(sales[5m]) / sales > 1'"));

        var requests = Uri.UnescapeDataString(string.Concat(_mock.Requests)).Replace(" ", "", StringComparison.Ordinal);
        Assert.Matches(@"count_over_time\(sales.*count\(rate\(sales", requests);
        Assert.DoesNotMatch("sales(?!(\\{|\",)namespace=\"team-a\")", requests);
    }

    /// <summary>VictoriaMetrics returns only the first term of <c>or on(__name__)</c>.</summary>
    [Fact]
    public async Task Query_for_several_metrics_keeps_them_apart_by_an_ordinary_label()
    {
        using var server = new PreviewedPrometheus(Prometheus() + Rules(Down), [_mock.Address]);

        await server.PreviewAsync(Prometheus() + Rules($"{Down} and sales"));

        var query = Assert.Single(_mock.Queries, text => text.StartsWith("group by", StringComparison.Ordinal));
        Assert.Matches(@"\(up\) or label_replace\(group by\(.*\)\(sales\),""gitops_operator_term""", query);
    }

    [Fact]
    public async Task Gateway_error_is_retried()
    {
        _mock.Status = () => _mock.Queries.Count == 1 ? 502 : 200;
        using var server = new PreviewedPrometheus(Prometheus(), [_mock.Address]);

        Assert.NotNull(Assert.Single((await server.PreviewAsync(Prometheus() + Rules(Down))).Rules).Latest.History.Firings);
    }

    [Theory]
    [InlineData("replicas: 1")]
    [InlineData("enforcedNamespaceLabel: tenant")]
    [InlineData($"{Enforced}, excludedFromEnforcement: [{{namespace: team-a, resource: prometheusrules}}]")]
    public async Task Change_that_lifts_the_enforced_namespace_runs_no_query(string spec)
    {
        using var server = new PreviewedPrometheus(Prometheus(Enforced), [_mock.Address]);

        var preview = await server.PreviewAsync(Prometheus(spec) + Rules(Down));

        AssertUnknown(preview, "enforcedNamespaceLabel");
        Assert.Empty(_mock.Queries);
    }

    [Fact]
    public async Task Shards_are_summed_with_one_responsive_replica_each()
    {
        await using var down = await MockPrometheus.StartAsync();
        await using var second = await MockPrometheus.StartAsync();
        down.IsDown = true;
        _mock.Metrics.Clear();
        (_mock.Counts["up == 0"], second.Counts["up == 0"]) = (2, 3);
        using var server = new PreviewedPrometheus(Prometheus("shards: 2"), [_mock.Address, _mock.Address], [down.Address, second.Address]);

        var series = Assert.Single((await server.PreviewAsync(Prometheus("shards: 2") + Rules(Down))).Rules).Latest.History;

        Assert.Equal(5, series.LastSeriesCount);
        Assert.Empty(series.MissingMetrics);
    }

    [Theory]
    [InlineData("shards: 2", false, "no replica of shard 1")]
    [InlineData("listenLocal: true", false, "spec.listenLocal")]
    [InlineData("replicas: 1", true, "ready and reachable")]
    public async Task Unreachable_data_is_unknown_instead_of_empty(string spec, bool isDown, string reason)
    {
        _mock.IsDown = isDown;
        _mock.Metrics.Clear();
        using var server = new PreviewedPrometheus(Prometheus(spec), [_mock.Address]);

        AssertUnknown(await server.PreviewAsync(Prometheus(spec) + Rules(Down)), reason);
    }

    [Theory]
    [InlineData(422, "the expression fails on the stored data")]
    [InlineData(503, "timed out")]
    [InlineData(401, "HTTP status 401")]
    public async Task Failed_query_is_reported_without_the_error_text(int status, string reason)
    {
        _mock.Status = () => status;
        using var server = new PreviewedPrometheus(Prometheus(), [_mock.Address]);

        var preview = await server.PreviewAsync(Prometheus() + Rules(Down));

        AssertUnknown(preview, reason);
        Assert.DoesNotContain(MockPrometheus.LabelValue, $"{Comment(preview)}{PreviewJson.Write(preview)}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, 0, 0, 0, "alertPreview.maxQueries")]
    [InlineData(5, 0, 3, 2, "alertPreview.maxQueries")]
    [InlineData(100, 31, 3, 2, "alertPreview.timeout")]
    public async Task Queries_stop_at_the_limits(int maxQueries, int minutesPerCount, int expected, int replayed, string option)
    {
        var time = new FakeTimeProvider();
        _mock.Status = () =>
        {
            time.Advance(TimeSpan.FromMinutes(minutesPerCount));
            return 200;
        };
        using var server = new PreviewedPrometheus(Prometheus(), [_mock.Address])
        {
            Limits = new(maxQueries, TestWaitLimit.Left, TimeSpan.FromHours(1)),
            Time = time,
        };

        var preview = await server.PreviewAsync(
            Prometheus() + Rules([.. Enumerable.Range(0, 5).Select(n => $"alert: A{n}, expr: up > {n}")])
        );

        Assert.Equal(expected, _mock.Queries.Count);
        Assert.Equal(replayed, preview.Rules.Count(rule => rule.Latest.History.LastSeriesCount is not null));
        Assert.Contains(option, PreviewText.Write(preview), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Changing_count_keeps_the_digest_of_the_comment_but_a_new_warning_changes_it()
    {
        using var server = new PreviewedPrometheus(Prometheus(), [_mock.Address]);
        var first = await CommentAsync();
        _mock.Counts["up == 0"] = 120;
        var second = await CommentAsync();
        _mock.Metrics.Clear();
        var third = await CommentAsync();

        Assert.NotEqual(first.Text, second.Text);
        Assert.Equal(first.Digest, second.Digest);
        Assert.Equal(second.Digest, PlanComment.FindValidDigest(second.MarkerPrefix, second.Body));
        Assert.NotEqual(second.Digest, third.Digest);

        async Task<PlanComment> CommentAsync() => new("<!-- test", Comment(await server.PreviewAsync(Prometheus() + Rules(Down))));
    }

    [Fact]
    public async Task Long_preview_is_escaped_and_shortened_with_changed_firings_and_then_warnings_first()
    {
        string[] rules = [.. Enumerable.Range(0, 25).Select(n => $"alert: A{n}, expr: up > {n}"), "alert: '@all|<b>', expr: typo"];
        foreach (var count in Enumerable.Range(0, 25))
        {
            _mock.Counts[$"up > {count}"] = count;
        }

        using var server = new PreviewedPrometheus(Prometheus(), [_mock.Address]);
        var preview = await server.PreviewAsync(Prometheus(Alerting) + Rules(rules));
        _mock.Counts.Clear();
        var quietPreview = await server.PreviewAsync(Prometheus(Alerting) + Rules(rules));

        Assert.Contains("|---|\n| @\u200ball\\|&lt;b&gt; | new |", Comment(quietPreview), StringComparison.Ordinal);
        Assert.Contains("|---|\n| A1 | new |", Comment(preview), StringComparison.Ordinal);
        Assert.Contains("**Warning:** @\u200ball\\|&lt;b&gt;: no series match", Comment(preview), StringComparison.Ordinal);
        Assert.Contains("Omitted lines: 6.", Comment(preview), StringComparison.Ordinal);
        Assert.InRange(PreviewMarkdown.Render(preview, 900, _ => null).Length, 1, 900);
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData(Binaries.Old, Traits = [Tier.Trait, Tier.Long])]
    [InlineData(Binaries.Newest)]
    public async Task Real_Prometheus_counts_series_and_finds_missing_metrics(string role)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var folder = Directory.CreateTempSubdirectory("preview-").FullName;
        var address = $"127.0.0.1:{LoopbackPorts.Free()}";
        var targets = ((string[])["a", "b", "c"]).Select(id =>
            $"{{targets: ['{address}'], labels: {{id: {id}, namespace: {(id == "c" ? "team-b" : "team-a")}}}}}"
        );
        await File.WriteAllTextAsync(
            Path.Combine(folder, "prometheus.yaml"),
            $"scrape_configs: [{{job_name: self, scrape_interval: 1s, static_configs: [{string.Join(", ", targets)}]}}]",
            cancellationToken
        );
        using var process = Process.Start(
            Path.Combine(Binaries.Folder, "prometheus", Binaries.Prometheus(role), "prometheus"),
            [
                $"--config.file={folder}/prometheus.yaml",
                $"--storage.tsdb.path={folder}",
                $"--web.listen-address={address}",
                "--log.level=error",
            ]
        );
        try
        {
            using var server = new PreviewedPrometheus(Prometheus(Enforced), [new ServerAddress(new($"http://{address}/"), null)]);
            var rules = Rules(
                "alert: Up, expr: 'up >= 0 # a comment'",
                "alert: Typo, expr: upp == 0 and up",
                "alert: Scalar, expr: time()",
                "alert: Ambiguous, expr: up * on (job) up"
            );
            await Eventually.SucceedsAsync(
                async () =>
                    Assert.Equal(
                        [(2, "", false), (0, "upp", false), (1, "", false), (null, "", true)],
                        (await server.PreviewAsync(Prometheus(Enforced, "evaluationInterval: 2s") + rules)).Rules.Select(rule =>
                            (
                                rule.Latest.History.LastSeriesCount,
                                string.Join(' ', rule.Latest.History.MissingMetrics),
                                rule.Latest.History.Failure?.Kind == ReplayFailureKind.EvaluationError
                            )
                        )
                    ),
                () => "Prometheus scrapes itself",
                cancellationToken
            );
        }
        finally
        {
            process.Kill();
            await process.WaitForExitAsync(CancellationToken.None);
            Directory.Delete(folder, recursive: true);
        }
    }

    private static void AssertUnknown(AlertPreview preview, string reason)
    {
        var series = Assert.Single(preview.Rules).Latest.History;
        Assert.Null(series.LastSeriesCount);
        Assert.Empty(series.MissingMetrics);
        Assert.Contains("fires after:  unknown", PreviewText.Write(preview), StringComparison.Ordinal);
        Assert.Contains(reason, PreviewText.Write(preview), StringComparison.Ordinal);
    }

    private static string Comment(AlertPreview preview) =>
        ReviewMarkdown.Render(
            new()
            {
                Head = "c0ffee05",
                TotalClusterCount = 1,
                Clusters = [],
                Alerts = preview,
            },
            65_000
        );
}
