using System.Text;
using GitOpsOperator.Domains.Prometheus.Assembling;
using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.OperatorKit.Previews;

/// <summary>Builds monitoring manifests in the namespace <c>team-a</c>.</summary>
internal static class PreviewManifests
{
    public const string Alerting = "alerting: {alertmanagers: [{name: alertmanager-operated, port: web}]}";

    public const string Alertmanager = """
        apiVersion: monitoring.coreos.com/v1
        kind: Alertmanager
        metadata: {name: main, namespace: team-a}
        spec: {alertmanagerConfigSelector: {}}
        ---

        """;

    /// <param name="fields">Further fields of the spec.</param>
    public static string Prometheus(params string[] fields) =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main, namespace: team-a}
            spec: { {{string.Join(", ", fields.Prepend("ruleSelector: {}"))}} }
            ---

            """;

    /// <param name="rules">The fields of each rule.</param>
    public static string Rules(params string[] rules) =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: PrometheusRule
            metadata: {name: orders, namespace: team-a}
            spec:
              groups:
              - name: orders
                rules: [{{string.Join(", ", rules.Select(rule => $"{{{rule}}}"))}}]
            ---

            """;

    /// <summary>Returns an AlertmanagerConfig with the receivers <c>chat</c> and <c>pager</c>.</summary>
    /// <param name="route">The fields of the route.</param>
    public static string Routes(string route) =>
        $$"""
            apiVersion: monitoring.coreos.com/v1alpha1
            kind: AlertmanagerConfig
            metadata: {name: orders, namespace: team-a}
            spec:
              route: { {{route}} }
              receivers:
              - {name: chat, webhookConfigs: [{url: "http://chat.example.com/"}]}
              - {name: pager, webhookConfigs: [{url: "http://pager.example.com/"}]}
            ---

            """;

    public static T Read<T>(string manifests)
    {
        var state = new ManifestReader(Modules.AllKinds).Read([new("monitoring.yaml", "blob", Encoding.UTF8.GetBytes(manifests))]);
        Assert.DoesNotContain(state.Findings, finding => finding.Severity == FindingSeverity.Error);
        return state.Manifests.OfType<T>().Single();
    }

    /// <summary>Renders the files of a Prometheus without validating them.</summary>
    public static async Task<PrometheusFiles> RenderAsync(PrometheusManifest document)
    {
        using var promtool = new PromtoolCheck(folder: "");
        return (await new PrometheusAssembly(promtool, null).RenderAsync(document, 1, TestContext.Current.CancellationToken)).Files!;
    }
}
