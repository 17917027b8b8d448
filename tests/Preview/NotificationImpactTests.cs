using GitOpsOperator.Preview.Impact;

namespace GitOpsOperator.Preview.Tests;

/// <summary>Edits the notification times, the templates and the remote write of <see cref="ScrapedShop"/>.</summary>
[Tier(Tier.Test)]
public sealed class NotificationImpactTests(ScrapedShop shop) : IClassFixture<ScrapedShop>
{
    private const string Root = "  receiver: chat\n";
    private const string Pager = "{receiver: pager,";
    private const string Switch = "{receiver: switch,";
    private const string Title = "title: Alert";
    private const string Key = "routing_key: k";
    private const string ChatAlerts = "Backlog, BackupLate, InventoryMissing";
    private const string Destination = "url: 'http://mimir/push'";
    private const string ManagedUrl = "http://prometheus-operated.team-a.svc/api/v1/write";
    private const string KeepRule = ", write_relabel_configs: [{action: keep, source_labels: [__name__], regex: ";

    private static readonly string[] Summaries = ["labels: {sev", "annotations: {summary: text}, labels: {sev"];
    private static readonly string[] RemoteWrite = ["scrape_configs:", $"remote_write: [{{{Destination}}}]\nscrape_configs:"];

    [Theory]
    [InlineData(Root, Root + "  group_wait: 15m\n")]
    [InlineData(Root, Root + "  group_interval: 10m\n")]
    [InlineData(Root, Root + "  repeat_interval: 1h\n")]
    [InlineData(Pager, Pager + " repeat_interval: 1w,")]
    [InlineData(Pager, Pager + " group_interval: 1h, group_by: ['...'],")]
    [InlineData("  - " + Pager, "  - {receiver: pager, continue: true, group_wait: 1h, matchers: [severity=critical]}\n  - " + Pager)]
    [InlineData("  - " + Pager, "  - {receiver: chat, group_wait: 1h, matchers: [team=search]}\n  - " + Pager)]
    [InlineData(Title, "title: '{{ range .Alerts.Firing }}{{ .Annotations.summary | toUpper }}{{ end }}'")]
    [InlineData(Title, Title + ", title_link: '{{ .CommonAnnotations.runbook }}'")]
    [InlineData(Key, Key + ", severity: '{{ .CommonLabels.severity }}'")]
    [InlineData(Title, "title: '', text: Alert")]
    [InlineData("summary: text", "summary: '{{ $labels.instance | stripPort }} has {{ $value | humanize }}'")]
    [InlineData("summary: text", "summary: '{{- if $labels.pod }}{{ printf \"%.1f\" .Value }}{{ else }}{{ $labels }}{{ end -}}'")]
    public async Task Ordinary_tuning_causes_no_loss(params string[] edits) => Assert.Empty(await ListLossesAsync(edits, Summaries));

    [Theory]
    [InlineData("Errors, Down would reach pager up to 30h late: group_wait becomes 30h", Pager, Pager + " group_wait: 30h,")]
    [InlineData("Errors, Down would reach pager up to 168h late: group_interval becomes 168h", Pager, Pager + " group_interval: 1w,")]
    [InlineData(
        "Busy, Panics would reach sales up to 16m late: group_wait becomes 16m",
        "{receiver: sales,",
        "{receiver: sales, group_wait: 16m,"
    )]
    [InlineData(
        "Watchdog would reach switch only every 725m instead of every 245m: the alert always fires, so a dead man's switch may expect it",
        Root,
        Root + "  repeat_interval: 12h\n"
    )]
    [InlineData(
        $"{ChatAlerts} would lose a message: the slack field \"text\" of chat reads a field that does not exist. "
            + "Try amtool template render",
        Title,
        Title + ", text: '{{ .Annotations.summary }}'"
    )]
    [InlineData(
        $"{ChatAlerts} would lose a message: the slack field \"title\" of chat calls an undefined name. Try amtool template render",
        Title,
        "title: '{{ template \"slack.titel\" . }}'"
    )]
    [InlineData(
        $"{ChatAlerts} would lose a message: the slack field \"title\" of chat fails. Try amtool template render",
        Title,
        "title: '{{ .Status'"
    )]
    [InlineData(
        $"{ChatAlerts} would lose a message: the slack field \"title\" of chat is empty",
        Title,
        "title: '{{ .CommonAnnotations.sumary }}'"
    )]
    [InlineData(
        "Errors, Down would lose a message: the pagerduty field \"severity\" of pager is not one of critical, error, warning, info",
        Key,
        Key + ", severity: page"
    )]
    public async Task Late_or_broken_notification_is_at_risk(string expected, params string[] edits) =>
        Assert.Equal([$"AtRisk: {expected}"], await ListLossesAsync(edits, Summaries));

