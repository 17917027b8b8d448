using GitOpsOperator.Monitoring.Live.Access;
using GitOpsOperator.Preview.Impact;
using static GitOpsOperator.OperatorKit.Previews.PreviewManifests;

namespace GitOpsOperator.Preview.Tests;

/// <summary>Edits the rules of a shop whose checkout has been slow for the last hour, and whose search is healthy.</summary>
[Tier(Tier.Test)]
public sealed class VersionComparisonTests(VersionComparisonTests.History history) : IClassFixture<VersionComparisonTests.History>
{
    private const string SlowShare = "1 - sum by (job) (rate(seconds_bucket{le=\"1\"}[5m])) / sum by (job) (rate(seconds_count[5m]))";

    private const string Traffic = "sum by (job) (rate(seconds_count[5m]))";
    private const string Drop = "job:traffic < 0.5 * job:traffic offset 1h";

    private static readonly string[] ShopRules =
    [
        $"record: 'job:slow', expr: '{SlowShare}'",
        "alert: Burn, expr: 'job:slow > 0.1', for: 10m",
        "alert: Quiet, expr: 'histogram_quantile(0.9, sum by (job, le) (rate(seconds_bucket[10m]))) > 8'",
        "alert: Errors, expr: 'errors > 0'",
        "alert: Missing, expr: 'absent(up{job=\"checkout\"} == 1)'",
        "alert: Joined, expr: 'errors * on (job) group_left () info >= 1'",
        "alert: Guarded, expr: 'histogram_quantile(0.7, topk(9, max by (le) (rate(seconds_bucket[10m])))) > 9 unless on () (up == 0)'",
    ];

    [Theory]
    [InlineData("AtRisk: Burn would stop firing: the expression changes while the alert fires", "> 0.1", "> 10")]
    [InlineData("AtRisk: Burn would stop firing: the rule's timing or limit changes while the alert fires", "for: 10m", "for: 10h")]
    [InlineData("AtRisk: Burn would stop firing: the recording rule job:slow changes while the alert fires", "le=\"1\"", "le=\"5\"")]
    [InlineData(
        "AtRisk: Burn would stop firing: the rule is removed while the alert fires",
        "alert: Burn, expr: 'job:slow >",
        "alert: New, expr: 'up <"
    )]
    [InlineData(
        "AtRisk: Errors would stop firing for some series: the expression changes while the alert fires",
        "errors > 0",
        "errors > 1"
    )]
    [InlineData("Outage: Quiet can no longer fire: the expression changes, and the alert has no result at any threshold", "job, le", "job")]
    [InlineData("AtRisk: Missing would start to fire: no series match up{job=\"checkout-api\"}", "\"checkout\"", "\"checkout-api\"")]
    [InlineData(
        "AtRisk: Errors would fail: some evaluations fail, because the rule's labels make several series duplicates. Aggregate the series",
        "errors > 0'",
        "errors > 0', labels: {job: all}"
    )]
    [InlineData("AtRisk: Joined would stop firing: the expression changes while the alert fires", ">= 1", ">= 100")]
    [InlineData(
        "AtRisk: Joined would stop firing: the rule is removed while the alert fires",
        "Joined, expr: 'errors * on (job) group_left () info >= 1",
        "New, expr: 'up < 1"
    )]
    [InlineData(
        "Outage: Guarded can no longer fire: the expression changes, and the alert has no result at any threshold",
        "max by (le)",
        "max"
    )]
    [InlineData(
        "AtRisk: Burn would resolve and fire again later: its series get other labels, which restarts the period in \"for\"",
        "job:slow > 0.1",
        "max(job:slow) > 0.1"
    )]
    public async Task Harmful_edit_names_the_alert_and_the_cause(string expected, string oldText, string newText)
    {
        var preview = await PreviewAsync(oldText, newText);

        Assert.Equal([expected], AlertLoss.Describe(preview.Losses, maxNames: 9).Select(loss => $"{loss.Kind}: {loss.Text}"));
    }

    [Theory]
    [InlineData("> 0.1", "> 0.2")]
    [InlineData("for: 10m", "for: 30m")]
    [InlineData("> 8'", "> 800', for: 10h")]
    [InlineData("[5m]", "[15m]")]
    [InlineData("job:slow > 0.1", "avg_over_time(job:slow{job!=\"search\"}[20m]) > 0.1")]
    [InlineData("job:slow", "job:slow:ratio")]
    [InlineData("> 9 unless", "> 90 unless")]
    [InlineData("> 8'", "> 8 unless on (job) up == 0'")]
    [InlineData("alert: Quiet, expr: 'histogram_quantile(0.9", "alert: New, expr: 'histogram_quantile(0.5")]
    public async Task Tuning_that_keeps_every_firing_alert_causes_no_loss(string oldText, string newText)
    {
        var preview = await PreviewAsync(oldText, newText);

        Assert.Empty(preview.Losses);
        Assert.Empty(PreviewMessages.ListWarnings(preview, maxNames: 9));
        Assert.All(preview.Rules.SelectMany(rule => rule.Outcomes), outcome => Assert.NotNull(outcome.History.Firings));
    }

