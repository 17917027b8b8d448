using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Monitoring.Spec;

namespace GitOpsOperator.Operator.Tests.Rollouts.Health;

public sealed class AlertDestinationTests
{
    [Theory]
    [InlineData("routePrefix: /alerts", "{name: main, port: web}", "pathPrefix")]
    [InlineData("routePrefix: /alerts/", "{name: main, port: web, pathPrefix: /alerts}", null)]
    [InlineData("routePrefix: /alerts", "{name: main, port: web}, {name: main, port: web, pathPrefix: /alerts}", null)]
    [InlineData("routePrefix: /alerts", "{name: main, namespace: other, port: web}", null)]
    [InlineData("", "{name: alertmanager-main, port: 9093, scheme: https}", "scheme")]
    [InlineData("", "{name: alertmanager-operated, port: http-web}", "port")]
    [InlineData("portName: http-web", "{name: alertmanager-operated, port: http-web}", null)]
    [InlineData("listenLocal: true", "{name: main, port: proxy, scheme: https}", null)]
    public void Mismatch_is_reported_in_both_manifests(string alertmanager, string destinations, string? setting)
    {
        var text = $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main, namespace: a}
            spec: {alerting: {alertmanagers: [{{destinations}}]} }
            ---
            apiVersion: monitoring.coreos.com/v1
            kind: Alertmanager
            metadata: {name: main, namespace: a}
            spec: { {{alertmanager}} }
            """;

        var state = new ManifestReader([.. MonitoringKind.All, AlertmanagerKind.Instance]).Read([
            new("main.yaml", "blob", Encoding.UTF8.GetBytes(text)),
        ]);

        var conflicts = state.Findings.Where(finding => finding.Rule == ServerValidationRules.ConflictingSettings.Id).ToList();
        Assert.Equal(2, state.Manifests.Length);
        Assert.Equal(setting is null ? [] : ["prometheus", "alertmanager"], conflicts.Select(finding => finding.Subject!.Value.Domain));
        Assert.All(conflicts, finding => Assert.Contains($"[0].{setting} ", finding.Message, StringComparison.Ordinal));
    }
}
