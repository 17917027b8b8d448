namespace GitOpsOperator.EndToEnd.Tests.Postgres;

public sealed class PostgresStoryTests(ITestOutputHelper output)
{
    [Fact, Tier(Tier.Test)]
    public async Task Cluster_keeps_every_commit_through_a_restart_for_a_parameter_and_a_failover()
    {
        await using var run = await PostgresRun.StartAsync();
        await run.CommitAsync(run.Orders.WriteManifest(3));
        await run.Orders.StartWritingAsync();
        Assert.Equal(
            "off|C.UTF-8",
            await run.Orders.QueryAsync("select current_setting('is_superuser'), datlocale from pg_database where datname = 'shop'")
        );

        await run.CommitAsync(run.Orders.WriteManifest(3, "parameters: {max_connections: 110, work_mem: 2MB}"));
        Assert.Equal("110|2MB", await run.Orders.QueryAsync("select current_setting('max_connections'), current_setting('work_mem')"));

        // A primary that restarts before the promotion can become its own successor, so only a failed node forces another member.
        var primary = await run.WaitForPrimaryAsync();
        output.WriteLine($"switchover: {run.Orders.MeasureLongestPause(start: 1)}");

        var writeCount = run.Orders.Writes.Count;
        var nodes = await run.FailNodesAsync(primary);
        await run.WaitForPrimaryAsync(otherThan: primary);
        await run.RestoreNodesAsync(nodes);
        await run.WaitForStandbysAsync();
        output.WriteLine($"failover: {run.Orders.MeasureLongestPause(writeCount)}");
        Assert.Empty(await run.Orders.FindLostWritesAsync());
    }
}
