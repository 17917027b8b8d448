namespace GitOpsOperator.EndToEnd.Tests.Valkey;

public sealed class RedisReplacementTests
{
    private const string Host = "redis-master.default.svc";
    private const string Import = $"importFrom: {{endpoint: '{Host}:6379'}}";
    private const string Open = "auth: {defaultUser: {mode: NoPassword}}";
    private const string Named = "clientService: {additionalName: redis-master}";
    private const string ReadyForCutover = "stop all writers";

    [Fact]
    public async Task Client_of_a_Redis_without_a_password_keeps_its_configuration()
    {
        await using var run = await StartWithRedisAsync();
        await SendAsync(run, "RPUSH", "cart", "first");
        await run.PushAsync(run.Carts.WriteManifest(1, fields: [Import, Open, Named]));
        await run.WaitForTextAsync(run.Carts.StatusPath, ReadyForCutover);
        await SendAsync(run, "RPUSH", "cart", "last");

        await run.CommitAsync(run.Carts.WriteManifest(1, fields: [Open, Named]));
        await run.WaitForTextAsync(run.Carts.StatusPath, "Service redis-master has another owner");
        Assert.Contains("redis_version:8.", await SendAsync(run, "INFO", "server"), StringComparison.Ordinal);
        await run.KubectlAsync("delete", "service", "redis-master");

        await WaitForReplyAsync(run, "first\nlast", "LRANGE", "cart", "0", "-1");
        Assert.Contains("valkey_version", await SendAsync(run, "INFO", "server"), StringComparison.Ordinal);
        Assert.StartsWith("NOPERM", await SendAsync(run, "CONFIG", "GET", "primaryauth"), StringComparison.Ordinal);

        // The member's files still have the format of Redis.
        await run.InjectAsync("delete", 0);
        await WaitForReplyAsync(run, "first\nlast", "LRANGE", "cart", "0", "-1");
    }

    [Theory]
    [InlineData("XADD odd * a b", "keys of type stream in database 2")]
    [InlineData("HSETEX odd EX 9999 FIELDS 1 a b", "hashes with expiring fields in database 2")]
    [InlineData("VADD odd VALUES 2 1 1 a", "keys of type vectorset in database 2")]
    public async Task Unloadable_data_stops_the_copies_until_a_restart(string command, string cause)
    {
        await using var run = await StartWithRedisAsync();
        run.Sandbox.MayHaveDrift = true;
        await SendAsync(run, "SET", "cart", "full");
        await SendAsync(run, ["-n", "2", .. command.Split(' ')]);

        await run.PushAsync(run.Carts.WriteManifest(1, fields: Import));
        await run.WaitForTextAsync(run.Carts.StatusPath, cause);
        Assert.Contains("master_host:127.0.0.1", await run.Carts.AdministerAsync(0, "INFO", "replication"), StringComparison.Ordinal);
        Assert.Equal("1", await SendAsync(run, "-n", "2", "DEL", "odd"));

        await RestartAsync(run, Import);
        await run.WaitForTextAsync(run.Carts.StatusPath, ReadyForCutover);
        await run.CommitAsync(run.Carts.WriteManifest(1));
        Assert.Equal("full", await run.Carts.SendAsync("GET", "cart"));
    }

    [Fact]
    public async Task Current_copy_is_healthy_and_an_unknown_command_keeps_it_from_serving()
    {
        const string Metrics = "metrics: {}";
        await using var run = await StartWithRedisAsync();
        await SendAsync(run, "SET", "cart", "full");
        await run.PushAsync(run.Carts.WriteManifest(1, fields: [Import, Metrics]));
        Assert.Contains("1/1 healthy", await run.WaitForTextAsync(run.Carts.StatusPath, ReadyForCutover), StringComparison.Ordinal);
        var metrics = await run.Sandbox.Environment.ExecuteAsync(
            ["curl", "-s", $"http://{run.Carts.GetHost(0)}:9121/metrics"],
            ValkeyRun.Token
        );
        Assert.Contains("\nredis_up 1", metrics, StringComparison.Ordinal);

        await SendAsync(run, "VADD", "odd", "VALUES", "2", "1", "1", "a");
        await run.WaitForTextAsync(run.Carts.StatusPath, "the copy is incomplete");
        await run.CommitAsync(run.Carts.WriteManifest(1, fields: Metrics), "needs-approval");

        await SendAsync(run, "DEL", "odd");
        await run.WaitAsync(rule: null, await RestartAsync(run, Metrics));
        Assert.Equal("full", await run.Carts.SendAsync("GET", "cart"));
    }

