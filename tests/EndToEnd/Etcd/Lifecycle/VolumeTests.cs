namespace GitOpsOperator.EndToEnd.Tests.Etcd.Lifecycle;

public sealed class VolumeTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Volumes_grow_in_place_and_shrink_by_member_replacement_without_losing_writes()
    {
        var version = Binaries.Etcd(Binaries.Newer);
        await using var run = await EtcdRun.StartAsync(version, Token);
        await run.ResizeAsync(3, Token);
        await run.StartWriterAsync(Token);

        await run.ConvergedAsync(await run.CommitAsync(3, version, Token, storage: "2Gi"), 3, Token);

        Assert.Equal("2Gi 2Gi 2Gi", await run.KubectlAsync([.. Claims, "jsonpath={.items[*].spec.resources.requests.storage}"], Token));
        await run.ConvergedAsync(await run.CommitAsync(3, version, Token, storage: "1Gi"), 3, Token);
        await run.UntilAsync("new members alone", status => status.Members.All(member => member.Name is not "orders-0"), Token);
        var account = await run.AccountAsync(Token);
        Assert.Empty(account.History.Lost(account.Stored));
    }

    private static readonly string[] Claims = ["get", "persistentvolumeclaims", "-l", "gitops-operator.dev/cluster=orders", "-o"];
}
