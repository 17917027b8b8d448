using GitOpsOperator.OperatorKit.Charts;

namespace GitOpsOperator.Preview.Tests;

/// <summary><c>preview</c> gives each changed file one outcome, and a team can fail its job on the result.</summary>
[Tier(Tier.Test)]
public sealed class ChangeOutcomeTests : IAsyncLifetime
{
    private const string KustomizedChart =
        "helmCharts: [{name: dns, repo: 'https://charts.example', version: '1', valuesFile: values.yaml}]";

    private const string Groups = "[{name: a, rules: [{alert: New, expr: up == 1}]}]";
    private const string Routing = """
        route:
          receiver: chat
          routes:
          - {receiver: pager, matchers: [severity=critical], group_by: [job]}
          - {receiver: mail, matchers: [severity=info], active_time_intervals: [office]}
        receivers:
        - {name: chat, slack_configs: [{api_url: '${SLACK_URL}'}]}
        - {name: pager, webhook_configs: [{url: 'http://pager.example/s3cret'}]}
        - name: mail
        inhibit_rules: []
        time_intervals: [{name: always, time_intervals: [{}]}, {name: office, time_intervals: [{weekdays: [monday]}]}]
        """;

    private static readonly string Rules = PreviewCheckout.RuleFile("alert: Down, expr: up == 0");

    private MockPrometheus _mock = null!;
    private PreviewCheckout _checkout = null!;

    public async ValueTask InitializeAsync()
    {
        _mock = await MockPrometheus.StartAsync();
        _mock.Counts["up == 1"] = 2;
        _checkout = new($"http://127.0.0.1:{_mock.Port}", ("rules.yml", Rules), ("alertmanager.yml", Routing));
    }

    public ValueTask DisposeAsync()
    {
        _checkout.Dispose();
        return _mock.DisposeAsync();
    }

    [Theory]
    [InlineData("alertmanager.yml", "webhook_configs", "webhook_config", ":8:1: error: .*webhook_config not found")]
    [InlineData("alertmanager.yml", "severity=info", "severity=~(", "error parsing regexp")]
    [InlineData("alertmanager.yml", "route:", "rout:", ":1:1: error: .*rout not found")]
    [InlineData("alertmanager.yml", "name: mail", "name: [", "invalid YAML")]
    [InlineData("alertmanager.yml", "http://pager", "htp://pager", "unsupported scheme")]
    [InlineData("rules.yml", "groups:", "team: a\ngroups:", ":1:1: error: team: unknown field")]
    [InlineData("alertmanager.yml", "api_url", "title: '{{ .Status }', api_url", "invalid template")]
    [InlineData("rules.yml", "groups:", "grups:", "grups: unknown field")]
    [InlineData("rules.yml", "up == 0", "rate(up) >", ":4:.*promtool")]
    public async Task Invalid_file_exits_with_4_without_a_request(string path, string correct, string mistake, string expected)
    {
        _checkout.Write(path, (path == "rules.yml" ? Rules : Routing).Replace(correct, mistake));

        var (code, output, _) = await _checkout.RunAsync("--validate-only");

        Assert.Matches(expected, output);
        Assert.DoesNotContain("s3cret", output);
        Assert.Equal((4, 0), (code, _mock.Requests.Count));
    }

