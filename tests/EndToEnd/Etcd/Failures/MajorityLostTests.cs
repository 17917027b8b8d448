namespace GitOpsOperator.EndToEnd.Tests.Etcd.Failures;

/// <summary>Makes two of three members unreachable for longer than the grace period.</summary>
public sealed class MajorityLostTests
{
    [Fact]
    public async Task Operator_changes_nothing_during_quorum_loss_and_resumes_when_quorum_returns()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), cancellationToken);
        await run.ResizeAsync(3, cancellationToken);
        await run.StartWriterAsync(cancellationToken);
        var members = await run.EtcdctlAsync(["member", "list"], cancellationToken);
        var objects = await ObjectsAsync();

        await run.FaultAsync("partition", "orders-1", cancellationToken);
        await run.FaultAsync("stop", "orders-2", cancellationToken);
        var lost = EtcdRun.Now();
        var blocked = await run.UntilAsync("the lost majority", Lost, cancellationToken);
        Assert.Contains("orders-1, orders-2 have not responded", blocked.Blocked!.Reason, StringComparison.Ordinal);
        Assert.Contains("Recover enough members", blocked.Blocked.Remediation, StringComparison.Ordinal);

        // The operator accepts a new manifest, because the manifest might fix the outage. It changes no member, even after a restart.
        var commit = await run.CommitSizeAsync(5, cancellationToken);
        await run.UntilAsync("the commit read, and nothing done", status => Lost(status) && status.Revision == commit, cancellationToken);
        await run.KillOperatorAsync();
        var reportCount = run.FindLogTimes("blocked by quorum-lost").Count;
        run.StartOperator();
        await run.UntilAsync("blocked again", _ => run.FindLogTimes("blocked by quorum-lost").Count > reportCount, cancellationToken);
        Assert.Equal(objects, await ObjectsAsync());
        Assert.Equal(
            "3",
            await run.KubectlAsync(["get", "pdb", "orders-voters", "-o", "jsonpath={.spec.minAvailable}"], cancellationToken)
        );

        await run.FaultAsync("heal", "orders-1", cancellationToken);
        await run.FaultAsync("continue", "orders-2", cancellationToken);
        var back = EtcdRun.Now();
        await run.ConvergedAsync(commit, 5, cancellationToken);

        var after = await run.EtcdctlAsync(["member", "list"], cancellationToken);
        Assert.All(members.Split('\n', StringSplitOptions.RemoveEmptyEntries), member =>
            Assert.Contains(member.Trim(), after, StringComparison.Ordinal)
        );
        var account = await run.AccountAsync(cancellationToken);
        Assert.Empty(account.History.Lost(account.Stored));
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"a majority was lost from {lost} to {back}, {account.History.Acknowledged} writes were acknowledged"
        );

        static bool Lost(StatusFile status) => status is { Phase: "Blocked", Blocked.Rule: "quorum-lost" };

        Task<string> ObjectsAsync() =>
            run.KubectlAsync(
                [
                    "get",
                    "statefulsets,persistentvolumeclaims,configmaps,services",
                    "--field-selector=metadata.name!=orders-record",
                    "-l",
                    "gitops-operator.dev/cluster=orders",
                    "-o",
                    "jsonpath={range .items[*]}{.kind}/{.metadata.name} {.metadata.uid} {.metadata.labels} {.spec} {.data}{\"\\n\"}{end}",
                ],
                cancellationToken
            );
    }
}
