namespace GitOpsOperator.EndToEnd.Tests.Etcd.Backups;

public sealed class SnapshotTests
{
    [Fact]
    public async Task Manual_snapshot_contains_the_data_and_its_pod_is_cleaned_up()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var version = Binaries.Etcd(Binaries.Newer);
        await using var run = await EtcdRun.StartAsync(version, cancellationToken);

        // With all nodes tainted, the snapshot pod needs the same tolerations as the members.
        await run.KubectlAsync(["taint", "nodes", "--all", "dedicated=etcd:NoSchedule"], cancellationToken);
        var commit = await run.CommitAsync(
            1,
            version,
            cancellationToken,
            "  tolerations: [{key: dedicated, operator: Equal, value: etcd, effect: NoSchedule}]"
        );
        await run.ConvergedAsync(commit, 1, cancellationToken);
        await run.StartWriterAsync(cancellationToken);

        var output = await run.SnapshotAsync("etcd/orders", cancellationToken);

        Assert.Contains(
            " of etcd/orders was verified and stored on PVC orders-snapshots in namespace default",
            output,
            StringComparison.Ordinal
        );
        var file = output.Trim().Split(' ')[1];
        Assert.Equal("snapshot-1.db", file);
        Assert.True(await run.RevisionOfSnapshotAsync(file, version, cancellationToken) > 1, "the snapshot holds nothing");
        await run.UntilAsync(
            "the snapshot named",
            status =>
                status.Phase == "Converged"
                && status.Conditions.Any(condition =>
                    condition.Type == "SnapshotKept" && condition.Message.Contains(file, StringComparison.Ordinal)
                ),
            cancellationToken
        );
        await run.KubectlAsync(["wait", "--for=delete", "pod/orders-snapshot", TestWaitLimit.Argument], cancellationToken);
        Assert.Equal(
            "",
            await run.KubectlAsync(["get", "configmap", "orders-snapshot-request", "--ignore-not-found", "-o", "name"], cancellationToken)
        );

        // A later snapshot overwrites no manual one.
        Assert.StartsWith("Snapshot snapshot-2.db ", await run.SnapshotAsync("etcd/orders", cancellationToken), StringComparison.Ordinal);
        Assert.StartsWith("Snapshot snapshot-3.db ", await run.SnapshotAsync("etcd/orders", cancellationToken), StringComparison.Ordinal);
        await run.KeptItsPlansAsync(cancellationToken);
    }
}
