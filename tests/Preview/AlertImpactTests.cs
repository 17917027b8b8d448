using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Preview.Impact;

namespace GitOpsOperator.Preview.Tests;

/// <summary>Each case edits <see cref="ScrapedShop"/>, and expects every loss with its severity and cause.</summary>
[Tier(Tier.Test)]
public sealed class AlertImpactTests(ScrapedShop shop) : IClassFixture<ScrapedShop>
{
    private const string ShopJob = "  metrics_path: /shop\n";
    private const string LastRule = "  - {action: labeldrop, regex: zone}\n";
    private const string FirstRoute = "  - {receiver: switch";
    private const string InventoryTarget = "labels: {instance: a}}]";
    private const string InventoryRule = InventoryTarget + "\n  relabel_configs: [{target_label: ";
    private const string CopyFails =
        "the job copy scrapes a target of the job inventory a second time, so a join fails on duplicate series";
    private const string InvalidTimes =
        "the job inventory gives a target an invalid __scrape_interval__ or __scrape_timeout__. The timeout must not exceed the interval";
    private const string ShopFails = "a target of the job shop exceeds";

    [Theory]
    [InlineData("debug_.*", "debug_.*|unread_total")]
    [InlineData("  - {action: drop, source_labels: [__name__], regex: debug_.*}\n", "")]
    [InlineData(LastRule, LastRule + "  - {target_label: tier, replacement: web}\n")]
    [InlineData(LastRule, LastRule + "  - {action: drop, source_labels: [__name__, path], regex: 'requests_total;/debug'}\n")]
    [InlineData(ShopJob, ShopJob + "  sample_limit: 5\n  target_limit: 2\n  label_limit: 20\n  body_size_limit: 1MB\n")]
    [InlineData(ShopJob, ShopJob + "  honor_labels: true\n")]
    [InlineData("scrape_interval: 1s", "scrape_interval: 10s")]
    [InlineData("- {job_name: unused", "# ")]
    [InlineData("  - {targets: [EXPORTER], labels: {instance: b, team: sales, __param_copy: b}}\n", "")]
    [InlineData("job_name: inventory", "job_name: stock")]
    [InlineData("job_name: shop", "job_name: store", "job=\"shop\"", "job=\"store\"")]
    [InlineData("(queue_depth)", "(queue_depth{job=\"shop\"}) * 2")]
    [InlineData("> 100", "> 200")]
    [InlineData(
        "{target_label: __address__",
        "{action: drop, source_labels: [__meta_kubernetes_pod_container_init], regex: 'true'}, {target_label: __address__"
    )]
    [InlineData(InventoryTarget, InventoryRule + "__scrape_interval__, replacement: 2s}]")]
    [InlineData("  - {alert: Down, expr: 'up == 0', labels: {severity: critical}}\n", "")]
    [InlineData(FirstRoute, "  - {receiver: none, matchers: [team=search]}\n" + FirstRoute)]
    [InlineData(FirstRoute, "  - {receiver: chat, continue: true, matchers: [severity=critical]}\n" + FirstRoute)]
    [InlineData("receiver: pager", "receiver: oncall", "name: pager", "name: oncall")]
    [InlineData("title: Alert", "title: Problem")]
    [InlineData(
        "inhibit_rules: []",
        "inhibit_rules: [{source_matchers: [severity=critical], target_matchers: [severity=warning], equal: [alertname]}]"
    )]
    [InlineData(
        "inhibit_rules: []",
        "inhibit_rules: [{source_matchers: [alertname=Down], target_matchers: [severity=warning], equal: [instance]}]"
    )]
    [InlineData("title: Alert", "title: '{{ .CommonLabels.alertname }} is {{ .Status }}'")]
    [InlineData("'up == 0'", "'up{job!=\"unused\"} == 0'")]
    public async Task Harmless_change_causes_no_loss(params string[] edits) => Assert.Empty(await ListLossesAsync(edits));

