using System.Diagnostics;
using GitOpsOperator.EndToEnd.Tests.Etcd.Failures;

namespace GitOpsOperator.EndToEnd.Tests.Operations;

/// <summary>
/// Partitions the operator's pod from the API server or from the members, while clients can still reach the members. The operator must take
/// no harmful action, and must resume the change after it reconnects.
/// </summary>
public sealed class OperatorCutOffTests
{
    private const string ApiServer = "10.128.0.1:6443";

    /// <summary>The client port on the whole pod network, because a member's IP address can change when it restarts.</summary>
    private const string Members = "10.128.0.0/16:2379";

    /// <summary>A duration that exceeds the time for which a leader may act without renewing its Lease.</summary>
    private static readonly TimeSpan Unrenewed = TimeSpan.FromSeconds(15);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Member_that_only_the_operator_cannot_reach_is_not_replaced()
    {
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newest), Token, inPod: true);
        var before = await run.ResizeAsync(3, Token);
        await run.StartWriterAsync(Token);
        var identities = await run.IdentitiesAsync(Token);
        var members = await run.MembersAsync(Token);

        var leader = before.Members.Single(member => member.Role == "leader").Name;
        await run.CutOperatorAsync(await run.AddressAsync(leader, Token), Token);
        var statusText = await run.FileUntilAsync(
            EtcdRun.StatusPath,
            "a member out of reach",
            text => text.Contains("member-out-of-reach", StringComparison.Ordinal),
            Token
        );
        Assert.Contains($"cannot reach {leader}, although the kubelet reports the pod as ready", statusText, StringComparison.Ordinal);

        await run.HealOperatorAsync(Token);
        await run.ConvergedAsync(before.Revision, 3, Token);
        Assert.Equal(identities, await run.IdentitiesAsync(Token));
        Assert.Equal(members, await run.MembersAsync(Token));
        await NothingIsLostAsync(run);
    }

    public static IEnumerable<TheoryDataRow<string, string>> Cases =>
        (
            from cut in (string[])["API server", "members"]
            from change in ChangeInProgress.All.Keys
            select new TheoryDataRow<string, string>(cut, change)
        ).SampleCovering(row => row.Data.Item1, row => row.Data.Item2);

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Change_completes_after_the_operator_reconnects(string from, string change)
    {
        var how = ChangeInProgress.All[change];
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), Token, inPod: true);
        var before = await run.ResizeAsync(how.From, Token);
        await run.StartWriterAsync(Token);
        var identities = await run.IdentitiesAsync(Token);
        var commit = await how.DisturbAsync(
            run,
            before.Revision,
            () => run.CutOperatorAsync(from == "members" ? Members : ApiServer, Token),
            Token
        );
        var effective = EtcdRun.Now();
        if (from == "members")
        {
            await run.FileUntilAsync(
                EtcdRun.StatusPath,
                "members out of reach",
                text => text.Contains("member-out-of-reach", StringComparison.Ordinal),
                Token
            );
        }
        else
        {
            await UntilUnrenewedAsync(run);
        }

        var meanwhile = await run.IdentitiesAsync(Token);

        // The current step can still complete. During an upgrade, that step recreates one pod.
        Assert.DoesNotContain(identities.Except(meanwhile), deletedObject =>
            !(how.Upgrades && deletedObject.StartsWith($"Pod/{how.Held!.Split('/')[1]}-", StringComparison.Ordinal))
        );
        await run.HealOperatorAsync(Token);
        var healed = EtcdRun.Now();
        var after = await run.ConvergedAsync(commit, how.To, Token);
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"cut off from {from} during {change}: in effect at {effective}, healed at {healed}, the change was over by {EtcdRun.Now()}"
        );
        await how.IsDoneAsync(run, after, Token);
        if (change == "idle")
        {
            Assert.Equal(identities, await run.IdentitiesAsync(Token));
        }

        await NothingIsLostAsync(run);
    }

    /// <summary>Polls the API server until the Lease has not been renewed for longer than its holder may act.</summary>
    private static async Task UntilUnrenewedAsync(EtcdRun run)
    {
        var seen = "";
        var since = Stopwatch.StartNew();
        while (since.Elapsed < Unrenewed)
        {
            var lease = await run.KubectlAsync(
                ["-n", OperatorAccess.Namespace, "get", "lease", "gitops-operator-default", "-o", "jsonpath={.spec.renewTime}"],
                Token
            );
            if (lease != seen)
            {
                seen = lease;
                since = Stopwatch.StartNew();
            }

            await Task.Delay(500, Token);
        }
    }

    private static async Task NothingIsLostAsync(EtcdRun run)
    {
        var account = await run.AccountAsync(Token);
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"acknowledged {account.History.Acknowledged}, unknown {account.History.Unknown}, longest pause "
                + $"{account.History.MaxPause()} ms"
        );
        Assert.Empty(account.History.Lost(account.Stored));
    }
}
