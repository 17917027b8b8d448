using GitOpsOperator.Cli.Parsing;
using GitOpsOperator.Demo;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Preview;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Domains.Prometheus.Preview.Impact;
using GitOpsOperator.Operator;
using GitOpsOperator.Preview.Impact;
using GitOpsOperator.Specs.Manifests;
using static GitOpsOperator.OperatorKit.Previews.PreviewManifests;

namespace GitOpsOperator.Preview.Tests;

/// <summary>Routes the alerts of a Prometheus that cannot be queried.</summary>
public sealed class RoutingPreviewTests : IDisposable
{
    private const string Critical = "{receiver: pager, matchers: ['severity=\"critical\"']}";
    private const string Production = "{receiver: pager, match: {env: prod}}";
    private const string DependsOnEnvironment = "depending on the series label \"env\": pager, drop (no integrations)";
    private const string Page = "alert: Page, expr: vector(1), labels: {severity: critical}";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("routes-");

    private static string Amtool => Path.Combine(Binaries.Folder, "alertmanager");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(Critical, Page, "pager")]
    [InlineData(Critical, "alert: A, expr: vector(1)", "drop (no integrations)")]
    [InlineData(Critical, "alert: A, expr: up, labels: {severity: critical}", "pager")]
    [InlineData(Critical, "alert: A, expr: up", "depending on the series label \"severity\": pager, drop (no integrations)")]
    [InlineData(
        Critical,
        "alert: A, expr: vector(1), labels: {severity: '{{ $value }}'}",
        "depending on the series label \"severity\": pager, drop (no integrations)"
    )]
    [InlineData($"{{receiver: 'a,b', continue: yes, match: {{env: prod}}}}, {Critical}", Page, "a,b, pager")]
    [InlineData(
        $"{{receiver: 'a,b', continue: true, match_re: {{team: x.*}}}}, {Critical}",
        "alert: A, expr: up, labels: {severity: critical}",
        "pager; depending on the series label \"team\": a,b"
    )]
    [InlineData("""{receiver: pager, matchers: ['{team="x,y", alertname=~"A|B"}']}""", """alert: A, expr: 'up{team="x,y"}'""", "pager")]
    [InlineData("""{receiver: pager, matchers: ['team="x", alertname="B"']}""", "alert: A, expr: up", "drop (no integrations)")]
    [InlineData("""{receiver: pager, match: {env: prod}, routes: [{match: {team: x}}]}""", "alert: A, expr: up", "pager")]
    [InlineData(Production, """alert: A, expr: 'up{env=~"staging|dev"}'""", DependsOnEnvironment)]
    [InlineData(Production, "alert: A, expr: sum by (env) (up)", DependsOnEnvironment)]
    [InlineData(Production, "alert: A, expr: sum without (env) (up)", "pager")]
    public async Task Alert_is_routed_with_the_labels_that_are_known(string routes, string rule, string receivers)
    {
        var preview = await PreviewAsync(Rules(rule), routes, routes, isNew: true);

        Assert.Contains($"receivers: {receivers}\n", PreviewText.Write(preview), StringComparison.Ordinal);
        Assert.Equal(receivers == "drop (no integrations)", Assert.Single(preview.Rules).Latest.Route.IsUndelivered);
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData(Binaries.Old), InlineData(Binaries.Newest)]
    public async Task Matchers_mean_the_same_as_to_amtool(string role)
    {
        string[] matchers =
        [
            "team=a1",
            "team = \"a1\"",
            "team!=a1",
            "team=~a",
            "team=~\"a|a1\"",
            @"team=~""a\d""",
            @"team=~""a\\d""",
            "team!~\"(?i)A.\"",
            "none=\"\"",
            "none=~\".+\"",
            "none!=x",
            "{team=a1, text=\"x, \\\"y\\\"\"}",
            "text=~x.*",
        ];
        var routes = matchers.Select((matcher, index) => $"{{receiver: r{index}, continue: true, matchers: ['{matcher}']}}");
        var receivers = matchers.Select((_, index) => $"{{name: r{index}}}");
        var configuration = $"route: {{receiver: r0, routes: [{string.Join(", ", routes)}]}}\nreceivers: [{string.Join(", ", receivers)}]";
        string[] test = [$"{Amtool}/{Binaries.Alertmanager(role)}/amtool", "config", "routes", "test", "team=a1", "text=\"x, \\\"y\\\"\""];

        var expected = await ProgramRun.OutputAsync(
            [.. test, "--config.file", Write("routes.txt", configuration)],
            null,
            TestContext.Current.CancellationToken
        );

        var tree = RoutingTree.Create(RouteNode.ReadRoot(ConfigParser.Parse(configuration)))!;
        var route = tree.Route(AlertLabels.None.With("team", "a1").With("text", "x, \"y\""));
        Assert.Equal(expected.Trim().Split('\n')[^1], string.Join(',', route.Receivers.Select(receiver => receiver.Name)));
    }

    [Fact]
    public async Task Routing_change_lists_only_the_alerts_whose_receivers_change()
    {
        var rules = Rules(Page, "alert: Other, expr: vector(1)");

        var preview = await PreviewAsync(rules, Critical, Critical.Replace("critical", "critcal", StringComparison.Ordinal));

        Assert.Equal(
            """
            Alert preview
              ! Page would no longer notify any receiver: the routes change.
              > Page
                  receivers before: pager
                  receivers after: drop (no integrations)
            """,
            PreviewText.Write(preview)
        );
    }

    [Theory]
    [InlineData("additionalAlertManagerConfigs: {name: a, key: b}")]
    [InlineData("alerting: {alertmanagers: [{name: central, namespace: platform, port: web}]}")]
    public async Task Changed_label_is_not_checked_if_the_routes_are_unknown(string spec)
    {
        var preview = await PreviewAsync(Rules(Page.Replace("critical", "critcal")), "", "", spec: spec, formerRules: Rules(Page));

        Assert.StartsWith("Not checked: whether Page can still notify", Assert.Single(PreviewMessages.ListLosses(preview, 5)));
    }

    [Fact]
    public async Task Changed_matcher_is_not_checked_if_no_known_rule_uses_the_routes()
    {
        var preview = await PreviewAsync(rules: "", Critical, Critical.Replace("critical", "critcal"));

        Assert.Equal(AlertLossKind.Undecided, Assert.Single(preview.Losses).Kind);
    }

    [Theory]
    [InlineData("alertmanager-operated,", "central, namespace: platform,", "Page would no longer reach known routes")]
    [InlineData("env: prod", "env: prod, pod: '$(POD_NAME)'", "Page would notify once for each replica")]
    [InlineData("port: web", "port: web, timeout: 5s", null)]
    [InlineData("env: prod", "env: prod, region: eu", null)]
    [InlineData("port: web", "port: web, pathPrefix: /alerts", "Not checked: whether Page can still notify")]
    public async Task Server_setting_is_judged_by_its_effect_on_notifications(string oldText, string newText, string? expected)
    {
        var preview = await PreviewAsync(Rules(Page), Critical, Critical, formerRules: Rules(Page), edit: text =>
            text.Replace(oldText, newText)
        );

        Assert.Equal(
            expected,
            PreviewMessages
                .ListLosses(preview, 5)
                .Select(loss => loss[..loss.IndexOf(": ", 15, StringComparison.Ordinal)])
                .SingleOrDefault()
        );
    }

    [Fact]
    public async Task Removed_alerts_are_listed()
    {
        var preview = await PreviewAsync(Rules(Page), Critical, Critical, formerRules: Rules(Page, "alert: Gone, expr: vector(1)"));

        Assert.Equal([("Gone", "removed")], preview.Rules.Select(rule => (rule.Alert, rule.Change)));
    }

    [Theory]
    [InlineData("{receiver: pager, match: {team: z}}", "different conditions on the series label \"team\"")]
    [InlineData("{receiver: pager, match: {team: x}}, {receiver: pager, match: {env: test}}", "keep their receivers")]
    public async Task Change_of_a_matcher_on_a_series_label_is_reported(string after, string expected)
    {
        var preview = await PreviewAsync(Rules("alert: A, expr: up"), "{receiver: pager, match: {team: x}}", after);

        Assert.Contains(expected, PreviewText.Write(preview), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("replicas: 1", "none", true)]
    [InlineData("alerting: {alertmanagers: [{name: central, namespace: platform, port: web}]}", "unknown", false)]
    [InlineData($"{Alerting}, additionalAlertRelabelConfigs: {{name: a, key: b}}", "drop (no integrations); possibly others", false)]
    public async Task Warning_about_a_lost_alert_requires_certainty(string spec, string receivers, bool isUndelivered)
    {
        var preview = await PreviewAsync(Rules(Page), "", "", isNew: true, spec);

        Assert.Contains($"receivers: {receivers}\n", PreviewText.Write(preview), StringComparison.Ordinal);
        Assert.Equal(isUndelivered, PreviewText.Write(preview).Contains("no notification will be sent", StringComparison.Ordinal));
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Explain_routes_alerts_offline_and_shows_the_added_namespace_matcher()
    {
        var (code, text) = await ExplainAsync(Amtool, "--base-config", Write("base.txt", Configuration("")));

        Assert.Equal(0, code);
        Assert.Contains("namespace=\"team-a\" [added] -> team-a/orders/chat, continue", text, StringComparison.Ordinal);
        Assert.EndsWith(
            """
            Receivers of the alerts from prometheus/team-a/main:
              Labelled: team-a/orders/chat
              Page: drop (no integrations)
                ! no notification is sent
                other routes require the label "namespace", which the alert lacks

            """,
            text
        );
    }

    [Fact]
    public async Task Explain_needs_no_amtool_and_does_not_guess_the_base_configuration()
    {
        var (code, text) = await ExplainAsync(_folder.FullName);

        Assert.Contains("  Page: (base configuration)\n    other routes require", text, StringComparison.Ordinal);
        Assert.Equal(0, code);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Explain_reports_a_base_configuration_that_amtool_rejects()
    {
        var (_, text) = await ExplainAsync(Amtool, "--base-config", Write("base.txt", Configuration("{receiver: missing}")));

        Assert.Contains("! amtool rejects the base configuration", text, StringComparison.Ordinal);
    }

    private static string Configuration(string routes) =>
        $"route: {{receiver: drop, routes: [{routes}]}}\n"
        + "receivers: [{name: drop}, {name: pager, webhook_configs: [{url: 'http://a'}]}, "
        + "{name: 'a,b', webhook_configs: [{url: 'http://b'}]}]";

    /// <param name="isNew">True if the change adds the rules. False if the rules already exist.</param>
    private static Task<AlertPreview> PreviewAsync(
        string rules,
        string before,
        string after,
        bool isNew = false,
        string spec = Alerting,
        string? formerRules = null,
        Func<string, string>? edit = null
    )
    {
        var text = Prometheus(spec, "externalLabels: {env: prod}") + rules;
        var document = Read<PrometheusManifest>(edit?.Invoke(text) ?? text);
        var former = Read<PrometheusManifest>(Prometheus(spec, "externalLabels: {env: prod}") + (formerRules ?? rules));
        var servers = new Servers(new(CreateRoutes(after), CreateRoutes(before)));
        return new AlertPreviewBuilder(
            [
                (
                    new(
                        document,
                        isNew ? null
                            : formerRules is null ? document
                            : former
                    ),
                    servers
                ),
            ],
            [(new(Read<AlertmanagerManifest>(Alertmanager), null), servers)],
            new(0, TestWaitLimit.Left, TestWaitLimit.Left),
            TimeProvider.System
        ).BuildAsync(TestContext.Current.CancellationToken);

        static RoutingTree? CreateRoutes(string routes) =>
            RoutingTree.Create(RouteNode.ReadRoot(ConfigParser.Parse(Configuration(routes))));
    }

    private async Task<(int Code, string Text)> ExplainAsync(string amtool, params string[] flags)
    {
        var rules = Rules("alert: Labelled, expr: vector(1), labels: {namespace: team-a}", Page);
        var path = Write("monitoring.yaml", Prometheus(Alerting) + rules + Alertmanager + Routes("receiver: chat"));
        using var output = new StringWriter();
        var code = await CommandLine.RunAsync(
            ["explain", "alertmanager/team-a/main", path, "--amtool", amtool, .. flags],
            Modules.Create,
            new() { Output = output, Error = TextWriter.Null }
        );
        return (code, $"{output}");
    }

    private string Write(string name, string text)
    {
        var path = Path.Combine(_folder.FullName, name);
        File.WriteAllText(path, text);
        return path;
    }

    /// <summary>A Prometheus without rules and an Alertmanager with the given routes.</summary>
    private sealed class Servers(AlertRouterState routes) : IAlertSource, IAlertRouter
    {
        public Task<AlertSourceState> ReadRulesAsync(
            ClusterManifest manifest,
            ManifestOverlay? objects,
            CancellationToken cancellationToken
        ) =>
            Task.FromResult(
                new AlertSourceState(
                    RuleSetReader.ReadOffline((PrometheusManifest)manifest),
                    new(AlertRuleSet.Empty),
                    new RuleReplayer(new UnavailableServer("none runs"), (_, expression) => expression),
                    new AlertTracer(new UnavailableServer("none runs"), (_, expression) => expression, () => null)
                )
            );

        public Task<AlertRouterState> ReadRoutesAsync(
            ClusterManifest manifest,
            ManifestOverlay? objects,
            CancellationToken cancellationToken
        ) => Task.FromResult(routes);

        public Task<bool> ReceivesAsync(ClusterManifest manifest, AlertDestination destination, CancellationToken cancellationToken) =>
            Task.FromResult(destination.Namespace == manifest.Key.Namespace);
    }
}