    [Theory]
    [InlineData("Outage: Errors, Busy can no longer fire: the job shop drops requests_total", "debug_.*", "(debug|requests)_.*")]
    [InlineData("Outage: Panics can no longer fire: the job shop drops panics_total", "debug_.*", "(debug|panics)_.*")]
    [InlineData("Outage: Backlog can no longer fire: the job shop drops queue_depth", "debug_.*", "(debug|queue)_.*")]
    [InlineData(
        "Outage: Errors can no longer fire: the job shop drops some series of requests_total|"
            + "AtRisk: Busy would lose some series: the job shop drops some series of requests_total",
        LastRule,
        LastRule + "  - {action: drop, source_labels: [code], regex: 5..}\n"
    )]
    [InlineData(
        "AtRisk: Busy would lose some series: the job shop removes the label \"path\", which makes series duplicates",
        "regex: zone}",
        "regex: zone}\n  - {action: labeldrop, regex: path}"
    )]
    [InlineData(
        "Outage: Backlog can no longer fire: the job inventory changes the label \"instance\"",
        InventoryTarget,
        "labels: {instance: c}}]"
    )]
    [InlineData(
        "Outage: Backlog can no longer fire: the job inventory drops stock_info|"
            + "AtRisk: InventoryMissing would start to fire: the job inventory drops stock_info",
        InventoryTarget,
        InventoryTarget + "\n  metric_relabel_configs: [{action: keep, source_labels: [__name__], regex: go_.*}]"
    )]
    [InlineData(
        "AtRisk: Errors, Busy, Panics, Down would lose some series: the job shop no longer selects a current target",
        ShopJob,
        ShopJob + "  relabel_configs: [{action: drop, source_labels: [instance], regex: b}]\n"
    )]
    [InlineData(
        "Outage: BackupLate can no longer fire: the job gateway changes the label \"job\"",
        "honor_labels: true",
        "honor_labels: false"
    )]
    [InlineData(
        "Outage: Busy can no longer fire: the job shop yields a sample every 1m, but the query needs them less than 15s apart",
        "scrape_interval: 1s",
        "scrape_interval: 1m"
    )]
    [InlineData(
        "AtRisk: Busy may no longer fire: the job shop yields a sample every 15s, but the query needs them less than 15s apart",
        ShopJob,
        ShopJob + "  scrape_interval: 15s\n"
    )]
    [InlineData(
        $"Outage: Errors, Busy, Panics, Backlog can no longer fire: {ShopFails} sample_limit, so its scrapes fail|"
            + $"AtRisk: Down would start to fire: {ShopFails} sample_limit, so its scrapes fail",
        ShopJob,
        ShopJob + "  sample_limit: 4\n"
    )]
    [InlineData(
        "Outage: Backlog can no longer fire: a target of the job inventory exceeds target_limit, so its scrapes fail|"
            + "AtRisk: InventoryMissing, Down would start to fire: a target of the job inventory exceeds target_limit, so its scrapes fail",
        InventoryTarget,
        "labels: {instance: a}}, {targets: ['other:80']}]"
    )]
    [InlineData(
        $"Outage: Errors, Busy, Panics, Backlog can no longer fire: {ShopFails} label_limit, so its scrapes fail|"
            + $"AtRisk: Down would start to fire: {ShopFails} label_limit, so its scrapes fail",
        ShopJob,
        ShopJob + "  label_limit: 5\n"
    )]
    [InlineData(
        "Outage: Backlog can no longer fire: no rule records instance:queue:sum",
        "record: 'instance:queue:sum'",
        "record: 'queue:sum'"
    )]
    [InlineData(
        "Outage: Backlog can no longer fire: the recording rule instance:queue:sum changes, and the alert has no result at any threshold",
        "sum by (instance) (q",
        "sum (q"
    )]
    [InlineData("Outage: Backlog can no longer fire: no series match queue_dpeth", "(queue_depth)", "(queue_dpeth)")]
    [InlineData(
        "Outage: Busy can no longer fire: the job shop yields a sample every 1s, but the query needs them less than 500ms apart",
        "[30s]",
        "[1s]"
    )]
    [InlineData(
        "AtRisk: Errors would stop firing for some series: the expression changes while the alert fires",
        "code=\"500\"",
        "code=\"500\", instance=~\"a|c\""
    )]
    [InlineData(
        $"Outage: Backlog can no longer fire: {InvalidTimes}|AtRisk: InventoryMissing would start to fire: {InvalidTimes}|"
            + $"AtRisk: Down would lose some series: {InvalidTimes}",
        InventoryTarget,
        InventoryRule + "__scrape_interval__, replacement: 500ms}]"
    )]
    public async Task Lost_data_names_the_alerts_and_the_cause(string expected, params string[] edits) =>
        Assert.Equal(expected.Split('|'), await ListLossesAsync(edits));