    [Fact]
    public async Task Inherited_wait_delays_every_alert_except_on_a_route_with_its_own_wait()
    {
        var preview = await shop.PreviewAsync([Root, Root + "  group_wait: 30h\n"], [Pager, Pager + " group_wait: 0s,"]);

        Assert.Equal($"Busy, Panics, {ChatAlerts}, Watchdog", string.Join(", ", preview.Losses.Select(loss => loss.Alert)));
        Assert.All(preview.Losses, loss => Assert.Equal(AlertLossKind.AtRisk, loss.Kind));
    }

    [Fact]
    public async Task Faster_route_to_a_shared_integration_does_not_hide_a_late_page()
    {
        string[] baseline =
        [
            "  - " + Pager,
            "  - {receiver: copy, continue: true, matchers: [severity=critical]}\n  - " + Pager,
            "{name: none}",
            "{name: copy, webhook_configs: [{url: 'http://pager'}]}",
        ];

        var losses = await ListLossesAsync([Pager, Pager + " group_wait: 1h,"], baseline);

        Assert.Equal(["AtRisk: Errors, Down would reach pager up to 1h late: group_wait becomes 1h"], losses);
    }

    [Theory, InlineData("count(up) > 0", true), InlineData("count(up) > 99", false)]
    [InlineData("vector(1) > 0", true), InlineData("vector(0) > 1", false)]
    public async Task Heartbeat_that_reads_series_is_recognized_by_its_replay(string expression, bool isHeartbeat)
    {
        var preview = await shop.PreviewAsync([Switch, Switch + " repeat_interval: 12h,"], ["vector(1)", expression]);

        Assert.Equal(isHeartbeat ? ["Watchdog"] : [], preview.Losses.Select(loss => loss.Alert));
    }

    [Fact]
    public async Task Heartbeat_that_reads_series_is_recognized_on_a_route_that_any_series_could_match()
    {
        string[] baseline = ["vector(1)", "count(up) > 0", "alertname=Watchdog", "heartbeat=yes", "severity: none", "heartbeat: 'yes'"];

        var preview = await shop.PreviewAsync([Switch, Switch + " repeat_interval: 12h,"], baseline);

        Assert.Equal([("Watchdog", AlertLossKind.AtRisk)], preview.Losses.Select(loss => (loss.Alert, loss.Kind)));
    }

    [Theory]
    [InlineData("html: Alert", "html: '', text: Alert", false)]
    [InlineData("text: Alert", "html: Alert", false)]
    [InlineData("html: Alert", "html: ''", true)]
    [InlineData("html: '', text: Alert", "html: ''", true)]
    public async Task Email_needs_only_one_of_its_bodies(string oldBody, string newBody, bool isLost)
    {
        var losses = await ListLossesAsync(
            [oldBody, newBody],
            ["{name: switch,", $"{{name: switch, email_configs: [{{to: a, {oldBody}}}],"]
        );

        Assert.Equal(isLost, losses.Length > 0);
    }

    [Theory]
    [InlineData(".CommonAnnotations.summary", "{summary:", "{description:", true)]
    [InlineData("index .CommonAnnotations \"summary\"", "{summary:", "{description:", true)]
    [InlineData(".CommonAnnotations.Values", "{summary:", "{description:", true)]
    [InlineData(".GroupLabels.severity", "group_by: [severity]", "group_by: [alertname]", true)]
    [InlineData(".CommonLabels.severity", "group_by: [severity]", "group_by: [alertname]", false)]
    [InlineData(".CommonLabels.severity", "severity: warning", "severity: info", false)]
    [InlineData(".CommonLabels.summary", "{summary:", "{description:", false)]
    [InlineData("template \"slack.default.title\" .", "{summary:", "{description:", false)]
    public async Task Template_that_reads_a_lost_input_is_undecided_without_amtool(string action, string from, string to, bool isUndecided)
    {
        string[] baseline = [.. Summaries, Title, $"title: '{{{{ {action} }}}}'", Root, Root + "  group_by: [severity]\n"];

        var preview = await shop.PreviewAsync([from, to], baseline, hasAmtool: false);

        Assert.Equal(isUndecided ? [AlertLossKind.Undecided] : [], preview.Losses.Select(loss => loss.Kind).Distinct());
    }

    [Theory]
    [InlineData("{{ $labels.instance | humanize }}")]
    [InlineData("{{ $value | toUpper }}")]
    [InlineData("{{ $value.sum }}")]
    [InlineData("{{ if gt $value 5 }}high{{ end }}")]
    [InlineData("{{ query \"typo\" | first | value }}")]
    public async Task New_annotation_template_that_can_fail_is_undecided(string template)
    {
        string[] baseline = ["alert: Down,", "alert: Down, annotations: {summary: 'plain'},"];

        Assert.Equal(
            ["Undecided: whether Down keeps its text: annotations.summary has a new template that can fail. Try promtool test rules"],
            await ListLossesAsync(["plain", template], baseline)
        );
        Assert.Empty(await ListLossesAsync(["plain", "reworded"], [.. baseline, "plain", $"plain {template}"]));
    }

