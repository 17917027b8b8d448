using System.Text;
using System.Text.Json.Nodes;
using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.OperatorKit.Previews;
using GitOpsOperator.Specs.Charts;
using GitOpsOperator.Specs.Checkouts;

namespace GitOpsOperator.Monitoring.Tests.Preview;

/// <summary><c>preview</c> compares the output of releases and of rendered folders, instead of guessing from their inputs.</summary>
[Tier(Tier.Test)]
public sealed class RenderedReleaseTests : IAsyncLifetime
{
    private const string Manifest = """
        # The monitoring stack
        apiVersion: helm.toolkit.fluxcd.io/v2
        kind: HelmRelease
        metadata: {name: kps, namespace: monitoring}
        spec:
          values:
            defaultRules: {create: true}
            extra: [{name: a, rules: [{alert: Down, expr: up == 0}]}]

        """;
    private const string Monitor = """
        {apiVersion: monitoring.coreos.com/v1, kind: ServiceMonitor, metadata: {name: node}, spec: {selector: {}, endpoints: [{port: a}]}}
        ---

        """;
    private const string Routing = """
        route: {receiver: chat}
        receivers:
        - {name: chat, webhook_configs: [{url: 'http://chat.example/s3cret'}]}
        - {name: pager, slack_configs: [{api_url: value-not-in-git}]}
        """;

    private static readonly string OldRules = PreviewManifests.Rules("alert: Down, expr: up == 0");
    private static readonly string NewRules = PreviewManifests.Rules("alert: Down, expr: up == 1");

    private MockPrometheus _mock = null!;
    private PreviewCheckout _checkout = null!;

    public async ValueTask InitializeAsync()
    {
        _mock = await MockPrometheus.StartAsync();
        _mock.Counts["up == 1"] = 2;
        _checkout = new($"http://127.0.0.1:{_mock.Port}", ("app/release.yaml", Manifest)) { Folder = "app" };
    }

    public ValueTask DisposeAsync()
    {
        _checkout.Dispose();
        return _mock.DisposeAsync();
    }

    [Fact]
    public async Task Rendered_rule_replaces_the_rule_in_the_values()
    {
        _checkout
            .Write("app/release.yaml", Manifest.Replace("up == 0", "up == 1").Replace("true", "false"))
            .Write("app/chart/templates/rules.yaml", "{{ .Values.a }}\n- alert: A\n  expr: up")
            .Write("values/kps.yaml", "alerts: {enabled: true}");
        _checkout.Releases = [Release(OldRules, NewRules) with { Inputs = ["app/chart", "values/kps.yaml"] }];

        var result = JsonNode.Parse((await _checkout.RunAsync("--output=json")).Output)!;

        var rule = Assert.Single(result["rules"]!.AsArray())!;
        Assert.Equal("changed 2 app/release.yaml:2", $"{rule["change"]} {rule["firings"]} {rule["path"]}:{rule["line"]}");
        Assert.Equal(["replayed", "replayed", "replayed"], result["files"]!.AsArray().Select(file => $"{file!["outcome"]}"));
    }

    [Fact]
    public async Task Other_documents_of_a_consumed_file_are_still_read()
    {
        const string ConfigMap = """
            ---
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: rules}
            data:
              rules.yml: |
                groups: [{name: a, rules: [{alert: Own, expr: up == 1}]}]

            """;
        _checkout.Write("app/release.yaml", Manifest + ConfigMap).Releases = [Release("", "")];

        Assert.Equal(15, (int)Assert.Single(await _checkout.ListRulesAsync()).Value["line"]!);
    }

    [Fact]
    public async Task Deleted_rule_and_rule_in_a_ConfigMap_share_the_link_to_their_release()
    {
        var configMap = DataObject("ConfigMap", "alerts.yml", PreviewCheckout.RuleFile("alert: Plain, expr: up == 1"));
        _checkout.Releases = [Release(OldRules, configMap) with { Location = new("other/kps.yaml", 7, 1) }];

        var (_, output, _) = await _checkout.RunAsync("--output=markdown", "--file-url=https://git.example");

        Assert.Equal(1, output.AsSpan().Count("(https://git.example/other/kps.yaml#L7)"));
        Assert.Contains("| Plain | new |", output);
        Assert.Contains("| Down | removed |", output);
        Assert.DoesNotContain("Not previewed", output);
    }