    [Theory]
    [InlineData("AtRisk: Watchdog would no longer reach switch: the routes change", "alertname=Watchdog", "alertname=Watchdgo")]
    [InlineData(
        "AtRisk: Errors would no longer reach pager: the rule's name or labels change",
        "> 0', labels: {severity: critical",
        "> 0', labels: {severity: critcal"
    )]
    [InlineData("Outage: Busy, Panics would no longer notify any receiver: the routes change", "receiver: sales", "receiver: none")]
    [InlineData("AtRisk: Busy, Panics would no longer reach sales: the job shop changes the label \"team\"", "team: sales", "team: sale")]
    [InlineData(
        "AtRisk: Errors, Down would lose a notification: pager loses a pagerduty integration",
        ", pagerduty_configs: [{routing_key: k}]",
        ""
    )]
    [InlineData(
        "AtRisk: Errors, Down would at times not reach pager: a time interval mutes the route",
        "{receiver: pager,",
        "{receiver: pager, mute_time_intervals: [night],"
    )]
    [InlineData(
        "AtRisk: Watchdog would be inhibited: an inhibition rule compares the label \"node\", which these alerts and Errors lack",
        "inhibit_rules: []",
        "inhibit_rules: [{source_matchers: [severity=critical], target_matchers: [severity=none], equal: [node]}]"
    )]
    [InlineData(
        "AtRisk: Watchdog would be inhibited: an inhibition rule compares the label \"node\", which these alerts and Down lack",
        "inhibit_rules: []",
        "inhibit_rules: [{source_match: {alertname: Down}, target_match: {severity: none}, equal: [node]}]"
    )]
    [InlineData(
        "AtRisk: Busy, Panics would be inhibited: Errors fires now and matches an inhibition rule",
        "inhibit_rules: []",
        "inhibit_rules: [{source_matchers: [alertname=Errors], target_matchers: [severity=warning], equal: [team]}]"
    )]
    [InlineData("AtRisk: Heartbeat would no longer reach switch: the rule's name or labels change", "alert: Watchdog", "alert: Heartbeat")]
    [InlineData(
        "AtRisk: Watchdog would be inhibited: an inhibition rule has no \"equal\", so any Down suppresses them",
        "inhibit_rules: []",
        "inhibit_rules: [{source_match: {alertname: Down}, target_match: {severity: none}}]"
    )]
    public async Task Lost_notification_names_the_alerts_and_the_receiver(string expected, params string[] edits) =>
        Assert.Equal(expected.Split('|'), await ListLossesAsync(edits));

    [Theory]
    [InlineData("Backlog, InventoryMissing, Down", "metrics_path: /inventory", "metrics_path: /v2")]
    [InlineData("Backlog, InventoryMissing, Down", InventoryTarget, InventoryTarget + "\n  authorization: {credentials: new}")]
    [InlineData(
        "Errors, Busy, Panics, Backlog",
        "  - {action: drop,",
        "  - {action: drop, source_labels: [zone], regex: west}\n  - {action: drop,"
    )]
    [InlineData("Watchdog", "http://switch", "http://other")]
    [InlineData("Backlog, InventoryMissing, Down", InventoryTarget, InventoryRule + "__scrape_native_histograms__, replacement: 'true'}]")]
    public async Task Change_that_only_a_request_can_test_names_the_alerts_at_stake(string expected, params string[] edits)
    {
        var losses = (await shop.PreviewAsync(edits)).Losses;

        Assert.Equal(expected, string.Join(", ", losses.Select(loss => loss.Alert)));
        Assert.All(losses, loss => Assert.Equal(AlertLossKind.Undecided, loss.Kind));
    }

