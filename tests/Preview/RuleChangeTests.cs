using GitOpsOperator.Preview.Impact;

namespace GitOpsOperator.Preview.Tests;

/// <summary>Tests which rules a preview lists, and how it presents their changes.</summary>
public sealed class RuleChangeTests : IAsyncLifetime
{
    private MockPrometheus _mock = null!;

    public async ValueTask InitializeAsync() => _mock = await MockPrometheus.StartAsync();

    public ValueTask DisposeAsync() => _mock.DisposeAsync();

    [Theory]
    [InlineData("ratio{slo='a'}", false, false)]
    [InlineData("ratio{slo!='b'}", false, false)]
    [InlineData("ratio{slo!~'b|c'}", false, false)]
    [InlineData("ratio{job='web'}", false, false)]
    [InlineData("{__name__=~'link_.*'}", false, false)]
    [InlineData("burn{slo='a'}", false, false)]
    [InlineData("burn{slo='b'}", true, false)]
    [InlineData("ratio{cluster='prod'}", true, false)]
    [InlineData("{__name__=~'rat.*'}", true, false)]
    [InlineData("ratio{slo=~'[[:alpha:]]'}", true, false)]
    [InlineData("ratio{slo='b'}", true, true)]
    public async Task Recording_rule_affects_only_the_alerts_that_can_select_its_series(string selector, bool isListed, bool losesInput)
    {
        string[] rules =
        [
            "record: ratio, expr: up, labels: {slo: a}",
            "record: burn, expr: \"ratio{slo='a'}\"",
            "record: burn, expr: \"ratio{slo='b'}\"",
            $"alert: A, expr: \"{selector} > 1\"",
        ];
        string[] extendedRules = [.. rules, "record: ratio, expr: \"up{job='api'}\", labels: {slo: b}"];

        var addition = await PreviewAsync(rules, extendedRules);
        var removal = await PreviewAsync(extendedRules, rules);

        Assert.Equal((isListed, isListed), (!addition.Rules.IsEmpty, !removal.Rules.IsEmpty));
        Assert.Equal(losesInput, PreviewMessages.ListWarnings(removal, 1).Any());
    }

    [Theory]
    [InlineData("source_tenants: [a]", "source_tenants: [a, b]", true)]
    [InlineData("", "partial_response_strategy: warn", true)]
    [InlineData("", "query_offset: 0s", true)]
    [InlineData("limit: 1", "limit: 2", true)]
    [InlineData("", "limit: 0", false)]
    [InlineData("interval: 60s", "interval: 1m", false)]
    public void Definition_reflects_the_settings_of_the_group(string before, string after, bool differs)
    {
        Assert.Equal(differs, Define(before) != Define(after));

        static string Define(string setting) =>
            RemotePreview.Parse($"{PreviewCheckout.RuleFile("alert: A, expr: up")}  {setting}").Rules[0].Definition;
    }

    [Fact]
    public async Task Every_format_shows_the_changed_fields()
    {
        var longText = new string('x', 200);

        var preview = await PreviewAsync(
            ["alert: A, expr: up > 1, labels: {severity: info}", $"alert: B, expr: up>1, annotations: {{summary: {longText} old}}"],
            ["alert: A, expr: up > 2, for: 5m", $"alert: B, expr: up > 1, for: 5m, annotations: {{summary: {longText} new}}"]
        );

        Assert.StartsWith(
            $"""
            Alert preview
              ~ A, B
                  expr of A: up > 1 → up > 2
                  for: (not set) → 5m
                  labels.severity of A: info → (not set)
                  annotations.summary of B: …{longText[..29]} old → …{longText[..29]} new
                  fires before:
            """,
            PreviewText.Write(preview),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "| A | expr | up &gt; 1 | up &gt; 2 |\n| A, B | for | (not set) | 5m |",
            WriteComment(preview),
            StringComparison.Ordinal
        );
        Assert.Equal(
            """{"field":"for","before":null,"after":"5m"}""",
            PreviewJson.Write(preview)!["rules"]![0]!["changedFields"]![1]!.ToJsonString()
        );
    }

