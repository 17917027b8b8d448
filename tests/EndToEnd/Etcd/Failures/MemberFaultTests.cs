namespace GitOpsOperator.EndToEnd.Tests.Etcd.Failures;

public sealed class MemberFaultTests
{
    /// <summary>
    /// Killing or wiping a member can take less time than the writer's default pause. The pause must be shorter, so that a write overlaps
    /// the fault.
    /// </summary>
    private static readonly TimeSpan WriterPause = TimeSpan.FromMilliseconds(50);

    [Fact]
    public async Task Killed_member_rejoins_with_the_same_identity()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), cancellationToken);
        await run.ResizeAsync(3, cancellationToken);
        await run.Environment.StartWriterAsync(cancellationToken, pause: WriterPause);
        var members = await run.EtcdctlAsync(["member", "list"], cancellationToken);

        var killing = EtcdRun.Now();
        await run.KillAsync("orders-1", cancellationToken);
        var killed = EtcdRun.Now();
        await run.UntilRestartedAsync("orders-1", cancellationToken);
        await run.UntilAsync("orders-1 back", status => status.Phase == "Converged" && status.HealthyVoters == 3, cancellationToken);

        Assert.Equal(members, await run.EtcdctlAsync(["member", "list"], cancellationToken));
        var account = await run.AccountAsync(cancellationToken);
        Assert.Empty(account.History.Lost(account.Stored));
        Assert.True(account.History.InFlightBetween(killing, killed), "no write was in flight when the member was killed");
    }

    [Theory]
    [InlineData(Binaries.Newer, 1)]
    [SampledData(Binaries.Newer, 0)]
    [SampledData(Binaries.Old, 0)]
    [SampledData(Binaries.Newest, 0)]
    public async Task Wiped_member_is_replaced_by_a_member_with_a_new_index(string role, int index)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(role), cancellationToken);
        await run.ResizeAsync(3, cancellationToken);
        await run.Environment.StartWriterAsync(cancellationToken, pause: WriterPause);
        var victim = $"orders-{index}";

        var wiping = EtcdRun.Now();
        await run.WipeAsync(victim, cancellationToken);
        var wiped = EtcdRun.Now();

        await AssertReplacedAsync(run, victim, cancellationToken);
        await run.WritesAsync((await run.HistoryAsync(cancellationToken)).Acknowledged + 100, cancellationToken);
        var account = await run.AccountAsync(cancellationToken);
        Assert.Empty(account.History.Lost(account.Stored));
        Assert.True(account.History.InFlightBetween(wiping, wiped), "no write was in flight when the member was wiped");
    }

    /// <summary>
    /// The operator runs outside a pod, so it uses the longer timeout for members. Both the observation and the final check before the
    /// removal wait for that timeout, and the observation must still be recent enough afterwards.
    /// </summary>
    [Fact]
    public async Task Member_that_accepts_connections_without_responding_is_replaced()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), cancellationToken);
        await run.ResizeAsync(3, cancellationToken);
        await run.StartWriterAsync(cancellationToken);

        await run.FaultAsync("stop", "orders-1", cancellationToken);

        await AssertReplacedAsync(run, "orders-1", cancellationToken);
        var account = await run.AccountAsync(cancellationToken);
        Assert.Empty(account.History.Lost(account.Stored));
    }

    private static async Task AssertReplacedAsync(EtcdRun run, string victim, CancellationToken cancellationToken)
    {
        var status = await run.UntilAsync(
            $"{victim} replaced",
            status => status.Phase == "Converged" && status.HealthyVoters == 3 && status.Members.Any(member => member.Name == "orders-3"),
            cancellationToken
        );

        Assert.DoesNotContain(status.Members, member => member.Name == victim);
    }
}
