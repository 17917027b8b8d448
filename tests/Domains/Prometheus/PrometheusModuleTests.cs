namespace GitOpsOperator.Domains.Prometheus.Tests;

public sealed class PrometheusModuleTests
{
    /// <summary>
    /// The component in <c>deploy/</c> grants the permissions and sets this variable. The operator's configuration can override the
    /// variable.
    /// </summary>
    [Fact]
    public void Module_is_enabled_by_its_environment_variable()
    {
        Assert.False(new PrometheusModule().IsEnabled);
        Environment.SetEnvironmentVariable("GITOPS_OPERATOR_PROMETHEUS", "true");
        try
        {
            Assert.True(new PrometheusModule().IsEnabled);
            Assert.Contains(MonitoringKind.Prometheus, new PrometheusModule().Kinds);
        }
        finally
        {
            Environment.SetEnvironmentVariable("GITOPS_OPERATOR_PROMETHEUS", null);
        }
    }
}
