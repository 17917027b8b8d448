using GitOpsOperator.Sandbox.Node;

namespace GitOpsOperator.Sandbox.Tests.Node;

/// <summary>Runs real etcd processes in Linux namespaces, and observes them as an external client would.</summary>
[Tier(Tier.Long)]
public sealed class RealEtcdTests(SandboxFixture sandbox)
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    [Tier(Tier.Test)]
    public async Task Single_member_StatefulSet_becomes_ready_and_is_reachable_by_DNS_name()
    {
        var ns = await StartEtcdAsync("etcd-ready");

        var pod = await PodAsync(ns);
        Assert.Contains(pod.Spec.NodeName, NodeOptions.Names);
        Assert.StartsWith("10.128.", pod.Status.PodIP, StringComparison.Ordinal);
        Assert.Equal("Running", pod.Status.Phase);
        var claim = await sandbox.Client.CoreV1.ReadNamespacedPersistentVolumeClaimAsync(
            "data-orders-0-0",
            ns,
            cancellationToken: Cancelled
        );
        Assert.Equal("Bound", claim.Status.Phase);
        var set = await SandboxFixture.UntilAsync(
            () => sandbox.Client.AppsV1.ReadNamespacedStatefulSetAsync(EtcdSet.Name, ns, cancellationToken: Cancelled),
            set => set.Status?.ReadyReplicas == 1,
            Cancelled
        );
        Assert.Equal(1, set.Status.Replicas);
        Assert.Equal(0, await ExecAsync("etcdctl", $"--endpoints=http://{EtcdSet.Pod}.{EtcdSet.Service}.{ns}.svc:2379", "put", "a", "1"));
        Assert.Equal(0, await ExecAsync("etcdctl", $"--endpoints=http://{EtcdSet.Service}.{ns}.svc.cluster.local:2379", "get", "a"));
    }

    [Fact]
    public async Task Killed_process_restarts_with_its_data()
    {
        var ns = await StartEtcdAsync("etcd-killed");
        var endpoint = $"--endpoints=http://{EtcdSet.Pod}.{EtcdSet.Service}.{ns}.svc:2379";
        Assert.Equal(0, await ExecAsync("etcdctl", endpoint, "put", "kept", "1"));

        await FaultAsync("kill", ns);

        var pod = await RestartedAsync(ns, restarts: 1);
        Assert.Equal(137, pod.Status.ContainerStatuses[0].LastState.Terminated.ExitCode);
        Assert.Equal(0, await ExecAsync("sh", "-c", $"etcdctl {endpoint} get kept | grep -qx 1"));
    }

    [Theory]
    [InlineData("stop", "continue")]
    [InlineData("partition", "heal")]
    public async Task Paused_or_partitioned_member_recovers_without_a_restart(string injectedFault, string end)
    {
        var ns = await StartEtcdAsync($"etcd-{injectedFault}");
        await SandboxFixture.UntilAsync(PutAsync, code => code == 0, Cancelled);

        await FaultAsync(injectedFault, ns);
        Assert.NotEqual(0, await PutAsync());
        await FaultAsync(end, ns);

        await SandboxFixture.UntilAsync(PutAsync, code => code == 0, Cancelled);
        Assert.Equal(0, (await PodAsync(ns)).Status.ContainerStatuses[0].RestartCount);

        Task<int> PutAsync() =>
            ExecAsync(
                "etcdctl",
                $"--endpoints=http://{EtcdSet.Pod}.{EtcdSet.Service}.{ns}.svc:2379",
                "--dial-timeout=2s",
                "--command-timeout=2s",
                "put",
                "a",
                "1"
            );
    }

    [Fact]
    public async Task Wiped_member_crash_loops_with_the_etcd_error_in_its_status()
    {
        var ns = await StartEtcdAsync("etcd-wiped");
        await sandbox.Client.CoreV1.ReplaceNamespacedConfigMapAsync(
            EtcdSet.BootMap(ns, "existing"),
            EtcdSet.Boot,
            ns,
            cancellationToken: Cancelled
        );
        await FaultAsync("kill", ns);
        await RestartedAsync(ns, restarts: 1);

        await FaultAsync("wipe", ns);

        var pod = await SandboxFixture.UntilAsync(
            () => PodAsync(ns),
            pod => pod.Status.ContainerStatuses[0] is { State.Waiting.Reason: "CrashLoopBackOff", LastState.Terminated.ExitCode: 1 },
            Cancelled
        );
        Assert.Contains(
            "cannot fetch cluster info from peer urls",
            pod.Status.ContainerStatuses[0].LastState.Terminated.Message,
            StringComparison.Ordinal
        );
        Assert.False(StatefulSetPlan.IsReady(pod));
    }

    [Fact]
    public async Task Restored_volume_contains_the_data_from_the_time_of_the_copy()
    {
        var ns = await StartEtcdAsync("etcd-old-volume");
        var endpoint = $"--endpoints=http://{EtcdSet.Pod}.{EtcdSet.Service}.{ns}.svc:2379";
        Assert.Equal(0, await ExecAsync("etcdctl", endpoint, "put", "kept", "old"));
        await FaultAsync("copy-volume", ns);
        Assert.Equal(0, await ExecAsync("etcdctl", endpoint, "put", "kept", "new"));

        await FaultAsync("old-volume", ns);

        await RestartedAsync(ns, restarts: 1);
        Assert.Equal(0, await ExecAsync("sh", "-c", $"etcdctl {endpoint} get kept | grep -qx old"));
    }

    [Fact]
    public async Task Restarted_container_reads_the_current_ConfigMap()
    {
        var ns = await StartEtcdAsync("etcd-environment");
        await sandbox.Client.CoreV1.ReplaceNamespacedConfigMapAsync(
            EtcdSet.BootMap(ns, "existing", "another-token"),
            EtcdSet.Boot,
            ns,
            cancellationToken: Cancelled
        );

        await FaultAsync("kill", ns);

        await RestartedAsync(ns, restarts: 1);
        Assert.Contains("another-token", sandbox.Log(ns, EtcdSet.Pod, "etcd"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Deleted_pod_is_recreated_with_its_PVC()
    {
        var ns = await StartEtcdAsync("etcd-lost");
        var before = await PodAsync(ns);
        await sandbox.Client.CoreV1.DeleteNamespacedPodAsync(EtcdSet.Pod, ns, cancellationToken: Cancelled);

        var after = await SandboxFixture.UntilAsync(
            async () => (await sandbox.Client.CoreV1.ListNamespacedPodAsync(ns, cancellationToken: Cancelled)).Items.SingleOrDefault(),
            pod => pod is not null && pod.Metadata.Uid != before.Metadata.Uid && StatefulSetPlan.IsReady(pod),
            Cancelled
        );

        // The log shows that etcd shut down gracefully on SIGTERM, and that the new process found the existing data.
        var log = sandbox.Log(ns, EtcdSet.Pod, "etcd");
        Assert.Contains("received signal; shutting down", log, StringComparison.Ordinal);
        Assert.Contains("restarting local member", log, StringComparison.Ordinal);
        Assert.NotEqual(before.Status.PodIP, after!.Status.PodIP);
    }

    private async Task<string> StartEtcdAsync(string name)
    {
        var ns = await sandbox.NamespaceAsync(name, Cancelled);
        await EtcdSet.StartAsync(sandbox.Client, ns, Cancelled);
        return ns;
    }

    private Task<V1Pod> PodAsync(string ns) => sandbox.Client.CoreV1.ReadNamespacedPodAsync(EtcdSet.Pod, ns, cancellationToken: Cancelled);

    private async Task<V1Pod> RestartedAsync(string ns, int restarts) =>
        await SandboxFixture.UntilAsync(
            () => PodAsync(ns),
            pod => pod.Status.ContainerStatuses[0].RestartCount >= restarts && StatefulSetPlan.IsReady(pod),
            Cancelled
        );

    private async Task FaultAsync(string kind, string ns, string? from = null)
    {
        using var output = new StringWriter();
        Assert.True(
            await SandboxCommand.FaultAsync(sandbox.Folder, Faults.Find(kind)!, $"{ns}/{EtcdSet.Pod}", from, null, output, Cancelled) == 0,
            output.ToString()
        );
    }

    private Task<int> ExecAsync(params string[] command) => SandboxCommand.ExecAsync(sandbox.Folder, command, TextWriter.Null, Cancelled);
}
