using GitOpsOperator.OperatorKit.Charts;
using GitOpsOperator.TestKit.Charts;
using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.Preview.Tests;

/// <summary><c>preview</c> hides no change in the usual layouts of Flux and Argo CD, and is quiet about unrelated changes.</summary>
[Tier(Tier.Test)]
public sealed class LayoutPreviewTests : IAsyncLifetime
{
    private const string Secret = "valuesFrom: [{kind: Secret, name: private}]";
    private const string Workload = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec: {replicas: 1}\n";

    private MockPrometheus _prometheus = null!;
    private ChartRepositoryServer _charts = null!;
    private PreviewCheckout _checkout = null!;

    public async ValueTask InitializeAsync()
    {
        ReleaseCheckout.RequireHelm();
        _prometheus = await MockPrometheus.StartAsync();
        _charts = await ChartRepositoryServer.StartAsync();
        _checkout = new($"http://127.0.0.1:{_prometheus.Port}", ("up.yaml", Rule()));
        foreach (var version in (int[])[1, 2])
        {
            var rule = Rule("shop", $"latency > {{{{ .Values.limit }}}} + {version}").Replace("TargetDown", "Slow");
            AddChart("shop", version, rule);
            AddChart("web", version, Workload);
            AddChart("optional", version, Gate(rule));
            AddChart("defaults", version, Gate(Rule("shop", "up > {{ .Values.limit }}")), $"limit: {version}");
            AddChart("commented", version, $"{{{{/* {version} */}}}}" + Gate(Rule("shop")));
        }
    }

    public async ValueTask DisposeAsync()
    {
        _checkout?.Dispose();
        await (_charts?.DisposeAsync() ?? default);
        await (_prometheus?.DisposeAsync() ?? default);
    }

    [Fact]
    public async Task Values_of_an_environment_are_reported_with_the_flag_that_replays_them()
    {
        Commit(IndirectLayouts.ListFiles("root-values", _charts.Url, version: 1, limit: 1));
        _checkout.Write("cluster/root/values-prod.yaml", "limit: 2");

        Assert.Matches("Not previewed: cluster/root/values-prod.yaml: .*--helm-root-values", (await RunAsync()).Output);
        var (_, output) = await RunAsync("--helm-root-values=cluster/root/values-prod.yaml");
        Assert.Contains("latency > 1 + 1 → latency > 2 + 1", output);
        Assert.DoesNotContain("Not previewed", output);
    }

