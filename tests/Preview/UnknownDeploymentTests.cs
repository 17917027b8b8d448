using GitOpsOperator.OperatorKit.Charts;
using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.Preview.Tests;

/// <summary><c>preview</c> reports what it can if Git does not show how a chart or a rule is deployed.</summary>
[Tier(Tier.Test)]
public sealed class UnknownDeploymentTests : IAsyncLifetime
{
    private const string Service =
        "apiVersion: v1\nkind: Service\nmetadata: {name: shop, labels: {app: shop}}\nspec: {ports: [{name: web, port: 80}]}";

    private const string OptionalAlert = "{{ if .Values.extra }}\n        - {alert: Extra, expr: up > 7}\n{{ end }}\n";

    private MockPrometheus _prometheus = null!;
    private PreviewCheckout _checkout = null!;

    public async ValueTask InitializeAsync()
    {
        ReleaseCheckout.RequireHelm();
        _prometheus = await MockPrometheus.StartAsync();
        _checkout = new($"http://127.0.0.1:{_prometheus.Port}", ("up.yaml", Rule()));
    }

    public async ValueTask DisposeAsync()
    {
        _checkout?.Dispose();
        await (_prometheus?.DisposeAsync() ?? default);
    }

    [Theory]
    [InlineData(false, "templates/rule.yaml", "== 0", "== 1", true, "changed rules in templates/rule.yaml")]
    [InlineData(true, "templates/rule.yaml", "> 7", "> 8", true, "changed rules in templates/rule.yaml")]
    [InlineData(false, "templates/rule.yaml", "== 0", "== 1", false, "== 0 → up")]
    [InlineData(false, "templates/rule.yaml", "> 7", "> 8", false, "changed rules in templates/rule.yaml")]
    [InlineData(false, "templates/_helpers.tpl", "one", "two", false, "== 0 → up")]
    [InlineData(false, "templates/service.yaml", "web", "http", false, "selects no Service with the port web")]
    [InlineData(true, "values.yaml", "enabled: True", "enabled: False", false, "TargetDown")]
    [InlineData(false, "test/assert.yaml", "shop", "store", false, null)]
    [InlineData(true, "templates/service.yaml", "web", "http", false, "selects no Service with the port web")]
    [InlineData(true, "README.md.gotmpl", "Shop", "Store", false, null)]
    [InlineData(false, "templates/settings.yaml", "one", "two", false, null)]
    [InlineData(true, "values.yaml", "workers: 1", "workers: 2", false, null)]
    public async Task Edit_of_a_chart_without_a_release_is_reported_only_if_it_can_affect_alerts(
        bool isEnabled,
        string name,
        string before,
        string after,
        bool hasRootValues,
        string? expected
    )
    {
        static string Gate(string template) => $"{{{{ if .Values.enabled }}}}\n{template}{{{{ end }}}}";
        Commit([
            .. ReleaseCheckout.LocalChart("chart", ""),
            ("chart/README.md.gotmpl", "Shop"),
            ("chart/values.yaml", $"enabled: {isEnabled}\nworkers: 1"),
            ("chart/templates/_helpers.tpl", "{{ define \"job\" }}one{{ end }}"),
            ("chart/templates/rule.yaml", Gate(Rule("shop", "up{job=\"{{ include \"job\" . }}\"} == 0") + OptionalAlert)),
            ("chart/templates/monitor.yaml", Gate(Monitor())),
            ("chart/templates/service.yaml", Service),
            ("chart/test/assert.yaml", "apiVersion: monitoring.coreos.com/v1\nkind: PrometheusRule\nmetadata: {name: shop}"),
            ("chart/templates/settings.yaml", ConfigMap("settings", "{a: one}")),
        ]);

        string[] flags = hasRootValues ? ["--helm", "--helm-root-values=chart/values.yaml"] : ["--helm"];
        var (code, output) = await EditAsync($"chart/{name}", before, after, flags);

        Assert.Contains(expected ?? "No rule has changed.", output);
        Assert.DoesNotContain("cannot render", output);
        Assert.Equal(expected is null ? 0 : 1, code);
    }

