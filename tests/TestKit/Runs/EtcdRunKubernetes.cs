namespace GitOpsOperator.TestKit.Runs;

/// <summary>Reads and changes Kubernetes objects as the administrator.</summary>
internal static class EtcdRunKubernetes
{
    public static Task<string> KubectlAsync(this EtcdRun run, IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        MarkIfDisturbing(run, arguments);
        return run.Sandbox.KubectlAsync(arguments, cancellationToken);
    }

    /// <summary>Like <see cref="KubectlAsync"/>, but accepts any exit code.</summary>
    public static Task<ProgramRun.Result> TryKubectlAsync(
        this EtcdRun run,
        IReadOnlyList<string> arguments,
        CancellationToken cancellationToken
    )
    {
        RealApiServer.SkipKubeletCalls(run.Environment, arguments);
        MarkIfDisturbing(run, arguments);
        return ProgramRun.RunAsync([Binaries.Kubectl, "--kubeconfig", run.Environment.Kubeconfig, .. arguments], null, cancellationToken);
    }

    /// <summary>Applies objects that the operator does not manage.</summary>
    public static async Task ApplyAsync(this EtcdRun run, string yaml, CancellationToken cancellationToken)
    {
        var file = Path.Combine(run.Sandbox.Folder, "objects.yaml");
        await File.WriteAllTextAsync(file, yaml, cancellationToken);
        await run.KubectlAsync(["apply", "-f", file], cancellationToken);
    }

    /// <summary>Applies a StatefulSet that the operator does not manage, and waits until its pods are ready.</summary>
    public static async Task BeginForeignAsync(this EtcdRun run, string yaml, string set, int replicas, CancellationToken cancellationToken)
    {
        await run.ApplyAsync(yaml, cancellationToken);
        for (var index = 0; index < replicas; index++)
        {
            await run.UntilPodReadyAsync($"{set}-{index}", cancellationToken);
        }
    }

    public static async Task UntilPodReadyAsync(this EtcdRun run, string pod, CancellationToken cancellationToken)
    {
        await run.KubectlAsync(["wait", $"pod/{pod}", "--for=create", TestWaitLimit.Argument], cancellationToken);
        await run.KubectlAsync(["wait", $"pod/{pod}", "--for=condition=Ready", TestWaitLimit.Argument], cancellationToken);
    }

    /// <summary>Waits until the kubelet has restarted a member's container at least once.</summary>
    public static Task UntilRestartedAsync(this EtcdRun run, string member, CancellationToken cancellationToken) =>
        run.Watchdog.UntilAsync(
            $"a restart of {member}",
            async token => await ReadPodAsync(run, member, ".status.containerStatuses[0].restartCount", token) != "0",
            cancellationToken
        );

    /// <summary>Returns the IP address of a member's pod.</summary>
    public static Task<string> AddressAsync(this EtcdRun run, string member, CancellationToken cancellationToken) =>
        ReadPodAsync(run, member, ".status.podIP", cancellationToken);

    /// <summary>Returns the node of a member's pod.</summary>
    public static Task<string> NodeAsync(this EtcdRun run, string member, CancellationToken cancellationToken) =>
        ReadPodAsync(run, member, ".spec.nodeName", cancellationToken);

    /// <summary>Returns the number of members on each node that has any, in ascending order.</summary>
    public static async Task<IReadOnlyList<int>> MembersByNodeAsync(
        this EtcdRun run,
        IEnumerable<string> members,
        CancellationToken cancellationToken
    )
    {
        var nodes = await Task.WhenAll(members.Select(member => run.NodeAsync(member, cancellationToken)));
        return [.. nodes.CountBy(node => node).Select(count => count.Value).Order()];
    }

    /// <summary>Returns the cluster's pods, PVCs and StatefulSets with their UIDs.</summary>
    public static async Task<IReadOnlyList<string>> IdentitiesAsync(this EtcdRun run, CancellationToken cancellationToken)
    {
        const string Format = "jsonpath={range .items[*]}{.kind}/{.metadata.name}={.metadata.uid}{\"\\n\"}{end}";
        var lines = await run.KubectlAsync(
            ["get", "pods,persistentvolumeclaims,statefulsets", "-l", "gitops-operator.dev/cluster=orders", "-o", Format],
            cancellationToken
        );
        return [.. lines.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal)];
    }

    /// <summary>Returns all PVCs with their UIDs.</summary>
    public static Task<string> VolumesAsync(this EtcdRun run, CancellationToken cancellationToken) =>
        run.KubectlAsync(
            ["get", "persistentvolumeclaims", "-o", "jsonpath={range .items[*]}{.metadata.name}={.metadata.uid}{\"\\n\"}{end}"],
            cancellationToken
        );

    /// <summary>Runs commands from docs/etcd/authentication.md and returns their output.</summary>
    /// <param name="step">See <see cref="Runbook.Commands"/>.</param>
    /// <param name="variables">Environment variables, as <c>NAME=value</c>.</param>
    public static Task<string> FollowAsync(this EtcdRun run, string step, CancellationToken cancellationToken, params string[] variables)
    {
        var commands = Runbook.Commands(step);
        RealApiServer.SkipKubeletCalls(run.Environment, commands.Split(' '));
        run.Audit.MarkDisturbed();
        var path = $"{Path.GetDirectoryName(Binaries.Kubectl)}:{Environment.GetEnvironmentVariable("PATH")}";
        return ProgramRun.OutputAsync(
            ["env", $"KUBECONFIG={run.Environment.Kubeconfig}", $"PATH={path}", .. variables, "bash", "-euo", "pipefail", "-c", commands],
            null,
            cancellationToken
        );
    }

    private static Task<string> ReadPodAsync(EtcdRun run, string member, string field, CancellationToken cancellationToken) =>
        run.KubectlAsync(["get", "pod", $"{member}-0", "-o", $"jsonpath={{{field}}}"], cancellationToken);

    private static void MarkIfDisturbing(EtcdRun run, IReadOnlyList<string> arguments)
    {
        if (arguments[0] is "delete" or "patch" or "scale" or "label" or "drain" or "uncordon")
        {
            run.Audit.MarkDisturbed();
        }
    }
}
