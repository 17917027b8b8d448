using System.Globalization;
using GitOpsOperator.Sandbox.Node;

namespace GitOpsOperator.Sandbox.Tests.Node;

/// <summary>Tests the faults that simulate the delays of a real Kubernetes node.</summary>
[Tier(Tier.Long)]
public sealed class SlowNodeTests(SandboxFixture sandbox)
{
    private const string Node = "sandbox-3";
    private const string Slow = "3";

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    [Tier(Tier.Test)]
    public async Task Slow_starting_pod_has_a_node_but_no_IP_while_pending()
    {
        var ns = await sandbox.NamespaceAsync("slow-start", Cancelled);
        var pods = PodsAsync(ns, await ReadVersionAsync(ns));
        await SlowAsync(Faults.SlowStart, Slow);
        var pod = await CreateAsync(Shell("late"), ns);
        await SandboxFixture.UntilAsync(() => ReadAsync(ns, "late"), p => p.Status?.ContainerStatuses is { Count: > 0 }, Cancelled);
        await SlowAsync(Faults.SlowStart, "0");

        var ready = (await pods)[^1];
        var waiting = (await pods).First(seen => seen.Status?.ContainerStatuses is { Count: > 0 });
        Assert.Equal(Node, waiting.Spec.NodeName);
        Assert.Equal("Pending", waiting.Status.Phase);
        Assert.Equal("ContainerCreating", waiting.Status.ContainerStatuses[0].State.Waiting.Reason);
        Assert.Null(waiting.Status.PodIP);

        var took = ready.Status.ContainerStatuses[0].State.Running.StartedAt - pod.Metadata.CreationTimestamp;
        Assert.True(took > TimeSpan.FromSeconds(2), $"{took}");
    }

    [Fact]
    public async Task Pod_is_scheduled_only_after_its_slow_PVC_is_bound()
    {
        var ns = await sandbox.NamespaceAsync("slow-storage", Cancelled);
        var pods = PodsAsync(ns, await ReadVersionAsync(ns));
        var claims = ClaimsAsync(ns, await ReadVersionAsync(ns));
        await SlowAsync(Faults.SlowStorage, Slow);
        await sandbox.Client.CoreV1.CreateNamespacedPersistentVolumeClaimAsync(
            new()
            {
                Metadata = new() { Name = "data" },
                Spec = new()
                {
                    AccessModes = ["ReadWriteOnce"],
                    Resources = new() { Requests = new Dictionary<string, ResourceQuantity> { ["storage"] = new("1Gi") } },
                },
            },
            ns,
            cancellationToken: Cancelled
        );
        var pod = Shell("stored");
        pod.Spec.Volumes =
        [
            new()
            {
                Name = "data",
                PersistentVolumeClaim = new() { ClaimName = "data" },
            },
        ];
        pod.Spec.Containers[0].VolumeMounts = [new() { Name = "data", MountPath = "/data" }];
        await CreateAsync(pod, ns);
        var placed = (await pods).First(seen => seen.Spec.NodeName is not null);
        await SlowAsync(Faults.SlowStorage, "0");

        var bound = (await claims)[^1];
        var chosen = (await claims).First(claim => claim.Metadata.Annotations?.ContainsKey("volume.kubernetes.io/selected-node") == true);
        Assert.NotEqual("Bound", chosen.Status?.Phase);
        Assert.True(Version(bound) < Version(placed), $"bound at {Version(bound)}, placed at {Version(placed)}");
    }

