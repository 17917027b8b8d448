namespace GitOpsOperator.EndToEnd.Tests.Etcd.Lifecycle;

public sealed class ResizeTests
{
    /// <summary>
    /// The maximum duration of a leadership transfer, including stalls on a busy machine. The operator logs a transfer after it ends.
    /// </summary>
    private const int MoveMilliseconds = 8000;

    [Theory]
    [SampledData(Binaries.Newer)]
    [SampledData(Binaries.Old)]
    [SampledData(Binaries.Newest)]
    public async Task Resizing_follows_commits_and_loses_no_acknowledged_write(string role)
    {
        int[] sizes = [3, 5, 3, 1];
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(role), cancellationToken);

        await run.ResizeAsync(1, cancellationToken);
        await run.StartBusyWriterAsync(cancellationToken);
        var before = 1;
        foreach (var size in sizes)
        {
            var status =
                size < before
                    ? await run.ShrinkAwayFromLeaderAsync(before, size, cancellationToken)
                    : await run.ResizeAsync(size, cancellationToken);
            before = size;
            Assert.All(status.Members, member => Assert.True(member.Healthy, $"{member.Name} is not healthy at size {size}"));
        }

        await run.WritesAsync(200, cancellationToken);
        var account = await run.AccountAsync(cancellationToken);
        Assert.Empty(account.History.Lost(account.Stored));
        Assert.All(run.FindLogTimes("move leadership"), at =>
            Assert.True(account.History.InFlightBetween(at - MoveMilliseconds, at), "no write was in flight while leadership moved")
        );
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"acknowledged {account.History.Acknowledged}, unknown {account.History.Unknown}, longest pause "
                + $"{account.History.MaxPause()} ms, leader moves {run.FindLogTimes("move leadership").Count}"
        );
    }

    [Fact]
    public async Task Scale_up_blocked_by_a_quota_is_reported_and_resumes_when_the_quota_is_lifted()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), cancellationToken, RealApiServer.Assets());
        await run.ResizeAsync(1, cancellationToken);

        await run.KubectlAsync(["create", "quota", "few", "--hard=pods=1"], cancellationToken);

        // A ResourceQuota takes effect only after its controller has counted the pods.
        await run.KubectlAsync(["wait", "quota/few", "--for=jsonpath={.status.used.pods}=1", TestWaitLimit.Argument], cancellationToken);
        var commit = await run.CommitSizeAsync(2, cancellationToken);
        await run.UntilAsync(
            "the quota's words",
            status =>
                status.Blocked?.Reason is { } reason
                && reason.Contains("1 more pods (quota few has 0 available)", StringComparison.Ordinal),
            cancellationToken
        );

        await run.KubectlAsync(["delete", "quota", "few"], cancellationToken);
        await run.ConvergedAsync(commit, 2, cancellationToken);
    }

    [Fact]
    public async Task Write_checker_detects_a_lost_write()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), cancellationToken);
        await run.ResizeAsync(1, cancellationToken);
        await run.StartBusyWriterAsync(cancellationToken);

        var before = await run.AccountAsync(cancellationToken);
        Assert.Empty(before.History.Lost(before.Stored));

        var victim = before.History.AcknowledgedNumbers.First();
        await run.EtcdctlAsync(["del", Sandbox.History.PutHistory.FormatKey(victim)], cancellationToken);
        Assert.Equal([victim], before.History.Lost(await run.StoredAsync(cancellationToken)));
    }
}
