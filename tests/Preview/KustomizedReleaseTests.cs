using GitOpsOperator.OperatorKit.Charts;
using GitOpsOperator.TestKit.Charts;
using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.Preview.Tests;

/// <summary><c>preview</c> replays a chart's rules as Kustomize leaves them, in Flux's post-renderers and in <c>helmCharts</c>.</summary>
[Tier(Tier.Test)]
public sealed class KustomizedReleaseTests : IAsyncLifetime
{
    private MockPrometheus _prometheus = null!;
    private ChartRepositoryServer _charts = null!;
    private PreviewCheckout _checkout = null!;

    private static string Template => Rule("shop", "latency > {{ .Values.limit }} + VERSION").Replace("TargetDown", "Slow");

    public async ValueTask InitializeAsync()
    {
        ReleaseCheckout.RequireHelm();
        _prometheus = await MockPrometheus.StartAsync();
        _charts = await ChartRepositoryServer.StartAsync();
        _checkout = new($"http://127.0.0.1:{_prometheus.Port}", ("up.yaml", Rule()));
        foreach (var version in (string[])["1", "2"])
        {
            var files = new Dictionary<string, string>
            {
                ["templates/all.yaml"] = Template.Replace("VERSION", version),
                ["values.yaml"] = "limit: 1",
            };
            _charts.Add("shop", $"{version}.0.0", files);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _checkout?.Dispose();
        await (_charts?.DisposeAsync() ?? default);
        await (_prometheus?.DisposeAsync() ?? default);
    }

    [Fact]
    public async Task Upgrade_is_replayed_after_all_post_renderers_in_their_order()
    {
        string[] patches = [SetField("alert", "First"), SetField("alert", "Second")];
        Commit(("app.yaml", Release(1, patches)));

        await ExpectReplayAsync("app.yaml", Release(2, patches), "Second\n      expr: latency > 1 + 1 → latency > 1 + 2");
    }

    [Fact]
    public async Task New_post_renderer_that_deletes_a_rule_removes_its_alert()
    {
        Commit(("app.yaml", Release(1)));

        const string Deletion = "{target: {kind: PrometheusRule}, patch: '{$patch: delete, kind: Any, metadata: {name: any}}'}";
        await ExpectReplayAsync("app.yaml", Release(1, Deletion), "- Slow");
    }

    [Fact]
    public async Task Post_renderer_that_Kustomize_rejects_fails_the_job()
    {
        Commit(("app.yaml", Release(1)));

        var (code, output) = await RunAsync("app.yaml", Release(1, SetField("missing/field", "a")));

        Assert.Contains("kustomize build failed", output);
        Assert.Equal(4, code);
    }

    [Fact]
    public async Task Post_renderer_cannot_load_a_file_or_a_URL()
    {
        Commit(("app.yaml", Release(1)));
        var url = $"{_charts.Origin}/forbidden.yaml";

        var (_, patchOutput) = await RunAsync("app.yaml", Release(1, $"{{path: '{url}'}}"));
        var (_, resourceOutput) = await RunAsync("app.yaml", Release(1, "{}").Replace("patches: [{}]", $"resources: ['{url}']"));

        Assert.Contains("\"path\" in postRenderers is not supported", patchOutput);
        Assert.Contains("\"resources\" in postRenderers is not supported", resourceOutput);
        Assert.DoesNotContain(_charts.Requests, request => $"{request}".Contains("forbidden", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("valuesFile: a.yaml", 3)]
    [InlineData("valuesFile: a.yaml, valuesInline: {limit: 4}", 4)]
    [InlineData("valuesInline: {limit: 4}, valuesMerge: merge", 1)]
    [InlineData("valuesFile: a.yaml, valuesInline: {other: 4}, valuesMerge: replace", 1)]
    [InlineData("valuesInline: {limit: 4}, additionalValuesFiles: [a.yaml]", 3)]
    public async Task Upgrade_of_a_Kustomize_chart_is_replayed_with_its_values(string values, int limit)
    {
        Commit(("app/kustomization.yaml", Charts(1, values)), ("app/a.yaml", "limit: 3"));

        await ExpectReplayAsync(
            "app/kustomization.yaml",
            Charts(2, values),
            $"Slow\n      expr: latency > {limit} + 1 → latency > {limit} + 2"
        );
    }

    [Fact]
    public async Task Overlays_patch_a_Kustomize_chart_and_its_neighbors_are_not_repeated()
    {
        Commit(
            ("base/kustomization.yaml", Charts(1, "valuesFile: values.yaml") + "resources: [rule.yaml]"),
            ("base/values.yaml", "limit: 1"),
            ("base/rule.yaml", Rule("shop-extra")),
            ("production/kustomization.yaml", $"resources: [../base]\nnamePrefix: p-\npatches: [{SetField("alert", "Patched")}]")
        );

        await ExpectReplayAsync("base/values.yaml", "limit: 5", "Patched\n      expr: latency > 1 + 1 → latency > 5 + 1");
    }

    [Fact]
    public async Task Changed_patch_of_a_Kustomize_chart_is_replayed()
    {
        Commit(("app/kustomization.yaml", Charts(1) + "patches: [{path: patch.yaml}]"), ("app/patch.yaml", Rule("shop", "up > 1")));

        await ExpectReplayAsync("app/patch.yaml", Rule("shop", "up > 2"), "up > 1 → up > 2");
    }

    [Fact]
    public async Task Rule_next_to_a_Kustomize_chart_is_replayed_without_a_download()
    {
        Commit(("app/kustomization.yaml", Charts(1) + "resources: [rule.yaml]"), ("app/rule.yaml", Rule("own", "up > 1")));

        await ExpectReplayAsync("app/rule.yaml", Rule("own", "up > 2"), "up > 1 → up > 2");
        Assert.Empty(_charts.Requests);
    }

    [Fact]
    public async Task Replicas_of_a_missing_workload_do_not_stop_the_preview()
    {
        const string More = "resources: [rule.yaml]\nreplicas: [{name: web, count: 2}]";
        Commit(("app/kustomization.yaml", Charts(1) + More), ("app/rule.yaml", Rule("own", "up > 1")));

        await ExpectReplayAsync("app/kustomization.yaml", Charts(2) + More, "latency > 1 + 1 → latency > 1 + 2");
    }

    [Fact]
    public async Task Generator_that_may_edit_a_Kustomize_chart_is_reported()
    {
        const string Generator = "configMapGenerator: [{name: rules, behavior: replace, literals: [a=b]}]";
        Commit(("app/kustomization.yaml", Charts(1) + Generator));

        await ExpectReplayAsync("app/kustomization.yaml", Charts(2) + Generator, "Not checked: the generator \"rules\"");
    }

    [Fact]
    public async Task Kustomize_chart_in_the_repository_is_replayed()
    {
        Commit([
            ("app/kustomization.yaml", "helmGlobals: {chartHome: ../charts}\nhelmCharts: [{name: shop}]"),
            ("charts/shop/values.yaml", "limit: 1"),
            .. ReleaseCheckout.LocalChart("charts/shop", Template.Replace("VERSION", "0")),
        ]);

        await ExpectReplayAsync("charts/shop/values.yaml", "limit: 2", "latency > 1 + 0 → latency > 2 + 0");
    }

    [Fact]
    public async Task Kustomize_chart_cannot_read_outside_the_checkout_or_reach_another_host()
    {
        await using var otherHost = await ChartRepositoryServer.StartAsync();
        var outsideFile = _checkout.Git.Folder("outside.yaml");
        await File.WriteAllTextAsync(outsideFile, "limit: 31337", TestContext.Current.CancellationToken);
        Commit(("app/kustomization.yaml", Charts(1)));
        File.CreateSymbolicLink(Path.Combine(_checkout.Git.Work, "app/link.yaml"), outsideFile);
        string[] kustomizations =
        [
            Charts(1, $"valuesFile: '{outsideFile}'"),
            Charts(1, "valuesFile: link.yaml"),
            Charts(1, "additionalValuesFiles: [../../outside.yaml]"),
            Charts(1, $"valuesFile: '{otherHost.Origin}/values.yaml'"),
            Charts(1).Replace(_charts.Url, otherHost.Url),
            "helmGlobals: {chartHome: ../..}\nhelmCharts: [{name: shop}]",
        ];

        foreach (var kustomization in kustomizations)
        {
            var (_, output) = await RunAsync("app/kustomization.yaml", kustomization);

            Assert.Contains("cannot render helmCharts entry", output);
            Assert.DoesNotContain("> 31337", output);
        }

        Assert.Empty(otherHost.Requests);
    }

    private static string SetField(string field, string value) =>
        $"{{target: {{name: shop}}, patch: '- {{op: add, path: /spec/groups/0/rules/0/{field}, value: {value}}}'}}";

    private string Release(int version, params string[] patches)
    {
        var renderers = string.Join(", ", patches.Select(patch => $"{{kustomize: {{patches: [{patch}]}}}}"));
        var release = ReleaseCheckout.Release($"{version}.0.0", $"postRenderers: [{renderers}]", chart: "shop");
        return $"{ReleaseCheckout.DefineSource(_charts)}---\n{release}";
    }

    private string Charts(int version, string more = "") =>
        $"helmCharts:\n- {{name: shop, repo: '{_charts.Url}', version: {version}.0.0, {more}}}\n";

    private void Commit(params (string, string?)[] files) => _checkout.Git.Commit("Layout", files);

    private async Task ExpectReplayAsync(string path, string text, string expected)
    {
        var (code, output) = await RunAsync(path, text);

        Assert.Contains(expected, output);
        Assert.Contains("The change affects 1 alerting rule.", output);
        Assert.True(code == 1 && !output.Contains("Not previewed", StringComparison.Ordinal), output);
    }

    private async Task<(int Code, string Output)> RunAsync(string path, string text)
    {
        var (code, output, errors) = await _checkout.Write(path, text).RunAsync("--base=HEAD", $"--helm-location={_charts.Url}");
        return (code, output + errors);
    }
}
