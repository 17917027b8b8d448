namespace GitOpsOperator.EndToEnd.Tests.Etcd.Failures;

/// <summary>
/// Deletes the operator's record of a cluster, and later the whole cluster. Losing only the record is harmless. If the whole cluster is
/// lost, the operator must not create an empty replacement without approval.
/// </summary>
public sealed partial class LossTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Deleted_record_is_rebuilt_and_a_lost_cluster_is_recreated_only_after_approval()
    {
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), Token);
        await run.ResizeAsync(3, Token);
        await run.EtcdctlAsync(["put", "kept", "by all"], Token);
        var before = await run.MembersAsync(Token);
        var uid = await UidAsync(run);

        var anew = run.UntilHeardAsync(["rebuilding the missing record"], Token);
        await run.KubectlAsync(["delete", "configmap", "orders-record"], Token);
        await anew;
        await run.ResizeAsync(1, Token);
        Assert.Equal("by all", (await run.EtcdctlAsync(["get", "kept", "--print-value-only"], Token)).Trim());
        Assert.Contains(Assert.Single(await run.MembersAsync(Token)), before);
        Assert.Equal(uid, await UidAsync(run));

        // Delete the record while the operator is down. Only Git then shows that the names orders-1 and orders-2 were already used.
        await run.KillOperatorAsync();
        await run.KubectlAsync(["delete", "configmap", "orders-record"], Token);
        run.StartOperator();
        var grown = await run.ResizeAsync(3, Token);
        Assert.Equal(["orders-0", "orders-3", "orders-4"], grown.Members.Select(member => member.Name));

        // Delete all of the cluster's objects. Only Git then shows that the cluster existed.
        await run.KillOperatorAsync();
        await run.KubectlAsync(
            ["delete", "statefulsets,pods,services,configmaps,persistentvolumeclaims,poddisruptionbudgets", "--all"],
            Token
        );
        run.StartOperator();
        var lost = await run.UntilAsync("the loss", status => status.Blocked is { Rule: "cluster-lost" }, Token);
        Assert.Contains(uid, lost.Blocked!.Reason, StringComparison.Ordinal);
        Assert.Equal("", (await run.KubectlAsync(["get", "statefulsets,persistentvolumeclaims", "--output=name"], Token)).Trim());

        var commit = await run.CommitAsync(
            1,
            Binaries.Etcd(Binaries.Newer),
            Token,
            annotation: Approval().Match(lost.Blocked.Remediation).Value
        );
        await run.ConvergedAsync(commit, 1, Token);
        Assert.Equal("", (await run.EtcdctlAsync(["get", "kept"], Token)).Trim());
        Assert.NotEqual(uid, await UidAsync(run));
        await run.KeptItsPlansAsync(Token);
    }

    private static async Task<string> UidAsync(EtcdRun run) =>
        Uid().Match(await run.FileUntilAsync("status/default/orders.yaml", "a uid", Uid().IsMatch, Token)).Groups[1].Value;

    [GeneratedRegex("gitops-operator.dev/approve: \"[0-9a-f]+\"")]
    private static partial Regex Approval();

    [GeneratedRegex("^uid: \"?([0-9a-f]+)\"?$", RegexOptions.Multiline)]
    private static partial Regex Uid();
}
