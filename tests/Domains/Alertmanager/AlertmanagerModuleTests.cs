namespace GitOpsOperator.Domains.Alertmanager.Tests;

public sealed class AlertmanagerModuleTests
{
    /// <summary>The component in deploy/ gives the rights and says so; what a configuration says is laid over this.</summary>
    [Fact]
    public void Module_is_enabled_by_its_environment_variable()
    {
        Assert.False(new AlertmanagerModule().IsEnabled);
        Environment.SetEnvironmentVariable(AlertmanagerOptions.EnabledVariable, "true");
        try
        {
            Assert.True(new AlertmanagerModule().IsEnabled);
        }
        finally
        {
            Environment.SetEnvironmentVariable(AlertmanagerOptions.EnabledVariable, null);
        }
    }
}