    [Theory]
    [InlineData(
        "AtRisk: Extra may no longer fire: the job shop drops some series of unread_total",
        "unread_total{status=~\"5..\"}",
        LastRule,
        LastRule + @"  - {action: drop, source_labels: [status], regex: '5\d\d'}" + "\n"
    )]
    [InlineData(
        "Undecided: whether Extra can still fire: the job shop drops crashes_total",
        "crashes_total",
        "debug_.*",
        "(debug|crashes)_.*"
    )]
    [InlineData(
        "Undecided: whether Extra can still fire: the server cannot evaluate the rule together with its changed recording rules",
        "stock_info * on (instance) group_left paths",
        "by (instance) (requests",
        "by (instance, path) (requests"
    )]
    [InlineData(
        "AtRisk: Extra would no longer reach sales: the job shop changes the label \"team\"",
        "crashes_total{job=\"shop\"}",
        "team: sales",
        "team: sale"
    )]
    [InlineData("AtRisk: Extra would no longer reach sales: the routes change", "crashes_total", "namespace=shop", "namespace=shpo")]
    [InlineData(
        "AtRisk: Extra would be inhibited: an inhibition rule compares fewer labels with Down",
        "unread_total",
        "equal: [instance, owner]",
        "equal: [instance]"
    )]
    [InlineData(
        "Undecided: whether Extra can still fire: ServiceMonitor shop/broker no longer selects a current target",
        "messages",
        "- {job_name: serviceMonitor/shop/broker/1",
        "# "
    )]
    [InlineData(
        "Outage: Extra can no longer fire: the job inventory drops scrape_errors_total",
        "scrape_errors_total > 0",
        InventoryTarget,
        InventoryTarget + "\n  metric_relabel_configs: [{action: drop, source_labels: [__name__], regex: scrape_.*}]"
    )]
    public async Task Alert_of_another_shape_is_followed_too(string expected, string expression, params string[] edits)
    {
        string[] baseline =
        [
            "  - {alert: Watchdog",
            $"  - {{alert: Extra, expr: '{expression}'}}\n"
                + "  - {record: paths, expr: 'sum by (instance) (requests_total)'}\n  - {alert: Watchdog",
            FirstRoute,
            "  - {receiver: sales, matchers: [namespace=shop]}\n" + FirstRoute,
            "inhibit_rules: []",
            "inhibit_rules: [{source_matchers: [alertname=Down], target_matchers: [alertname=Extra], equal: [instance, owner]}]",
        ];

        var losses = (await shop.PreviewAsync(edits, baseline)).Losses.Where(loss => loss.Alert == "Extra");

        Assert.Equal([expected], Describe(losses));
    }

    [Theory]
    [InlineData("stock_info", "", $"AtRisk: Backlog, Extra may no longer fire: {CopyFails}")]
    [InlineData("topk by (instance) (1, stock_info)", "", $"AtRisk: Backlog may no longer fire: {CopyFails}")]
    [InlineData("stock_info{job=\"inventory\"}", "", $"AtRisk: Backlog may no longer fire: {CopyFails}")]
    [InlineData("stock_info", "metric_relabel_configs: [{action: drop, source_labels: [__name__], regex: stock_info}], ", null)]
    [InlineData("stock_info", "params: {shelf: [b]}, ", null)]
    public async Task Second_job_for_a_target_fails_the_joins_that_read_both_copies(string partner, string fields, string? expected)
    {
        const string Watchdog = "  - {alert: Watchdog";
        var copy = $"- {{job_name: copy, metrics_path: /inventory, {fields}static_configs: [{{targets: [EXPORTER], {InventoryTarget}}}\n";

        var preview = await shop.PreviewAsync(
            ["- {job_name: unused", copy + "- {job_name: unused"],
            [Watchdog, $"  - {{alert: Extra, expr: 'queue_depth * on (instance) group_left {partner}'}}\n{Watchdog}"]
        );

        Assert.Equal(expected is null ? [] : [expected], Describe(preview.Losses));
    }