    [Theory]
    [InlineData("[job]", "[job], mute_time_intervals: [always]", "muting (mute_time_intervals) changes for the receiver \"pager\".")]
    [InlineData("monday", "sunday", "muting (active_time_intervals) changes for the receiver \"mail\".")]
    [InlineData("  routes:", "  group_by: [a]\n  routes:", "grouping (group_by) changes for the receivers \"chat\", \"mail\".")]
    [InlineData(
        "rules: []",
        "rules: [{target_matchers: [severity=critical]}]",
        "inhibition (inhibit_rules) changes for the receiver \"pager\"."
    )]
    [InlineData(
        "rules: []",
        "rules: [{target_match: {job: a}}]",
        "inhibition (inhibit_rules) changes for the receivers \"pager\", \"mail\", \"chat\"."
    )]
    [InlineData("s3cret", "other", "the integrations change for the receiver \"pager\".")]
    public async Task Change_of_notifications_names_its_receivers(string before, string after, string expected)
    {
        var (code, output, _) = await _checkout.Write("alertmanager.yml", Routing.Replace(before, after)).RunAsync();

        Assert.Contains(expected, output, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain("Not previewed", output);
        Assert.DoesNotContain("No rule has changed", output);
        Assert.Equal(1, code);
    }

    [Theory, InlineData("alertname=Other", false), InlineData("team=db", true)]
    public async Task Reworded_rule_is_rerouted_and_queried_only_if_a_series_can_select_the_route(string matcher, bool isQueried)
    {
        var routing = "route: {receiver: old, routes: [{receiver: db, matchers: [M]}]}\nreceivers: [{name: old}, {name: new}, {name: db}]";
        routing = routing.Replace("M", matcher);
        _checkout.Git.Commit("Routes", ("alertmanager.yml", routing));
        _checkout
            .Write("alertmanager.yml", routing.Replace("receiver: old", "receiver: new"))
            .Write("rules.yml", PreviewCheckout.RuleFile("alert: Down, expr: up == 0, annotations: {summary: new}"));

        var (code, output, _) = await _checkout.RunAsync("--base=HEAD", "--max-firings=0", "--external-label=cluster=a");

        Assert.Contains("  > Down\n", output);
        Assert.DoesNotContain("unknown", output);
        Assert.Equal((1, isQueried), (code, _mock.Queries.Any(query => query.EndsWith("(up)", StringComparison.Ordinal))));
    }

    [Theory]
    [InlineData("versions.json", """{"stack": "1.0.0"}""")]
    [InlineData(
        "stack.yaml",
        "apiVersion: helm.cattle.io/v1\nkind: HelmChartConfig\nmetadata: {name: a}\nspec: {valuesContent: 'a: 1.0.0'}"
    )]
    public async Task Input_of_another_installer_is_not_previewed(string path, string text)
    {
        _checkout.Git.Commit("Install", ("main.jsonnet", "import 'versions.json'"), (path, text));

        var (code, output, _) = await _checkout.Write(path, text.Replace("1.0.0", "2.0.0")).RunAsync("--base=HEAD");

        Assert.Contains($"Not previewed: {path}", output);
        Assert.Equal(1, code);
    }

    [Theory]
    [InlineData("site/logo.webp", "\0 1", 0)]
    [InlineData("app/charts/stack.tgz", "\0 1", 1)]
    [InlineData("site.yaml", "monitoring: {enabled: true}\nworkers: 1", 0)]
    [InlineData("ansible/tests/monitoring.yml", "retries: 1", 0)]
    [InlineData("site.yaml", "monitoring: {limit: 1}", 1)]
    [InlineData("a.yaml", "apiVersion: monitoring.coreos.com/v1\nkind: ThanosRuler\nspec: {resources: {limits: {cpu: 1}}}", 0)]
    [InlineData("a.yaml", "apiVersion: monitoring.coreos.com/v1\nkind: ThanosRuler\nspec: {queryEndpoints: [a1]}", 1)]
    public async Task Unread_change_is_reported_only_if_it_plausibly_affects_monitoring(string path, string text, int expected)
    {
        _checkout.Git.Commit("Add", (path, text));
        _checkout.Write(path, text.Remove(text.LastIndexOf('1'), 1).Insert(text.LastIndexOf('1'), "2"));

        Assert.Equal(expected, (await _checkout.RunAsync("--base=HEAD")).Code);
    }

    [Fact]
    public async Task Each_changed_file_has_one_outcome()
    {
        _checkout
            .Write("a.json", """{"groups": [{"name": "a", "rules": [{"alert": "Json", "expr": "up == 1"}]}]}""")
            .Write("b.yaml", $"namespace: a\ngroups: []\n---\nnamespace: b\ngroups: {Groups}")
            .Write("c.yaml", $"custom_groups: {Groups}")
            .Write("d.yaml", "groups: " + Groups.Replace("up == 1", """'rate({app="a"} |= "b" [5m])'"""))
            .Write("e.yaml", "rule_files: [rules.yml]\ntests: []");

        var result = JsonNode.Parse((await _checkout.RunAsync("--output=json")).Output)!;

        Assert.Equal(
            ["replayed", "replayed", "replayed", "notPreviewed", "unrelated"],
            result["files"]!.AsArray().Select(file => $"{file!["outcome"]}")
        );
        Assert.Contains("Loki", $"{result["files"]![3]!["reason"]}");
        Assert.Equal([(2, 1), (2, 5), (2, 1)], result["rules"]!.AsArray().Select(rule => ((int)rule!["firings"]!, (int)rule["line"]!)));
    }

    [Theory, InlineData(null, 1), InlineData("up", 4), InlineData("""rate({app="a"} |= "old" [5m])""", 1)]
    public async Task Log_query_is_invalid_only_in_a_manifest_that_Prometheus_has_loaded(string? before, int expected)
    {
        static string Manifest(string expression) => PreviewManifests.Rules($"alert: A, expr: '{expression}'");
        _checkout.Git.Commit("Rule", ("logs.yaml", before is null ? "" : Manifest(before)));

        var (code, output, _) = await _checkout.Write("logs.yaml", Manifest("""rate({app="a"} |= "b" [5m])""")).RunAsync("--base=HEAD");

        Assert.Equal((expected, expected == 1), (code, output.Contains("these are Loki rules", StringComparison.Ordinal)));
    }

    [Theory, InlineData(false, 0), InlineData(true, 1)]
    public async Task Mimir_key_is_a_warning_only_on_Prometheus(bool isPrometheus, int expected)
    {
        _mock.Intercept = context =>
            isPrometheus ? context.Response.WriteAsJsonAsync(new { data = new { yaml = "global:\n  a: b" } }) : null;

        var (code, output, _) = await _checkout.Write("rules.yml", $"namespace: a\n{Rules}").RunAsync();

        Assert.Equal((expected, isPrometheus), (code, output.Contains("warning: namespace: Prometheus rejects", StringComparison.Ordinal)));
    }

    [Theory, InlineData("renamed.yml", 0), InlineData("rules.yaml", 1), InlineData("disabled/rules.yml", 1), InlineData("other.yml", 1)]
    public async Task Moved_rule_file_is_reported_if_rule_files_may_miss_it(string path, int expected)
    {
        _checkout.Git.Commit("Load", ("prometheus.yml", "rule_files: [/etc/rules/r*.yml]"));
        _checkout.Git.Commit("Move", ("rules.yml", null), (path, Rules));

        Assert.Equal(expected, (await _checkout.RunAsync("--base=HEAD~")).Code);
    }

    [Theory]
    [InlineData("up == 1", "--max-firings=2", 1)]
    [InlineData("up == 1", "--max-firings=1", 4)]
    [InlineData("typo == 1", "--max-firings=5", 4)]
    [InlineData("up == 1", "--fail-on-warnings", 1)]
    [InlineData("typo == 1", "--fail-on-warnings", 4)]
    [InlineData("typo == 1", "--base=main", 1)]
    public async Task Requested_limit_fails_the_command_but_keeps_the_comment(string expression, string flag, int expected)
    {
        _checkout.Write("new rules.yml", PreviewCheckout.RuleFile($"alert: New, expr: {expression}"));

        var (code, output, _) = await _checkout.RunAsync(flag, "--output=markdown", "--file-url=https://git.example/blob/a/");

        Assert.Contains("[New](https://git.example/blob/a/new%20rules.yml#L4)", output);
        Assert.Equal(expected, code);
    }

    [Theory]
    [InlineData($"custom: {Groups}", "expr", "for: 5minutes, expr")]
    [InlineData("config: {route: {receiver: a}, receivers: [{name: a}]}", "receiver: a", "receiver: typo")]
    public async Task Values_that_were_valid_must_stay_valid(string values, string correct, string mistake)
    {
        _checkout.Git.Commit("Values", ("values.yaml", values));

        Assert.Equal(4, (await _checkout.Write("values.yaml", values.Replace(correct, mistake)).RunAsync("--base=HEAD")).Code);
    }

    [Theory]
    [InlineData("", "affects 1 recorded metric")]
    [InlineData("groups: [{name: a, rules: [{record: a:b, expr: typo}]}]", "! a:b: no series match typo")]
    public async Task Lost_copy_or_input_of_a_recording_rule_is_reported(string text, string expected)
    {
        var recording = PreviewCheckout.RuleFile("record: a:b, expr: up");
        _checkout.Git.Commit("Record", ("production/a.yml", recording), ("staging/a.yml", recording));

        Assert.Contains(expected, (await _checkout.Write("production/a.yml", text).RunAsync("--base=HEAD")).Output);
    }

    [Theory]
    [InlineData("up === 0\n    labels:\n      name: '{{ $labels.name }}'", "--base=main")]
    [InlineData("up > {{ limit }}", "--max-firings=9")]
    public async Task Template_hides_neither_an_error_nor_an_unknown_count(string expression, string flag)
    {
        _checkout.Write("a.yml", $"groups:\n- name: a\n  rules:\n  - alert: A\n    expr: {expression}");

        Assert.Equal(4, (await _checkout.RunAsync(flag)).Code);
    }

    [Fact]
    public async Task Chart_with_rules_that_leaves_its_build_is_reported()
    {
        const string Release = "apiVersion: a/v1\nkind: Release\nmetadata: {name: a}\nspec: {values: {defaultRules: {create: true}}}";
        _checkout.Git.Commit("Chart", ("app/release.yaml", Release), ("app/kustomization.yaml", "resources: [release.yaml]"));

        var (_, output, _) = await _checkout.Write("app/kustomization.yaml", "resources: []").RunAsync("--base=HEAD");

        Assert.Contains("Not previewed: app/release.yaml: a build starts or stops", output);
    }

    [Fact]
    public async Task Rule_behind_an_old_build_error_does_not_pass_the_limit()
    {
        _checkout.Git.Commit("Broken", ("app/kustomization.yaml", "resources: [missing.yaml]"), ("app/limits.env", "LIMIT=1"));

        Assert.Equal(1, (await _checkout.Write("app/limits.env", "LIMIT=2").RunAsync("--base=HEAD")).Code);
        Assert.Equal(4, (await _checkout.RunAsync("--base=HEAD", "--max-firings=9")).Code);
    }

    [Fact]
    public async Task Old_build_error_is_not_listed_for_a_change_that_needs_no_build()
    {
        _checkout.Git.Commit("Broken", ("app/kustomization.yaml", "resources: [missing.yaml]"));

        var (_, output, _) = await _checkout.Write("rules.yml", Rules.Replace("== 0", "== 1")).RunAsync("--base=HEAD");

        Assert.EndsWith("\nThe change affects 1 alerting rule.\n", output);
    }

    [Theory, InlineData("kustomization.yaml"), InlineData("ks.yaml")]
    public async Task Old_errors_in_unused_folders_hide_no_rule_and_cause_no_comment(string name)
    {
        var broken =
            name == "ks.yaml" ? GitOpsOperator.OperatorKit.Rendering.Manifests.Flux("old", "./missing") : "resources: [missing.yaml]";
        _checkout.Git.Commit(
            "Archive",
            [
                .. Enumerable.Range(0, 12).Select(index => ($"archive/{index}/{name}", (string?)broken)),
                ("clusters/a/flux.yaml", GitOpsOperator.OperatorKit.Rendering.Manifests.Flux("app", "./app")),
                ("app/rule.yaml", GitOpsOperator.OperatorKit.Rendering.Manifests.Rule()),
            ]
        );

        Assert.Equal(0, (await _checkout.Write("nodes/machine.yaml.j2", "disk: {{ disk }}").RunAsync("--base=HEAD")).Code);
        _checkout.Write("app/rule.yaml", GitOpsOperator.OperatorKit.Rendering.Manifests.Rule().Replace("== 0", "== 1"));
        Assert.EndsWith("\nThe change affects 1 alerting rule.\n", (await _checkout.RunAsync("--base=HEAD")).Output);
        Assert.Equal(4, (await _checkout.Write($"archive/new/{name}", broken.Replace("missing", "typo")).RunAsync("--base=HEAD")).Code);
    }

    [Fact]
    public async Task Files_of_an_unknown_purpose_share_one_line_until_they_are_ignored()
    {
        _checkout.Git.Commit(
            "Installers",
            ("helmfile.yaml", "releases: [{values: [env/a.yaml]}]"),
            ("main.tf", "resource \"helm_release\" \"a\" {\n  version = var.limit\n}")
        );

        var (code, output, _) = await _checkout
            .Write("env/a.yaml", "etcd: false")
            .Write("env/b.tfvars", "limit = 1")
            .RunAsync("--base=HEAD");

        Assert.Matches("\nNot previewed: env/a.yaml, env/b.tfvars: .*--ignore-path.*\nSome changes were not previewed.\n$", output);
        Assert.Equal((1, 0), (code, (await _checkout.RunAsync("--base=HEAD", "--ignore-path=env")).Code));
    }

    [Theory]
    [InlineData("helmfile.yaml", "releases: [{chart: dns, version: 1}]", "replicas: 1", false)]
    [InlineData("helmfile.yaml", "releases: [{chart: dns, version: 1}]", "prometheusRule: {enabled: true}", true)]
    [InlineData("helmfile.yaml", "releases: [{chart: prometheus, version: 1}]", "replicas: 1", true)]
    [InlineData("main.tf", "resource \"helm_release\" \"dns\" {\n  version = 1\n}", "replicas: 1", false)]
    [InlineData("kustomization.yaml", KustomizedChart, "replicas: 1", false)]
    [InlineData("kustomization.yaml", KustomizedChart, "prometheusRule: {enabled: true}", true)]
    [InlineData("kustomization.yaml", "helmCharts: [{name: dns, repo: 'oci://shop.azurecr.io/helm', version: '1'}]", "", true)]
    [InlineData("helmfile.yaml", "repositories: [{url: 'http://charts.lan'}]\nreleases: [{chart: dns, version: 1}]", "", true)]
    [InlineData("helmfile.yaml", "repositories: [{url: shop.azurecr.io, oci: true}]\nreleases: [{chart: dns, version: 1}]", "", true)]
    [InlineData("lint.sh", "url=\"$2\"\nhelm template --repo \"$url\" \"$chart\" | head -1", "", false)]
    [InlineData("secrets.yaml", "\0GITCRYPT\01", "replicas: 1", false)]
    [InlineData("alertmanager.yaml", "\0GITCRYPT\01", "replicas: 1", true)]
    public async Task Unread_change_is_always_listed_but_needs_a_review_only_if_it_may_concern_monitoring(
        string name,
        string text,
        string values,
        bool needsReview
    )
    {
        _checkout.Git.Commit("Installer", ($"dns/{name}", text), ("dns/values.yaml", values));

        var (code, output, _) = await _checkout.Write($"dns/{name}", text.Replace('1', '2')).RunAsync("--base=HEAD", "--output=markdown");

        Assert.Contains($"**Not previewed:** dns/{name}", output, StringComparison.Ordinal);
        Assert.Equal((1, needsReview), (code, !output.Contains("<!-- needs no review -->", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("url: 'https://charts.vendor.example'", false)]
    [InlineData("url: 'https://vendor.github.io/charts'", false)]
    [InlineData("url: 'oci://ghcr.io/vendor/charts'", false)]
    [InlineData("url: 'oci://ghcr.io/acme-corp/charts'", true)]
    [InlineData("url: 'https://charts.acme.example'", true)]
    [InlineData("url: 'https://charts.vendor.example', secretRef: {name: login}", true)]
    [InlineData("url: 'https://shop.example/artifactory/helm'", true)]
    [InlineData("url: 'oci://1.dkr.ecr.eu-west-1.amazonaws.com/charts'", true)]
    public async Task Upgrade_of_an_unrendered_chart_needs_a_review_if_the_chart_may_be_private(string source, bool needsReview)
    {
        var repository =
            "apiVersion: source.toolkit.fluxcd.io/v1\nkind: HelmRepository\nmetadata: {name: charts, namespace: flux-system}\n"
            + $"spec: {{{source}}}";
        _checkout.Git.Commit("Release", ("source.yaml", repository), ("app.yaml", ReleaseCheckout.Release("1.0.0")));
        _checkout.Git.Git(_checkout.Git.Work, "remote", "set-url", "origin", "git@github.com:Acme-Corp/gitops.git");

        var (code, output, _) = await _checkout
            .Write("app.yaml", ReleaseCheckout.Release("1.1.0"))
            .RunAsync("--base=HEAD", "--output=markdown");

        Assert.Contains("cannot render HelmRelease shop/app", output, StringComparison.Ordinal);
        Assert.Equal((1, needsReview), (code, !output.Contains("<!-- needs no review -->", StringComparison.Ordinal)));
    }

    [Theory, InlineData("LIMIT", 1), InlineData("PASSWORD", 0)]
    public async Task Encrypted_variable_is_reported_only_if_a_rule_uses_it(string name, int expected)
    {
        var secret = $"apiVersion: v1\nkind: Secret\nmetadata: {{name: a}}\nstringData: {{{name}: 'ENC[a]'}}\nsops: {{}}";
        var rules = PreviewManifests.Rules("alert: A, expr: up, labels: {limit: '${LIMIT}'}");
        _checkout.Git.Commit("Secret", ("secret.yaml", secret), ("rule.yaml", rules));

        Assert.Equal(expected, (await _checkout.Write("secret.yaml", secret.Replace("[a]", "[b]")).RunAsync("--base=HEAD")).Code);
    }

    [Fact]
    public async Task Documentation_next_to_releases_is_no_change_even_if_Git_has_no_rule()
    {
        _checkout.Git.Commit("Helm", ("rules.yml", null), ("alertmanager.yml", null), ("a.yaml", ReleaseCheckout.Release()));

        Assert.Equal((0, "No rule has changed.\n", ""), await _checkout.Write("README.md", "text").RunAsync("--base=HEAD"));
    }

    [Theory]
    [InlineData("app/rule.yaml", "== 0", "== 1", "The change affects 1 alerting rule.")]
    [InlineData("app.yaml", "v1.0", "v2.0", "the change to spec.source.targetRevision can affect alerts")]
    [InlineData("app.yaml", "prune: false", "prune: true", "No rule has changed.")]
    public async Task Application_with_a_named_destination_is_followed(string path, string before, string after, string expected)
    {
        var application = GitOpsOperator.OperatorKit.Rendering.Manifests.Application(
            "app",
            "targetRevision: v1.0",
            server: "https://production.example"
        );
        _checkout.Git.Commit(
            "Argo",
            ("app.yaml", application + "  syncPolicy: {prune: false}"),
            ("app/rule.yaml", GitOpsOperator.OperatorKit.Rendering.Manifests.Rule())
        );
        var text = await File.ReadAllTextAsync(Path.Combine(_checkout.Git.Work, path), TestContext.Current.CancellationToken);

        Assert.Contains(expected, (await _checkout.Write(path, text.Replace(before, after)).RunAsync("--base=HEAD")).Output);
    }

    [Fact]
    public async Task Skipped_check_of_a_recording_rule_is_reported()
    {
        _checkout.Write("a.yml", PreviewCheckout.RuleFile("record: a:b, expr: typo"));

        Assert.Contains("Some checks of the changed rules did not finish", (await _checkout.RunAsync("--max-queries=0")).Output);
    }

    [Fact]
    public async Task Requoted_configuration_does_not_pass_without_amtool()
    {
        _checkout.Write("alertmanager.yml", Routing.Replace("name: mail", "name: 'mail'"));

        Assert.Equal(2, (await _checkout.RunAsync("--validate-only", "--amtool", "missing")).Code);
    }

    [Fact]
    public async Task Outage_fails_only_a_change_that_needs_the_server()
    {
        _mock.IsDown = true;

        Assert.Equal(0, (await _checkout.Write("README.md", "text").RunAsync()).Code);
        Assert.Equal(2, (await _checkout.Write("a.yml", $"groups: {Groups}").RunAsync()).Code);
        Assert.Equal(4, (await _checkout.RunAsync("--validate-only", "--max-firings=9")).Code);
    }

    [Fact]
    public async Task Rule_that_a_healthy_server_cannot_evaluate_exits_with_4()
    {
        _mock.Status = () => _mock.Queries.Last() == "up == 1" ? 422 : 200;

        Assert.Equal(4, (await _checkout.Write("a.yml", $"groups: {Groups}").RunAsync()).Code);
    }

    [Theory]
    [InlineData("3.99.0", null, true)]
    [InlineData(null, "3.99.0", true)]
    [InlineData("2.42.0", null, false)]
    [InlineData(null, "2.42.0", false)]
    public async Task Unknown_function_is_left_to_a_server_that_is_newer_than_promtool(string? inGit, string? reported, bool isNewer)
    {
        _mock.Intercept = context =>
            context.Request.Path == "/api/v1/status/buildinfo"
                ? context.Response.WriteAsJsonAsync(new { data = new { version = reported } })
                : null;
        const string Server = "apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {name: main}\nspec:\n  version: v";
        _checkout.Write("main.yaml", inGit is null ? "" : Server + inGit);
        _checkout.Write("rules.yml", Rules.Replace("up == 0", "of_tomorrow(up) == 0"));

        var (code, output, _) = await _checkout.RunAsync(inGit is null ? [] : ["--validate-only"]);

        Assert.Matches(isNewer ? "not validated, because .*unknown function" : "promtool validation failed: .*unknown function", output);
        Assert.Equal(isNewer ? 1 : 4, code);
    }

    [Fact]
    public async Task Validation_without_its_program_does_not_pass() =>
        Assert.Equal(2, (await _checkout.Write("a.yml", $"groups: {Groups}").RunAsync("--validate-only", "--promtool", "missing")).Code);
}
