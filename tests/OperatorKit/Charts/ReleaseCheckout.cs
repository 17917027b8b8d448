using GitOpsOperator.Specs.Charts;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Sync.Charts;
using GitOpsOperator.Sync.Rendering;
using GitOpsOperator.Sync.Rendering.Helm;
using GitOpsOperator.TestKit.Charts;
using GitOpsOperator.TestKit.Git;
using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.OperatorKit.Charts;

/// <summary>A Git checkout with Helm releases, and a server with two versions of a chart that renders its values.</summary>
internal sealed class ReleaseCheckout(ChartRepositoryServer server) : IAsyncDisposable
{
    public const string EchoTemplate = """
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: "{{ .Release.Name }}"}
        values: {{ toJson .Values }}
        hasMonitors: {{ .Capabilities.APIVersions.Has "example.com/v1/Monitor" }}
        """;

    public TestRepository Git { get; } = new();

    public ChartRepositoryServer Server => server;

    public HelmOptions Options { get; set; } = new("", new([Url], "refs/heads/main"));

    public HelmReleases Releases => field ??= new(Modules.AllKinds, Options, TimeProvider.System);

    public string Source => DefineSource(server);

    public static string DefineSource(ChartRepositoryServer server) =>
        "apiVersion: source.toolkit.fluxcd.io/v1\nkind: HelmRepository\nmetadata: {name: charts, namespace: flux-system}\n"
        + $"spec: {{url: '{server.Url}'}}\n";

    public static void RequireHelm() =>
        Assert.SkipUnless(File.Exists(Path.Combine(Binaries.Folder, "tools", "helm")), "helm is missing. Run make binaries");

    public static async Task<ReleaseCheckout> StartAsync()
    {
        RequireHelm();
        var server = await ChartRepositoryServer.StartAsync();
        foreach (var version in (string[])["1.0.0", "1.1.0"])
        {
            var files = new Dictionary<string, string>
            {
                ["templates/echo.yaml"] = EchoTemplate,
                ["values.yaml"] = $"chart: {version}",
                ["large.yaml"] = "size: large",
            };
            server.Add("echo", version, files);
        }

        return new(server);
    }

    public static string Release(
        string version = "1.0.0",
        string more = "",
        string name = "app",
        string chart = "echo",
        string template = ""
    ) =>
        $$"""
            apiVersion: helm.toolkit.fluxcd.io/v2
            kind: HelmRelease
            metadata: {name: {{name}}, namespace: shop}
            spec:
              chart:
                spec:
                  chart: {{chart}}
                  version: '{{version}}'
                  sourceRef: {kind: HelmRepository, name: charts, namespace: flux-system}
                  {{template}}
              {{more.Replace("\n", "\n  ", StringComparison.Ordinal)}}

            """;

    public static (string, string?)[] LocalChart(string folder, string template = EchoTemplate, string metadata = "") =>
        [
            ($"{folder}/Chart.yaml", $"apiVersion: v2\nname: {Path.GetFileName(folder)}\nversion: 0.1.0\n{metadata}"),
            ($"{folder}/templates/all.yaml", template),
        ];

    public static SpecNode ValuesOf(ChartRendering? rendering) => Assert.Single(rendering!.Objects).Root["values"];

    /// <returns>The digest of the manifest.</returns>
    public string PushOciChart(string repository, string version)
    {
        var archive = TestChart.Pack(Path.GetFileName(repository), version);
        var layer = TestChart.ComputeDigest(archive);
        var manifest = $$"""{"layers":[{"mediaType":"application/tar+gzip","digest":"{{layer}}"}]}""";
        var digest = TestChart.ComputeDigest(System.Text.Encoding.UTF8.GetBytes(manifest));
        server.Serve($"/v2/{repository}/manifests/{version}", manifest);
        server.Serve($"/v2/{repository}/manifests/{digest}", manifest);
        server.Serve($"/v2/{repository}/blobs/{layer}", archive);
        return digest;
    }

    /// <summary>Commits the base, and leaves the checkout on a new branch.</summary>
    public void CommitBase(params (string, string?)[] files)
    {
        Git.Commit("Base", files);
        Git.Git(Git.Work, "checkout", "--quiet", "-b", "change");
    }

    public IReadOnlyList<ReleaseChange> List(params (string, string?)[] files)
    {
        using var change = Change(files);
        return Releases.List(change, "disabled");
    }

    public async Task<IReadOnlyList<ReleaseChange>> RenderAsync(params (string, string?)[] files)
    {
        using var store = new ChartStore([new(server.Url), new($"oci+{server.Origin}")], Git.Folder("charts"), TimeProvider.System);
        var capabilities = new KubeCapabilities("1.34.0", ["example.com/v1/Monitor"]);
        using var change = Change(files);
        return await Releases.RenderAsync(change, store, () => Task.FromResult(capabilities), TestContext.Current.CancellationToken);
    }

    /// <summary>Requires one changed release, whose two versions both render.</summary>
    public async Task<ReleaseChange> RenderOneAsync(params (string, string?)[] files)
    {
        var change = Assert.Single(await RenderAsync(files));
        Assert.Null(change.BeforeFailure ?? change.AfterFailure);
        return change;
    }

    public ValueTask DisposeAsync()
    {
        Git.Dispose();
        return server.DisposeAsync();
    }

    private CheckoutPair Change((string, string?)[] files)
    {
        Git.Commit("Change", files);
        return new(Git.Work, "main", Git.Folder("scratch"));
    }
}
