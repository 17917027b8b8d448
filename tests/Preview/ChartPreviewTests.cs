using static GitOpsOperator.OperatorKit.Charts.ReleaseCheckout;
using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.Preview.Tests;

/// <summary>The flags of <c>preview</c> decide whether a changed chart is rendered.</summary>
[Tier(Tier.Test)]
public sealed class ChartPreviewTests
{
    private const string Template = """
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata: {name: {{ .Release.Name }}}
        spec: {groups: [{name: g, rules: [{alert: Slow, expr: "latency > {{ .Values.threshold }}"}]}]}
        """;

    [Theory]
    [InlineData("--helm", "latency > 2 → latency > 1")]
    [InlineData("--max-queries=10", "set --helm-location")]
    [InlineData("--helm --validate-only", "--validate-only renders no chart")]
    public async Task Changed_value_of_a_local_chart_is_replayed_only_if_Helm_is_enabled(string flags, string expectedText)
    {
        RequireHelm();
        using var checkout = new PreviewCheckout(
            LoopbackPorts.RefusingUrl,
            [("app.yaml", Application("app")), ("app/values.yaml", "threshold: 2"), .. LocalChart("app", Template)]
        );

        var (_, output, errors) = await checkout
            .Write("app/values.yaml", "threshold: 1")
            .RunAsync(["--repository-url", Url, .. flags.Split(' ')]);

        Assert.Contains(expectedText, output + errors);
    }

    [Theory]
    [InlineData("production", Url, "--helm", "latency > 2 → latency > 1")]
    [InlineData("production", Url, "--helm --argo-destination=staging", "--argo-destination")]
    [InlineData("in-cluster", "https://mirror.example/copy.git", "--helm", "latency > 2 → latency > 1")]
    public async Task Named_destination_and_mirror_need_no_flag(string destination, string url, string flags, string expectedText)
    {
        RequireHelm();
        using var checkout = CreateCheckout(("app.yaml", Define("app", destination).Replace(Url, url)));

        var (_, output, errors) = await checkout
            .Write("app/values.yaml", "threshold: 1")
            .RunAsync(["--repository-url", Url, .. flags.Split(' ')]);

        Assert.Contains(expectedText, output + errors);
    }

    [Fact]
    public async Task Unchanged_release_does_not_hide_its_namesake_in_another_cluster()
    {
        RequireHelm();
        string DefineProduction(string threshold) =>
            Define("production", "production", $"parameters: [{{name: threshold, value: '{threshold}'}}]");
        using var checkout = CreateCheckout(("hub.yaml", Define("hub", "in-cluster")), ("production.yaml", DefineProduction("5")));

        var (_, output, errors) = await checkout.Write("production.yaml", DefineProduction("4")).RunAsync("--helm");

        Assert.Contains("latency > 5 → latency > 4", output + errors);
    }

    [Fact]
    public async Task Change_of_the_Git_revision_of_a_chart_is_reported()
    {
        RequireHelm();
        using var checkout = CreateCheckout(("app.yaml", Define("app", "in-cluster", revision: "v1")));

        var (_, output, errors) = await checkout.Write("app.yaml", Define("app", "in-cluster", revision: "v2")).RunAsync("--helm");

        Assert.Contains("the Git revision or URL of its source changes", output + errors);
    }

    [Fact]
    public async Task Change_to_the_URL_of_a_fork_is_reported()
    {
        RequireHelm();
        var application = Define("app", "in-cluster");
        using var checkout = CreateCheckout(("app.yaml", application));

        var (_, output, errors) = await checkout
            .Write("app.yaml", application.Replace(Url, "https://fork.example/copy.git"))
            .RunAsync("--helm", "--repository-url", Url);

        Assert.Contains("URL of its source changes", output + errors);
    }

    [Fact]
    public async Task Root_values_do_not_cover_another_values_file_of_the_chart()
    {
        RequireHelm();
        const string Chart = "kube-prometheus-stack";
        using var checkout = new PreviewCheckout(
            LoopbackPorts.RefusingUrl,
            [($"{Chart}/values.yaml", "threshold: 2"), ($"{Chart}/staging.yaml", "threshold: 3"), .. LocalChart(Chart, Template)]
        );

        var (_, output, errors) = await checkout
            .Write($"{Chart}/values-prod.yaml", "threshold: 1")
            .RunAsync("--helm", $"--helm-root-values={Chart}/staging.yaml");

        Assert.Contains("Not previewed", output + errors);
    }

    [Theory]
    [InlineData("threshold: 1", "latency > 2 → latency > 1")]
    [InlineData("threshold: 2\nother: 1", "Set --helm-root-values")]
    public async Task Server_chart_without_a_release_is_never_reported_as_unchanged(string values, string expectedText)
    {
        RequireHelm();
        using var checkout = new PreviewCheckout(
            LoopbackPorts.RefusingUrl,
            [("kube-prometheus-stack/values.yaml", "threshold: 2"), .. LocalChart("kube-prometheus-stack", Template)]
        );

        var (_, output, errors) = await checkout.Write("kube-prometheus-stack/values.yaml", values).RunAsync("--helm-location=public");

        Assert.Contains(expectedText, output + errors);
    }

    [Theory]
    [InlineData("threshold: 1", true)]
    [InlineData("threshold: 2\nother: 1", false)]
    public async Task Old_error_in_the_path_permits_only_a_preview_of_changed_rules(string values, bool isRendered)
    {
        await using var checkout = await StartAsync();
        checkout.Options = new("cluster", checkout.Options.Identity with { IsPreview = true }) { IsPathComplete = true };
        checkout.CommitBase([
            ("cluster/kustomization.yaml", "resources: [flux-system]"),
            ("apps/app.yaml", Define("app", "in-cluster")),
            ("app/values.yaml", "threshold: 2"),
            .. LocalChart("app", Template),
        ]);

        var change = Assert.Single(await checkout.RenderAsync(("app/values.yaml", values)));

        Assert.Contains("flux-system does not exist", isRendered ? Assert.Single(change.NotChecked) : change.AfterFailure);
    }

    private static PreviewCheckout CreateCheckout(params (string, string?)[] files) =>
        new(LoopbackPorts.RefusingUrl, [.. files, ("app/values.yaml", "threshold: 2"), .. LocalChart("app", Template)]);

    private static string Define(string name, string destination, string options = "", string revision = "main") =>
        $$"""
            apiVersion: argoproj.io/v1alpha1
            kind: Application
            metadata: {name: {{name}}, namespace: argocd}
            spec:
              destination: {name: {{destination}}, namespace: shop}
              source: {repoURL: '{{Url}}', path: app, targetRevision: {{revision}}, helm: {releaseName: app, {{options}} } }
            """;

    [Theory]
    [InlineData("1.1.0", false, 1, "the location is not permitted")]
    [InlineData("9.9.9", true, 4, "Cannot render 1 release.")]
    public async Task Unlisted_chart_is_reported_and_a_missing_version_fails(
        string version,
        bool isListed,
        int expectedCode,
        string expected
    )
    {
        await using var charts = await StartAsync();
        await using var prometheus = await MockPrometheus.StartAsync();
        using var checkout = new PreviewCheckout(
            $"http://127.0.0.1:{prometheus.Port}",
            ("source.yaml", charts.Source),
            ("app.yaml", Release())
        );

        var (code, output, _) = await checkout
            .Write("app.yaml", Release(version))
            .RunAsync(isListed ? $"--helm-location={charts.Server.Url}" : "--helm");

        Assert.Contains(expected, output);
        Assert.Equal(expectedCode, code);
    }
}
