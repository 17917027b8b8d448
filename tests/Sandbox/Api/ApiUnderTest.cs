using GitOpsOperator.Sandbox.Api;

[assembly: AssemblyFixture(typeof(GitOpsOperator.Sandbox.Tests.Api.InProcessApi))]
[assembly: AssemblyFixture(typeof(GitOpsOperator.Sandbox.Tests.Api.RealApi))]

namespace GitOpsOperator.Sandbox.Tests.Api;

/// <summary>
/// The API server for a contract test. Each contract test runs against both the in-process server and a real server, to verify that they
/// behave alike.
/// </summary>
public abstract class ApiUnderTest : IAsyncDisposable
{
    private readonly SemaphoreSlim _once = new(1, 1);
    private string? _kubeconfig;

    /// <summary>
    /// Returns the kubeconfig, and starts the server on first use. If the server is unavailable, the test is skipped with the reason.
    /// </summary>
    public async Task<string> KubeconfigAsync(CancellationToken cancellationToken)
    {
        await _once.WaitAsync(cancellationToken);
        try
        {
            return _kubeconfig ??= await StartAsync(cancellationToken);
        }
        finally
        {
            _once.Release();
        }
    }

    public async Task<Kubernetes> ClientAsync(CancellationToken cancellationToken)
    {
        using var yaml = new MemoryStream(Encoding.UTF8.GetBytes(await KubeconfigAsync(cancellationToken)));
        var configuration = await KubernetesClientConfiguration.BuildConfigFromConfigFileAsync(yaml);

        // A real API server closes an HTTP/2 connection if the first frame takes two seconds, which can happen on a busy machine.
        configuration.DisableHttp2 = this is RealApi;
        return new Kubernetes(configuration);
    }

    public abstract ValueTask DisposeAsync();

    protected abstract Task<string> StartAsync(CancellationToken cancellationToken);
}

public sealed class InProcessApi : ApiUnderTest
{
    private ApiServer? _server;

    public override async ValueTask DisposeAsync()
    {
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }
    }

    protected override async Task<string> StartAsync(CancellationToken cancellationToken)
    {
        _server = await ApiServer.StartAsync(new ApiServerOptions(), cancellationToken);
        return _server.KubeconfigYaml;
    }
}

/// <summary>A client and a dedicated namespace for one test.</summary>
public sealed class ApiSession : IDisposable
{
    private ApiSession(Kubernetes client, string ns) => (Client, Namespace) = (client, ns);

    public Kubernetes Client { get; }

    public string Namespace { get; }

    public static async Task<ApiSession> OpenAsync(ApiUnderTest api, CancellationToken cancellationToken)
    {
        var client = await api.ClientAsync(cancellationToken);
        var ns = await client.CoreV1.CreateNamespaceAsync(
            new V1Namespace { Metadata = new V1ObjectMeta { Name = $"contract-{Guid.NewGuid():N}" } },
            cancellationToken: cancellationToken
        );
        return new ApiSession(client, ns.Metadata.Name);
    }

    /// <summary>A real API server serves watches and reads at resourceVersion 0 from its watch cache, which lags behind writes.</summary>
    public Task UntilPodsAreCachedAsync(int count, CancellationToken cancellationToken) =>
        Eventually.ReturnsAsync(
            () => Client.CoreV1.ListNamespacedPodAsync(Namespace, resourceVersion: "0", cancellationToken: cancellationToken),
            list => list.Items.Count == count,
            list => $"the watch cache has {list.Items.Count} of {count} pods",
            cancellationToken
        );

    public void Dispose() => Client.Dispose();
}