    [Theory]
    [InlineData("text", "HelmRelease monitoring/kps: stack 1.0.0 → 2.0.0\n  Not checked: a Secret.\nNo rule has changed.")]
    [InlineData("markdown", "- HelmRelease monitoring/kps: stack 1.0.0 → 2.0.0\n- Not checked: a Secret.")]
    [InlineData("json", "\"versionAfter\": \"2.0.0\"")]
    public async Task Chart_labels_and_moved_rules_are_no_change(string format, string expected)
    {
        var oldRules = OldRules.Replace("team-a}", "team-a, labels: {helm.sh/chart: a-1}}");
        var newRules = OldRules.Replace("orders, namespace: team-a}", "moved, namespace: team-a, labels: {helm.sh/chart: a-2}}");
        var invalidRules = PreviewManifests.Rules("alert: Old, expr: up, for: never").Replace("orders", "invalid");
        _checkout.Releases = [Release(oldRules + invalidRules, newRules + invalidRules) with { NotChecked = ["a Secret"] }];

        var (code, output, _) = await _checkout.RunAsync($"--output={format}");

        Assert.Contains(expected, output);
        Assert.Equal(0, code);
    }

    [Theory, InlineData("expr: up, for: never"), InlineData("expr: rate(up)")]
    public async Task Invalid_rendered_rule_names_its_object(string fields)
    {
        _checkout.Releases = [Release(OldRules, PreviewManifests.Rules($"alert: Down, {fields}"))];

        var (code, output, _) = await _checkout.RunAsync("--validate-only");

        Assert.Contains("app/release.yaml:2:1: error: PrometheusRule team-a/orders", output);
        Assert.Equal(4, code);
    }

    [Theory]
    [InlineData("receiver: chat", "receiver: pager", 1, "receivers before: chat\n      receivers after: pager")]
    [InlineData("receiver: chat", "receiver: s3cret", 4, "amtool validation failed: the error can quote Secret monitoring/main")]
    [InlineData("route: {", "route: {group_wait: value-not-in-git, ", 1, "was not validated, because some values are not in Git")]
    [InlineData("route: {", "route: {a: *s3cret, ", 4, "release.yaml:2:1: error: Secret monitoring/main (alertmanager.yaml): invalid")]
    public async Task Routes_in_a_rendered_Secret_are_compared_but_not_quoted(
        string before,
        string after,
        int expectedCode,
        string expected
    )
    {
        string Render(string routing) =>
            OldRules + DataObject("Secret", "alertmanager.yaml", Convert.ToBase64String(Encoding.UTF8.GetBytes(routing)));
        _checkout.Releases = [Release(Render(Routing), Render(Routing.Replace(before, after)))];

        var (code, output, errors) = await _checkout.RunAsync();

        Assert.Contains(expected, output);
        Assert.Equal(expectedCode, code);
        Assert.DoesNotContain("s3cret", output + errors);
    }

    [Fact]
    public async Task Rendered_AlertmanagerConfig_reroutes_alerts()
    {
        var rules = PreviewManifests.Rules("alert: Down, expr: up == 0, labels: {namespace: team-a}");
        _checkout.Releases =
        [
            Release(rules + PreviewManifests.Routes("receiver: chat"), rules + PreviewManifests.Routes("receiver: pager")),
        ];

        Assert.Contains("receivers after: team-a/orders/pager", (await _checkout.RunAsync()).Output);
    }

    [Theory]
    [InlineData("after", 4, "Not previewed: app/release.yaml: cannot render HelmRelease monitoring/kps: no chart.")]
    [InlineData("before", 1, "cannot render HelmRelease monitoring/kps at the base commit: no chart.")]
    [InlineData("duplicate", 1, "renders prometheusrule/team-a/orders, which is defined twice")]
    [InlineData("secret", 1, "has changed values that are secret")]
    [InlineData("both", 2, "Cannot render 1 release.")]
    [InlineData("unsupported", 1, "cannot render HelmRelease monitoring/kps: no plugins.")]
    [InlineData("foreign", 1, "the change to VMRule team-a/orders (spec) can affect alerts")]
    public async Task Release_that_was_not_compared_has_an_unknown_count(string cause, int expectedCode, string expected)
    {
        var release = Release(OldRules, OldRules);
        _checkout.Releases = cause switch
        {
            "after" => [release with { After = null, AfterFailure = "no chart" }],
            "before" => [release with { Before = null, BeforeFailure = "no chart" }],
            "secret" => [release with { NotChecked = [ReleaseChange.UnreadValuesChange] }],
            "both" => [release with { Before = null, After = null, AfterFailure = "no answer" }],
            "unsupported" => [release with { After = null, AfterFailure = "no plugins", IsFixable = false }],
            "duplicate" => [release, Release(OldRules, NewRules)],
            _ => [Release(OldRules.Replace("PrometheusRule", "VMRule"), NewRules.Replace("PrometheusRule", "VMRule"))],
        };

        var (code, output, _) = await _checkout.RunAsync();

        Assert.Contains(expected, output);
        Assert.Equal((expectedCode, 4), (code, (await _checkout.RunAsync("--max-firings=9")).Code));
    }