    [Fact]
    public async Task Renamed_annotation_empties_the_template_that_reads_it()
    {
        string[] baseline = [.. Summaries, Title, "title: '{{ .CommonAnnotations.summary }}'"];

        Assert.Equal(
            [$"AtRisk: {ChatAlerts} would lose a message: the slack field \"title\" of chat is empty"],
            await ListLossesAsync(["{summary:", "{description:"], baseline)
        );
    }

    [Theory]
    [InlineData("message: a", "message: a, parse_mode: MarkdownV2")]
    [InlineData("message: a", "message: a < b")]
    [InlineData("'http://switch'", "'http://switch', timeout: 1ms")]
    public async Task Value_that_only_the_service_can_judge_is_not_checked(params string[] edits)
    {
        var preview = await shop.PreviewAsync(edits, ["{name: switch,", "{name: switch, telegram_configs: [{chat_id: 1, message: a}],"]);

        Assert.Equal([("Watchdog", AlertLossKind.Undecided)], preview.Losses.Select(loss => (loss.Alert, loss.Kind)));
    }

    [Theory]
    [InlineData(null, "debug_.*", "debug_.*|never_exported")]
    [InlineData(null, Destination, Destination + ", queue_config: {max_shards: 5}")]
    [InlineData(null, Destination, Destination + KeepRule + "'.+'}]")]
    [InlineData("Undecided: whether remote alerts can still fire: the job shop drops unread_total", "debug_.*", "(debug|unread)_.*")]
    [InlineData("Undecided: whether remote alerts can still fire: the job unused is removed", "- {job_name: unused", "# ")]
    [InlineData("Undecided: whether remote alerts can still fire: remote write 1 changes url", "mimir/push", "mimir/write")]
    [InlineData(
        "Undecided: whether remote alerts can still fire: remote write 1 drops unread_total",
        Destination,
        Destination + ", write_relabel_configs: [{action: drop, source_labels: [__name__], regex: unread_total}]"
    )]
    [InlineData(
        "AtRisk: remote alerts would lose all samples: remote write 1 drops every metric",
        Destination,
        Destination + KeepRule + "typo}]"
    )]
    [InlineData("AtRisk: remote alerts would lose all samples: remote write 1 is removed", $"remote_write: [{{{Destination}}}]", "")]
    public async Task Samples_that_leave_the_server_may_feed_other_alerts(string? expected, params string[] edits) =>
        Assert.Equal(expected is null ? [] : [expected], await ListLossesAsync(edits, RemoteWrite));

    [Fact]
    public async Task Dropped_metric_that_is_not_forwarded_causes_no_loss() =>
        Assert.Empty(
            await ListLossesAsync(["debug_.*", "(debug|unread)_.*"], [.. RemoteWrite, Destination, Destination + KeepRule + "up}]"])
        );

    [Theory]
    [InlineData("sum by (instance) (unread_total)", "sum(unread_total)", "the recording rules of unread:sum change")]
    [InlineData("debug_.*", "(debug|unread)_.*", "the job shop drops unread_total")]
    [InlineData("sum by (instance) (unread_total)", "sum by(instance)(unread_total)", null)]
    public async Task Forwarded_recording_rule_may_feed_other_alerts(string oldText, string newText, string? cause)
    {
        const string Recording = "{record: 'unread:sum', expr: 'sum by (instance) (unread_total)'}\n  - {alert: Down";
        string[] baseline = [.. RemoteWrite, Destination, Destination + KeepRule + "'unread:.*'}]", "{alert: Down", Recording];

        Assert.Equal(
            cause is null ? [] : [$"Undecided: whether remote alerts can still fire: {cause}"],
            await ListLossesAsync([oldText, newText], baseline)
        );
    }

    [Fact]
    public async Task Each_job_of_a_removed_monitor_is_followed_to_a_managed_destination()
    {
        var preview = await shop.PreviewAsync(["- {job_name: unused", "# "], [.. RemoteWrite, "http://mimir/push", ManagedUrl]);

        var losses = await RemoteAlertTests.FollowAsync(
            preview.Losses,
            "alert: First, expr: 'up{job=\"unused\"} == 0'",
            "alert: Second, expr: 'up{job=\"spare\"} == 0'",
            "alert: Other, expr: 'up{job=\"shop\"} == 0'"
        );

        Assert.Equal(["First", "Second"], losses.Select(loss => loss.Alert).Order());
    }

    private async Task<string[]> ListLossesAsync(string[] edits, string[] baseline) =>
        [
            .. AlertLoss
                .Describe((await shop.PreviewAsync(edits, baseline)).Losses, maxNames: 99)
                .Select(loss => $"{loss.Kind}: {loss.Text}"),
        ];
}