    [Fact]
    public async Task Additional_name_follows_a_failover_and_is_removed_with_its_field()
    {
        await using var run = await ValkeyRun.StartAsync();
        await run.CommitAsync(run.Carts.WriteManifest(3, fields: [Open, Named, "tls: {client: {mode: Allowed}}"]));
        await run.UseTlsAsync(run.Carts);
        Assert.Equal("OK", await SendAsync(run, "--tls", "--cacert", run.Carts.TrustFile!, "-p", "6380", "SET", "cart", "full"));

        await run.InjectAsync("stop", 0);
        await run.WaitUntilAsync("the failover", async () => await run.Carts.FindPrimaryAsync() != 0);
        await run.InjectAsync("delete", 0);
        await WaitForReplyAsync(run, "OK", "SET", "cart", "paid");
        Assert.Equal("paid", await run.Carts.SendAsync("GET", "cart"));

        await run.CommitAsync(
            run.Carts.WriteManifest(3, fields: [Open, "clientService: {additionalName: cache}", "tls: {client: {mode: Allowed}}"])
        );
        Assert.Equal("cache valkey-carts valkey-carts-peers", await ListServicesAsync(run));
        await run.CommitAsync(run.Carts.WriteManifest(3, fields: [Open, "tls: {client: {mode: Allowed}}"]));
        Assert.Equal("valkey-carts valkey-carts-peers", await ListServicesAsync(run));
    }

    [Fact]
    public async Task Default_user_changes_without_a_restart_and_survives_one()
    {
        const string Users = "users: [{name: app, password: {secret: app}, rules: '~* +@all'}]";
        await using var run = await ValkeyRun.StartAsync();
        Task CommitAsync(string user) =>
            run.CommitAsync(run.Carts.WriteManifest(2, fields: [Named, $"auth: {{{Users}, defaultUser: {user}}}"]));
        Task<string> ListPodsAsync() => run.KubectlAsync("get", "pods", "-o", "jsonpath={.items[*].metadata.uid}");
        await run.KubectlAsync("create", "secret", "generic", "app", "--from-literal=password=secret");
        await CommitAsync("{rules: '~* +@all -flushall'}");
        var pods = await ListPodsAsync();
        Assert.StartsWith("NOPERM", await run.Carts.SendAsync("FLUSHALL"), StringComparison.Ordinal);

        await CommitAsync("{mode: NoPassword}");
        Assert.Equal("OK", await SendAsync(run, "SET", "cart", "full"));
        await CommitAsync("{}");
        Assert.StartsWith("NOAUTH", await SendAsync(run, "GET", "cart"), StringComparison.Ordinal);
        Assert.Equal("full", await run.Carts.SendAsync("GET", "cart"));
        await CommitAsync("{mode: Disabled}");
        Assert.Equal(pods, await ListPodsAsync());

        // The files store a script with several writes as a transaction.
        await run.Carts.SendAsAsync("app", "secret", "EVAL", "redis.call('SET', 'cart', 'paid'); redis.call('SET', 'order', '1')", "0");

        await run.CommitAsync(
            run.Carts.WriteManifest(2, fields: [Named, $"auth: {{{Users}, defaultUser: {{mode: Disabled}}}}", "suspend: true"]),
            "valkey-suspended"
        );
        await run.InjectAsync("delete", 0);
        await WaitForReplyAsync(run, "PONG", "--user", "app", "--pass", "secret", "--no-auth-warning", "PING");
        Assert.Equal("paid", await run.Carts.SendAsAsync("app", "secret", "GET", "cart"));
        Assert.Matches("user default off .*-@all", await run.Carts.AdministerAsync(0, "ACL", "LIST"));
    }

    private static async Task<ValkeyRun> StartWithRedisAsync()
    {
        Assert.SkipUnless(Directory.Exists(Path.Combine(Binaries.Folder, "redis-server")), "Redis is missing. Run make binaries");
        var run = await ValkeyRun.StartAsync();
        string[] server = ["redis-server", "--protected-mode", "no", "--repl-diskless-sync-delay", "0", "--save", ""];
        await run.KubectlAsync(["run", "redis-master", "--image=redis:8.8.0", "--command", "--", .. server]);
        await run.KubectlAsync("expose", "pod", "redis-master", "--port=6379");
        await WaitForReplyAsync(run, "PONG", "PING");
        return run;
    }

    /// <summary>The annotation has the effect of the restart command, which needs the operator's HTTP server.</summary>
    private static Task<string> RestartAsync(ValkeyRun run, string fields) =>
        run.PushAsync(
            ValkeyRun.Annotate(run.Carts.WriteManifest(1, fields: fields), "restart", $"\"{TimeProvider.System.GetUtcNow():s}Z\"")
        );

    private static Task<string> ListServicesAsync(ValkeyRun run) =>
        run.KubectlAsync("get", "services", "-l", "app.kubernetes.io/name=valkey", "-o", "jsonpath={.items[*].metadata.name}");

    /// <summary>Uses the old server's name, and sends no password. Returns the client's error if it cannot connect.</summary>
    private static async Task<string> SendAsync(ValkeyRun run, params string[] arguments)
    {
        var environment = run.Sandbox.Environment;
        string[] command = ["sh", "-c", "timeout 5 \"$@\" 2>&1 || true", "sh", environment.ValkeyCli!, "-h", Host, .. arguments];
        return (await environment.ExecuteAsync(command, ValkeyRun.Token)).Trim();
    }

    private static Task WaitForReplyAsync(ValkeyRun run, string reply, params string[] arguments) =>
        run.WaitUntilAsync($"the reply {reply}", async () => await SendAsync(run, arguments) == reply);
}
