using GitOpsOperator.Sandbox.Kube;
using GitOpsOperator.TestKit.Runs;

namespace GitOpsOperator.Sandbox.Tests.Api;

/// <summary>A real kube-apiserver with etcd behind it and the controllers that the contract needs (garbage collection), from the folder
/// that KUBEBUILDER_ASSETS names, as envtest has it. `make test-kube` fetches one and sets it.</summary>
public sealed class RealApi : ApiUnderTest
{
    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("kube-");
    private KubeServer? _server;

    public override async ValueTask DisposeAsync()
    {
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        _home.Delete(recursive: true);
    }

    protected override async Task<string> StartAsync(CancellationToken cancellationToken)
    {
        // No StatefulSets: the contract is the API server's, and its tests make pods of their own.
        _server = await KubeServer.StartAsync(
            new()
            {
                Assets = RealApiServer.Assets(),
                Folder = _home.FullName,
                Controllers = ["garbagecollector", "namespace", "pvc-protection", "disruption"],
            },
            TimeProvider.System,
            cancellationToken
        );
        return _server.KubeconfigFor(_server.Url);
    }
}
