using GitOpsOperator.EndToEnd.Tests.Prometheus;

namespace GitOpsOperator.EndToEnd.Tests.Valkey;

/// <summary>Combines the features that a team uses in production.</summary>
public sealed class ValkeyProductionTests
{
    private const string Password = "the password of both users";

    private const string Monitor = """
        apiVersion: monitoring.coreos.com/v1
        kind: PodMonitor
        metadata: {name: valkey}
        spec:
          selector:
            matchLabels: {app.kubernetes.io/name: valkey}
          podMetricsEndpoints: [{port: metrics, interval: 2s}]
        """;

    private static readonly string[] Features =
    [
        "tls: {}",
        "metrics: {}",
        "auth: {users: [{name: shop, password: {secret: users}, rules: '~cart:* +@all'}, "
            + "{name: reports, password: {secret: users}, rules: '~cart:* +@read'}]}",
    ];

    private static CancellationToken Token => ValkeyRun.Token;

    [Fact]
    public async Task Encrypted_cluster_with_users_is_scraped_backed_up_restored_and_changed_without_a_lost_write()
    {
        await using var run = await ValkeyRun.StartAsync();
        await CreateClusterAsync(run);
        await AssertUsersAsync(run.Carts);
        await run.Carts.StartWritingAsync();
        await WaitForSampleAsync(run, "sum(redis_up) == 3 and max(redis_connected_slaves) == 2");

        string[] fields = [.. Features, $"backup: {{schedule: '0 3 * * *', {ValkeyBackups.Store}}}"];
        var earlierWrites = run.Carts.Writes.Select(write => write.Value).ToList();
        await run.CommitAsync(run.Carts.WriteManifest(3, fields: fields));
        var backup = await ValkeyBackups.WaitForSuccessAsync(run);

        await run.CommitAsync(run.Carts.WriteManifest(3, memory: "300Mi", fields));
        Assert.NotEqual(0, await run.Carts.FindPrimaryAsync());
        Assert.Empty(await run.Carts.FindLostWritesAsync());

        await using var copy = new ValkeyClient(run.Sandbox.Environment, "copy", Token);
        fields = [.. Features, $"restore: {{file: '{backup.Key}', {ValkeyBackups.Store}}}"];
        await run.CommitAsync(copy.WriteManifest(1, fields: fields), client: copy);
        await run.UseTlsAsync(copy, "copy");
        Assert.Equal("full", await copy.SendAsAsync("reports", Password, "GET", "cart:1"));
        Assert.Empty(earlierWrites.Except((await copy.SendAsync("SMEMBERS", "writes")).Split('\n')));
        await WaitForSampleAsync(run, "sum(redis_up) == 4");
    }

    private static async Task CreateClusterAsync(ValkeyRun run)
    {
        await PrometheusAccess.GrantAsync(run.Sandbox.Environment, Token);
        await ValkeyBackups.StartStoreAsync(run);
        await run.KubectlAsync("create", "secret", "generic", "users", $"--from-literal=password={Password}");
        var prometheus = PrometheusManifests.WritePrometheus(Binaries.Prometheus(Binaries.Newest));
        await File.WriteAllTextAsync(
            Path.Combine(run.Sandbox.Clone.Folder, "clusters", "main.yaml"),
            $"{prometheus}\n---\n{Monitor}",
            Token
        );
        await run.CommitAsync(run.Carts.WriteManifest(3, fields: Features));
        await run.UseTlsAsync(run.Carts);
        await run.WaitForTextAsync(PrometheusRun.StatusPath, "phase: Converged");
    }

    private static async Task AssertUsersAsync(ValkeyClient client)
    {
        Assert.Equal("OK", await client.SendAsAsync("shop", Password, "SET", "cart:1", "full"));
        Assert.StartsWith("NOPERM", await client.SendAsAsync("shop", Password, "SET", "other", "value"), StringComparison.Ordinal);
        Assert.StartsWith("NOPERM", await client.SendAsAsync("reports", Password, "DEL", "cart:1"), StringComparison.Ordinal);
    }

    private static async Task WaitForSampleAsync(ValkeyRun run, string query)
    {
        var address = await run.KubectlAsync("get", "pod", "prometheus-main-0", "-o", "jsonpath={.status.podIP}");
        string[] request =
        [
            "curl",
            "-sS",
            "--max-time",
            "10",
            $"http://{address.Trim()}:9090/api/v1/query?query={Uri.EscapeDataString(query)}",
        ];
        await run.WaitUntilAsync(query, async () =>
            JsonNode.Parse(await run.Sandbox.Environment.ExecuteAsync(request, Token))!["data"]!["result"]!.AsArray().Count > 0
        );
    }
}
