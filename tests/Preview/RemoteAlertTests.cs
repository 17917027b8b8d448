using GitOpsOperator.Domains.Prometheus.Preview.Impact;
using GitOpsOperator.Preview.Impact;
using GitOpsOperator.Specs.Manifests;
using static GitOpsOperator.OperatorKit.Previews.PreviewManifests;

namespace GitOpsOperator.Preview.Tests;

/// <summary>The spec of a managed Prometheus shows whether it sends or receives samples.</summary>
public sealed class RemoteAlertTests
{
    private const string Receiver = "enableRemoteWriteReceiver: true";
    private const string Url = "http://prometheus-operated.team-a.svc:9090/api/v1/write";

    [Theory]
    [InlineData(Receiver, Url, "orders", "AtRisk Direct, AtRisk Indirect")]
    [InlineData(Receiver, Url, "unread", "")]
    [InlineData(Receiver + ", thanos: {}", Url, "unread", "Undecided remote alerts")]
    [InlineData(Receiver, "http://mimir.team-a.svc/api/v1/write", "orders", "Undecided remote alerts")]
    [InlineData(Receiver, "http://vmsingle-NAME.team-a.svc/api/v1/write", "unread", "Undecided remote alerts")]
    [InlineData(Receiver, "http://NAME-prometheus.team-a.svc/api/v1/write", "unread", "")]
    [InlineData("replicas: 1", Url, "orders", "Undecided remote alerts")]
    public async Task Dropped_metric_is_followed_to_the_rules_of_a_managed_destination(
        string spec,
        string url,
        string metric,
        string expected
    )
    {
        var rules = Rules(
            "alert: Direct, expr: orders > 1",
            "record: total, expr: sum(orders)",
            "alert: Indirect, expr: total > 1",
            "alert: Other, expr: 'orders{job=\"other\"} > 1'"
        );
        var destination = Read<PrometheusManifest>(Prometheus(spec) + rules);
        var export = new LostExport(
            [url.Replace("NAME", destination.Key.Name)],
            [metric],
            new Dictionary<string, string> { ["job"] = "shop" },
            IsCertain: true
        );

        var losses = await new RemoteAlerts([(new(destination, destination), new OfflineSource())]).FollowAsync(
            AlertLoss.MayNotFire("a job drops it") with
            {
                Alert = "remote alerts",
                Exports = [export],
            },
            TestContext.Current.CancellationToken
        );

        Assert.Equal(expected, string.Join(", ", losses.Select(loss => $"{loss.Kind} {loss.Alert}")));
    }

    [Theory, InlineData("replicas: 1", "the Thanos sidecar is removed"), InlineData("thanos: {logLevel: debug}", null)]
    public async Task Removed_sidecar_puts_the_remote_alerts_at_risk(string newSpec, string? expected)
    {
        static AlertRuleSet ReadRules(string spec) => RuleSetReader.ReadOffline(Read<PrometheusManifest>(Prometheus(spec)));
        var server = new UnavailableServer("none runs");
        var tracer = new AlertTracer(server, (_, expression) => expression, () => new([""], [""]));
        var change = new RuleChange(null, ReadRules("thanos: {}"), ReadRules(newSpec), new RuleReplayer(server, (_, text) => text), tracer);

        var engine = new PreviewEngine(_ => [], new(0, TestWaitLimit.Left, TestWaitLimit.Left), TimeProvider.System);
        var preview = await engine.RunAsync([change], [], TestContext.Current.CancellationToken);

        Assert.Equal(expected is null ? [] : [(AlertLossKind.AtRisk, expected)], preview.Losses.Select(loss => (loss.Kind, loss.Cause)));
    }

    /// <summary>Follows losses to a managed destination with the given rules.</summary>
    internal static async Task<List<AlertLoss>> FollowAsync(IEnumerable<AlertLoss> losses, params string[] rules)
    {
        var destination = Read<PrometheusManifest>(Prometheus(Receiver) + Rules(rules));
        var remoteAlerts = new RemoteAlerts([(new(destination, destination), new OfflineSource())]);
        var remoteLosses = new List<AlertLoss>();
        foreach (var loss in losses)
        {
            remoteLosses.AddRange(await remoteAlerts.FollowAsync(loss, TestContext.Current.CancellationToken));
        }

        return remoteLosses;
    }

    private sealed class OfflineSource : IAlertSource
    {
        public Task<AlertSourceState> ReadRulesAsync(
            ClusterManifest manifest,
            ManifestOverlay? objects,
            CancellationToken cancellationToken
        )
        {
            var server = new UnavailableServer("none runs");
            return Task.FromResult(
                new AlertSourceState(
                    RuleSetReader.ReadOffline((PrometheusManifest)manifest),
                    new(AlertRuleSet.Empty),
                    new RuleReplayer(server, (_, expression) => expression),
                    new AlertTracer(server, (_, expression) => expression, () => null)
                )
            );
        }
    }
}
