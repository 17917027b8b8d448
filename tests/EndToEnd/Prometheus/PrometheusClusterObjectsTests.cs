using GitOpsOperator.TestKit.Manifests;
using static GitOpsOperator.EndToEnd.Tests.Prometheus.PrometheusManifests;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>Tests monitors and rules that exist in Kubernetes instead of Git, such as those that a Helm chart installs.</summary>
public sealed class PrometheusClusterObjectsTests
{
    private const string Job = "serviceMonitor/default/by-chart/0";

    [Fact]
    public async Task Cluster_resources_are_loaded_updated_and_removed_without_a_restart()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(
            cancellationToken,
            before:
            [
                MonitoringCrds.Of("ServiceMonitor"),
                MonitoringCrds.Of("PodMonitor"),
                MonitoringCrds.Of("Probe"),
                MonitoringCrds.Of("PrometheusRule"),
                MonitoringCrds.Of("ScrapeConfig", version: "v1alpha1"),
            ]
        );
        await run.CommitAsync(
            "main.yaml",
            WritePrometheus(
                Binaries.Prometheus(Binaries.Newest),
                more: """
                  serviceMonitorNamespaceSelector:
                    matchLabels: {monitored: "yes"}
                  ruleNamespaceSelector:
                    matchLabels: {monitored: "yes"}
                """
            ),
            cancellationToken
        );
        await run.ConvergedAsync(1, cancellationToken);
        var uid = await Uid();

        // Prometheus does not select these resources until their namespace has the required label.
        await run.ApplyAsync(
            Object(
                "ServiceMonitor",
                "by-chart",
                new
                {
                    selector = new { matchLabels = new Dictionary<string, string> { ["operated-prometheus"] = "true" } },
                    endpoints = new[] { new { port = "web", interval = "2s" } },
                }
            ),
            cancellationToken
        );
        await run.ApplyAsync(Rule("by-chart", "vector(4)"), cancellationToken);
        await run.ApplyAsync(Rule("careless", "sum(("), cancellationToken);
        Assert.DoesNotContain(Job, await ConfigurationAsync(), StringComparison.Ordinal);
        await run.KubectlAsync(["label", "namespace", "default", "monitored=yes"], cancellationToken);

        await run.UntilAsync(
            "a target of the chart's monitor",
            async stop => (await run.UpAsync("prometheus-main-0", Job, stop)).Count == 1,
            cancellationToken
        );
        await run.UntilAsync(
            "the chart's rule",
            async stop =>
                (await run.QueryAsync("prometheus-main-0", "/api/v1/query?query=test:by_chart", stop))
                    .GetProperty("result")
                    .GetArrayLength() == 1,
            cancellationToken
        );
        await run.UntilStatusAsync(
            "the bad rule left out",
            text =>
                text.Contains("PrometheusRule default/careless is skipped: promtool", StringComparison.Ordinal)
                && text.Contains("phase: Converged", StringComparison.Ordinal),
            cancellationToken
        );

        await AssertObjectStatusAsync(run, cancellationToken);
        var explained = await run.ExplainAsync("prometheus/main", cancellationToken);
        Assert.Contains(
            "+ ServiceMonitor default/by-chart (in the cluster): selected: serviceMonitorSelector is empty",
            explained,
            StringComparison.Ordinal
        );
        Assert.Contains("- PrometheusRule default/careless (in the cluster): not selected: promtool", explained, StringComparison.Ordinal);

        await run.KubectlAsync(["delete", "servicemonitor", "by-chart"], cancellationToken);
        await run.UntilAsync(
            "the monitor's job gone",
            async _ => !(await ConfigurationAsync()).Contains(Job, StringComparison.Ordinal),
            cancellationToken
        );
        Assert.Equal(uid, await Uid());
        await AssertListedUntilDeletedAsync(run, cancellationToken);

        async Task<string> Uid() =>
            await run.KubectlAsync(["get", "pod", "prometheus-main-0", "-o", "jsonpath={.metadata.uid}"], cancellationToken);

