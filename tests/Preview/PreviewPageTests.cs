using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Preview;
using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Planning;
using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Reconcile.Reviews.Text;
using GitOpsOperator.Specs.Manifests;
using static GitOpsOperator.OperatorKit.Previews.PreviewManifests;

namespace GitOpsOperator.Preview.Tests;

/// <summary>Generates the sample comment in the manual with the real planner. Set UPDATE_DOCS=1 to update the page.</summary>
public sealed class PreviewPageTests
{
    private const string Commit = "3f9c2ab1";
    private const string Slow = "alert: CheckoutSlow, expr: checkout_latency_seconds > 2, labels: {namespace: team-a}";

    private const string Routing = """
        route: {receiver: default, routes: [{receiver: team-a/orders/pager, match: {namespace: team-a}}]}
        receivers: [{name: default}, {name: team-a/orders/pager, webhook_configs: [{}]}]
        """;

    [Fact]
    public async Task Manual_shows_the_current_comment()
    {
        var running = Prometheus(Alerting, "version: v3.13.5") + Rules(Slow);
        var proposed =
            Prometheus(Alerting, "version: v3.13.5")
            + Rules(
                Slow.Replace("> 2", "> 1", StringComparison.Ordinal),
                "alert: CheckoutErrors, expr: 'rate(checkout_erors_total[5m]) > 0', labels: {namespace: team-a}",
                "alert: CheckoutDown, expr: sum(up) == 0"
            );
        await using var mock = await MockPrometheus.StartAsync();
        mock.Metrics.Add("checkout_latency_seconds");
        (mock.Counts["checkout_latency_seconds > 2"], mock.Counts["checkout_latency_seconds > 1"]) = (2, 14);
        using var server = new PreviewedPrometheus(running, [mock.Address]);
        var (before, after) = (Read<PrometheusManifest>(running), Read<PrometheusManifest>(proposed));
        var alertmanager = Read<AlertmanagerManifest>(Alertmanager);
        var builder = new AlertPreviewBuilder(
            [(new(after, before), server)],
            [(new(alertmanager, alertmanager), new Router())],
            server.Limits with
            {
                End = BackfilledPrometheus.Start,
            },
            TimeProvider.System
        );

        var review = new Review
        {
            Head = Commit,
            TotalClusterCount = 2,
            Clusters =
            [
                new(
                    after.Key,
                    ManifestChangeKind.Changed,
                    FieldChange.Compare(before.Fields, after.Fields),
                    await PlanAsync(before, after)
                ),
            ],
            Alerts = await builder.BuildAsync(TestContext.Current.CancellationToken),
        };

        // The page shows the alert preview, and omits the collapsed plan that follows it.
        var comment = ReviewMarkdown.Render(review, 65_000).Split("<details>")[0];
        var quoted = comment.TrimEnd('\n').Split('\n').Select(line => $"> {line}".TrimEnd() + "\n");
        GeneratedPage.PartMatches($"\n{string.Concat(quoted)}\n", "docs", "monitoring", "alert-preview.md");
    }

    private static async Task<PlanForecast> PlanAsync(PrometheusManifest before, PrometheusManifest after)
    {
        var desired = new PrometheusDesired(before.Key, new("default"), "platform", Commit, before, DriftMode.Correct);
        var model = new PrometheusModel(desired, PrometheusHashes.Rendered);
        var running = Forecast.Simulate<PrometheusLive, ServerStep>(
            before.Key,
            await WithFilesAsync(new() { Cluster = before.Key, RuleDigests = [null, null, null] }, before),
            PrometheusPlanner.Create(desired, PrometheusHashes.Rendered),
            model.Apply,
            model.Advance,
            (_, _) => [],
            _ => []
        );
        var live = await WithFilesAsync(running.End, after);
        return PrometheusForecast.AddDiffs(PrometheusForecast.ComputeForecast(desired with { Manifest = after }, live), live);
    }

    private static async Task<PrometheusLive> WithFilesAsync(PrometheusLive live, PrometheusManifest document) =>
        live with
        {
            Rendered = new(await RenderAsync(document), null, [], []),
        };

    private sealed class Router : IAlertRouter
    {
        public Task<AlertRouterState> ReadRoutesAsync(
            ClusterManifest manifest,
            ManifestOverlay? objects,
            CancellationToken cancellationToken
        )
        {
            var routes = RoutingTree.Create(RouteNode.ReadRoot(ConfigParser.Parse(Routing)));
            return Task.FromResult(new AlertRouterState(routes, routes));
        }

        public Task<bool> ReceivesAsync(ClusterManifest manifest, AlertDestination destination, CancellationToken cancellationToken) =>
            Task.FromResult(true);
    }
}
