namespace GitOpsOperator.Domains.Alertmanager.Tests.Assembling;

/// <summary>An AlertmanagerConfig that is both in Git and in the cluster is loaded once, from Git.</summary>
public sealed class GitAndClusterCopyTests
{
    private const string Main = """
        apiVersion: monitoring.coreos.com/v1
        kind: Alertmanager
        metadata: {name: main, namespace: monitoring}
        spec: {alertmanagerConfigSelector: {}, alertmanagerConfigNamespaceSelector: {}}
        """;

    private static readonly string InGit = Manifest("git");

    private static readonly Dictionary<string, string> Broken = new()
    {
        ["invalid field"] = $"{InGit}\n  typo: 1\n",
        ["conflict marker"] = $"<<<<<<< HEAD\n{InGit}",
    };

    public static TheoryData<string> Errors => [.. Broken.Keys];

    [Fact]
    public async Task Cluster_copy_is_used_only_while_Git_has_none()
    {
        var both = await RenderAsync(Read(InGit));
        AssertLoadedOnce("git", both);

        AssertLoadedOnce("cluster", await RenderAsync(Read(""), both.Files));
    }

    [Theory]
    [MemberData(nameof(Errors))]
    public async Task Git_copy_with_an_error_keeps_its_last_good_version_also_after_a_restart(string error)
    {
        var before = Read(InGit);
        var active = (await RenderAsync(before)).Files;
        var broken = Read(Broken[error]);

        foreach (var document in (AlertmanagerManifest[])[(AlertmanagerManifest)broken.WithLastKnownGood(before), broken])
        {
            var rendered = await RenderAsync(document, active);
            AssertLoadedOnce("git", rendered);
            AssertLoadedOnce("git", await RenderAsync(document, rendered.Files));
        }
    }

    [Theory]
    [MemberData(nameof(Errors))]
    public async Task Active_cluster_copy_stays_loaded_if_Git_adds_a_copy_with_an_error(string error)
    {
        var active = (await RenderAsync(Read(""))).Files;

        AssertLoadedOnce("cluster", await RenderAsync(Read(Broken[error]), active));
    }

    private static void AssertLoadedOnce(string origin, RenderedConfiguration rendered)
    {
        Assert.Single(rendered.Selection);
        var receiver = Assert.Single(rendered.Files!.Text.Split('\n'), line => line.Contains("name: shop/", StringComparison.Ordinal));
        Assert.EndsWith($"shop/alerts/{origin}", receiver, StringComparison.Ordinal);
    }

    private static string Manifest(string origin) =>
        AlertmanagerTestStates.Config("shop", "alerts", $"route: {{receiver: {origin}}}\nreceivers: [{{name: {origin}}}]");

    private static SourceFile File(string path, string text) => new(path, "", Encoding.UTF8.GetBytes(text));

    private static AlertmanagerManifest Read(string inGit) =>
        Assert.IsType<AlertmanagerManifest>(
            Assert.Single(
                new ManifestReader([AlertmanagerKind.Instance, .. AlertmanagerConfigKind.All])
                    .Read([File("main.yaml", Main), File("shop.yaml", inGit)])
                    .Manifests
            )
        );

    private static Task<RenderedConfiguration> RenderAsync(AlertmanagerManifest document, ConfigurationFiles? active = null)
    {
        var objects = new ManifestReader([AlertmanagerConfigKind.InCluster]).Read([File("object.yaml", Manifest("cluster"))]).Resources;
        return AlertmanagerTestStates.RenderAsync(
            AlertmanagerTestStates.Desired("") with
            {
                Manifest = document,
            },
            live: new AlertmanagerLive { Cluster = document.Key, Confirmed = active },
            cluster: new Cluster(WatchesObjects: true, SelectableObjects.None with { Objects = objects })
        );
    }

    private sealed record Cluster(bool WatchesObjects, SelectableObjects Current) : ISelectableObjects;
}