    /// <summary>
    /// A connection to an unassigned IP address normally fails after three seconds. With the fault enabled, the connection hangs.
    /// </summary>
    [Theory]
    [InlineData("0", "60", 1)]
    [InlineData("600", "8", 124)]
    public async Task IP_of_a_deleted_pod_drops_packets_only_when_the_fault_is_enabled(string seconds, string patience, int exitCode)
    {
        var ns = await sandbox.NamespaceAsync($"silent-{seconds}", Cancelled);
        await CreateAsync(Shell("ended"), ns);
        var pod = await SandboxFixture.UntilAsync(() => ReadAsync(ns, "ended"), StatefulSetPlan.IsReady, Cancelled);
        await SlowAsync(Faults.UnresponsiveAddresses, seconds);
        await sandbox.Client.CoreV1.DeleteNamespacedPodAsync("ended", ns, gracePeriodSeconds: 1, cancellationToken: Cancelled);
        await SandboxFixture.UntilAsync(
            () => sandbox.Client.CoreV1.ListNamespacedPodAsync(ns, cancellationToken: Cancelled),
            pods => pods.Items.Count == 0,
            Cancelled
        );
        await SlowAsync(Faults.UnresponsiveAddresses, "0");

        string[] connect = ["timeout", patience, "bash", "-c", $"exec 3<>/dev/tcp/{pod.Status.PodIP}/9000"];
        Assert.Equal(exitCode, await SandboxCommand.ExecAsync(sandbox.Folder, connect, TextWriter.Null, Cancelled));
    }

    [Theory]
    [InlineData("nowhere", "the sandbox has no node nowhere")]
    public async Task Slow_start_fault_on_an_unknown_node_is_rejected(string node, string error)
    {
        Assert.NotNull(sandbox.Client);
        using var output = new StringWriter();
        Assert.Equal(1, await SandboxCommand.FaultAsync(sandbox.Folder, Faults.SlowStart, node, null, Slow, output, Cancelled));
        Assert.Contains(error, output.ToString(), StringComparison.Ordinal);
    }

    private async Task SlowAsync(FaultKind injectedFault, string seconds)
    {
        using var output = new StringWriter();
        Assert.True(
            await SandboxCommand.FaultAsync(sandbox.Folder, injectedFault, Node, null, seconds, output, Cancelled) == 0,
            output.ToString()
        );
    }

    private Task<V1Pod> ReadAsync(string ns, string name) =>
        sandbox.Client.CoreV1.ReadNamespacedPodAsync(name, ns, cancellationToken: Cancelled);

    private static long Version(IKubernetesObject<V1ObjectMeta> seen) =>
        long.Parse(seen.Metadata.ResourceVersion, CultureInfo.InvariantCulture);

    /// <summary>Returns the current resource version. A watch from this version misses no state, even if it connects late.</summary>
    private async Task<string> ReadVersionAsync(string ns) =>
        (await sandbox.Client.CoreV1.ListNamespacedPodAsync(ns, cancellationToken: Cancelled)).Metadata.ResourceVersion;

    /// <summary>Returns every state of the namespace's only pod, up to the state in which it is ready.</summary>
    private Task<List<V1Pod>> PodsAsync(string ns, string version) =>
        StatesAsync(
            sandbox.Client.CoreV1.WatchListNamespacedPodAsync(ns, resourceVersion: version, cancellationToken: Cancelled),
            StatefulSetPlan.IsReady
        );

    /// <summary>Returns every state of the namespace's only PVC, up to the state in which it is bound.</summary>
    private Task<List<V1PersistentVolumeClaim>> ClaimsAsync(string ns, string version) =>
        StatesAsync(
            sandbox.Client.CoreV1.WatchListNamespacedPersistentVolumeClaimAsync(ns, resourceVersion: version, cancellationToken: Cancelled),
            claim => claim.Status?.Phase == "Bound"
        );

    private static async Task<List<T>> StatesAsync<T>(IAsyncEnumerable<(WatchEventType Type, T Item)> changes, Func<T, bool> isLast)
    {
        var states = new List<T>();
        await foreach (var (_, item) in changes)
        {
            states.Add(item);
            if (isLast(item))
            {
                break;
            }
        }

        return states;
    }

    private Task<V1Pod> CreateAsync(V1Pod pod, string ns) =>
        sandbox.Client.CoreV1.CreateNamespacedPodAsync(pod, ns, cancellationToken: Cancelled);

    private static V1Pod Shell(string name) =>
        new()
        {
            Metadata = new() { Name = name },
            Spec = new()
            {
                NodeSelector = new Dictionary<string, string> { [NodeObject.HostnameLabel] = Node },
                Containers =
                [
                    new()
                    {
                        Name = "shell",
                        Image = "docker.io/library/debian:bookworm",
                        Command = ["/bin/sh", "-c", "exec sleep 1000"],
                    },
                ],
            },
        };
}
