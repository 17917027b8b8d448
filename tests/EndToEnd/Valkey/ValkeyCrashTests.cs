namespace GitOpsOperator.EndToEnd.Tests.Valkey;

[Tier(Tier.Long)]
public sealed class ValkeyCrashTests(ITestOutputHelper output)
{
    private const string Killed = "is lost: the process exited with code 137 (SIGKILL)";

    [Fact]
    public async Task Each_crash_is_an_event_with_its_cause()
    {
        await using var run = await ValkeyRun.StartAsync();
        await run.CommitAsync(run.Carts.WriteManifest(3));
        await run.Carts.StartWritingAsync();

        await run.InjectAsync("kill", 2);
        await WaitForEventAsync(run, $"valkey-carts-2 {Killed}");
        await WaitForEventAsync(run, "valkey-carts-2: healthy again");
        await run.WaitForReplicasAsync(2);

        await run.InjectAsync("wipe", 0);
        await WaitForEventAsync(run, $"valkey-carts-0 {Killed}, and restarted without its data");
        await WaitForEventAsync(run, "valkey-carts-0: healthy again");
        await run.WaitForReplicasAsync(2);

        var primary = await run.Carts.FindPrimaryAsync();
        await run.InjectAsync("kill", primary);
        await run.WaitUntilAsync("the failover", async () => await run.Carts.FindPrimaryAsync() != primary);
        await run.WaitForReplicasAsync(2);
        await WaitForEventAsync(run, $"former primary valkey-carts-{primary} may have unreplicated writes");
        output.WriteLine(await WaitForEventAsync(run, $"valkey-carts-{primary} {Killed}. Failover to"));
    }

    /// <summary>The isolated primary has a client on its loopback interface. The test then follows the manual.</summary>
    [Fact]
    public async Task Writes_to_an_isolated_primary_can_be_read_from_its_files()
    {
        await using var run = await ValkeyRun.StartAsync();
        await run.CommitAsync(run.Carts.WriteManifest(3));
        await run.Carts.StartWritingAsync();
        var (pod, environment) = (run.Carts.GetPod(0), run.Sandbox.Environment);
        Task<string> RunInPodAsync(string script) => run.KubectlAsync("exec", pod, "--", "sh", "-c", script);
        const string Client = "REDISCLI_AUTH=$MEMBER_INTERNAL_PASSWORD valkey-cli --user operator";

        // The writer starts first, because the fence closes a few seconds after the partition.
        var writer = RunInPodAsync($"{Client} -r 500 -i 0.02 INCR count");
        await run.WaitUntilAsync("the first write", async () => await run.Carts.SendAsync("EXISTS", "count") == "1");
        await run.InjectAsync("partition", 0);
        await writer;
        await run.WaitUntilAsync("the failover", async () => await run.Carts.FindPrimaryAsync() != 0);
        var acknowledgedCount = (await RunInPodAsync($"{Client} GET count")).Trim();
        await run.InjectAsync("heal", 0);
        await run.WaitForReplicasAsync(2);
        var events = await WaitForEventAsync(run, $"pod {pod} keeps its files in /data/former-primary for a day");
        output.WriteLine(events);
        Assert.Matches(@"former primary valkey-carts-0 had up to [\d.]+Ki of unreplicated writes", events);
        Assert.NotEqual(acknowledgedCount, await run.Carts.SendAsync("GET", "count"));

        await run.KubectlAsync("wait", "--for=condition=Ready", $"pod/{pod}");
        await run.WaitUntilAsync("the kept files", async () =>
            (await RunInPodAsync("ls -R /data")).Contains("former-primary/", StringComparison.Ordinal)
        );
        var copy = Path.Combine(run.Sandbox.Folder, "former-primary");
        await run.KubectlAsync("cp", "-c", "valkey", $"{pod}:/data/former-primary", copy);
        var server = Path.Combine(Path.GetDirectoryName(environment.ValkeyCli)!, "valkey-server");
        var time = Path.GetFileName(Assert.Single(Directory.GetDirectories(copy)));
        await using var local = environment.StartServer(
            "former-primary",
            [server, "--bind", "127.0.0.1", "--port", "6390", "--dir", copy, "--appendonly", "yes", "--appenddirname", time]
        );
        await run.WaitUntilAsync("the last acknowledged write", async () =>
            (await environment.RunAsync([environment.ValkeyCli!, "-p", "6390", "GET", "count"], ValkeyRun.Token)).Output.Trim()
            == acknowledgedCount
        );
    }

    private static async Task<string> WaitForEventAsync(ValkeyRun run, string text)
    {
        var events = "";
        await run.WaitUntilAsync(text, async () =>
        {
            events = await run.KubectlAsync("get", "events");
            return events.Contains(text, StringComparison.Ordinal);
        });
        return events;
    }
}
