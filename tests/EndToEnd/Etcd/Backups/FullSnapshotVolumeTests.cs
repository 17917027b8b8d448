namespace GitOpsOperator.EndToEnd.Tests.Etcd.Backups;

/// <summary>Tests backups on a file system of the PVC's size, which holds three snapshots and cannot expand.</summary>
public sealed class FullSnapshotVolumeTests
{
    private const string Size = "128Mi";

    /// <summary>With larger values, the pages that a write frees can exceed the rest of the quota.</summary>
    private const string WriteKeys = """
        for i in $(seq 140); do
          head -c 250000 /dev/zero | tr '\0' x | "$1" --endpoints "$2" put "large-$i" || exit 1
        done
        """;

    /// <summary>The working directory remains the folder under the new mount.</summary>
    private const string LimitFolder = """cd "$1" && mount -t tmpfs -o size=128m tmpfs "$1" && cp -R ./. "$1" """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Backups_continue_and_the_suggested_deletion_makes_room()
    {
        var version = Binaries.Etcd(Binaries.Newer);
        await using var run = await EtcdRun.StartAsync(version, Token, RealApiServer.Assets());
        await run.KubectlAsync(["patch", "storageclass", "sandbox", "--patch", """{"allowVolumeExpansion": false}"""], Token);
        const string Quota = "  options: {quotaBackendBytes: 42Mi}";
        await run.ConvergedAsync(await run.CommitAsync(1, version, Token, Quota, storage: Size), 1, Token);
        await run.Client.UntilServedAsync(Token);
        await run.InsideAsync(["bash", "-c", WriteKeys, "write", run.Client.Program, run.Environment.ClientService], Token);

        // Each edit of the schedule takes a backup.
        async Task BackUpAsync(int hour, string expectedFile)
        {
            await run.CommitAsync(1, version, Token, $"{Quota}\n  backup: {{schedule: \"0 {hour} 1 1 *\"}}", storage: Size);
            await run.UntilHeardAsync($"scheduled snapshot {expectedFile} was saved to PVC orders-snapshots", Token);
        }

        await BackUpAsync(1, "snapshot-1.db");
        var firstFile = Assert.Single(Directory.EnumerateFiles(run.Sandbox.Folder, "snapshot-1.db", SearchOption.AllDirectories));
        var folder = Path.GetDirectoryName(firstFile)!;
        await run.InsideAsync(["sh", "-c", LimitFolder, "limit", folder], Token);
        await BackUpAsync(2, "snapshot-2.db");
        Assert.StartsWith("Snapshot snapshot-3.db ", await run.SnapshotAsync("etcd/orders", Token), StringComparison.Ordinal);

        await BackUpAsync(3, "snapshot-2.db");
        Assert.Equal("snapshot-1.db\nsnapshot-2.db\nsnapshot-3.db", (await run.InsideAsync(["ls", folder], Token)).Trim());

        string[] command = [SandboxRun.OperatorProgram, "snapshot", "etcd/orders", "--kubeconfig", run.Environment.Kubeconfig];
        var failure = await Assert.ThrowsAsync<DemoFailedException>(() => ProgramRun.OutputAsync(command, null, Token));
        Assert.Contains("gitops-operator snapshot --delete", failure.Message, StringComparison.Ordinal);

        await ProgramRun.OutputAsync([.. command, "--delete", "snapshot-3.db"], null, Token);
        Assert.StartsWith("Snapshot snapshot-3.db ", await run.SnapshotAsync("etcd/orders", Token), StringComparison.Ordinal);
        Assert.Equal(Size, await run.KubectlAsync(["get", "pvc", "orders-snapshots", "-o", "jsonpath={.status.capacity.storage}"], Token));
    }
}
