using GitOpsOperator.Domains.Prometheus.Preview.Impact;
using GitOpsOperator.Monitoring.Live.Access;
using GitOpsOperator.Specs.Manifests;

namespace GitOpsOperator.Preview.Tests;

/// <summary>Previews rules on the server at a URL, for the same period as <see cref="PreviewCheckout"/> but without Git.</summary>
internal static class RemotePreview
{
    public static async Task<AlertPreview> RunAsync(
        string url,
        string[] before,
        string[] after,
        IAlertRoutes? routes = null,
        string newGroupSetting = ""
    )
    {
        using var server = new RemoteServer(new HttpClient { BaseAddress = new(url) }, "prometheus");
        var replayer = new RuleReplayer(server, (_, expression) => expression);
        var tracer = new AlertTracer(server, (_, expression) => expression, () => null);
        var change = new RuleChange(
            null,
            Parse(PreviewCheckout.RuleFile(before)),
            Parse($"{PreviewCheckout.RuleFile(after)}  {newGroupSetting}"),
            replayer,
            tracer
        );
        var limits = new PreviewLimits(100, TestWaitLimit.Left, TestWaitLimit.Left)
        {
            History = TimeSpan.FromHours(3),
            End = BackfilledPrometheus.Start.AddMinutes(PreviewCheckout.Minutes),
        };
        var engine = new PreviewEngine(_ => [new(routes, routes, "the routes are unknown")], limits, TimeProvider.System);
        return await engine.RunAsync([change], [], TestContext.Current.CancellationToken);
    }

    public static AlertRuleSet Parse(string ruleFile, ClusterKey? resource = null) =>
        new RuleFileParser(new(TimeSpan.FromMinutes(1), TimeSpan.Zero, [], [new(default, [])])).Parse([new(resource, ruleFile, null)]);
}
