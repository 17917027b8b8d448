namespace GitOpsOperator.EndToEnd.Tests.Valkey;

public sealed class ValkeySettingsTests
{
    [Fact]
    public async Task Setting_that_the_server_rejects_blocks_the_cluster_until_it_is_reverted()
    {
        var limits = await File.ReadAllTextAsync("/proc/self/limits", ValkeyRun.Token);
        Assert.SkipUnless(Regex.IsMatch(limits, @"open files +\d+ +\d{1,6} "), "A process may open a million files");
        await using var run = await ValkeyRun.StartAsync();
        await run.CommitAsync(run.Carts.WriteManifest(1));

        var status = await run.CommitAsync(run.Carts.WriteManifest(1, fields: "config: {maxclients: 1000000}"), "write-refused");

        Assert.Contains("rejects its settings", status.Blocked!.Reason, StringComparison.Ordinal);
        await run.CommitAsync(run.Carts.WriteManifest(1));
    }

    [Fact]
    public async Task Settings_apply_from_Git_and_manual_changes_are_reverted()
    {
        await using var run = await ValkeyRun.StartAsync();
        await run.CommitAsync(run.Carts.WriteManifest(2));
        await run.Carts.StartWritingAsync();

        await run.CommitAsync(run.Carts.WriteManifest(2, fields: "config: {notify-keyspace-events: Ex, maxmemory: 100mb, databases: 32}"));

        Assert.Equal("OK", await run.Carts.SendAsync("SELECT", "31"));
        Assert.EndsWith("xE", await run.Carts.AdministerAsync(0, "CONFIG", "GET", "notify-keyspace-events"));
        Assert.Empty(await run.Carts.FindLostWritesAsync());

        run.Sandbox.MayHaveDrift = true;
        await run.Carts.AdministerAsync(
            0,
            "CONFIG",
            "SET",
            "maxclients",
            "500",
            "primaryauth",
            "wrong",
            "client-output-buffer-limit",
            "replica 0 0 0"
        );
        await run.Carts.AdministerAsync(0, "ACL", "SETUSER", "default", "+config");
        await run.KubectlAsync("annotate", "pod", run.Carts.GetPod(0), "example.com/wake=1");
        await run.WaitForTextAsync("drift/default/valkey-carts.yaml", "maxclients");
        await run.WaitForTextAsync("drift/default/valkey-carts.yaml", "users.default");
        await run.WaitForTextAsync("drift/default/valkey-carts.yaml", "client-output-buffer-limit");
        Assert.DoesNotContain("wrong", await run.WaitForTextAsync("drift/default/valkey-carts.yaml", "primaryauth"));
        await run.WaitUntilAsync("the corrections", async () =>
            await run.Carts.AdministerAsync(0, "CONFIG", "GET", "maxclients") == "maxclients\n10000"
            && await run.Carts.AdministerAsync(0, "CONFIG", "GET", "primaryauth") != "primaryauth\nwrong"
            && await run.Carts.AdministerAsync(0, "ACL", "DRYRUN", "default", "CONFIG", "GET", "primaryauth") != "OK"
        );
    }

    [Fact]
    public async Task Full_cache_gets_less_memory_with_one_approval()
    {
        const string Cache = "config: {maxmemory-policy: allkeys-lru}";
        await using var run = await ValkeyRun.StartAsync();
        await run.CommitAsync(run.Carts.WriteManifest(2, "256Mi", Cache));
        await run.Carts.SendAsync("EVAL", "for key = 1, 10000 do server.call('SETRANGE', key, 10000, 'x') end", "0");
        var smaller = run.Carts.WriteManifest(2, "96Mi", Cache);

        var status = await run.CommitAsync(smaller, "needs-approval");
        await run.CommitAsync(ValkeyRun.Annotate(smaller, "approve", status.Blocked!.Remediation));

        Assert.Matches(@"\A[3-5]\d{3}\z", await run.Carts.SendAsync("DBSIZE"));
    }

