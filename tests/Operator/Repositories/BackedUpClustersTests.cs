using GitOpsOperator.OperatorKit.Applied;

namespace GitOpsOperator.Operator.Tests.Repositories;

/// <summary>Starts an operator whose stored list names a cluster that has no objects.</summary>
[Tier(Tier.Long)]
public sealed class BackedUpClustersTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Listed_cluster_needs_an_approval_that_does_not_apply_to_its_successor(bool isInGit)
    {
        await using var world = await AppliedWorld.CreateAsync();
        var (space, lease) = (default(string), default(string));
        await world.StartAsync(configure: configuration => (space, lease) = configuration.LeaseKey);
        await world.StopAsync();
        string[] records = ["-n", space!, $"configmap/{lease}-revisions"];
        await world.KubectlAsync([
            "patch",
            .. records,
            "--type=merge",
            "-p",
            """{"data": {"backedUpClusters": "etcd/orders 0123456789abcdef"}}""",
        ]);

        await world.StartAsync(withGit: isInGit);
        if (!isInGit)
        {
            await world.ApplyAsync("orders");
        }

        var blocker = (await world.WaitForReportAsync("orders", report => report.Blocker?.Rule == "cluster-lost")).Blocker!;
        Assert.Null(await world.FindWorkloadAsync("orders"));

        var approval = $", annotations: {{{ClusterManifest.ApprovalAnnotation}: '{blocker.Approval}'}}";
        if (isInGit)
        {
            world.Git.Commit("orders.yaml", _ => AppliedWorld.Format("orders", metadata: approval));
        }
        else
        {
            await world.ApplyAsync("orders", metadata: approval);
        }

        var uid = (await world.WaitForReportAsync("orders", report => report.Uid is not (null or "0123456789abcdef"))).Uid;
        await OperatorWorld.UntilAsync(
            async () => await world.KubectlAsync(["get", .. records, "-o", "jsonpath={.data.backedUpClusters}"]) == $"etcd/orders {uid}",
            "the list names the successor"
        );
    }
}
