namespace GitOpsOperator.EndToEnd.Tests.RealCluster;

/// <summary>The Kubernetes cluster that scripts/test-cluster.sh provides. The user's current context is never used.</summary>
internal static class RealKubernetes
{
    /// <summary>The limit for one wait in kubectl. A test's own limit is much longer, because a test has many scenarios.</summary>
    public const string WaitLimit = "--timeout=6m";

    public static string Kubeconfig => Setting("KUBECONFIG");

    public static string OperatorImage => Setting("IMAGE");

    public static string SandboxImage => Setting("SANDBOX_IMAGE");

    /// <summary>The image of the release from which the operator is upgraded.</summary>
    public static string PreviousImage => Setting("PREVIOUS_IMAGE");

    public static string PreviousCommit => Setting("PREVIOUS_COMMIT");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static string[] KubectlCommand(params IEnumerable<string> arguments) =>
        [Binaries.Kubectl, "--kubeconfig", Kubeconfig, .. arguments];

    public static Task<string> KubectlAsync(params IEnumerable<string> arguments) =>
        KubectlRun.OutputAsync(KubectlCommand(), [.. arguments], Token);

    /// <summary>Runs kubectl and splits its output at whitespace.</summary>
    public static async Task<string[]> ListAsync(params IEnumerable<string> arguments) =>
        (await KubectlAsync(arguments)).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);

    public static Task<string> HelmAsync(params IEnumerable<string> arguments) =>
        ProgramRun.OutputAsync([Path.Combine(Binaries.Folder, "tools", "helm"), "--kubeconfig", Kubeconfig, .. arguments], null, Token);

    /// <summary>Runs a command of the operator's CLI from outside the cluster, and fails unless it exits with 0.</summary>
    public static Task<string> CliAsync(params IEnumerable<string> arguments) =>
        ProgramRun.OutputAsync([SandboxRun.OperatorProgram, .. arguments, "--kubeconfig", Kubeconfig], null, Token);

    public static async Task ApplyAsync(string manifests, params string[] options)
    {
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(file, manifests, Token);
            await KubectlAsync(["apply", "-f", file, .. options]);
        }
        finally
        {
            File.Delete(file);
        }
    }

    /// <summary>Returns the nodes that run workloads, sorted by name.</summary>
    public static async Task<string[]> ListWorkersAsync() =>
        [
            .. (
                await ListAsync("get", "nodes", "-l", "!node-role.kubernetes.io/control-plane", "-o", "jsonpath={.items[*].metadata.name}")
            ).Order(StringComparer.Ordinal),
        ];

    /// <summary>Powers a node off, and waits until Kubernetes has noticed.</summary>
    public static async Task StopNodeAsync(string node)
    {
        await ProgramRun.OutputAsync([Setting("NODE_COMMAND"), "stop", node], null, Token);
        await KubectlAsync("wait", "--for=condition=Ready=Unknown", $"node/{node}", WaitLimit);
    }

    public static async Task StartNodeAsync(string node)
    {
        await ProgramRun.OutputAsync([Setting("NODE_COMMAND"), "start", node], null, Token);
        await KubectlAsync("wait", "--for=condition=Ready", $"node/{node}", WaitLimit);
    }

    /// <summary>With one member down, the PodDisruptionBudget must protect the remaining members.</summary>
    public static async Task AssertEvictionIsRefusedAsync(string node, string selector)
    {
        var drain = await ProgramRun.RunAsync(
            KubectlCommand("drain", node, "--pod-selector", selector, "--delete-emptydir-data", "--dry-run=server", "--timeout=3s"),
            null,
            Token
        );
        Assert.Contains("disruption budget", drain.Error, StringComparison.Ordinal);
    }

    private static string Setting(string name) =>
        Environment.GetEnvironmentVariable($"TEST_CLUSTER_{name}") is { Length: > 0 } value
            ? value
            : throw new InvalidOperationException($"missing TEST_CLUSTER_{name}: run these tests with make test-cluster");
}