    [Theory]
    [InlineData("Undecided: whether Nightly can still fire: the job batch drops old", "regex: nothing", "regex: old")]
    [InlineData(null, "regex: nothing", "regex: unread")]
    [InlineData(
        "Undecided: whether Nightly, Down can still fire: the job batch has no target now, and may not select its former targets again",
        "  metrics_path: /batch",
        "  metrics_path: /other"
    )]
    public async Task Job_without_targets_is_compared_on_its_former_targets(string? expected, params string[] edits)
    {
        string[] baseline = ["  - {alert: Down", "  - {alert: Nightly, expr: 'old{job=\"batch\"} > 0'}\n  - {alert: Down"];

        Assert.Equal(expected is null ? [] : [expected], Describe((await shop.PreviewAsync(edits, baseline, readsAll: true)).Losses));
    }

    [Theory]
    [InlineData(AlertLossKind.AtRisk, "queue_depth < queue_depth offset 1d", "team: sales", "team: sales, tier: web")]
    [InlineData(null, "sum(queue_depth) < sum(queue_depth offset 1d)", "team: sales", "team: sales, tier: web")]
    [InlineData(null, "queue_depth > 9 * avg_over_time(queue_depth[1d])", "team: sales", "team: sales, tier: web")]
    [InlineData(AlertLossKind.AtRisk, "rate(queue_depth[29s]) > 9", "[29s]", "[2s]")]
    [InlineData(AlertLossKind.Undecided, "workers > 9", "workers", "unread_total", "debug_.*", "(debug|unread)_.*")]
    [InlineData(AlertLossKind.Undecided, "workers > 9", "workers", "carts", "job_name: inventory", "job_name: stock")]
    [InlineData(AlertLossKind.Undecided, "workers > 9 or messages > 9", "workers", "carts", "job_name: inventory", "job_name: stock")]
    [InlineData(AlertLossKind.Undecided, "crashes{job=\"shop\"} / up", "crashes{job=\"shop\"}", "sum(crashes{job=\"shop\"})")]
    [InlineData(AlertLossKind.Undecided, "sum by (team) (crashes) > 0", "by (team) (crashes)", "(crashes)")]
    [InlineData(null, "sum by (team, pod) (crashes) > 0", "(team, pod)", "(team)")]
    public async Task Change_that_stored_samples_cannot_show_is_judged_by_its_labels(
        AlertLossKind? expected,
        string expression,
        params string[] edits
    )
    {
        string[] baseline = ["  - {alert: Watchdog", $"  - {{alert: Extra, expr: '{expression}'}}\n  - {{alert: Watchdog"];

        var preview = await shop.PreviewAsync(edits, baseline);

        Assert.Equal(expected, preview.Losses.SingleOrDefault(loss => loss.Alert == "Extra")?.Kind);
    }

    [Theory, InlineData("0s", "10m", true), InlineData("0s", "1m", false), InlineData("9m", "10m", false)]
    public async Task Recording_rule_that_lags_behind_its_alert_silences_it(string alertOffset, string recordingOffset, bool isLost)
    {
        const string Recording = "{record: 'instance:queue:sum', expr: 'sum by (instance) (queue_depth)'}";
        var groups = $"- {{name: sums, interval: 1s, rules: [{Recording}]}}\n- name: shop\n  query_offset: {alertOffset}";

        var preview = await shop.PreviewAsync(
            ["{name: sums,", $"{{name: sums, query_offset: {recordingOffset},"],
            [$"  - {Recording}\n", "", "- name: shop", groups]
        );

        Assert.Equal(isLost ? [("Backlog", AlertLossKind.Outage)] : [], preview.Losses.Select(loss => (loss.Alert, loss.Kind)));
    }

    [Theory, InlineData("1m", false), InlineData("15m", true)]
    public async Task Renamed_group_resolves_a_firing_alert_with_a_long_pending_period(string period, bool resolves)
    {
        string[] baseline = ["alert: Errors,", $"alert: Errors, for: {period},", "alert: Busy,", $"alert: Busy, for: {period},"];

        var preview = await shop.PreviewAsync(["- name: shop", "- name: store"], baseline);

        Assert.Equal(resolves ? ["Errors"] : [], preview.Losses.Select(loss => loss.Alert));
    }

