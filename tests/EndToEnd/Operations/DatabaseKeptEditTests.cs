using GitOpsOperator.EndToEnd.Tests.Valkey;
using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.EndToEnd.Tests.Operations;

/// <summary>Follows "Keep a manual edit" in the manual for each database, with the answers of the running operator.</summary>
public sealed class DatabaseKeptEditTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("etcd", "EtcdCluster", "carts-0")]
    [InlineData("valkey", "Valkey", "valkey-carts-0")]
    public async Task Edit_of_a_suspended_cluster_is_shown_at_once_and_kept_without_a_restart(string domain, string kind, string member)
    {
        await SandboxSupport.SkipUnlessAvailableAsync();
        await using var run = await StartAsync();
        var (cluster, pod, isValkey) = ($"{domain}/carts", $"pod/{member}-0", domain == "valkey");
        var manifest = ManifestText
            .Parse(
                $$"""
                apiVersion: gitops-operator.dev/v1alpha1
                kind: {{kind}}
                metadata: {name: carts}
                spec:
                  size: 1
                  version: {{(isValkey ? "9.1.0" : Binaries.FindLatest("etcd"))}}
                  storage: {size: 1Gi, storageClassName: sandbox}
                  resources: {limits: {memory: 256Mi} }
                """
            )
            .AsObject();
        await CommitAsync(isSuspended: false);
        await CommitAsync(isSuspended: true);

        await run.KubectlAsync("set", "resources", $"statefulset/{member}", "--limits=memory=512Mi");
        await run.KubectlAsync("delete", pod);
        await run.WaitUntilAsync("the edited pod", async () =>
            await ReadPodAsync("{.spec.containers[0].resources.limits.memory}") == "512Mi"
        );
        await run.KubectlAsync("wait", "--for=condition=Ready", pod, TestWaitLimit.Argument);
        var editedPod = await ReadPodAsync("{.metadata.uid} {.status.containerStatuses[0].restartCount}");
        if (isValkey)
        {
            // The first diff absorbs the pod's events, so that only the second one can cause the observation of the setting.
            await RunAsync("diff");
            await run.Carts.AdministerAsync(0, "CONFIG", "SET", "maxmemory", "400mb");
        }

        var lines = (await RunAsync("diff")).Split("in the manifest:\n\n")[1].Split("\n\n")[0];
        Assert.Contains("512Mi", lines, StringComparison.Ordinal);
        Assert.Equal(isValkey, lines.Contains($"maxmemory: {400 << 20}", StringComparison.Ordinal));
        KeptEditTests.Merge(manifest, ManifestText.Parse(lines).AsObject());
        await CommitAsync(isSuspended: true);
        await CommitAsync(isSuspended: false);

        Assert.StartsWith($"{cluster}: matches the desired state", await RunAsync("diff"), StringComparison.Ordinal);
        Assert.Equal(editedPod, await ReadPodAsync("{.metadata.uid} {.status.containerStatuses[0].restartCount}"));
        if (isValkey)
        {
            Assert.Equal($"maxmemory\n{400 << 20}", await run.Carts.AdministerAsync(0, "CONFIG", "GET", "maxmemory"));
            var buffers = await run.Carts.AdministerAsync(0, "CONFIG", "GET", "client-output-buffer-limit");
            Assert.Contains($" {128 << 20} 0 0", buffers, StringComparison.Ordinal);
        }

        Task<string> ReadPodAsync(string fields) => run.KubectlAsync("get", pod, "--ignore-not-found", "-o", $"jsonpath={fields}");

        async Task<string> RunAsync(string command)
        {
            string[] arguments = [SandboxRun.OperatorProgram, command, cluster, "--server", $"http://{StatusOutputs.Listen}"];
            var (_, output, error) = await run.Sandbox.Environment.RunAsync(arguments, Token);
            TestContext.Current.TestOutputHelper!.WriteLine(output + error);
            return output;
        }

        async Task CommitAsync(bool isSuspended)
        {
            manifest["spec"]!["suspend"] = isSuspended;
            var commit = await run.PushAsync(manifest.ToYaml());
            var phase = isSuspended ? "Suspended" : "Converged";
            await run.Sandbox.UntilFileAsync(
                isValkey ? run.Carts.StatusPath : "status/default/carts.yaml",
                phase,
                text => text is not null && StatusFile.Parse(text) is var status && status.Revision == commit && status.Phase == phase,
                Token
            );
        }
    }

    /// <summary>Only a real kube-apiserver stores the template from which a pod was created.</summary>
    private static async Task<ValkeyRun> StartAsync()
    {
        var assets = RealApiServer.Assets();
        var folder = Directory.CreateTempSubdirectory("kept-edit-").FullName;
        var options = new EnvironmentOptions(DemoPrograms.Beside, SandboxRun.EnvironmentFolderIn(folder), Binaries.Folder, assets)
        {
            Deploy = Checkout.Deploy,
            Listen = StatusOutputs.Listen,
        };
        var sandbox = await SandboxRun.StartAsync(folder, options, Token);
        sandbox.MayHaveDrift = true;
        sandbox.Environment.StartOperator();
        return new(sandbox);
    }
}
