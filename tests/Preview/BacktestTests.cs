namespace GitOpsOperator.Preview.Tests;

/// <summary>Replays rules on a Prometheus whose data starts at minute 80, and that is down from minute 150 to minute 180.</summary>
[Tier(Tier.Long)]
public sealed class BacktestTests(BacktestTests.History history) : IClassFixture<BacktestTests.History>
{
    private const string Routes = """
        route: {receiver: nobody, routes: [{receiver: pager, match: {team: prod-a, pod: ""}}]}
        receivers: [{name: nobody}, {name: pager, webhook_configs: [{}]}]
        """;

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("expr: load > 5", 3, "")]
    [InlineData("expr: load > 5, for: 10m", 0, "")]
    [InlineData("expr: load > 5, keep_firing_for: 15m", 2, "")]
    [InlineData("expr: absent(up)", 0, "no data at all")]
    [InlineData("expr: absent(job_ok)", 1, "no data at all")]
    [InlineData("expr: 'load{pod=\"typo\"} > 5'", 0, "no series match load{pod=")]
    [InlineData("expr: young > 0, for: 30m", null, "too little history")]
    [InlineData("expr: young > 0", 1, "first part of the period")]
    [InlineData("expr: lod > 5", null, "no series match lod")]
    [InlineData("expr: load offset 30d > 5", null, "no history of load")]
    [InlineData("expr: load > 5, for: 3h", null, "too little data")]
    [InlineData("expr: load @ end() > 5", null, "range query")]
    [InlineData("expr: load > 5, labels: {pod: same}", 1, "duplicates")]
    [InlineData("expr: load > 5, labels: {level: '{{ $value }}'}", 3, "uses $value")]
    public async Task Count_is_exact_or_unknown_with_a_reason(string rule, int? firings, string finding)
    {
        using var checkout = new PreviewCheckout(history.Server.Url).Write("rules.yaml", PreviewCheckout.RuleFile($"alert: A, {rule}"));

        var result = (await checkout.ListRulesAsync())["A"];

        Assert.Equal((firings, firings is null), ((int?)result["firings"], result["reason"] is not null));
        Assert.Contains(finding, $"{result["findings"]}", StringComparison.Ordinal);
    }

    [Theory, InlineData("limit: 1", 1), InlineData("interval: 500ms", 3), InlineData("query_offset: 130m", 2)]
    public async Task Changed_group_setting_changes_its_rules(string setting, int firings)
    {
        var rules = PreviewCheckout.RuleFile("alert: A, expr: load > 5", "alert: Always, expr: vector(1), for: 5m");
        using var checkout = new PreviewCheckout(history.Server.Url, ("a.rules", rules)).Write("a.rules", $"{rules}  {setting}");

        var results = await checkout.ListRulesAsync();

        Assert.Equal((3, firings), ((int?)results["A"]["before"]!["firings"], (int?)results["A"]["firings"]));
        Assert.Equal((0, 1), ((int?)results["Always"]["firings"], (int?)results["Always"]["after"]!["alreadyFiring"]));
    }

    [Fact]
    public async Task Changed_recording_rule_replays_its_unchanged_dependents_on_the_new_values()
    {
        var rules = PreviewCheckout.RuleFile(
            "record: raw, expr: up * 2",
            "record: load, expr: raw",
            "alert: A, expr: load > 5",
            "alert: B, expr: up == 0"
        );
        using var checkout = new PreviewCheckout(history.Server.Url, ("rules.yaml", rules)).Write("rules.yaml", rules.Replace('2', '3'));

        var result = Assert.Single(await checkout.ListRulesAsync()).Value;

        Assert.Equal(("dependent", 3, 0), ($"{result["change"]}", (int?)result["before"]!["firings"], (int?)result["firings"]));
    }

    [Fact]
    public async Task Alerts_are_routed_after_external_labels_and_relabeling()
    {
        await using var alertmanager = await PreviewCheckout.ServeRoutesAsync(Routes);
        using var checkout = new PreviewCheckout(history.Server.Url, ("rules.yaml", PreviewManifests.Rules("alert: Gone, expr: load > 4")));
        checkout.Write("rules.yaml", PreviewManifests.Rules("alert: Some, expr: load > 5", "alert: Dropped, expr: load > 5"));

        var (_, text, _) = await checkout.RunAsync("--alertmanager-url", $"http://127.0.0.1:{alertmanager.Port}");

        Assert.Contains("3 times, 15m in total\n      receivers: pager, nobody (no integrations)\n", text, StringComparison.Ordinal);
        Assert.Contains("  - Gone\n      fires before: ???", text, StringComparison.Ordinal);
        Assert.Contains("! Some: some of the alerts cause no notification", text, StringComparison.Ordinal);
        Assert.Contains("! Dropped: no notification will be sent, because relabeling drops", text, StringComparison.Ordinal);
        Assert.Contains("History: 3h, but the server has data for only 2h1", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Missing_data_has_a_legend_and_a_comment_omits_the_time_before_the_first_sample()
    {
        using var checkout = new PreviewCheckout(history.Server.Url, ("rules.yaml", PreviewManifests.Rules("alert: A, expr: load > 5")));
        checkout.Write("rules.yaml", PreviewManifests.Rules("alert: A, expr: load > 6"));

        var (_, text, _) = await checkout.RunAsync();
        var (_, markdown, _) = await checkout.RunAsync("--output=markdown");

        Assert.Matches(@"(?s)fires before: \?\?.*\? means no data", text);
        Assert.Matches(@"(?s)<br><samp>[·▁-█]+\?+[·▁-█]+.*\? means no data", markdown);
        Assert.DoesNotContain("<samp>?", markdown, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Routing_change_is_applied_to_the_alerts_that_fired()
    {
        using var checkout = new PreviewCheckout(
            history.Server.Url,
            ("rules.yaml", PreviewCheckout.RuleFile("alert: A, expr: load > 5")),
            ("alertmanager.yml", Routes)
        );

        var (_, text, _) = await checkout
            .Write("alertmanager.yml", Routes.Replace("prod-a", "prod-c", StringComparison.Ordinal))
            .RunAsync();

        Assert.Contains("! A would no longer notify any receiver", text, StringComparison.Ordinal);
        Assert.Contains("before: pager\n      receivers after: nobody (no integrations)\n", text, StringComparison.Ordinal);
    }

    public sealed class History : IAsyncLifetime
    {
        private const string Configuration = """
            global: {evaluation_interval: 1m, external_labels: {env: prod}}
            alerting:
              alert_relabel_configs:
              - {source_labels: [env, pod], separator: "-", target_label: team}
              - {source_labels: [pod], target_label: pod, replacement: ""}
              alertmanagers:
              - alert_relabel_configs: [{source_labels: [alertname], regex: Drop.*, action: drop}]
            """;

        public BackfilledPrometheus Server { get; private set; } = null!;

        public async ValueTask InitializeAsync() =>
            Server = await BackfilledPrometheus.StartAsync(
                Binaries.FindLatest("prometheus"),
                [
                    ("up", Generate(_ => 1)),
                    ("young", Generate(minute => minute > 230 ? 1 : null)),
                    ("job_ok", Generate(minute => minute is > 200 and < 220 ? null : 1)),
                    ("""load{pod="a"}""", Generate(minute => minute is (>= 100 and < 105) or (>= 115 and < 120) ? 9 : 1)),
                    ("""load{pod="b"}""", Generate(minute => minute is >= 100 and < 105 ? 9 : 1)),
                ],
                Configuration,
                TestContext.Current.CancellationToken
            );

        public ValueTask DisposeAsync() => Server.DisposeAsync();

        private static int?[] Generate(Func<int, int?> getValue) =>
            [
                .. Enumerable
                    .Range(0, PreviewCheckout.Minutes + 1)
                    .Select(minute => minute is < 80 or (> 150 and < 180) ? null : getValue(minute)),
            ];
    }
}
