using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Monitoring.References;
using static GitOpsOperator.Operator.Tests.Tenants.TenantWorld;

namespace GitOpsOperator.Operator.Tests.Tenants;

/// <summary>Provides team A's Prometheus and the monitors that it can select.</summary>
internal static class TenantPrometheus
{
    /// <inheritdoc cref="TenantWorld.ConfirmAsync"/>
    public static Task ConfirmAsync(TenantWorld world)
    {
        var read = Assert.IsType<PrometheusManifest>(Read(Prometheus("37s")));
        var document = StoredManifest.Create("Prometheus", read, read.Prometheus.Spec, new string('c', 40));
        return world.ConfirmAsync("prometheus-main", "prometheus-main-confirmed", document);
    }

    public static string PlainMonitor(string name, string team) =>
        Monitor(name, team).Replace(", bearerTokenSecret: {name: scraping, key: token}", "", StringComparison.Ordinal);

    public static Task ReadableAsync(TenantWorld world, string text) =>
        OperatorWorld.UntilAsync(
            async () => (await world.ReadAsTeamAAsync()).Contains(text, StringComparison.Ordinal),
            () => $"the configuration has {text}: {world.Report(TeamA, "main", "prometheus")} {string.Join('\n', world.Findings(TeamA))}"
        );

    public static string Prometheus(string interval) =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main, namespace: {{TeamA}}}
            spec:
              version: v{{Binaries.Prometheus(Binaries.Newest)}}
              scrapeInterval: {{interval}}
              serviceMonitorSelector: {}
              serviceMonitorNamespaceSelector: {}
            """;

    public static string Monitor(string name, string team) =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: ServiceMonitor
            metadata: {name: {{name}}, namespace: {{team}}}
            spec:
              selector: {}
              endpoints: [{port: web, bearerTokenSecret: {name: scraping, key: token} }]
            """;
}
