namespace GitOpsOperator.EndToEnd.Tests.Etcd.Lifecycle;

public sealed class LargeDatabaseTests
{
    private const long DatabaseBytes = 2L << 30;
    private const string Loading = "starting and loading the database";

    /// <summary>The shortest grace period that the configuration allows.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    private const string Options = "  options: {quotaBackendBytes: 4Gi, snapshotCount: 100}";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Database_of_2_GiB_is_copied_to_the_first_learner_and_to_a_snapshot()
    {
        var version = Binaries.Etcd(Binaries.Newer);
        await using var run = await EtcdRun.StartAsync(version, Token, grace: Grace);

        // The operator logs nothing while a member or the snapshot pod copies the database.
        run.Watchdog.StallLimit = TestWaitLimit.Left;
        await run.ConvergedAsync(await run.CommitAsync(1, version, Token, Options, storage: "10Gi"), 1, Token);
        await FillAsync(run);

        var commit = await run.CommitAsync(2, version, Token, Options, storage: "10Gi");

        await AssertLoadingBeyondGraceAsync(run);
        var grown = await run.UntilAsync(
            "a second voter or a second learner",
            status => status.HealthyVoters == 2 || status.Members.Any(member => member.Name == "orders-2"),
            Token
        );
        Assert.Equal(["orders-0", "orders-1"], grown.Members.Select(member => member.Name));
        await run.ConvergedAsync(commit, 2, Token);
        Assert.Contains("received and saved database snapshot", await run.LogAsync("orders-1", Token), StringComparison.Ordinal);

        await run.SnapshotAsync("etcd/orders", Token, seconds: (int)TestWaitLimit.Left.TotalSeconds);

        var snapshot = Assert.Single(Directory.EnumerateFiles(run.Sandbox.Folder, "snapshot-1.db", SearchOption.AllDirectories));
        Assert.InRange(new FileInfo(snapshot).Length, DatabaseBytes, long.MaxValue);
    }

    /// <summary>
    /// Pauses the learner while it copies the database. On a fast disk, the copy could otherwise end within the grace period, or between
    /// two observations of the operator.
    /// </summary>
    private static async Task AssertLoadingBeyondGraceAsync(EtcdRun run)
    {
        string[] getRunning =
        [
            "get",
            "pod",
            "orders-1-0",
            "--ignore-not-found",
            "-o",
            "jsonpath={.status.containerStatuses[*].state.running}",
        ];
        await run.Watchdog.UntilAsync("a running learner", async token => await run.KubectlAsync(getRunning, token) != "", Token);
        await run.FaultAsync("stop", "orders-1", Token);

        var status = await run.UntilAsync(
            "a learner that is loading, or a second learner",
            status => status.Members.Any(member => member is { Detail: Loading } or { Name: "orders-2" }),
            Token
        );
        Assert.Contains(status.Members, member => member is { Name: "orders-1", Role: "learner", Detail: Loading });

        await Task.Delay(Grace, Token);
        await run.FaultAsync("continue", "orders-1", Token);
    }

    /// <summary>
    /// Writes values that are just below etcd's request limit, and then many small values. A leader keeps at least 5,000 log entries, and
    /// sends its database to a new member only if the log is no longer complete.
    /// </summary>
    private static async Task FillAsync(EtcdRun run)
    {
        const int ValueBytes = 1_500_000;
        const string Fill = """
            set -eu
            host=orders-0-0.orders-peers.default.svc
            head -c "$3" /dev/zero | tr '\0' x > "$2"
            for i in $(seq "$4"); do
              "$1" --endpoints "http://$host:2379" --dial-timeout 60s --command-timeout 60s put "large-$i" < "$2" > /dev/null
            done
            for i in $(seq $((5300 - $4))); do
              exec 3<>"/dev/tcp/$host/2379"
              printf 'POST /v3/kv/put HTTP/1.0\r\nContent-Length: 14\r\n\r\n{"key":"YQ=="}' >&3
              read -r _ <&3
            done
            """;
        var file = Path.Combine(run.Sandbox.EnvironmentFolder, "value");
        await run.Client.UntilServedAsync(Token);
        await run.InsideAsync(
            ["bash", "-c", Fill, "fill", run.Client.Program, file, $"{ValueBytes}", $"{(DatabaseBytes / ValueBytes) + 1}"],
            Token
        );
    }
}