    [Fact]
    public async Task Rotated_password_applies_without_a_restart()
    {
        await using var run = await ValkeyRun.StartAsync();
        await run.CommitAsync(run.Carts.WriteManifest(1));
        var process = await ReadRunIdAsync();
        Assert.Contains("cmd=client|list", await run.Carts.SendAsync("CLIENT", "LIST"));
        Assert.DoesNotContain("cmdstat_acl|setuser", await run.Carts.SendAsync("INFO", "commandstats"));

        await PatchSecretAsync("""{"password": "bmV3", "previous-password": "b2xk"}""");
        await run.WaitUntilAsync("both passwords", async () => await AcceptsAsync("new") && await AcceptsAsync("old"));
        await PatchSecretAsync("""{"previous-password": null}""");
        await run.WaitUntilAsync("only the new password", async () => await AcceptsAsync("new") && !await AcceptsAsync("old"));

        Assert.Equal(process, await ReadRunIdAsync());

        Task<string> PatchSecretAsync(string data) =>
            run.KubectlAsync("patch", "secret", "valkey-carts-auth", "--type=merge", "-p", $"{{\"data\": {data}}}");

        async Task<bool> AcceptsAsync(string password) => await run.Carts.AdministerAsync(0, "AUTH", "default", password) == "OK";

        async Task<string> ReadRunIdAsync() => (await run.Carts.SendAsync("INFO", "server")).Split("run_id:")[1][..40];
    }

    [Fact]
    public async Task Users_change_without_a_restart_and_survive_one_without_the_operator()
    {
        await using var run = await ValkeyRun.StartAsync();
        await run.CommitAsync(run.Carts.WriteManifest(1));
        var pod = await run.KubectlAsync("get", "pods", "-o", "jsonpath={..metadata.uid}");
        var manifest = run.Carts.WriteManifest(
            1,
            fields: "auth: {users: [{name: reports, password: {secret: reports}, rules: '~report:* +@read'}]}"
        );
        await run.CommitAsync(manifest, "valkey-password");
        await run.KubectlAsync("create", "secret", "generic", "reports", "--from-literal=password=first");
        await run.WaitAsync(rule: null);
        await run.Carts.SendAsync("SET", "report:1", "done");
        Assert.StartsWith("NOPERM", await run.Carts.SendAsAsync("reports", "first", "GET", "cart"), StringComparison.Ordinal);

        await run.PatchSecretAsync("reports", ("password", "second"));
        await run.WaitUntilAsync("the new password", async () => await run.Carts.AdministerAsync(0, "AUTH", "reports", "second") == "OK");
        Assert.Equal(pod, await run.KubectlAsync("get", "pods", "-o", "jsonpath={..metadata.uid}"));

        await run.Sandbox.Environment.KillOperatorAsync();
        await run.InjectAsync("delete", 0);
        await run.Carts.StartWritingAsync();
        Assert.Equal("done", await run.Carts.SendAsAsync("reports", "second", "GET", "report:1"));

        run.Sandbox.Environment.StartOperator();
        await run.CommitAsync(run.Carts.WriteManifest(1));
        Assert.Equal("default\noperator", await run.Carts.AdministerAsync(0, "ACL", "USERS"));
    }

    [Fact]
    public async Task Cache_stops_writing_files_and_keeps_its_keys_when_the_primary_returns_empty()
    {
        await using var run = await ValkeyRun.StartAsync();
        await run.CommitAsync(run.Carts.WriteManifest(3, fields: "storage: {ephemeral: true}"));
        await run.Carts.SendAsync("SET", "cart", "full");
        await run.CommitAsync(run.Carts.WriteManifest(3, fields: "storage: {ephemeral: true, persistence: false}"));
        await run.Carts.StartWritingAsync();

        var primary = await run.Carts.FindPrimaryAsync();
        await run.InjectAsync("kill", primary);
        await run.WaitUntilAsync("the failover", async () => await run.Carts.FindPrimaryAsync() != primary);
        await run.WaitForReplicasAsync(2);

        Assert.Equal("full", await run.Carts.SendAsync("GET", "cart"));
        Assert.Equal(
            "valkey.conf",
            (await run.KubectlAsync("exec", run.Carts.GetPod(primary), "--", "ls", "/data", "--hide=never-ready")).Trim()
        );
    }

    [Fact]
    public async Task Misspelled_exporter_image_is_named_and_stops_no_member()
    {
        await using var run = await ValkeyRun.StartAsync();
        await run.CommitAsync(run.Carts.WriteManifest(2));

        var status = await run.CommitAsync(
            run.Carts.WriteManifest(2, fields: "metrics: {image: redis_exportr:v1}"),
            "replacement-cannot-start"
        );

        Assert.Contains("was not restarted: cannot pull image redis_exportr:v1", status.Blocked!.Reason);
        Assert.Equal("OK", await run.Carts.SendAsync("SET", "cart", "full"));
        await run.CommitAsync(run.Carts.WriteManifest(2, fields: "metrics: {}"));
    }
}
