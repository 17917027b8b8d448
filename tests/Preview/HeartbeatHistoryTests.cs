using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Preview;
using GitOpsOperator.Domains.Prometheus.Preview.Impact;
using GitOpsOperator.Monitoring.Live.Access;

namespace GitOpsOperator.Preview.Tests;

[Tier(Tier.Test)]
public sealed class HeartbeatHistoryTests
{
    private const string Receivers = "receivers: [{name: switch, webhook_configs: [{url: x}]}]";

    /// <param name="valueDuringIncident">Null if the server has no data.</param>
    [Theory, InlineData(null, true), InlineData(0, false)]
    public async Task Heartbeat_resolves_only_while_the_server_has_no_data(int? valueDuringIncident, bool isHeartbeat)
    {
        static RoutingTree? ParseRoutes(string interval) =>
            RoutingTree.Create(
                RouteNode.ReadRoot(ConfigParser.Parse($"route: {{receiver: switch, repeat_interval: {interval}}}\n{Receivers}")),
                TemplateRenderer.CreateWithoutTool()
            );
        var cancellationToken = TestContext.Current.CancellationToken;
        int?[] values = [.. Enumerable.Range(0, 121).Select(minute => minute is > 70 and < 90 ? valueDuringIncident : 1)];
        var program = Binaries.FindLatest("prometheus");
        await using var prometheus = await BackfilledPrometheus.StartAsync(program, [("up{job=\"a\"}", values)], "", cancellationToken);
        using var server = new RemoteServer(new HttpClient { BaseAddress = new(prometheus.Url) }, "prometheus");
        var rules = RemotePreview.Parse(PreviewCheckout.RuleFile("alert: Alive, expr: sum(up) > 0"));
        var tracer = new AlertTracer(server, (_, text) => text, () => null);
        var change = new RuleChange(null, rules, rules, new RuleReplayer(server, (_, text) => text), tracer);
        var routes = new RouteChange(ParseRoutes("5m"), ParseRoutes("12h"), "the routes are unknown");
        var limits = new PreviewLimits(30, TestWaitLimit.Left, TestWaitLimit.Left)
        {
            History = TimeSpan.FromHours(1),
            End = BackfilledPrometheus.Start.AddHours(2),
        };

        var preview = await new PreviewEngine(_ => [routes], limits, TimeProvider.System).RunAsync([change], [], cancellationToken);

        Assert.Equal(isHeartbeat ? ["AtRisk Alive"] : [], preview.Losses.Select(loss => $"{loss.Kind} {loss.Alert}"));
    }
}