        async Task<string> ConfigurationAsync() =>
            (await run.QueryAsync("prometheus-main-0", "/api/v1/status/config", cancellationToken)).GetProperty("yaml").GetString()!;
    }

    /// <summary>Verifies that the status of each in-cluster resource reports whether Prometheus accepted it.</summary>
    private static async Task AssertObjectStatusAsync(PrometheusRun run, CancellationToken cancellationToken)
    {
        await run.ApplyAsync(
            """
            apiVersion: monitoring.coreos.com/v1
            kind: PodMonitor
            metadata: {name: by-chart, namespace: default}
            spec: {selector: {}, podMetricsEndpoints: [{port: metrics}]}
            ---
            apiVersion: monitoring.coreos.com/v1
            kind: Probe
            metadata: {name: by-chart, namespace: default}
            spec: {prober: {url: "prober:9115"}, targets: {staticConfig: {static: [a.example]}}}
            ---
            apiVersion: monitoring.coreos.com/v1alpha1
            kind: ScrapeConfig
            metadata: {name: by-chart, namespace: default}
            spec: {staticConfigs: [{targets: ["a.example:80"]}]}
            """,
            cancellationToken
        );
        foreach (var kind in (string[])["servicemonitor", "podmonitor", "probe", "scrapeconfig", "prometheusrule"])
        {
            await WaitForStatusAsync(kind, "by-chart", "default/main True");
        }

        await WaitForStatusAsync("prometheusrule", "careless", "default/main False");

        // Remove the namespace label temporarily, so that no Prometheus selects the ServiceMonitor.
        await run.KubectlAsync(["label", "namespace", "default", "monitored-"], cancellationToken);
        await WaitForStatusAsync("servicemonitor", "by-chart", "");
        await WaitForStatusAsync("podmonitor", "by-chart", "default/main True");
        await run.KubectlAsync(["label", "namespace", "default", "monitored=yes"], cancellationToken);
        await WaitForStatusAsync("servicemonitor", "by-chart", "default/main True");

        Task WaitForStatusAsync(string kind, string name, string expected) =>
            run.UntilAsync(
                $"{kind} {name} to say '{expected}'",
                async stop =>
                    await run.KubectlAsync(
                        [
                            "get",
                            kind,
                            name,
                            "-o",
                            "jsonpath={range .status.bindings[*]}{.namespace}/{.name} {.conditions[?(@.type==\"Accepted\")].status}{end}",
                        ],
                        stop
                    ) == expected,
                cancellationToken
            );
    }

    /// <summary>
    /// Verifies that the ManagedPrometheus object shows the phase <c>Orphaned</c> after the manifest is removed from Git. The object must
    /// disappear after the StatefulSet is deleted.
    /// </summary>
    private static async Task AssertListedUntilDeletedAsync(PrometheusRun run, CancellationToken cancellationToken)
    {
        await PhaseAsync("Converged");
        var listing = (await run.KubectlAsync(["get", "managedprometheuses"], cancellationToken))
            .Split('\n')
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .ToList();
        Assert.Equal(["NAME", "SHARDS", "REPLICAS", "READY", "VERSION", "PHASE", "REVISION", "AGE"], listing[0]);
        Assert.Equal(["main", "1", "1", "1"], listing[1][..4]);

        // The column shows the version that Prometheus reports, which can have a build suffix.
        Assert.StartsWith(Binaries.Prometheus(Binaries.Newest), listing[1][4], StringComparison.Ordinal);
        Assert.Equal("Converged", listing[1][5]);

        await run.CommitAsync("other.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: other\n", cancellationToken);
        await run.CommitAsync("main.yaml", null, cancellationToken);
        await PhaseAsync("Orphaned");
        await run.KubectlAsync(["delete", "statefulset", "prometheus-main"], cancellationToken);
        await run.UntilAsync(
            "nothing to show",
            async stop => (await run.KubectlAsync(["get", "managedprometheuses", "-o", "name"], stop)).Trim().Length == 0,
            cancellationToken
        );

        Task PhaseAsync(string phase) =>
            run.UntilAsync(
                $"the Prometheus, shown as {phase}",
                async stop =>
                    await run.KubectlAsync(["get", "managedprometheuses", "main", "-o", "jsonpath={.status.phase}"], stop) == phase,
                cancellationToken
            );
    }

    private static object Rule(string name, string expression) =>
        Object(
            "PrometheusRule",
            name,
            new { groups = new[] { new { name, rules = new[] { new { record = $"test:{name.Replace('-', '_')}", expr = expression } } } } }
        );

    private static object Object(string kind, string name, object spec) =>
        new
        {
            apiVersion = "monitoring.coreos.com/v1",
            kind,
            metadata = new { name, @namespace = "default" },
            spec,
        };
}
