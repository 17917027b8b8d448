namespace GitOpsOperator.Domains.Alertmanager.Tests;

public sealed class AlertmanagerModuleTests
{
    /// <summary>
    /// The component in <c>deploy/</c> grants the permissions and sets this variable. The operator's configuration can override the
    /// variable.
    /// </summary>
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
