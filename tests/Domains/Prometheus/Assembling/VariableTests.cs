using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Prometheus.Tests.Assembling;

/// <summary>Tests the expansion of the config reloader's variables in a Prometheus configuration.</summary>
public sealed class VariableTests
{
    private const string Server = """
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata: {name: main, namespace: monitoring}
        spec:
          podMonitorSelector: {}
          containers:
          - name: config-reloader
            env:
            - {name: REGION, value: "north: 1"}
            - {name: LIMIT, value: "500"}
            - {name: SPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: SITE, valueFrom: {configMapKeyRef: {name: settings, key: site}}}
            - {name: TOKEN, valueFrom: {secretKeyRef: {name: settings, key: token}}}
            - {name: ABSENT, valueFrom: {configMapKeyRef: {name: settings, key: absent}}}
            - {name: LARGE, valueFrom: {configMapKeyRef: {name: settings, key: large}}}

        """;

    [Fact]
    public async Task Variables_are_expanded_in_the_settings_and_Secret_values_are_not_shown()
    {
        var rendered = await RenderAsync(
            """
              externalLabels: {region: $(REGION), site: $(SPACE)-$(SITE), limit: $(LIMIT)}
              remoteWrite: [{url: "https://metrics.example/$(TOKEN)"}]
            """
        );

        var root = (ConfigMapping)ConfigParser.Parse(rendered.Files!.Shards[0].Text)!;
        var labels = (ConfigMapping)((ConfigMapping)root["global"]!)["external_labels"]!;
        Assert.Equal(
            ["north: 1", "monitoring-harbor", "500", "${POD_NAME}"],
            ((string[])["region", "site", "limit", "prometheus_replica"]).Select(name => ((ConfigScalar)labels[name]!).Text)
        );
        Assert.Contains("https://metrics.example/hunter2", rendered.Files.Shards[0].Text, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", rendered.Files.RedactedText, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Additional_jobs_are_expanded_and_undefined_variables_are_reported()
    {
        var rendered = await RenderAsync("  additionalScrapeConfigs: {name: settings, key: jobs}");

        Assert.Contains("sample_limit: 500\n", rendered.Files!.Shards[0].Text, StringComparison.Ordinal);
        Assert.Contains("/hunter2/$(UNDEFINED)", rendered.Files.Shards[0].Text, StringComparison.Ordinal);
        Assert.Single(rendered.Notes, note => note.Contains("is not expanded", StringComparison.Ordinal));
        Assert.Contains(rendered.Notes, note => note.Contains("$(UNDEFINED)", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("$(SITE)", "harbor")]
    [InlineData("$(TOKEN)", "$(TOKEN)")]
    [InlineData("$(POD_NAME)", "$(POD_NAME)")]
    public async Task Monitor_expands_neither_Secrets_nor_the_pod_name(string variable, string expected)
    {
        var rendered = await RenderAsync("", $"value-{variable}");

        Assert.Contains($"value-{expected}", rendered.Files!.Shards[0].Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("$(ABSENT)")]
    [InlineData("$(LARGE)$(LARGE)$(LARGE)")]
    public async Task Monitor_whose_variable_fails_does_not_block_the_configuration(string replacement)
    {
        var rendered = await RenderAsync("", replacement);

        Assert.DoesNotContain("podMonitor/monitoring/orders", rendered.Files!.Shards[0].Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Missing_value_refuses_the_settings_that_use_it()
    {
        var rendered = await RenderAsync("  externalLabels: {site: $(ABSENT)}");

        Assert.Null(rendered.Files);
        Assert.Contains("ConfigMap monitoring/settings, key absent", rendered.Refusal, StringComparison.Ordinal);
    }

    private static async Task<RenderedFiles> RenderAsync(string spec, string replacement = "fixed")
    {
        var monitor = $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: PodMonitor
            metadata: {name: orders, namespace: monitoring}
            spec:
              selector: {}
              podMetricsEndpoints: [{relabelings: [{targetLabel: site, replacement: "{{replacement}}"}]}]
            """;
        var desired = PrometheusTestStates.Of(("clusters/main.yaml", Server + spec), ("clusters/monitor.yaml", monitor));
        using var promtool = new PromtoolCheck("/there/is/none");
        return await new PrometheusAssembly(promtool, new Settings()).RenderAsync(
            desired.Manifest,
            1,
            live: null,
            TestContext.Current.CancellationToken
        );
    }

    private sealed class Settings : IReferencedObjects
    {
        public Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyDictionary<string, string>?>(
                new Dictionary<string, string>
                {
                    ["site"] = "harbor",
                    ["token"] = "hunter2\n",
                    ["large"] = new('x', 100 << 10),
                    ["jobs"] = "- job_name: extra\n  sample_limit: $(LIMIT)\n  metrics_path: /$(TOKEN)/$(UNDEFINED)\n",
                }
            );
    }
}
