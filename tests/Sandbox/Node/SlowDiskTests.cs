namespace GitOpsOperator.Sandbox.Tests.Node;

/// <summary>Runs a real etcd member on a disk where each sync call takes 1.5 seconds. Each etcd write needs one sync call.</summary>
[Tier(Tier.Long)]
public sealed class SlowDiskTests(SandboxFixture sandbox)
{
    private const string Slow = "1.5";
    private const int TimedOut = 124;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Slow_disk_delays_writes_across_a_restart_until_it_is_healed()
    {
        TestKit.Binaries.RequireTool("strace");
        var ns = await sandbox.NamespaceAsync("slow-disk", Cancelled);
        await EtcdSet.StartAsync(sandbox.Client, ns, Cancelled);
        await UntilFastAsync(ns);

        await FaultAsync(Faults.SlowDisk, ns, Slow);
        Assert.Equal(TimedOut, await PutAsync(ns));

        await FaultAsync(Faults.Kill, ns);
        await SandboxFixture.UntilAsync(
            () => sandbox.Client.CoreV1.ReadNamespacedPodAsync(EtcdSet.Pod, ns, cancellationToken: Cancelled),
            pod => pod.Status.ContainerStatuses[0].RestartCount >= 1 && StatefulSetPlan.IsReady(pod),
            Cancelled
        );
        Assert.Equal(TimedOut, await PutAsync(ns));

        await FaultAsync(Faults.Heal, ns);
        await UntilFastAsync(ns);
    }

    private Task<int> UntilFastAsync(string ns) => SandboxFixture.UntilAsync(() => PutAsync(ns), code => code == 0, Cancelled);

    private Task<int> PutAsync(string ns) =>
        SandboxCommand.ExecAsync(
            sandbox.Folder,
            ["timeout", "1.4", "etcdctl", $"--endpoints=http://{EtcdSet.Pod}.{EtcdSet.Service}.{ns}.svc:2379", "put", "a", "1"],
            TextWriter.Null,
            Cancelled
        );

    private async Task FaultAsync(FaultKind injectedFault, string ns, string? seconds = null)
    {
        using var output = new StringWriter();
        Assert.True(
            await SandboxCommand.FaultAsync(sandbox.Folder, injectedFault, $"{ns}/{EtcdSet.Pod}", null, seconds, output, Cancelled) == 0,
            output.ToString()
        );
    }
}
