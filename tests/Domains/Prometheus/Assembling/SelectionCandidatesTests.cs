using GitOpsOperator.Monitoring.Reporting;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Prometheus.Tests.Assembling;

/// <summary>Tests the selection of monitors from Git and of monitors that Helm charts have installed in the cluster.</summary>
public sealed class SelectionCandidatesTests
{
    private const string InGit = """
        apiVersion: monitoring.coreos.com/v1
        kind: ServiceMonitor
        metadata: {name: both, namespace: monitoring}
        spec: {selector: {}, endpoints: [{port: of-git}]}
        """;

    private const string InCluster = """
        apiVersion: monitoring.coreos.com/v1
        kind: ServiceMonitor
        metadata: {name: both, namespace: monitoring}
        spec: {selector: {}, endpoints: [{port: of-cluster}]}
        ---
        apiVersion: monitoring.coreos.com/v1
        kind: ServiceMonitor
        metadata: {name: chart, namespace: apps}
        spec: {selector: {}, endpoints: [{port: web}], soon: 1}
        ---
        apiVersion: monitoring.coreos.com/v1
        kind: ServiceMonitor
        metadata: {name: elsewhere, namespace: other}
        spec: {selector: {}, endpoints: [{port: web}], soon: 1}
        ---
        apiVersion: monitoring.coreos.com/v1
        kind: ServiceMonitor
        metadata: {name: broken, namespace: apps}
        spec: {selector: {}, endpoints: 1}
        """;

    [Fact]
    public async Task Resources_are_selected_from_Git_and_the_cluster_and_Git_takes_precedence()
    {
        var rendered = await RenderAsync(Cluster(watches: true));

        Assert.Contains("regex: of-git", rendered.Files!.Shards[0].Text, StringComparison.Ordinal);
        Assert.DoesNotContain("of-cluster", rendered.Files.Shards[0].Text, StringComparison.Ordinal);
        Assert.Equal(
            [
                $"- ServiceMonitor apps/broken (in the cluster): not selected: {Assert.Single(rendered.SkippedResources).Error}",
                "+ ServiceMonitor apps/chart (in the cluster): selected: serviceMonitorSelector is empty, so it selects all resources",
                "+ ServiceMonitor monitoring/both (clusters/monitors.yaml:1): selected: serviceMonitorSelector is empty, "
                    + "so it selects all resources",
                "- ServiceMonitor other/elsewhere (in the cluster): not selected: the labels on namespace other do not match "
                    + "serviceMonitorNamespaceSelector (team=shop)",
            ],
            SelectionExplanation.FormatLines(rendered).Where(line => line[0] != '!')
        );

        // Findings of unselected resources are omitted. An invalid resource is reported if it matches the selectors.
        Assert.Contains(
            "in-cluster resource ServiceMonitor apps/chart: spec.soon: unknown field",
            rendered.Notes.Single(note => note.Contains("soon", StringComparison.Ordinal)),
            StringComparison.Ordinal
        );
        Assert.Contains(
            "is skipped: spec.endpoints",
            rendered.Notes.Single(note => note.Contains("is skipped", StringComparison.Ordinal)),
            StringComparison.Ordinal
        );
    }

    /// <summary>A Prometheus receives the values of all Secrets that its selected monitors reference.</summary>
    [Fact]
    public async Task Resources_in_namespaces_that_the_repository_may_not_use_are_ignored()
    {
        var rendered = await RenderAsync(Cluster(watches: true), policy: new() { Namespaces = ["monitoring"] });

        Assert.Equal(["ServiceMonitor monitoring/both"], rendered.Selection.Select(item => item.Name));
        Assert.DoesNotContain(rendered.Notes, note => note.Contains("in-cluster", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Errors_in_unselected_namespaces_are_not_reported()
    {
        var rendered = await RenderAsync(Cluster(watches: true, ofShop: "monitoring"));

        Assert.DoesNotContain(rendered.Notes, note => note.Contains("is skipped", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Git_only_annotation_excludes_cluster_resources()
    {
        var rendered = await RenderAsync(Cluster(watches: true), "gitops-operator.dev/objects-from: Git");

        Assert.Equal(["ServiceMonitor monitoring/both"], rendered.Selection.Select(item => item.Name));
        Assert.DoesNotContain(rendered.Notes, note => note.Contains("cluster", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Requesting_cluster_resources_that_the_operator_does_not_watch_adds_a_note()
    {
        var rendered = await RenderAsync(Cluster(watches: false), "gitops-operator.dev/objects-from: GitAndCluster");

        Assert.Equal(["ServiceMonitor monitoring/both"], rendered.Selection.Select(item => item.Name));
        Assert.Contains(rendered.Notes, note => note.Contains("prometheus.objectsFromCluster", StringComparison.Ordinal));
    }

    private static async Task<RenderedFiles> RenderAsync(
        ISelectableObjects cluster,
        string annotation = "a: b",
        ManifestPolicy? policy = null
    )
    {
        var desired = PrometheusTestStates.Of(
            (
                "clusters/main.yaml",
                $$"""
                apiVersion: monitoring.coreos.com/v1
                kind: Prometheus
                metadata:
                  name: main
                  namespace: monitoring
                  annotations: { {{annotation}} }
                spec:
                  version: v3.5.3
                  serviceMonitorSelector: {}
                  serviceMonitorNamespaceSelector: {matchLabels: {team: shop} }
                """
            ),
            ("clusters/monitors.yaml", InGit)
        );
        using var promtool = new PromtoolCheck("/there/is/none");
        return await new PrometheusAssembly(promtool, null, cluster).RenderAsync(
            desired.Manifest with
            {
                Policy = policy ?? ManifestPolicy.Everything,
            },
            1,
            live: null,
            TestContext.Current.CancellationToken
        );
    }

    /// <param name="ofShop">The namespaces that have the label that the Prometheus selects.</param>
    private static Objects Cluster(bool watches, params string[] ofShop)
    {
        var read = new ManifestReader(MonitoringKind.InCluster).Read([new("ServiceMonitors.yaml", "", Encoding.UTF8.GetBytes(InCluster))]);
        IReadOnlyDictionary<string, string> shop = new Dictionary<string, string> { ["team"] = "shop" };
        return new(
            watches,
            new(
                watches ? [.. read.Resources.Cast<MonitoringManifest>()] : [],
                watches ? read.Findings : [],
                (ofShop.Length == 0 ? ["monitoring", "apps"] : ofShop).ToImmutableDictionary(name => name, _ => shop)
            )
        );
    }

    private sealed record Objects(bool WatchesObjects, SelectableObjects Current) : ISelectableObjects;
}
