using System.Text;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Operator.Tests.Running;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Specs;
using GitOpsOperator.TestKit;
using k8s;
using k8s.Models;
using static GitOpsOperator.Operator.Tests.Tenants.TenantWorld;

namespace GitOpsOperator.Operator.Tests.Tenants;

/// <summary>The first team's Prometheus, and monitors that it may select.</summary>
internal static class TenantPrometheus
{
    /// <summary>Writes down the document as the operator does once pods have loaded it. No pod runs here.</summary>
    public static async Task ConfirmAsync(TenantWorld world)
    {
        var token = TestContext.Current.CancellationToken;
        var published = await world.Client.CoreV1.ReadNamespacedSecretAsync("prometheus-main", TeamA, cancellationToken: token);
        var state = new DocumentReader(Modules.AllKinds).Read([new("main.yaml", "blob", Encoding.UTF8.GetBytes(Prometheus("37s")))]);
        var read = Assert.IsType<PrometheusDocument>(Assert.Single(state.Documents));
        var document = FollowedDocument.Create("Prometheus", read, read.Prometheus.Spec, new string('c', 40));
        var confirmed = new V1Secret
        {
            Metadata = new()
            {
                Name = "prometheus-main-confirmed",
                NamespaceProperty = TeamA,
                Labels = published.Metadata.Labels,
            },
            Data = new Dictionary<string, byte[]> { [FollowedDocument.Entry] = document.Write() },
        };
        await world.ApplyAsync(KubernetesJson.Serialize(confirmed.Initialize()));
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