    [Theory]
    [InlineData("", "up == 0 → up == 1", false)]
    [InlineData("{{ required \"no team\" .Values.team }}", "changed rules in rules/up.yaml", true)]
    public async Task Optional_rule_file_of_a_chart_is_replayed_unless_it_needs_more_values(string guard, string expected, bool isSkipped)
    {
        const string Template = """
            apiVersion: monitoring.coreos.com/v1
            kind: PrometheusRule
            metadata: {name: shop}
            spec: {groups: [{name: shop, rules: [{{ .Files.Get "rules/up.yaml" }}]}]}
            {{ end }}
            """;
        Commit([
            .. ReleaseCheckout.LocalChart("chart", ""),
            ("chart/values.yaml", "metrics: {enabled: false, rules: false}"),
            ("chart/rules/up.yaml", "{alert: Down, expr: up == 0}"),
            ("chart/templates/rule.yaml", $"{{{{ if and .Values.metrics.enabled .Values.metrics.rules }}}}{guard}\n{Template}"),
        ]);

        var (_, output) = await EditAsync("chart/rules/up.yaml", "== 0", "== 1", "--helm");

        Assert.Contains(expected, output);
        Assert.Equal(isSkipped, output.Contains("Not previewed", StringComparison.Ordinal));
        Assert.Equal(!isSkipped, output.Contains("enables metrics.enabled, metrics.rules", StringComparison.Ordinal));
    }

    [Theory, InlineData("function"), InlineData("generator"), InlineData("plugin")]
    public async Task Plain_rule_of_a_skipped_source_is_replayed_with_the_assumption(string obstacle)
    {
        Commit(
            ("argo/app.yaml", DefineSkippedSource(obstacle)),
            ("apps/shop/kustomization.yaml", "resources: [rule.yaml]"),
            ("apps/shop/rule.yaml", Rule("shop"))
        );

        var (code, output) = await EditAsync("apps/shop/rule.yaml", "== 0", "== 1");

        Assert.Contains("up == 0 → up == 1", output);
        Assert.Matches("assumes that a server loads apps/shop/rule.yaml as it is written.*skipped Application", output);
        Assert.DoesNotContain("Not previewed", output);
        Assert.Equal(1, code);
    }

    [Theory]
    [InlineData("[]", "up == 0")]
    [InlineData("[rule.yaml]", "up > ${LIMIT} == 0")]
    public async Task Unlisted_or_templated_rule_of_a_skipped_source_is_not_replayed(string resources, string expression)
    {
        Commit(
            ("argo/app.yaml", DefineSkippedSource("plugin")),
            ("apps/shop/kustomization.yaml", $"resources: {resources}"),
            ("apps/shop/rule.yaml", Rule("shop", expression))
        );

        var (code, output) = await EditAsync("apps/shop/rule.yaml", "== 0", "== 1");

        Assert.Contains("Not previewed: apps/shop/rule.yaml", output);
        Assert.Equal(1, code);
    }

    [Theory, InlineData("> 1", "> ${LIMIT}"), InlineData("> ${LIMIT}", "> 1")]
    public async Task Rule_with_a_variable_in_one_version_is_neither_removed_nor_new(string before, string after)
    {
        Commit(("argo/app.yaml", DefineSkippedSource("plugin")), ("apps/shop/rule.yaml", Rule("shop", $"up {before}")));

        var (_, output) = await EditAsync("apps/shop/rule.yaml", before, after);

        Assert.Contains("Not previewed: apps/shop/rule.yaml", output);
        Assert.DoesNotContain("TargetDown", output);
    }

    private static string DefineSkippedSource(string obstacle) =>
        obstacle switch
        {
            "function" => ApplicationSet("{list: {elements: [{a: b}]}}", "apps/shop", "{{ trimSuffix .a .a }}", "goTemplate: true"),
            "generator" => ApplicationSet("{plugin: {}}", "apps/{{name}}"),
            _ => Application("apps/shop", "plugin: {name: vault}"),
        };

    private void Commit(params (string, string?)[] files) => _checkout.Git.Commit("Layout", files);

    private async Task<(int Code, string Output)> EditAsync(string path, string before, string after, params string[] flags)
    {
        var text = await File.ReadAllTextAsync(Path.Combine(_checkout.Git.Work, path), TestContext.Current.CancellationToken);
        var (code, output, errors) = await _checkout.Write(path, text.Replace(before, after)).RunAsync(["--base=HEAD", .. flags]);
        return (code, output + errors);
    }
}
