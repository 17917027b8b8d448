namespace GitOpsOperator.Domains.Prometheus.Tests.Assembling;

/// <summary>A monitor or rule that is both in Git and in the cluster is loaded once, from Git.</summary>
public sealed class GitAndClusterCopyTests
{
    private const string Main = """
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata: {name: main, namespace: monitoring}
        spec: {version: v3.5.3, serviceAccountName: prometheus, serviceMonitorSelector: {}, ruleSelector: {}}
        """;

    private static readonly Dictionary<string, string> Specs = new()
    {
        ["ServiceMonitor"] = "{selector: {}, endpoints: [{port: ORIGIN}]}",
        ["PrometheusRule"] = "{groups: [{name: ORIGIN, rules: [{alert: Down, expr: up == 0}]}]}",
    };

    private static readonly Dictionary<string, Func<string, string>> Errors = new()
    {
        ["invalid field"] = text => text.Replace("spec: {", "spec: {typo: 1, ", StringComparison.Ordinal),
        ["conflict marker"] = text => $"<<<<<<< HEAD\n{text}",
    };

    public static TheoryData<string> Kinds => [.. Specs.Keys];

    public static TheoryData<string, string> KindsAndErrors => new MatrixTheoryData<string, string>(Specs.Keys, Errors.Keys);

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Cluster_copy_is_used_only_while_Git_has_none(string kind)
    {
        var document = Read(Manifest(kind, "git"));
        var inCluster = Manifest(kind, "cluster");
        var gitOnly = await RenderAsync(document, "");

        var both = await RenderAsync(document, inCluster);
        var removedFromGit = await RenderAsync(Read(""), inCluster, both.Files);

        Assert.Equal(gitOnly.Files, both.Files);
        Assert.Equal("shop.yaml:1", Assert.Single(both.Selection).Location);
        Assert.Equal(SelectableObjects.LocationText, Assert.Single(removedFromGit.Selection).Location);
        Assert.NotEqual(gitOnly.Files, removedFromGit.Files);
    }

    [Theory]
    [MemberData(nameof(KindsAndErrors))]
    public async Task Git_copy_with_an_error_keeps_its_last_good_version_also_after_a_restart(string kind, string error)
    {
        var before = Read(Manifest(kind, "git"));
        var inCluster = Manifest(kind, "cluster");
        var active = (await RenderAsync(before, inCluster)).Files;
        var broken = Read(Errors[error](Manifest(kind, "git")));

        foreach (var document in (PrometheusManifest[])[(PrometheusManifest)broken.WithLastKnownGood(before), broken])
        {
            var rendered = await RenderAsync(document, inCluster, active);
            Assert.Equal(active, rendered.Files);
            Assert.Single(rendered.Selection);
            Assert.Equal(active, (await RenderAsync(document, inCluster, rendered.Files)).Files);
        }
    }

    [Theory]
    [MemberData(nameof(KindsAndErrors))]
    public async Task Active_cluster_copy_stays_loaded_if_Git_adds_a_copy_with_an_error(string kind, string error)
    {
        var inCluster = Manifest(kind, "cluster");
        var active = (await RenderAsync(Read(""), inCluster)).Files;

        var rendered = await RenderAsync(Read(Errors[error](Manifest(kind, "git"))), inCluster, active);

        Assert.Equal(active, rendered.Files);
        Assert.Single(rendered.Selection);
    }

    [Fact]
    public async Task Error_in_the_unused_cluster_copy_is_not_reported()
    {
        var invalid = Manifest("ServiceMonitor", "cluster").Replace("[{port: cluster}]", "1", StringComparison.Ordinal);

        var rendered = await RenderAsync(Read(Manifest("ServiceMonitor", "git")), invalid);

        Assert.DoesNotContain(rendered.Notes, note => note.Contains("is skipped", StringComparison.Ordinal));
    }

    private static string Manifest(string kind, string origin) =>
        $"apiVersion: monitoring.coreos.com/v1\nkind: {kind}\nmetadata: {{name: shop, namespace: monitoring}}\n"
        + $"spec: {Specs[kind].Replace("ORIGIN", origin, StringComparison.Ordinal)}\n";

    private static SourceFile File(string path, string text) => new(path, "", Encoding.UTF8.GetBytes(text));

    private static PrometheusManifest Read(string inGit) =>
        Assert.IsType<PrometheusManifest>(
            Assert.Single(new ManifestReader(MonitoringKind.All).Read([File("main.yaml", Main), File("shop.yaml", inGit)]).Manifests)
        );

    private static async Task<RenderedFiles> RenderAsync(PrometheusManifest document, string inCluster, PrometheusFiles? active = null)
    {
        var read = new ManifestReader(MonitoringKind.InCluster).Read([File("object.yaml", inCluster)]);
        var cluster = new Cluster(WatchesObjects: true, SelectableObjects.None with { Objects = read.Resources, Findings = read.Findings });
        using var promtool = new PromtoolCheck("/there/is/none");
        var live = new PrometheusLive { Cluster = document.Key, Confirmed = active };
        var rendered = await new PrometheusAssembly(promtool, null, cluster).RenderAsync(
            document,
            1,
            live,
            TestContext.Current.CancellationToken
        );
        Assert.NotNull(rendered.Files);
        return rendered;
    }

    private sealed record Cluster(bool WatchesObjects, SelectableObjects Current) : ISelectableObjects;
}
