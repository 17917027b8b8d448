using GitOpsOperator.TestKit.Servers.ModelChecks;

namespace GitOpsOperator.Domains.Prometheus.Tests.Spec;

public sealed class ClaimTemplateTests
{
    [Theory]
    [InlineData("monitoring.coreos.com/v1", "Prometheus")]
    [InlineData("monitoring.coreos.com/v1alpha1", "PrometheusAgent")]
    public void Template_that_Kubernetes_would_reject_is_reported_at_its_field(string apiVersion, string kind) =>
        ClaimTemplateCases.AssertFindings(apiVersion, kind, text =>
            new ManifestReader(MonitoringKind.All).Read([new SourceFile("main.yaml", "blob", Encoding.UTF8.GetBytes(text))]).Findings
        );
}
