using GitOpsOperator.Sandbox.Kube;
using GitOpsOperator.TestKit.Runs;

namespace GitOpsOperator.Sandbox.Tests.Api;

/// <summary>
/// A real kube-apiserver with etcd and the controllers that the contract tests need, such as the garbage collector. As in envtest,
/// <c>KUBEBUILDER_ASSETS</c> specifies the folder with the binaries. <c>make test-kube</c> downloads the binaries and sets the variable.
/// </summary>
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
        // The StatefulSet controller is omitted. The contract covers only the API server, and the tests create their own pods.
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
