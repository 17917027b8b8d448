namespace GitOpsOperator.Domains.Alertmanager.Tests.Spec;

public sealed class ClaimTemplateTests
{
    [Fact]
    public void Template_that_Kubernetes_would_reject_is_reported_at_its_field() =>
        ClaimTemplateCases.AssertFindings("monitoring.coreos.com/v1", "Alertmanager", text => AlertmanagerTestStates.Read(text).Findings);
}