    [Fact]
    public async Task Firing_alert_whose_series_get_other_labels_notifies_again()
    {
        var preview = await PreviewAsync("errors > 0", "sum(errors) > 0");

        Assert.Empty(preview.Losses);
        Assert.Equal(["Errors"], preview.Renotified);
    }

    [Theory, InlineData("interval: 1h", true), InlineData("query_offset: 20m", true), InlineData("interval: 5m", false)]
    public async Task Late_evaluation_puts_a_quiet_alert_at_risk(string setting, bool isLate)
    {
        string[] rules = ["alert: Down, expr: 'up == 0'"];

        var preview = await RemotePreview.RunAsync(history.Server.Url, rules, rules, newGroupSetting: setting);

        Assert.Equal(isLate ? [AlertLossKind.AtRisk] : [], preview.Losses.Select(loss => loss.Kind));
    }

    [Theory]
    [InlineData("Burn", SlowShare, $"{SlowShare} or job:slow")]
    [InlineData("Guarded", "(up == 0)", "up")]
    [InlineData("Quiet", "> 8'", "> 8 unless on (job) up == 1'")]
    public async Task Edit_whose_effect_the_history_cannot_show_leaves_its_alert_undecided(string alert, string oldText, string newText)
    {
        var loss = Assert.Single((await PreviewAsync(oldText, newText)).Losses);

        Assert.Equal((alert, AlertLossKind.Undecided), (loss.Alert, loss.Kind));
    }

    [Theory]
    [InlineData(AlertLossKind.Outage, "errors > 9", "errors", "erors")]
    [InlineData(AlertLossKind.Outage, "job:traffic > 9", "seconds_count", "seconds_cuont")]
    [InlineData(AlertLossKind.Outage, "errors > 9", "> 9", "> 9 and on () typo")]
    [InlineData(AlertLossKind.Outage, "job:trend > 9", "record: 'job:traffic'", "record: other")]
    [InlineData(AlertLossKind.Outage, "job:traffic > 9", "[5m]", "[30s]")]
    [InlineData(AlertLossKind.AtRisk, "errors > 0", "errors", "errors{job=\"typo\"}")]
    [InlineData(AlertLossKind.Undecided, "errors > 9", "errors", "errors{job=\"typo\"}")]
    [InlineData(AlertLossKind.Undecided, "errors > 9", "errors", "retired")]
    [InlineData(AlertLossKind.Undecided, "job:traffic > 9", "seconds_count", "retired")]
    [InlineData(AlertLossKind.Undecided, "errors > 9 or up == 0", "errors", "erors")]
    [InlineData(AlertLossKind.Undecided, "errors > 9 or rare > 0", "errors", "sum(errors) / up")]
    [InlineData(AlertLossKind.Undecided, "errors / up > 9 or up == 0", "errors", "sum(errors)")]
    [InlineData(AlertLossKind.Undecided, "errors / up > 9 or errors > 0", "errors /", "sum(errors) /")]
    [InlineData(AlertLossKind.Undecided, "(rate(errors[9m]) or vector(0)) > 9", "[9m]", "[30s]")]
    [InlineData(AlertLossKind.Undecided, "rare > 0", "rare", "raer")]
    [InlineData(AlertLossKind.Undecided, "up == 0", "== 0", "== 1")]
    [InlineData(AlertLossKind.Undecided, "up == 0", "== 0'", "== 0', labels: {value: '{{ $value }}'}")]
    public async Task Broken_edit_is_an_outage_only_if_no_series_can_appear(
        AlertLossKind expected,
        string expression,
        string oldText,
        string newText
    )
    {
        var loss = Assert.Single((await PreviewAlertAsync(expression, oldText, newText)).Losses);

        Assert.Equal(("A", expected), (loss.Alert, loss.Kind));
    }

    [Theory]
    [InlineData("1h", Drop, "job:traffic", "job:load")]
    [InlineData("1h", Drop, "by (job)", "by (job, path)")]
    [InlineData("1h", Drop, "[5m]))'", "[5m]))', labels: {source: rule}")]
    [InlineData("1h", "job:trend < 0.5", "job:traffic", "job:load")]
    [InlineData("1h", "job:traffic > 0.5 unless job:traffic offset 1h > 0.5", "job:traffic", "job:load")]
    [InlineData("1h", Drop + " or job:traffic > 9", "by (job)", "by (job, path)")]
    [InlineData("1h", Traffic + " < 0.5 * job:traffic offset 1h", "job:traffic", "job:load")]
    [InlineData("2h", "sum_over_time(job:traffic[2h]) > 999", "job:traffic", "job:load")]
    [InlineData("2h", "job:traffic > 9 * avg_over_time(job:traffic[2h:1m])", "by (job)", "by (job, path)")]
    public async Task Restarted_recording_rule_puts_an_alert_that_reads_its_history_at_risk(
        string period,
        string expression,
        string oldText,
        string newText
    )
    {
        var loss = Assert.Single((await PreviewAlertAsync(expression, oldText, newText)).Losses);

        Assert.Equal(("A", AlertLossKind.AtRisk, $"would lack history for {period}"), (loss.Alert, loss.Kind, loss.Harm));
    }