    [Theory, InlineData("text"), InlineData("markdown"), InlineData("json")]
    public async Task Releases_that_are_not_enabled_share_one_line(string format)
    {
        _checkout.Releases = [.. Enumerable.Range(1, 30).Select(number => DisabledRelease($"app{number}"))];

        var (code, output, _) = await _checkout.RunAsync($"--output={format}");

        var line = Assert.Single(output.Split('\n'), line => line.Contains("Not previewed", StringComparison.Ordinal));
        Assert.Contains("HelmRelease monitoring/app3 and 27 more: permit ", line);
        Assert.Matches("app30.?: it is not listed", line);
        Assert.Equal(1, code);
    }

    [Theory]
    [InlineData("--ignore-release=kps", "ignored")]
    [InlineData("--ignore-release=monitoring/*", "ignored")]
    [InlineData("--ignore-path=./app/", "ignored")]
    [InlineData("--ignore-path=*/kps.yaml", "ignored")]
    [InlineData("--ignore-path=ap", "notPreviewed")]
    [InlineData("--ignore-release=kp", "notPreviewed")]
    public async Task Ignored_release_is_not_reported(string flag, string expected)
    {
        _checkout.Write("app/kps.yaml", Manifest).Releases = [DisabledRelease("kps")];

        var (code, output, _) = await _checkout.RunAsync(flag, "--output=json");

        Assert.Equal(expected, $"{Assert.Single(JsonNode.Parse(output)!["files"]!.AsArray())!["outcome"]}");
        Assert.Equal(expected == "ignored" ? 0 : 1, code);
    }

    [Fact]
    public async Task Removed_monitor_needs_the_configuration_of_the_server_but_an_application_does_not()
    {
        _checkout.Releases = [Release(Monitor, "")];
        var (code, output, _) = await _checkout.RunAsync();
        _checkout.Releases = [Release(Workload("app:1"), Workload("app:2"))];

        Assert.Contains("the effect on alerts is unknown, because the server reports no configuration", output);
        Assert.Equal((1, 0), (code, (await _checkout.RunAsync()).Code));
    }

    [Theory]
    [InlineData("version: v3.1.0", "version: v3.2.0", null)]
    [InlineData("thanos: {image: 'thanos:1'}", "thanos: {image: 'thanos:2@sha256:a'}", "Thanos sidecar 1 → 2 is a major upgrade")]
    [InlineData("retention: 1d", "replicas: 0", "is scaled to zero")]
    [InlineData("replicas: 0", "replicas: 1", null)]
    [InlineData("replicas: 2", "replicas: 1", null)]
    [InlineData("configSecret: a", "configSecret: b", "changes configSecret")]
    [InlineData("image: 'a.example:5000/prometheus:v3'", "image: 'b.example/prometheus:v3', retention: 1d", null)]
    public void Notes_report_the_versions_and_alerting_settings_of_servers(string before, string after, string? expected)
    {
        static string Server(string spec) => $"{{apiVersion: monitoring.coreos.com/v1, kind: Prometheus, spec: {{{spec}}}}}";

        var notes = ChartNotes.List(Release(Server(before), Server(after)));

        Assert.Equal(expected is null ? 0 : 1, notes.Length);
        Assert.All(notes, note => Assert.Contains(expected!, note));
    }

    [Fact]
    public void Notes_report_a_removed_workload_whose_monitor_remains()
    {
        var before = Monitor + Workload("app:1");

        Assert.Empty(ChartNotes.List(Release(before, Monitor + Workload("app:2"))));
        Assert.Contains("DaemonSet monitoring/node is removed", Assert.Single(ChartNotes.List(Release(before, Monitor))));
    }

