namespace GitOpsOperator.EndToEnd.Tests.Etcd.Lifecycle;

/// <summary>Tests that removing a manifest from Git does not delete the cluster.</summary>
public sealed class OrphanTests
{
    [Fact]
    public async Task Removing_the_manifest_of_a_never_created_cluster_leaves_no_objects()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), cancellationToken);
        await run.CommitAsync(3, Binaries.Etcd(Binaries.Newer), cancellationToken, "  suspend: true");
        await run.UntilAsync("suspended", status => status.Phase == "Suspended", cancellationToken);
        await run.KubectlAsync(
            ["wait", "--for=jsonpath={.status.phase}=Suspended", "etcdcluster/orders", TestWaitLimit.Argument],
            cancellationToken
        );

        await run.WithdrawAsync(cancellationToken);
        await run.KubectlAsync(["wait", "--for=delete", "etcdcluster/orders", TestWaitLimit.Argument], cancellationToken);
        Assert.Equal(
            "",
            (
                await run.KubectlAsync(
                    ["get", "statefulsets,services,persistentvolumeclaims", "-l", "gitops-operator.dev/cluster=orders", "-o", "name"],
                    cancellationToken
                )
            ).Trim()
        );
        await run.KeptItsPlansAsync(cancellationToken);
    }

    [Fact]
    public async Task Orphaned_cluster_keeps_running_and_is_adopted_when_its_manifest_returns()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), cancellationToken);
        await run.ResizeAsync(3, cancellationToken);
        await run.StartWriterAsync(cancellationToken);
        var members = await run.MembersAsync(cancellationToken);
        var objects = await ObjectsAsync();

        await run.WithdrawAsync(cancellationToken);
        await run.UntilAsync("orphaned", status => status.Phase == "Orphaned", cancellationToken);

        // A restarted operator must recognize the orphaned cluster from its objects. It must not even recreate a deleted object.
        await run.KillOperatorAsync();
        await run.KubectlAsync(["delete", "poddisruptionbudget", "orders-voters"], cancellationToken);
        var read = run.UntilHeardAsync("(clusters: 0, errors and warnings: 0)", cancellationToken);
        run.StartOperator();
        await read;
        await run.KillAsync(members[0].Name, cancellationToken);
        await run.UntilRestartedAsync(members[0].Name, cancellationToken);
        await run.UntilAsync("still orphaned", status => status.Phase == "Orphaned", cancellationToken);
        Assert.Equal(objects, await ObjectsAsync());
        Assert.DoesNotContain(
            "orders-voters",
            await run.KubectlAsync(["get", "poddisruptionbudgets", "-o", "name"], cancellationToken),
            StringComparison.Ordinal
        );

        await run.ResizeAsync(3, cancellationToken);
        Assert.Equal(
            members.Select(member => member.Id).Order(),
            (await run.MembersAsync(cancellationToken)).Select(member => member.Id).Order()
        );
        Assert.Contains(
            "orders-voters",
            await run.KubectlAsync(["get", "poddisruptionbudgets", "-o", "name"], cancellationToken),
            StringComparison.Ordinal
        );
        var account = await run.AccountAsync(cancellationToken);
        Assert.Empty(account.History.Lost(account.Stored));

        Task<string> ObjectsAsync() =>
            run.KubectlAsync(
                [
                    "get",
                    "statefulsets,persistentvolumeclaims,configmaps,services",
                    "-o",
                    "jsonpath={range .items[*]}{.kind}/{.metadata.name} {.metadata.uid} {.metadata.generation}{\"\\n\"}{end}",
                ],
                cancellationToken
            );
    }
}
