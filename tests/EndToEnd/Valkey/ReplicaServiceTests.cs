using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.EndToEnd.Tests.Valkey;

public sealed class ReplicaServiceTests
{
    private const string Field = "clientService: {replicasName: reads}";
    private const string Tls = "tls: {client: {mode: Allowed}}";
    private const string Host = "reads.default.svc";

    [Fact]
    public async Task Readers_keep_their_connection_during_a_failover_and_writers_lose_theirs()
    {
        await using var run = await ValkeyRun.StartAsync();
        Task<string> ListPodsAsync() => run.KubectlAsync("get", "pods", "-o", "jsonpath={.items[*].metadata.uid}");
        await run.CommitAsync(run.Carts.WriteManifest(3, fields: Tls));
        var pods = await ListPodsAsync();
        await run.CommitAsync(run.Carts.WriteManifest(3, fields: [Tls, Field]));
        Assert.Equal(pods, await ListPodsAsync());
        await WaitForEndpointsAsync(run, 1, 2);

        await run.UseTlsAsync(run.Carts);
        await run.Carts.SendAsync("SET", "cart", "full");
        string[] tlsRead = [.. await CreateClientAsync(run, Host), "--tls", "-p", "6380", "--cacert", run.Carts.TrustFile!, "GET", "cart"];
        await run.WaitUntilAsync("a read over TLS", async () =>
            (await run.Sandbox.Environment.RunAsync(tlsRead, ValkeyRun.Token)).Output.Trim() == "full"
        );

        await using var firstReader = await ConnectAsync(run, 1, "GET", "cart");
        await using var secondReader = await ConnectAsync(run, 2, "GET", "cart");
        string?[] readers = [null, await FindClientAsync(run, 1, "get"), await FindClientAsync(run, 2, "get")];
        await using var writer = await ConnectAsync(run, 1, "SET", "cart", "lost");
        var writerId = await FindClientAsync(run, 1, "set");
        await run.WaitUntilAsync("the writer to be disconnected", async () => await FindClientAsync(run, 1, "set") != writerId);

        await run.InjectAsync("stop", 0);
        await run.WaitUntilAsync("the failover", async () => await run.Carts.FindPrimaryAsync() != 0);
        var primary = await run.Carts.FindPrimaryAsync();
        var replica = 3 - primary;
        await WaitForEndpointsAsync(run, replica);
        await run.InjectAsync("delete", 0);
        await WaitForEndpointsAsync(run, 0, replica);

        Assert.Equal(readers[replica], await FindClientAsync(run, replica, "get"));
        Assert.NotEqual(readers[primary], await FindClientAsync(run, primary, "get"));
    }

    [Fact]
    public async Task Service_reaches_no_primary_during_a_rollout_and_drops_a_replica_that_is_cut_off()
    {
        await using var run = await ValkeyRun.StartAsync();
        var environment = run.Sandbox.Environment;
        await run.CommitAsync(run.Carts.WriteManifest(3, fields: Field));
        await WaitForEndpointsAsync(run, 1, 2);

        string[] askForRoles =
        [
            "sh",
            "-c",
            "while sleep 0.1; do timeout 2 \"$@\"; done",
            "sh",
            .. await CreateClientAsync(run, Host),
            "ROLE",
        ];
        await using (environment.StartServer("roles", askForRoles))
        {
            await run.CommitAsync(run.Carts.WriteManifest(3, fields: [Field, "podLabels: {team: shop}"]));
        }

        var roles = await File.ReadAllLinesAsync(Path.Combine(run.Sandbox.EnvironmentFolder, "roles.log"), ValkeyRun.Token);
        Assert.Contains(roles, line => line.EndsWith("slave", StringComparison.Ordinal));
        Assert.DoesNotContain(roles, line => line.EndsWith("master", StringComparison.Ordinal));
        var primary = await run.Carts.FindPrimaryAsync();
        await WaitForEndpointsAsync(run, 0, 3 - primary);

        await using var reader = await ConnectAsync(run, 0, "GET", "cart");
        var readerId = await FindClientAsync(run, 0, "get");
        run.Sandbox.MayHaveDrift = true;
        var address = await run.KubectlAsync("get", "pod", run.Carts.GetPod(primary), "-o", "jsonpath={.status.podIP}");
        await environment.PartitionAsync(run.Carts.GetPod(0), address, ValkeyRun.Token);
        await WaitForEndpointsAsync(run, 3 - primary);
        await run.WaitUntilAsync("the reader to be disconnected", async () => await FindClientAsync(run, 0, "get") != readerId);
    }

    private static async Task<string[]> CreateClientAsync(ValkeyRun run, string host) =>
        [
            run.Sandbox.Environment.ValkeyCli!,
            "-h",
            host,
            "--no-auth-warning",
            "-a",
            await run.ReadSecretAsync("valkey-carts-auth", "password"),
        ];

    /// <summary>Starts a client that repeats a command on one connection to a member.</summary>
    private static async Task<BackgroundProgram> ConnectAsync(ValkeyRun run, int index, params string[] command)
    {
        string[] client = [.. await CreateClientAsync(run, run.Carts.GetHost(index)), "-r", "-1", "-i", "0.5", .. command];
        var program = run.Sandbox.Environment.StartServer($"{command[0]}-{index}", client);
        await run.WaitUntilAsync("the connection", async () => await FindClientAsync(run, index, command[0]) is not null);
        return program;
    }

    /// <summary>Returns the ID of the connection whose last command is the given one.</summary>
    private static async Task<string?> FindClientAsync(ValkeyRun run, int index, string command) =>
        (await run.Carts.AdministerAsync(index, "CLIENT", "LIST"))
            .Split('\n')
            .FirstOrDefault(line => line.Contains($" cmd={command} user=default ", StringComparison.OrdinalIgnoreCase))
            ?.Split(' ')[0];

    private static Task WaitForEndpointsAsync(ValkeyRun run, params int[] indexes)
    {
        string[] query = ["get", "endpoints", "reads", "--ignore-not-found", "-o", "jsonpath={.subsets[*].addresses[*].targetRef.name}"];
        return run.WaitUntilAsync($"the endpoints {string.Join(", ", indexes)}", async () =>
            (await run.KubectlAsync(query)).Split(' ').ToHashSet().SetEquals(indexes.Select(run.Carts.GetPod))
        );
    }
}