    [Theory]
    [InlineData("optional", Secret, 1)]
    [InlineData("defaults", Secret, 1)]
    [InlineData("commented", Secret, 0)]
    [InlineData("optional", "", 0)]
    public async Task Changed_rule_template_is_reported_if_unknown_values_may_enable_it(string chart, string values, int expected)
    {
        Commit(("app.yaml", Release(chart, 1, values)));
        _checkout.Write("app.yaml", Release(chart, 2, values));

        var (code, output) = await RunAsync();

        Assert.Equal((expected, expected == 1), (code, output.Contains("changed rules in templates/all.yaml", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Each_overlay_of_a_release_gets_a_result()
    {
        Commit(IndirectLayouts.ListFiles("overlays", _charts.Url, version: 1, limit: 1));
        _checkout.Write("base/shop.yaml", IndirectLayouts.ListFiles("overlays", _charts.Url, version: 2, limit: 1)[1].Item2!);

        var (code, output) = await RunAsync();

        Assert.Contains("Slow in cluster/production: latency > 1 + 1 → latency > 1 + 2", output);
        Assert.Contains("Slow in cluster/staging: latency > 7 + 1 → latency > 7 + 2", output);
        Assert.Equal(1, code);
    }

    [Fact]
    public async Task Release_in_a_renamed_overlay_is_no_change()
    {
        Commit(IndirectLayouts.ListFiles("overlays", _charts.Url, version: 1, limit: 1));
        _checkout.Git.Git(_checkout.Git.Work, "mv", "cluster/staging", "cluster/test");

        Assert.Equal((0, "No rule has changed.\n"), await RunAsync());
    }

    [Theory]
    [InlineData("values: {image: {tag: v2}, env: {A: b}, persistence: {size: 1Gi}}", 0)]
    [InlineData("values: {image: {tag: v2}, limit: 2}", 1)]
    [InlineData("values: {image: {tag: v1}, alerts: {env: prod}}", 1)]
    public async Task Release_that_is_not_rendered_is_reported_unless_only_its_deployment_changes(string values, int expected)
    {
        Commit(("app.yaml", Release("shop", 1, "values: {image: {tag: v1}}")));
        _checkout.Write("app.yaml", Release("shop", 1, values));

        Assert.Equal(expected, (await _checkout.RunAsync("--base=HEAD")).Code);
    }

    [Theory]
    [InlineData(2, 2, "Slow")]
    [InlineData(1, 2, "Slow in staging")]
    [InlineData(2, 3, "Slow in production|Slow in staging")]
    public async Task Overlays_of_a_rule_share_a_result_only_if_they_change_alike(int production, int staging, string expected)
    {
        static string Overlay(int limit) =>
            "resources: [../base]\npatches:\n- target: {kind: PrometheusRule}\n"
            + $"  patch: '- {{op: replace, path: /spec/groups/0/rules/0/expr, value: up > {limit}}}'";
        Commit(
            ("base/kustomization.yaml", "resources: [rule.yaml]"),
            ("base/rule.yaml", Rule("shop").Replace("TargetDown", "Slow")),
            ("production/kustomization.yaml", Overlay(1)),
            ("staging/kustomization.yaml", Overlay(1))
        );
        _checkout.Write("production/kustomization.yaml", Overlay(production)).Write("staging/kustomization.yaml", Overlay(staging));

        Assert.Equal(expected.Split('|'), (await _checkout.ListRulesAsync("--base=HEAD")).Keys.Order());
    }

    [Theory]
    [InlineData("web", 0), InlineData("shop", 1)]
    public async Task Repair_is_reported_only_if_the_release_has_rules(string chart, int expected)
    {
        Commit(("app.yaml", Release(chart, 9)));
        _checkout.Write("app.yaml", Release(chart, 1));

        Assert.Equal(expected, (await RunAsync()).Code);
    }

    [Theory, InlineData("web", 0), InlineData("shop", 1)]
    public async Task Unsupported_release_is_reported_only_if_its_chart_has_rules(string chart, int expected)
    {
        const string Unsupported = "upgrade: {preserveValues: true}";
        Commit(("app.yaml", Release(chart, 1, Unsupported)));
        _checkout.Write("app.yaml", Release(chart, 2, Unsupported));

        Assert.Equal(expected, (await RunAsync()).Code);
    }

    [Theory, InlineData("web", 0), InlineData("commented", 0), InlineData("optional", 1), InlineData("shop", 1)]
    public async Task Upgrade_in_a_chart_that_no_release_uses_is_reported_only_if_a_rule_template_changes(string chart, int expected)
    {
        (string, string?)[] Umbrella(int version) =>
            ReleaseCheckout.LocalChart(
                "app",
                "",
                $"dependencies: [{{name: {chart}, version: {version}.0.0, repository: '{_charts.Url}'}}]"
            );
        Commit(Umbrella(1));
        _checkout.Write("app/Chart.yaml", Umbrella(2)[0].Item2!);

        Assert.Equal(expected, (await RunAsync()).Code);
    }

    [Fact]
    public async Task Rule_in_an_OCI_artifact_is_replayed_next_to_an_unused_broken_kustomization()
    {
        Commit(
            ("clusters/a/flux.yaml", Flux("rules", "./rules", "postBuild: {substitute: {A: '5'}}").Replace("GitRepo", "OCIRepo")),
            ("infra/kustomization.yaml", "resources: [missing]"),
            ("infra/rules/rule.yaml", Rule("shop", "up > ${A}"))
        );
        _checkout.Write("infra/rules/rule.yaml", Rule("shop", "up < ${A}"));

        Assert.Contains("up > 5 → up < 5", (await RunAsync()).Output);
    }

    [Fact]
    public async Task Parameter_in_an_override_file_of_Argo_CD_is_replayed()
    {
        Commit([
            ("app.yaml", Application("app")),
            .. ReleaseCheckout.LocalChart("app", Rule("shop", "up > {{ .Values.limit | default 1 }}")),
        ]);
        _checkout.Write("app/.argocd-source-app.yaml", "helm: {parameters: [{name: limit, value: '2'}]}");

        Assert.Contains("up > 1 → up > 2", (await RunAsync()).Output);
    }

    [Fact]
    public async Task Chart_is_rendered_if_only_its_namespace_cannot_be_evaluated()
    {
        var template = Rule("shop", "up > {{ .Values.limit }}").Replace("metadata:", "metadata:\n  namespace: {{ .Release.Namespace }}");
        var set = ApplicationSet("{list: {elements: [{a: b}]}}", "app", @namespace: "{{ default .a .b }}", more: "goTemplate: true");
        Commit([("set.yaml", set), ("app/values.yaml", "limit: 1"), .. ReleaseCheckout.LocalChart("app", template)]);
        _checkout.Write("app/values.yaml", "limit: 2");

        Assert.Contains("up > 1 → up > 2", (await RunAsync()).Output);
    }

    [Fact]
    public async Task Release_that_was_already_broken_does_not_fail_the_job()
    {
        Commit(("app.yaml", ReleaseCheckout.Release("1.0.0", chart: "shop")));
        _checkout.Write("app.yaml", ReleaseCheckout.Release("2.0.0", chart: "shop"));

        Assert.Equal(1, (await RunAsync()).Code);
    }

    [Theory, InlineData("[infra]"), InlineData("[]")]
    public async Task Build_that_includes_a_broken_folder_reports_the_error_of_that_folder(string oldResources)
    {
        const string Source =
            "apiVersion: source.toolkit.fluxcd.io/v1\nkind: GitRepository\nmetadata: {name: crds}\nspec: {ref: {tag: v1}}";
        Commit(
            ("flux.yaml", Flux("infra", "./cluster/infra")),
            ("cluster/kustomization.yaml", $"resources: {oldResources}"),
            ("cluster/source.yaml", Source),
            ("cluster/infra/kustomization.yaml", "resources: [rule.yaml, missing.yaml]"),
            ("cluster/infra/rule.yaml", Rule("shop"))
        );
        _checkout.Write("cluster/kustomization.yaml", "resources: [infra]").Write("cluster/source.yaml", Source.Replace("v1}", "v2}"));

        var (code, output) = await RunAsync();

        Assert.NotEqual(0, code);
        Assert.DoesNotContain("has no kustomization.yaml", output);
        Assert.Contains("missing.yaml", output);
    }

    [Theory]
    [InlineData("README.md", "Version 1")]
    [InlineData("Dockerfile", "FROM alpine:1")]
    [InlineData("storage.tf", "resource \"aws_s3_bucket\" \"a\" {\n  bucket = \"b1\"\n}")]
    [InlineData("web.yaml", Workload)]
    [InlineData("app.yaml", null)]
    public async Task Unrelated_commit_downloads_no_chart_and_sends_no_query(string path, string? text)
    {
        text ??= Release("shop", 2, "values: {sidecar: {image: {repository: exporter}}, image: {tag: v1}}");
        Commit([.. IndirectLayouts.ListFiles("root-values", _charts.Url, version: 1, limit: 1), (path, text)]);
        _checkout.Write(path, text.Remove(text.LastIndexOf('1'), 1).Insert(text.LastIndexOf('1'), "2"));

        var (code, output) = await RunAsync("--output=json");

        Assert.Equal(
            $"{path} unrelated",
            Assert.Single(JsonNode.Parse(output)!["files"]!.AsArray().Select(file => $"{file!["path"]} {file["outcome"]}"))
        );
        Assert.Equal((0, 0, 0), (code, _charts.Requests.Count, _prometheus.Requests.Count));
    }

    [Theory]
    [InlineData("aliases", "after its YAML aliases are expanded")]
    [InlineData("depth", "nesting limit")]
    [InlineData("size", "the file is too large")]
    public async Task Oversized_rendered_file_is_refused(string problem, string expected)
    {
        var value = problem switch
        {
            "aliases" => $"[&a {new string('a', 200_000)}{string.Concat(Enumerable.Repeat(", *a", 10_000))}]",
            "depth" => new string('[', 64) + new string(']', 64),
            _ => new string('a', 17 << 20),
        };
        _checkout.Write("old/a.yaml", $"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a}}\ndata: {value}");

        var (code, output, errors) = await _checkout.RunAsync($"--base-folder={_checkout.Git.Work}/old");

        Assert.Contains(expected, output + errors);
        Assert.InRange(code, 2, 4);
    }

    private static string Gate(string template) => $"{{{{ if .Values.enabled }}}}\n{template}{{{{ end }}}}";

    private void AddChart(string name, int version, string template, string values = "limit: 1") =>
        _charts.Add(name, $"{version}.0.0", new Dictionary<string, string> { ["templates/all.yaml"] = template, ["values.yaml"] = values });

    private string Release(string chart, int version, string more = "") =>
        $"{ReleaseCheckout.DefineSource(_charts)}---\n{ReleaseCheckout.Release($"{version}.0.0", more, chart: chart)}";

    private void Commit(params (string, string?)[] files) => _checkout.Git.Commit("Layout", files);

    private async Task<(int Code, string Output)> RunAsync(params string[] flags)
    {
        var (code, output, errors) = await _checkout.RunAsync(["--base=HEAD", $"--helm-location={_charts.Url}", .. flags]);
        return (code, output + errors);
    }
}
