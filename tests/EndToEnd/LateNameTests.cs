using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.EndToEnd.Tests;

/// <summary>A kubelet starts a container before DNS has the name of its pod. With TLS, etcd refuses a peer until then.</summary>
public sealed class LateNameTests
{
    private const string Tls = "  tls: {}";
    private const string OnlyTheSeed = """{"spec": {"selector": {"gitops-operator.dev/member": "orders-0"}}}""";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_new_member_that_is_not_in_DNS_yet_exits_and_joins_at_a_later_start()
    {
        LongTests.Only();
        var version = Binaries.Etcd(Binaries.Newest);
        await using var run = await EtcdRun.StartAsync(version, Token, grace: TimeSpan.FromMinutes(5));
        await run.ConvergedAsync(await run.CommitAsync(1, version, Token, Tls), 1, Token);
        using var start = await run.HoldAsync(HoldPoint.Before, "statefulsets/orders-1", Token);
        var commit = await run.CommitAsync(2, version, Token, Tls);
        await start.UntilHeldAsync(Token);

        // DNS has only the pods that the peer Service selects, until the operator's revert gets through.
        await run.KubectlAsync(["patch", "service", "orders-peers", "--type=merge", "--patch", OnlyTheSeed], Token);
        using (await run.HoldAsync(HoldPoint.Before, "services/orders-peers", Token))
        {
            start.Dispose();
            await UntilLoggedAsync(run, "orders-0", "does not match any of DNSNames");
            await UntilLoggedAsync(run, "orders-1", "cannot fetch cluster info from peer urls");
        }

        var status = await run.ConvergedAsync(commit, 2, Token);

        Assert.Equal(["orders-0", "orders-1"], status.Members.Select(member => member.Name));
        Assert.Equal("0", await RestartsAsync(run, "orders-0"));
        Assert.NotEqual("0", await RestartsAsync(run, "orders-1"));
    }

    private static Task UntilLoggedAsync(EtcdRun run, string member, string words) =>
        Eventually.SucceedsAsync(
            async () => Assert.Contains(words, await run.LogAsync(member, Token), StringComparison.Ordinal),
            () => $"the log of {member}",
            Token
        );

    private static Task<string> RestartsAsync(EtcdRun run, string member) =>
        run.KubectlAsync(["get", "pod", $"{member}-0", "-o", "jsonpath={.status.containerStatuses[0].restartCount}"], Token);
}
