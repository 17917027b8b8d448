namespace GitOpsOperator.EndToEnd.Tests.Etcd.Lifecycle;

/// <summary>Tests that a cluster with ephemeral storage becomes usable again after it loses its data.</summary>
public sealed partial class EphemeralTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Cluster_is_recreated_empty_after_approval_if_a_majority_loses_its_data()
    {
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), Token);
        await run.ConvergedAsync(await CommitAsync(run, ""), 3, Token);
        var before = await run.EtcdctlAsync(["put", "a", "1", "-w", "json"], Token);

        await run.KubectlAsync(["delete", "pod", "orders-1-0", "orders-2-0", "--force", "--grace-period=0"], Token);
        var lostStatus = await run.UntilAsync("what is gone", status => status.Blocked?.Rule == "ephemeral-data-gone", Token);
        Assert.Contains("orders-1, orders-2 lost all data", lostStatus.Blocked!.Reason, StringComparison.Ordinal);

        var approved = await CommitAsync(run, $", annotations: {{{Approval().Match(lostStatus.Blocked.Remediation).Value}}}");
        await run.ConvergedAsync(approved, 3, Token);
        Assert.Equal("", (await run.EtcdctlAsync(["get", "a"], Token)).Trim());
        Assert.NotEqual(
            ClusterId().Match(before).Value,
            ClusterId().Match(await run.EtcdctlAsync(["get", "a", "-w", "json"], Token)).Value
        );
        await run.KeptItsPlansAsync(Token);
    }

    private static Task<string> CommitAsync(EtcdRun run, string metadata) =>
        run.CommitFileAsync(
            "orders.yaml",
            $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: orders{{metadata}}}
            spec: {size: 3, storage: {ephemeral: true}, version: {{Binaries.Etcd(Binaries.Newer)}} }
            """,
            Token
        );

    [GeneratedRegex("gitops-operator.dev/approve: \"[0-9a-f]+\"")]
    private static partial Regex Approval();

    [GeneratedRegex("\"cluster_id\":[0-9]+")]
    private static partial Regex ClusterId();
}
