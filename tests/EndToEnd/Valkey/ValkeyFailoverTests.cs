using System.Globalization;

namespace GitOpsOperator.EndToEnd.Tests.Valkey;

public sealed class ValkeyFailoverTests(ITestOutputHelper output)
{
    /// <summary>Each member has a client on its own loopback interface, which no partition affects. All share the host's clock.</summary>
    [Theory]
    [InlineData(3, 0)]
    [InlineData(5, 800)]
    [InlineData(10, 800)]
    public async Task Isolated_primary_accepts_no_write_after_its_successor_has(int seconds, int commandMilliseconds)
    {
        // TIME stands still during a script, but the statistics count the real duration of each call. The reply is the time of the end.
        const string SlowWrite = """
            local function clock()
              redis.call('LCS', 'slow', 'slow', 'LEN')
              return redis.call('INFO', 'commandstats'):match('cmdstat_lcs:calls=%d+,usec=(%d+)') / 1000
            end
            redis.call('SET', 'slow', string.rep('a', 1000))
            local time, start = redis.call('TIME'), clock()
            repeat until clock() - start >= tonumber(ARGV[1])
            return time[1] * 1000 + time[2] / 1000 + clock() - start
            """;
        const string Writer = "REDISCLI_AUTH=$MEMBER_INTERNAL_PASSWORD valkey-cli --user operator";
        await using var run = await ValkeyRun.StartAsync();
        await run.CommitAsync(run.Carts.WriteManifest(3));
        await run.CommitAsync(run.Carts.WriteManifest(3, fields: $"failover: {{after: {seconds}s}}"));
        await run.Carts.StartWritingAsync();
        Task<string> RunScriptAsync(int index, string script) =>
            run.KubectlAsync("exec", run.Carts.GetPod(index), "--", "sh", "-c", script);
        Task<string> RunInPodAsync(int index, string arguments) => RunScriptAsync(index, $"{Writer} {arguments}");
        Task RunInAllPodsAsync(Func<int, string> getScript) =>
            Task.WhenAll(Enumerable.Range(0, 3).Select(index => RunScriptAsync(index, getScript(index))));
        var writers = RunInAllPodsAsync(index => $"until [ -e /data/done ]; do {Writer} -r 50 -i 0.02 XADD log{index} '*' a b; done");
        await run.WaitUntilAsync("the first write", async () => await run.Carts.SendAsync("EXISTS", "log0") == "1");

        await run.InjectAsync("partition", 0);
        var slowReplies = await RunInPodAsync(0, $"-r 20 EVAL \"{SlowWrite}\" 0 {commandMilliseconds}");
        await run.WaitUntilAsync("the failover", async () => await run.Carts.FindPrimaryAsync() != 0);
        var successor = await run.Carts.FindPrimaryAsync();
        await run.WaitUntilAsync("the successor's write", async () =>
            (await RunInPodAsync(successor, $"EXISTS log{successor}")).Trim() == "1"
        );
        await RunInAllPodsAsync(_ => ": > /data/done");
        await writers;

        var lastSlowWrite = ParseTime(slowReplies.Split('\n').LastOrDefault(reply => reply is [>= '0' and <= '9', ..], "0"));
        var lastOldWrite = Math.Max(lastSlowWrite, ParseTime(await RunInPodAsync(0, "XREVRANGE log0 + - COUNT 1")));
        var firstNewWrite = ParseTime(await RunInPodAsync(successor, $"XRANGE log{successor} - + COUNT 1"));
        output.WriteLine($"{firstNewWrite - lastOldWrite} ms between the primaries, pause {run.Carts.MeasureLongestPause(start: 1)}");
        Assert.True(lastOldWrite < firstNewWrite, $"both primaries accepted writes for {lastOldWrite - firstNewWrite} ms");

        static long ParseTime(string entry) => long.Parse(entry.Split('-')[0], CultureInfo.InvariantCulture);
    }

    [Fact]
    public async Task Briefly_paused_primary_keeps_its_role_and_a_deleted_one_loses_no_write()
    {
        await using var run = await ValkeyRun.StartAsync();
        await run.CommitAsync(run.Carts.WriteManifest(3, fields: "failover: {after: 20s}"));
        await run.Carts.StartWritingAsync();

        // The delay is the length of the fault. On a busy machine, the injections add several seconds.
        await run.InjectAsync("stop", 0);
        await Task.Delay(TimeSpan.FromSeconds(7), ValkeyRun.Token);
        await run.InjectAsync("continue", 0);
        await run.KubectlAsync("wait", "--for=condition=Ready", $"pod/{run.Carts.GetPod(0)}");
        await run.Carts.WaitForWritesAsync();
        await run.WaitForReplicasAsync(2);
        Assert.Equal(0, await run.Carts.FindPrimaryAsync());

        await run.InjectAsync("delete", 0);
        await run.WaitForReplicasAsync(2);
        Assert.Empty(await run.Carts.FindLostWritesAsync());
    }

    [Fact]
    public async Task Script_that_outlasts_a_short_delay_causes_no_failover()
    {
        const string Script =
            "local start = redis.call('TIME')[1] redis.call('SET', 'a', 'b') repeat until redis.call('TIME')[1] - start > 8";
        await using var run = await ValkeyRun.StartAsync();
        await run.CommitAsync(run.Carts.WriteManifest(3, fields: "failover: {after: 3s}"));
        await run.Carts.StartWritingAsync();

        await run.Carts.SendAsync("EVAL", Script, "0");

        await run.Carts.WaitForWritesAsync();
        Assert.Equal((0, "b"), (await run.Carts.FindPrimaryAsync(), await run.Carts.AdministerAsync(1, "GET", "a")));
    }

    /// <summary>
    /// Without the operator's help, the replicas would wait an hour for the old address. An address that refuses connections proves that
    /// the process has exited, so only the manual mode waits for it.
    /// </summary>
    [Theory]
    [InlineData(0, "mode: Manual")]
    [InlineData(120, "after: 30s")]
    public async Task Primary_that_returns_with_its_node_gets_its_replicas_back(int silentSeconds, string failover)
    {
        await using var run = await ValkeyRun.StartAsync();
        await run.CommitAsync(run.Carts.WriteManifest(3, fields: [$"failover: {{{failover}}}", "config: {repl-timeout: 3600}"]));
        await run.Carts.StartWritingAsync();
        var node = await run.KubectlAsync("get", "pod", run.Carts.GetPod(0), "-o", "jsonpath={.spec.nodeName}");
        var environment = run.Sandbox.Environment;
        await environment.DelayAsync("silent-addresses", node, silentSeconds, ValkeyRun.Token);
        run.Sandbox.MayHaveDrift = true;

        await environment.InjectFaultAsync("node-down", node, ValkeyRun.Token);
        await run.WaitForTextAsync(run.Carts.StatusPath, "NoPrimary");
        await environment.InjectFaultAsync("node-up", node, ValkeyRun.Token);

        await run.WaitForReplicasAsync(2);
        output.WriteLine($"pause {run.Carts.MeasureLongestPause(start: 1)}");
        Assert.Empty(await run.Carts.FindLostWritesAsync());
    }
}