    [Theory]
    [InlineData(Drop, "[5m]", "[10m]")]
    [InlineData(Drop, "(seconds_count", "(seconds_bucket{le=\"5\"}")]
    [InlineData("sum(job:traffic) < 0.5 * sum(job:traffic offset 1h)", "by (job)", "by (job, path)")]
    [InlineData("job:traffic < 0.5 * job:traffic offset 10m", "job:traffic", "job:load")]
    [InlineData("avg_over_time(job:traffic[15m]) > 9", "job:traffic", "job:load")]
    [InlineData("job:traffic > 9", "job:traffic", "job:load")]
    public async Task Edited_recording_rule_is_harmless_if_the_alert_keeps_its_history(string expression, string oldText, string newText) =>
        Assert.Empty((await PreviewAlertAsync(expression, oldText, newText)).Losses);

    [Fact]
    public async Task Group_limit_that_a_firing_alert_exceeds_is_at_risk()
    {
        string[] rules = ["alert: Errors, expr: 'errors > 0'"];

        var preview = await RemotePreview.RunAsync(history.Server.Url, rules, rules, newGroupSetting: "limit: 1");

        Assert.Equal([(AlertLossKind.AtRisk, "would fail")], preview.Losses.Select(loss => (loss.Kind, loss.Harm)));
    }

    [Fact]
    public async Task Enforced_namespace_names_a_quiet_alert_that_loses_other_namespaces()
    {
        var rules = Rules("alert: Full, expr: 'queue > 9'", "alert: Own, expr: 'queue{namespace=\"team-a\"} > 9'");
        using var server = new PreviewedPrometheus(Prometheus() + rules, [new ServerAddress(new($"{history.Server.Url}/"), null)])
        {
            Limits = new(100, TestWaitLimit.Left, TestWaitLimit.Left)
            {
                History = TimeSpan.FromHours(3),
                End = BackfilledPrometheus.Start.AddMinutes(PreviewCheckout.Minutes),
            },
        };

        var preview = await server.PreviewAsync(Prometheus("enforcedNamespaceLabel: namespace") + rules);

        Assert.Equal([("Full", AlertLossKind.AtRisk)], preview.Losses.Select(loss => (loss.Alert, loss.Kind)));
    }

    private Task<AlertPreview> PreviewAlertAsync(string expression, string oldText, string newText) =>
        PreviewAsync(
            oldText,
            newText,
            [
                $"record: 'job:traffic', expr: '{Traffic}'",
                "record: 'job:trend', expr: 'job:traffic / job:traffic offset 1h'",
                $"alert: A, expr: '{expression}'",
            ]
        );

    private Task<AlertPreview> PreviewAsync(string oldText, string newText, string[]? rules = null) =>
        RemotePreview.RunAsync(
            history.Server.Url,
            rules ?? ShopRules,
            [.. (rules ?? ShopRules).Select(rule => rule.Replace(oldText, newText, StringComparison.Ordinal))]
        );

    public sealed class History : IAsyncLifetime
    {
        private const int SlowSince = PreviewCheckout.Minutes - 60;

        public BackfilledPrometheus Server { get; private set; } = null!;

        public async ValueTask InitializeAsync() =>
            Server = await BackfilledPrometheus.StartAsync(
                Binaries.FindLatest("prometheus"),
                [.. ListSeries("checkout", isSlow: true), .. ListSeries("search", isSlow: false)],
                configuration: "",
                TestContext.Current.CancellationToken
            );

        public ValueTask DisposeAsync() => Server.DisposeAsync();

        private static (string, int?[])[] ListSeries(string job, bool isSlow)
        {
            (string, int?[]) Create(string metric, Func<int, int?> getValue, string labels = "") =>
                ($"{metric}{{job=\"{job}\"{labels}}}", [.. Enumerable.Range(0, PreviewCheckout.Minutes + 1).Select(getValue)]);

            var errorCount = isSlow ? 2 : 1;
            return
            [
                Create("up", _ => 1),
                Create("errors", minute => minute < SlowSince ? 0 : errorCount),
                Create("info", _ => 1),
                Create("info", minute => minute == SlowSince - 30 ? 1 : null, ",copy=\"true\""),
                Create("job:slow", minute => isSlow && minute > SlowSince ? 1 : 0),
                Create("job:traffic", _ => 1),
                Create("job:trend", _ => 1),
                Create("retired", minute => minute < SlowSince ? 0 : null),
                Create("queue", _ => 1, isSlow ? ",namespace=\"team-a\"" : ",namespace=\"team-b\""),
                Create("seconds_count", minute => 60 * minute, ",path=\"/\""),
                Create("seconds_bucket", minute => 60 * (isSlow ? Math.Min(minute, SlowSince) : minute), ",le=\"1\""),
                Create("seconds_bucket", minute => 60 * minute, ",le=\"5\""),
                Create("seconds_bucket", minute => 60 * minute, ",le=\"+Inf\""),
            ];
        }
    }
}