    [Fact]
    public async Task Rule_file_that_moves_to_another_ConfigMap_restarts_the_pending_period()
    {
        var text = PreviewManifests.Prometheus() + PreviewManifests.Rules("alert: Slow, expr: up, for: 15m");
        var manifest = PreviewManifests.Read<PrometheusManifest>(text);
        var files = await PreviewManifests.RenderAsync(manifest);
        var reader = new RuleSetReader(manifest, manifest.Prometheus.Spec);
        var movedFiles = files with { Rules = [new("empty", files.Rules[0].Files.Clear()), .. files.Rules] };

        RulePair Compare(PrometheusFiles after) => new("Slow", reader.Read(after).Rules[0], reader.Read(files).Rules[0]);

        Assert.True(Compare(movedFiles).RestartsPendingPeriod);
        Assert.False(Compare(files).RestartsPendingPeriod);
    }

    [Fact]
    public async Task Renamed_group_is_not_checked_without_the_firing_alerts()
    {
        var preview = await shop.PreviewAsync(["- name: shop", "- name: store"], ["alert: Busy,", "alert: Busy, for: 1h,"], maxQueries: 0);

        Assert.Equal(("Busy", AlertLossKind.Undecided), Assert.Single(preview.Losses.Select(loss => (loss.Alert, loss.Kind))));
    }

    [Fact]
    public async Task Deleted_job_is_no_alarm_for_a_general_alert_without_series()
    {
        string[] baseline = ["'up == 0'", "'other_total{code=\"500\"} > 0'"];

        Assert.Empty((await shop.PreviewAsync(["- {job_name: unused", "# "], baseline)).Losses);
    }

    [Theory]
    [InlineData(0, "Errors, Busy, Panics, Backlog, BackupLate, InventoryMissing, Down")]
    [InlineData(2, "Errors, Busy")]
    public async Task Exhausted_budget_leaves_the_alerts_at_stake_undecided(int maxQueries, string expected)
    {
        var preview = await shop.PreviewAsync(["debug_.*", "(debug|requests)_.*"], maxQueries: maxQueries);

        Assert.Matches(
            $"^Not checked: whether {expected} can still fire: .*maxQueries",
            Assert.Single(PreviewMessages.ListLosses(preview, 99))
        );
    }

    [Theory]
    [InlineData("Errors", LastRule, LastRule + "  - {target_label: tier, replacement: web}\n")]
    [InlineData("Errors", "> 0', labels: {severity: critical", "> 0', labels: {tier: web, severity: critical")]
    [InlineData("", "== 0', labels: {severity: critical", "== 0', labels: {tier: web, severity: critical")]
    public async Task Firing_alert_with_new_labels_is_named_as_notifying_again(string expected, params string[] edits)
    {
        var preview = await shop.PreviewAsync(edits);

        Assert.Empty(preview.Losses);
        Assert.Equal(expected, string.Join(", ", preview.Renotified));
    }

    [Fact]
    public async Task Dropping_an_unread_metric_needs_no_series() =>
        Assert.Empty((await shop.PreviewAsync(["debug_.*", "(debug|unread)_.*"], maxQueries: 2)).Losses);

    [Theory, InlineData("", true), InlineData("- {job_name: cart, static_configs: [{targets: [EXPORTER]}]}\n", false)]
    public async Task Missing_metric_of_a_new_alert_is_no_warning_if_its_job_arrives_too(string newJob, bool hasWarning)
    {
        const string Watchdog = "  - {alert: Watchdog";

        var preview = await shop.PreviewAsync([
            Watchdog,
            "  - {alert: Cart, expr: carts > 1}\n" + Watchdog,
            "- {job_name: unused",
            newJob + "- {job_name: unused",
        ]);

        Assert.Equal(hasWarning, PreviewMessages.ListWarnings(preview, 5).Any());
    }

    private static string[] Describe(IEnumerable<AlertLoss> losses) =>
        [.. AlertLoss.Describe(losses, maxNames: 99).Select(loss => $"{loss.Kind}: {loss.Text}")];

    private async Task<string[]> ListLossesAsync(string[] edits) => Describe((await shop.PreviewAsync(edits)).Losses);
}