    [Theory]
    [InlineData("web", "metrics", null)]
    [InlineData("web", "http", "selects no Service with the port metrics")]
    [InlineData("renamed", "metrics", "selects no Service with the port metrics")]
    public void Notes_report_a_monitor_that_loses_its_Service(string label, string port, string? expected)
    {
        static string Objects(string label, string port) =>
            $$$"""
                apiVersion: monitoring.coreos.com/v1
                kind: ServiceMonitor
                metadata: {name: web}
                spec: {selector: {matchLabels: {app: web}}, endpoints: [{port: metrics}]}
                ---
                {apiVersion: v1, kind: Service, metadata: {name: web, labels: {app: {{{label}}} }}, spec: {ports: [{name: {{{port}}} }]}}
                """;

        var notes = ChartNotes.List(Release(Objects("web", "metrics"), Objects(label, port)));

        Assert.Equal(expected is null ? 0 : 1, notes.Length);
        Assert.All(notes, note => Assert.Contains(expected!, note));
    }

    [Fact]
    public void Notes_report_a_removed_Service_only_next_to_a_server()
    {
        const string Server = "{apiVersion: monitoring.coreos.com/v1, kind: Alertmanager, spec: {}}";
        const string Service = "{apiVersion: v1, kind: Service, metadata: {name: alerts}}\n---\n";

        Assert.Contains("Service monitoring/alerts is removed", Assert.Single(ChartNotes.List(Release(Service + Server, Server))));
        Assert.Empty(ChartNotes.List(Release(Service + Monitor, Monitor)));
    }

    [Fact]
    public async Task Rendered_folders_are_compared_regardless_of_their_file_names()
    {
        const string List = """
            {"apiVersion": "v1", "kind": "List", "items": [{"apiVersion": "monitoring.coreos.com/v1", "kind": "PrometheusRule",
              "metadata": {"name": "orders", "namespace": "team-a"},
              "spec": {"groups": [{"name": "orders", "rules": [{"alert": "Down", "expr": "up == 1"}]}]}}]}
            """;
        _checkout.Write("old/all.yaml", OldRules + Monitor).Write("app/a/b/rules.json", List);
        _checkout.Write("app/mixin.yaml", PreviewCheckout.RuleFile("alert: Plain, expr: up == 1"));
        Directory.Move(Path.Combine(_checkout.Git.Work, ".git"), Path.Combine(_checkout.Git.Work, ".moved"));

        var (code, output, _) = await _checkout.RunAsync(BaseFolderFlag);

        Assert.Contains("  ~ Down\n      expr: up == 0 → up == 1", output);
        Assert.Contains("  + Plain\n", output);
        Assert.Contains("the effect on alerts is unknown", output);
        Assert.Equal(1, code);
    }

    [Theory, InlineData("old/bad.yaml"), InlineData("app/bad.json")]
    public async Task Unparsable_rendered_file_is_an_error_that_quotes_nothing(string path)
    {
        _checkout.Write("old/release.yaml", Manifest).Write(path, "kind: Secret\ns3cret: *s3cret");

        var (code, output, errors) = await _checkout.RunAsync(BaseFolderFlag);

        Assert.Contains($"{path}:2:9: error: cannot parse", output);
        Assert.DoesNotContain("s3cret", output + errors);
        Assert.Equal(4, code);
    }

    [Fact]
    public async Task Base_folder_must_exist_and_excludes_a_base_commit()
    {
        Assert.Contains("no such directory", (await _checkout.RunAsync(BaseFolderFlag)).Errors);
        Assert.Contains("either --base or --base-folder", (await _checkout.RunAsync(BaseFolderFlag, "--base=main")).Errors);
    }

    private string BaseFolderFlag => $"--base-folder={Path.Combine(_checkout.Git.Work, "old")}";

    private static string Workload(string image) =>
        $"kind: DaemonSet\nmetadata: {{name: node}}\nspec: {{template: {{spec: {{containers: [{{name: main, image: '{image}'}}]}}}}}}";

    private static string DataObject(string kind, string key, string text) =>
        $"kind: {kind}\nmetadata: {{name: main}}\ndata:\n  {key}: |-\n    {text.Replace("\n", "\n    ")}\n";

    private static ReleaseChange Release(string before, string after) =>
        new("HelmRelease monitoring/kps", "kps", "monitoring", new("app/release.yaml", 2, 1))
        {
            Chart = "stack",
            Before = Parse("1.0.0", before),
            After = Parse("2.0.0", after),
        };

    private static ReleaseChange DisabledRelease(string name) =>
        new($"HelmRelease monitoring/{name}", name, "monitoring", new($"app/{name}.yaml", 2, 1))
        {
            Chart = "stack",
            AfterFailure = $"permit oci://{name}: it is not listed",
            IsEnabled = false,
        };

    private static ChartRendering Parse(string version, string yaml) =>
        new(version, [.. new CheckoutFile("", yaml).Roots.SelectMany(root => ChartObject.ListInDocument(root, "monitoring"))]);
}
