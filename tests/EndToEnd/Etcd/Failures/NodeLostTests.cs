using System.Diagnostics;

namespace GitOpsOperator.EndToEnd.Tests.Etcd.Failures;

/// <summary>
/// Takes down a member's node, during each kind of change and in an idle cluster. The member's data is on that node, and the operator
/// cannot know whether the node will return. It must therefore keep the member and its volume until a user approves their removal.
/// </summary>
public sealed partial class NodeLostTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static TheoryData<string> Changes => [.. ChangeInProgress.All.Keys];

    [Fact]
    public async Task Members_are_spread_and_a_member_on_a_lost_node_rejoins_when_the_node_returns()
    {
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), Token);
        var before = await run.ResizeAsync(3, Token);
        await run.StartWriterAsync(Token);
        Assert.Equal([1, 1, 1], await run.MembersByNodeAsync(before.Members.Select(member => member.Name), Token));
        var listed = await run.MembersAsync(Token);
        var volumes = await run.VolumesAsync(Token);
        var node = await run.NodeAsync("orders-1", Token);

        var lost = EtcdRun.Now();
        await run.LoseNodeAsync(node, Token);
        var waiting = await run.UntilAsync("a member without its node", status => status.Blocked?.Rule == "member-without-node", Token);
        Assert.StartsWith(
            $"orders-1 is not running: node {node} has not been ready since ",
            waiting.Blocked!.Reason,
            StringComparison.Ordinal
        );
        Assert.Equal(listed, await run.MembersAsync(Token));
        await run.ReturnNodeAsync(node, Token);
        var account = await IsItselfAgainAsync(run, listed, volumes, "lost and back");
        Assert.True(account.History.InFlightBetween(lost, EtcdRun.Now()), "no write was in flight when the node was lost");
    }

    /// <summary>The peers get no reset from the old address, so only their own timeouts make them resolve the name again.</summary>
    [Fact]
    public async Task Member_that_returns_with_a_new_address_rejoins_although_the_old_one_is_silent()
    {
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), Token);
        await run.ResizeAsync(3, Token);
        await run.StartWriterAsync(Token);
        var (listed, volumes) = (await run.MembersAsync(Token), await run.VolumesAsync(Token));
        var node = await run.NodeAsync("orders-0", Token);
        await run.Environment.DelayAsync("silent-addresses", node, seconds: 600, Token);
        await run.LoseNodeAsync(node, Token);

        await run.ReturnNodeAsync(node, Token);
        var clock = Stopwatch.StartNew();
        await run.KubectlAsync(["wait", "--for=condition=Ready", "pod/orders-0-0", TestWaitLimit.Argument], Token);

        TestContext.Current.TestOutputHelper!.WriteLine($"ready after {clock.Elapsed.TotalSeconds:0.0} s");
        await IsItselfAgainAsync(run, listed, volumes, "back with a new address");
    }

    [Fact]
    public async Task Drained_member_waits_for_its_node_and_blocks_a_second_drain()
    {
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), Token, RealApiServer.Assets());
        await run.ResizeAsync(3, Token);
        await run.StartWriterAsync(Token);
        var listed = await run.MembersAsync(Token);
        var volumes = await run.VolumesAsync(Token);
        var first = await run.NodeAsync("orders-1", Token);
        var second = await run.NodeAsync("orders-2", Token);

        var drained = await run.KubectlAsync(
            ["drain", first, "--ignore-daemonsets", "--delete-emptydir-data", TestWaitLimit.Argument],
            Token
        );
        Assert.Contains("pod/orders-1-0 evicted", drained, StringComparison.Ordinal);
        var refused = await run.TryKubectlAsync(["drain", second, "--ignore-daemonsets", "--delete-emptydir-data", "--timeout=8s"], Token);
        Assert.NotEqual(0, refused.ExitCode);
        Assert.Contains("violate the pod's disruption budget", refused.Error, StringComparison.Ordinal);
        var waiting = await run.UntilAsync("a member without its node", status => status.Blocked?.Rule == "member-without-node", Token);
        Assert.Contains(
            "orders-1 is not running: its pod cannot be scheduled: 0/3 nodes are available: ",
            waiting.Blocked!.Reason,
            StringComparison.Ordinal
        );
        Assert.Contains("volume node affinity conflict", waiting.Blocked.Reason, StringComparison.Ordinal);

        // The member has already been down for longer than the grace period. Delay its start by more than another grace period.
        await run.SlowStartAsync(first, 45, Token);
        await run.KubectlAsync(["uncordon", first, second], Token);
        await IsItselfAgainAsync(run, listed, volumes, "drained, and slow to start");
    }

    [Theory]
    [MemberData(nameof(Changes))]
    public async Task Member_on_a_lost_node_is_replaced_after_approval(string change)
    {
        var how = ChangeInProgress.All[change];
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), Token);
        var before = await run.ResizeAsync(how.From, Token);
        await run.StartWriterAsync(Token);
        var victim = how.Victim(before, leader: false);
        var node = await run.NodeAsync(victim, Token);

        var commit = await how.DisturbAsync(run, before.Revision, () => run.LoseNodeAsync(node, Token), Token);
        var lost = EtcdRun.Now();
        var blockedStatus = await run.UntilAsync(
            "what becomes of the member",
            status => status.Blocked?.Rule is "member-without-node" or "pod-does-not-end",
            Token
        );
        if (blockedStatus.Blocked!.Rule == "member-without-node")
        {
            Assert.Contains($"data-{victim}-0", await run.VolumesAsync(Token), StringComparison.Ordinal);
            commit = await run.CommitAsync(
                how.To,
                Binaries.Etcd(how.Upgrades ? Binaries.Newest : Binaries.Newer),
                Token,
                annotation: Approval().Match(blockedStatus.Blocked.Remediation).Value
            );
        }
        else
        {
            // The scale-down already authorizes the removal of this member. The operator still waits for a user to confirm that the node is
            // permanently lost, by force-deleting the pod.
            Assert.Equal("shrink", change);
            Assert.Contains($"node {node} is down or unreachable", blockedStatus.Blocked!.Reason, StringComparison.Ordinal);
            Assert.Contains($"data-{victim}-0", await run.VolumesAsync(Token), StringComparison.Ordinal);
            await run.KubectlAsync(["delete", "pod", $"{victim}-0", "--force", "--grace-period=0"], Token);
        }

        var after = await run.UntilAsync(
            $"{victim} replaced",
            status =>
                status.Phase == "Converged"
                && status.Revision == commit
                && status.HealthyVoters == how.To
                && status.Members.All(member => member.Name != victim),
            Token
        );

        await how.IsDoneAsync(run, after, Token);
        Assert.DoesNotContain($"data-{victim}-0", await run.VolumesAsync(Token), StringComparison.Ordinal);
        var account = await run.AccountAsync(Token);
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"node of {victim} lost during {change}: acknowledged {account.History.Acknowledged}, unknown "
                + $"{account.History.Unknown}, longest pause {account.History.MaxPause()} ms"
        );
        Assert.Empty(account.History.Lost(account.Stored));
        Assert.True(account.History.InFlightBetween(lost, EtcdRun.Now()), "no write was in flight when the node was lost");
    }

    [Fact]
    public async Task Two_of_five_members_on_one_lost_node_are_replaced_after_approval()
    {
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), Token);
        var before = await run.ResizeAsync(5, Token);
        await run.StartWriterAsync(Token);
        var nodes = await Task.WhenAll(before.Members.Select(async member => (member.Name, Node: await run.NodeAsync(member.Name, Token))));
        var node = nodes.GroupBy(member => member.Node).First(members => members.Count() == 2);

        await run.LoseNodeAsync(node.Key, Token);
        var blockedStatus = await run.UntilAsync(
            "two members without their node",
            status => status.Blocked?.Rule == "member-without-node",
            Token
        );
        Assert.All(node, member => Assert.Contains(member.Name, blockedStatus.Blocked!.Reason, StringComparison.Ordinal));
        var approval = Approval().Match(blockedStatus.Blocked!.Remediation).Value;
        var commit = await run.CommitAsync(5, Binaries.Etcd(Binaries.Newer), Token, annotation: approval);

        var after = await run.ConvergedAsync(commit, 5, Token);
        Assert.Empty(after.Members.Select(member => member.Name).Intersect(node.Select(member => member.Name)));
        var account = await run.AccountAsync(Token);
        Assert.Empty(account.History.Lost(account.Stored));
    }

    /// <summary>
    /// Waits for orders-1 to rejoin with its original identity and volume, and verifies that no acknowledged write was lost.
    /// </summary>
    private static async Task<EtcdRun.Account> IsItselfAgainAsync(
        EtcdRun run,
        IReadOnlyList<EtcdRun.ListedMember> listed,
        string volumes,
        string description
    )
    {
        await run.UntilAsync("orders-1 again", status => status.Phase == "Converged" && status.HealthyVoters == 3, Token);
        Assert.Equal(listed, await run.MembersAsync(Token));
        Assert.Equal(volumes, await run.VolumesAsync(Token));
        var account = await run.AccountAsync(Token);
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"node of orders-1 {description}: acknowledged {account.History.Acknowledged}, unknown {account.History.Unknown}, longest "
                + $"pause {account.History.MaxPause()} ms"
        );
        Assert.Empty(account.History.Lost(account.Stored));
        return account;
    }

    [GeneratedRegex("gitops-operator.dev/approve: \"[0-9a-f]+\"")]
    private static partial Regex Approval();
}
