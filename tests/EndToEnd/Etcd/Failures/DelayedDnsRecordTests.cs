namespace GitOpsOperator.EndToEnd.Tests.Etcd.Failures;

/// <summary>
/// The kubelet can start a container before the pod's DNS record exists. With TLS, etcd rejects a peer that has no DNS record.
/// </summary>
public sealed class DelayedDnsRecordTests
{
    private const string Tls = "  tls: {}";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Members_with_delayed_DNS_records_join_without_a_restart()
    {
        var version = Binaries.Etcd(Binaries.Newest);
        await using var run = await EtcdRun.StartAsync(version, Token, grace: TimeSpan.FromMinutes(5), nameDelay: TimeSpan.FromSeconds(2));

        var status = await run.ConvergedAsync(await run.CommitAsync(3, version, Token, Tls), 3, Token);

        Assert.Equal(["orders-0", "orders-1", "orders-2"], status.Members.Select(member => member.Name));
        foreach (var member in status.Members)
        {
            Assert.Equal((member.Name, "0"), (member.Name, await RestartsAsync(run, member.Name)));
        }
    }

    private static Task<string> RestartsAsync(EtcdRun run, string member) =>
        run.KubectlAsync(["get", "pod", $"{member}-0", "-o", "jsonpath={.status.containerStatuses[0].restartCount}"], Token);
}
