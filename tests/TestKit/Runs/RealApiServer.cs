using GitOpsOperator.Demo.Environments;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>Chooses the real kube-apiserver for a test, and skips the tests that cannot run on it.</summary>
public static class RealApiServer
{
    /// <summary>Returns the folder of kube-apiserver, kube-controller-manager and etcd. Skips the test if there is none.</summary>
    public static string Assets()
    {
        var folder = Environment.GetEnvironmentVariable("KUBEBUILDER_ASSETS");
        Assert.SkipUnless(
            folder is { Length: > 0 },
            "KUBEBUILDER_ASSETS names no folder with kube-apiserver; `make test` and `make test-kube` name one where it can be fetched"
        );
        return folder;
    }

    /// <summary>
    /// Returns <see cref="Assets"/> if <c>TEST_KUBERNETES=real</c> selects the real server for all runs. Otherwise, returns null.
    /// </summary>
    internal static string? AssetsIfChosen() => Environment.GetEnvironmentVariable("TEST_KUBERNETES") == "real" ? Assets() : null;

    internal static void SkipHeldWrites(SandboxEnvironment environment) =>
        Assert.SkipWhen(environment.HasRealKubernetes, "Only the sandbox's own API server holds writes");

    internal static void SkipPortForwarding(SandboxEnvironment environment) =>
        Assert.SkipWhen(environment.HasRealKubernetes, "A real API server needs a kubelet to forward ports, and the sandbox has none");

    /// <param name="words">The arguments of kubectl, or the words of a script that calls it.</param>
    internal static void SkipKubeletCalls(SandboxEnvironment environment, IEnumerable<string> words) =>
        Assert.SkipWhen(
            environment.HasRealKubernetes && words.Any(word => word is "exec" or "logs"),
            "A real API server needs a kubelet for exec and logs, and the sandbox's nodes have none"
        );
}
