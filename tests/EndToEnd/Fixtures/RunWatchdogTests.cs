namespace GitOpsOperator.EndToEnd.Tests.Fixtures;

[Tier(Tier.Check)]
public sealed class RunWatchdogTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Wait_without_progress_fails_with_the_last_status()
    {
        var watchdog = new RunWatchdog(() => null, () => "unchanged", _ => Task.FromResult("phase: Blocked"))
        {
            StallLimit = TimeSpan.FromMilliseconds(100),
        };

        var failure = await Assert.ThrowsAsync<TimeoutException>(() => watchdog.UntilAsync("a backup", _ => Task.FromResult(false), Token));

        Assert.StartsWith("Gave up waiting for a backup: no progress", failure.Message, StringComparison.Ordinal);
        Assert.EndsWith("phase: Blocked", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Wait_outlasts_the_stall_limit_while_the_run_makes_progress()
    {
        var steps = 0;
        var watchdog = new RunWatchdog(() => null, () => $"{Interlocked.Increment(ref steps)}", _ => Task.FromResult(""))
        {
            StallLimit = TimeSpan.FromMilliseconds(100),
        };

        Assert.True(await watchdog.PollAsync("three steps", _ => Task.FromResult(steps), count => count >= 3, Token) >= 3);
    }

    [Fact]
    public void Repeated_failure_does_not_count_as_progress()
    {
        var log = new OperatorLog();

        log.Add("18:21:27.053 warn: etcd/orders: reconcile failed (1 in a row): cannot reach orders-0");
        log.Add("18:21:28.191 warn: etcd/orders: reconcile failed (2 in a row): cannot reach orders-0");

        Assert.Equal(1, log.DistinctMessages);
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Wait_fails_with_the_operator_log_when_the_operator_exits()
    {
        await using var run = await EtcdRun.StartAsync(Binaries.Etcd(Binaries.Newer), Token);
        await run.KillOperatorAsync();
        await File.WriteAllTextAsync(Path.Combine(run.Sandbox.EnvironmentFolder, "operator.yaml"), "unknownSetting: true\n", Token);
        run.StartOperator();

        var failure = await Assert.ThrowsAsync<TimeoutException>(() => run.ResizeAsync(1, Token));

        Assert.Contains("the operator exited unexpectedly with code", failure.Message, StringComparison.Ordinal);
        Assert.Contains("unknownSetting", failure.Message, StringComparison.Ordinal);
    }
}
