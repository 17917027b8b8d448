namespace GitOpsOperator.Distribution.Tests.Documentation;

public sealed class AlertReferenceTests
{
    [Fact]
    public void Reference_page_documents_exactly_the_defined_alerts()
    {
        Assert.NotEmpty(AlertReference.Alerts);
        Assert.Equal(AlertReference.Alerts.Order(), AlertReference.Entries.Order());
    }
}