    [Fact]
    public async Task Every_difference_of_a_long_expression_is_shown()
    {
        var filler = string.Join(" + ", Enumerable.Repeat("unchanged", 20));
        string Rule(string name, int threshold) =>
            string.Join($" + {filler} + ", Enumerable.Range(0, 12).Select(index => $"{name}{index}")) + $" > {threshold}";

        var preview = await PreviewAsync([$"alert: A, expr: {Rule("old", 5)}"], [$"alert: A, expr: ({Rule("new", 9)})"]);

        foreach (var output in new[] { PreviewText.Write(preview), WriteComment(preview).Replace("&gt;", ">") })
        {
            Assert.All(Enumerable.Range(0, 12), index => Assert.Matches($"old{index} .*new{index} ", output));
            Assert.Matches(@"old11 > 5 . \(new0 .* new11 > 9\)", output);
            Assert.DoesNotContain(filler, output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Same_change_of_matchers_shares_a_line()
    {
        var preview = await PreviewAsync(
            ListRules("a > 1", "b{x='y'} / c > 2", "d > 3", "e{job='k'} / f", "g{job='k'} / h"),
            ListRules("a{job='k'} > 1", "b{job='k', x='y'} / c{job='k'} > 2", "d{job='k'} > 4", "e / f{job='k'}", "g / h{job='k'}")
        );

        Assert.Contains(
            """
                  matchers in expr of A, B: (not set) → job='k'
                  expr of C: d > 3 → d{job='k'} > 4
                  expr of D: e{job='k'} / f → e / f{job='k'}
            """,
            PreviewText.Write(preview),
            StringComparison.Ordinal
        );
        Assert.Contains("| A, B | matchers in expr | (not set) | job='k' |", WriteComment(preview), StringComparison.Ordinal);
        Assert.Equal("a{job='k'} > 1", $"{PreviewJson.Write(preview)!["rules"]![0]!["changedFields"]![0]!["after"]}");

        static string[] ListRules(params string[] expressions) =>
            [.. expressions.Select((expression, index) => $"alert: {(char)('A' + index)}, expr: \"{expression}\"")];
    }

    [Fact]
    public async Task New_alerts_have_their_summary()
    {
        var preview = await PreviewAsync(
            ["alert: Old, expr: up > 1, annotations: {summary: Known}"],
            [
                "alert: A, expr: up > 1, annotations: {summary: \"Disk | <b>\\nfull\", description: Details}",
                "alert: B, expr: up > 1, annotations: {description: Details}",
                "alert: C, expr: up > 1",
                "alert: Old, expr: up > 2, annotations: {summary: Known}",
            ]
        );

        Assert.Contains(
            "+ A, B, C\n      summary of A: Disk | <b> full\n      summary of B: Details\n      fires",
            PreviewText.Write(preview)
        );
        Assert.Contains("| new alert | summary |\n|---|---|\n| A | Disk \\| &lt;b&gt; full |\n| B | Details |\n\n", WriteComment(preview));
        Assert.Equal("Disk | <b>\nfull", $"{PreviewJson.Write(preview)!["rules"]![0]!["summary"]}");
    }

    [Fact]
    public async Task Huge_rewrites_fit_into_the_comment()
    {
        static string[] ListRules(char prefix) =>
            [.. "ABCDEF".Select(name => $"alert: {name}, expr: {string.Join('+', Enumerable.Repeat($"{prefix}_{name}", 5000))}")];

        var preview = await PreviewAsync(ListRules('a'), ListRules('b'));

        Assert.InRange(PreviewMarkdown.Render(preview, 5000, _ => null).Length, 1000, 5000);
    }

    [Theory]
    [InlineData("1. one", @"1\. one")]
    [InlineData("12) one", @"12\) one")]
    [InlineData("- one", @"\- one")]
    [InlineData("+ one", @"\+ one")]
    [InlineData("1.5 - one", "1.5 - one")]
    public async Task Alert_name_does_not_start_a_nested_list(string name, string expected)
    {
        var preview = await PreviewAsync([], ["record: loop, expr: loop + 1", $"alert: '{name}', expr: loop > 1"]);

        Assert.Contains($"\n- {expected}: firings are unknown", WriteComment(preview), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Count_that_splits_a_shared_row_does_not_update_the_comment()
    {
        string[] rules = ["alert: A, expr: sum(up) > 1", "alert: B, expr: sum(up) > 2", "alert: C, expr: sum(up) > 3"];
        var shared = WriteComment(await PreviewAsync([], rules));
        _mock.Counts["sum(up) > 2"] = 1;
        var split = WriteComment(await PreviewAsync([], rules));

        Assert.Contains("| A, B, C | new |", shared, StringComparison.Ordinal);
        Assert.Contains("| A, C | new |", split, StringComparison.Ordinal);
        Assert.Equal(PreviewMarkdown.RemoveCounts(shared), PreviewMarkdown.RemoveCounts(split));
    }

    [Theory]
    [InlineData("up > 1", "up > 9", false)]
    [InlineData("up > 9", "up > 1", false)]
    [InlineData("up > 1", "up > 9, labels: {team: db}", true)]
    [InlineData("up > 1", "up > 1, labels: {team: db}", true)]
    public async Task Predicted_receivers_are_not_compared_with_observed_receivers(string before, string after, bool differs)
    {
        _mock.Counts["up > 1"] = 1;

        var preview = await PreviewAsync([$"alert: A, expr: {before}"], [$"alert: A, expr: {after}"]);

        Assert.Equal(differs, PreviewText.Write(preview).Contains("(before:", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Changed_annotations_are_summarized_without_a_query()
    {
        var preview = await PreviewAsync(
            ["alert: A, expr: up > 1", "alert: B, expr: up > 2, annotations: {summary: old}"],
            ["alert: A, expr: up > 1, annotations: {summary: new}", "alert: B, expr: up > 2"]
        );

        Assert.Empty(_mock.Requests);
        Assert.Equal("Alert preview\n  Only annotations change in 2 rules: A, B.", PreviewText.Write(preview));
        Assert.Equal("\n**Alert preview**\n\n- Only annotations change in 2 rules: A, B.\n", WriteComment(preview));
        Assert.Equal(["A", "B"], ListJsonAlerts(preview));
    }

    [Fact]
    public async Task Reworded_rule_is_previewed_if_its_recording_rule_changes()
    {
        var preview = await PreviewAsync(
            ["record: ratio, expr: up", "alert: A, expr: ratio > 1"],
            ["record: ratio, expr: up * 2", "alert: A, expr: ratio > 1, annotations: {summary: new}"]
        );

        Assert.Equal("A", Assert.Single(preview.Rules).Alert);
        Assert.Empty(preview.Reworded);
    }

    [Fact]
    public async Task Changed_firings_come_first_without_updating_the_comment()
    {
        string[] before = ["alert: A, expr: sum(up) > 1", "alert: B, expr: sum(up) > 2"];
        string[] after = ["alert: A, expr: sum(up) > 3", "alert: B, expr: sum(up) > 4"];
        var quietComment = WriteComment(await PreviewAsync(before, after));
        _mock.Counts["sum(up) > 4"] = 1;

        var preview = await PreviewAsync(before, after);

        Assert.StartsWith("Alert preview\n  ~ B\n", PreviewText.Write(preview), StringComparison.Ordinal);
        Assert.Contains("|---|\n| B | changed |", WriteComment(preview), StringComparison.Ordinal);
        Assert.Equal(["B", "A"], ListJsonAlerts(preview));
        Assert.Equal(PreviewMarkdown.RemoveCounts(quietComment), PreviewMarkdown.RemoveCounts(WriteComment(preview)));
    }

    [Fact]
    public async Task Changed_labels_are_queried_last_and_once()
    {
        await PreviewAsync(
            ["alert: A, expr: up > 1", "alert: B, expr: up > 2"],
            ["alert: A, expr: up > 1, labels: {team: db}", "alert: B, expr: up > 3"]
        );

        Assert.Equal(["up > 3", "up > 2", "up > 1"], _mock.Queries.Where(query => query.StartsWith("up >", StringComparison.Ordinal)));
    }

    private static IEnumerable<string> ListJsonAlerts(AlertPreview preview) =>
        PreviewJson.Write(preview)!["rules"]!.AsArray().Select(rule => $"{rule!["alert"]}");

    private static string WriteComment(AlertPreview preview) => PreviewMarkdown.Render(preview, 65_000, _ => null);

    private Task<AlertPreview> PreviewAsync(string[] before, string[] after) =>
        RemotePreview.RunAsync($"http://127.0.0.1:{_mock.Port}", before, after, new TeamRoutes());

    private sealed class TeamRoutes : IAlertRoutes
    {
        public string Digest => "team";

        public IEnumerable<string> TemplateDigests => [];

        public IReadOnlyList<string> Labels => ["team"];

        public IReadOnlyList<InhibitionRule> Inhibitions => [];

        public AlertRoute Route(AlertLabels labels) =>
            labels.IsUnknown("team")
                ? new AlertRoute([]) { ConditionalReceivers = [Create("db"), Create("chat")], DecidingLabels = ["team"] }
                : new AlertRoute([Create(labels.KnownValues.GetValueOrDefault("team", "chat"))]);

        public Task<List<AlertLoss>> CompareMessagesAsync(
            IAlertRoutes routesBefore,
            SentAlert alertBefore,
            SentAlert alertAfter,
            CancellationToken cancellationToken
        ) => Task.FromResult<List<AlertLoss>>([]);

        private static AlertReceiver Create(string name) => new(name, Integrations: $"webhook:{name}");
    }
}
