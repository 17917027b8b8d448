namespace GitOpsOperator.Preview.Tests;

/// <summary>Runs <c>preview</c> on two overlays that share a monitor, a rule and a server.</summary>
[Tier(Tier.Test)]
public sealed class EnvironmentPreviewTests(ScrapedShop shop) : IClassFixture<ScrapedShop>
{
    internal const string Monitor = """
        apiVersion: monitoring.coreos.com/v1
        kind: ServiceMonitor
        metadata: {name: broker, namespace: shop}
        spec: {selector: {}, endpoints: [{port: a}, {port: b, metricRelabelings: [{action: drop, sourceLabels: [__name__], regex: none}]}]}
        """;

    private const string Rule = """
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata: {name: broker, namespace: shop}
        spec: {groups: [{name: broker, rules: [{alert: Backlogged, expr: 'messages > 9'}]}]}
        """;

    private const string Server = """
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata: {name: main, namespace: shop}
        spec: {ruleSelector: {}, serviceMonitorSelector: {}, externalLabels: {site: none}}
        """;

    private const string Loss = "Backlogged can still fire: ServiceMonitor shop/broker drops messages";

    [Theory]
    [InlineData("staging", "--external-label=cluster=production", "changes in staging, which is not the environment of the server")]
    [InlineData("production", "--external-label=cluster=production", Loss)]
    [InlineData("staging", "--base=main", "This assumes that the server belongs to staging.")]
    public async Task Monitor_is_compared_only_with_the_server_of_its_environment(string environment, string flag, string expected)
    {
        using var checkout = await CreateAsync(Rule);
        checkout.Write($"{environment}/monitor.yaml", Monitor.Replace("none", "messages"));

        var (code, output, _) = await RunAsync(checkout, flag);

        Assert.Contains(expected, output);
        Assert.Equal(
            (1, expected.StartsWith("changes", StringComparison.Ordinal)),
            (code, !output.Contains(Loss, StringComparison.Ordinal))
        );
    }

    [Fact]
    public async Task Manifest_of_the_server_identifies_its_environment()
    {
        await using var mock = await MockPrometheus.StartAsync();
        mock.Intercept = context =>
            context.Request.Path == "/api/v1/status/config"
                ? context.Response.WriteAsJsonAsync(new { data = new { yaml = "global:\n  external_labels:\n    site: s1" } })
                : null;
        using var checkout = await CreateAsync($"{Rule}\n---\n{Server}");
        checkout.Write("staging/monitor.yaml", $"{Monitor}\n---\n{Monitor.Replace("broker", "added")}");

        var (_, output, _) = await checkout.RunAsync("--prometheus-url", $"http://127.0.0.1:{mock.Port}");

        Assert.Contains("shop/added changes in staging, which is not the environment of the server", output);
    }

    [Fact]
    public async Task Harmless_change_to_both_overlays_passes()
    {
        using var checkout = await CreateAsync(Rule);
        checkout.Write("production/monitor.yaml", Monitor.Replace("none", "unread"));
        checkout.Write("staging/monitor.yaml", Monitor.Replace("none", "unread"));

        Assert.Equal((0, "No rule has changed, and every alert keeps its data.\n", ""), await RunAsync(checkout));
    }

    [Theory, InlineData("production"), InlineData("staging")]
    public async Task Renamed_environment_is_no_change(string environment)
    {
        using var checkout = await CreateAsync($"{Rule}\n---\n{Server}");
        checkout.Git.Git(checkout.Git.Work, "mv", environment, "renamed");

        Assert.Equal((0, "No rule has changed.\n", ""), await RunAsync(checkout));
    }

    private static Task<(int Code, string Output, string Errors)> RunAsync(PreviewCheckout checkout, params string[] flags) =>
        checkout.RunAsync(["--history", "10m", "--end", $"{TimeProvider.System.GetUtcNow():O}", .. flags]);

    private async Task<PreviewCheckout> CreateAsync(string sharedManifests)
    {
        static string Overlay(string site) =>
            "resources: [../base, monitor.yaml]\npatches:\n- target: {kind: Prometheus}\n"
            + $"  patch: '- {{op: replace, path: /spec/externalLabels/site, value: {site}}}'";
        return new(
            (await shop.DescribeAsync()).Url,
            ("base/kustomization.yaml", "resources: [shared.yaml]"),
            ("base/shared.yaml", sharedManifests),
            ("production/kustomization.yaml", Overlay("s1")),
            ("production/monitor.yaml", Monitor),
            ("staging/kustomization.yaml", Overlay("s2")),
            ("staging/monitor.yaml", Monitor)
        );
    }
}
