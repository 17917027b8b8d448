using GitOpsOperator.Sandbox.Cli;
using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.EndToEnd.Tests.Charts;

/// <summary>A real OCI registry on loopback, and a Helm client that reads none of the user's settings.</summary>
internal sealed class ChartRegistry : IAsyncDisposable
{
    private readonly string _helm = Binaries.RequireTool("helm");
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("registry-");
    private readonly BackgroundProgram _server;

    private ChartRegistry()
    {
        File.WriteAllText(
            GetPath("config.yaml"),
            $$"""
            version: 0.1
            log: {level: warn}
            storage:
              filesystem: {rootdirectory: {{GetPath("data")}}}
            http: {addr: "127.0.0.1:{{Port}}"}
            """
        );
        _server = BackgroundProgram.Start([Program, "serve", GetPath("config.yaml")], GetPath("registry.log"));
    }

    public int Port { get; } = LoopbackPorts.Free();

    public string Url => $"oci://127.0.0.1:{Port}/charts";

    /// <summary>The entry for <c>helm.locations</c> that permits this registry.</summary>
    public string Location => $"oci+http://127.0.0.1:{Port}/charts";

    private static string Program => SandboxBinaries.FindInCache("docker-registry/docker-registry");

    /// <summary>Skips the test if the registry or Helm is missing.</summary>
    public static ChartRegistry Start()
    {
        Assert.SkipUnless(File.Exists(Program), "docker-registry is missing. To download it, run scripts/binaries.sh docker-registry");
        return new();
    }

    public async Task PushAsync(byte[] archive, CancellationToken cancellationToken)
    {
        await File.WriteAllBytesAsync(GetPath("chart.tgz"), archive, cancellationToken);

        // The registry may not be listening yet.
        await Eventually.SucceedsAsync(
            () => RunHelmAsync(["push", GetPath("chart.tgz"), Url], cancellationToken),
            () => File.ReadAllText(GetPath("registry.log")),
            cancellationToken
        );
    }

    /// <summary>Publishes an image index without platforms, which needs no blobs.</summary>
    public async Task PushImageAsync(string repository, string tag, CancellationToken cancellationToken)
    {
        const string IndexType = "application/vnd.oci.image.index.v1+json";
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        async Task<bool> PushAsync()
        {
            using var index = new StringContent($$"""{"schemaVersion":2,"mediaType":"{{IndexType}}","manifests":[]}""");
            index.Headers.ContentType = new(IndexType);
            using var response = await client.PutAsync(
                $"http://127.0.0.1:{Port}/v2/{repository}/manifests/{tag}",
                index,
                cancellationToken
            );
            return response.EnsureSuccessStatusCode().IsSuccessStatusCode;
        }

        await Eventually.SucceedsAsync(PushAsync, () => File.ReadAllText(GetPath("registry.log")), cancellationToken);
    }

    public Task<string> RunHelmAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        var homes = ((string[])["HELM_CONFIG_HOME", "HELM_DATA_HOME", "HELM_CACHE_HOME", "DOCKER_CONFIG"]).Select(name =>
            $"{name}={GetPath("home")}"
        );
        return ProgramRun.OutputAsync(["env", .. homes, _helm, .. arguments, "--plain-http"], null, cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    private string GetPath(string name) => Path.Combine(_folder.FullName, name);
}
