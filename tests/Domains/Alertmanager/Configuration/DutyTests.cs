namespace GitOpsOperator.Domains.Alertmanager.Tests.Configuration;

public sealed class DutyTests
{
    [Theory]
    [InlineData("{receiver: pager}", 2)]
    [InlineData("{receiver: 'null', routes: [{receiver: pager}]}", 1)]
    [InlineData("{receiver: 'null'}", 0)]
    public void Only_a_receiver_that_a_route_reaches_delivers_alerts(string route, int dutyCount)
    {
        var text = $"route: {route}\nreceivers: [{{name: 'null'}}, {{name: pager, webhook_configs: [{{url: 'https://a.example'}}]}}]";

        Assert.Equal(dutyCount, ConfigurationFiles.Create(text, []).ListDuties().Count());
    }
}
