using GitOpsOperator.Demo.Steps;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.EndToEnd.Tests.Valkey;

public sealed class ValkeyTests(ITestOutputHelper output)
{
    [Fact]
    [Tier(Tier.Test)]
    public async Task Planned_change_and_lost_volume_of_the_primary_keep_the_data()
    {
        await using var run = await ValkeyRun.StartAsync();
        await using var printed = new StringWriter();
        var context = new DemoContext(new(printed, colour: false), run.Sandbox.Environment, run.Sandbox.Clone, isBrief: true);

        await ValkeyStep.ResizeAsync(context, run.Carts, ValkeyRun.Token);

        output.WriteLine($"{printed}");
        Assert.True(context.IsAsPlanned);
        Assert.Equal(1, await run.Carts.FindPrimaryAsync());
        Assert.StartsWith("NOPERM", await run.Carts.SendAsync("REPLICAOF", "NO", "ONE"), StringComparison.Ordinal);

        var replicated = run.Carts.Writes.ToList();
        await run.InjectAsync("wipe", 1);
        await run.WaitForReplicasAsync(2);

        Assert.NotEqual(1, await run.Carts.FindPrimaryAsync());
        Assert.Empty((await run.Carts.FindLostWritesAsync()).Intersect(replicated));
    }

    [Fact]
    public async Task Members_restart_in_their_roles_without_the_operator_and_two_failures_need_an_approval()
    {
        await using var run = await ValkeyRun.StartAsync();
        await run.CommitAsync(run.Carts.WriteManifest(3));
        await run.Carts.StartWritingAsync();
        var upgraded = run.Carts.WriteManifest(3, fields: "image: {tag: 9.1.0-trixie}");
        await run.CommitAsync(upgraded);

        await run.Sandbox.Environment.KillOperatorAsync();
        await Task.WhenAll(Enumerable.Range(0, 3).Select(index => run.InjectAsync("delete", index)));
        await run.WaitForReplicasAsync(2);
        Assert.Empty(await run.Carts.FindLostWritesAsync());

        var replicated = run.Carts.Writes.ToList();
        await run.InjectAsync("stop", 0);
        await run.InjectAsync("wipe", 1);
        run.Sandbox.Environment.StartOperator();
        var blocker = (await run.WaitAsync("needs-approval")).Blocked!;
        Assert.Contains("offset of valkey-carts-0 is unknown", blocker.Reason, StringComparison.Ordinal);

        var approval = run.CommitAsync(ValkeyRun.Annotate(upgraded, "approve", blocker.Remediation));
        await run.WaitUntilAsync("the failover", async () => await run.Carts.FindPrimaryAsync() == 2);
        await run.InjectAsync("continue", 0);
        await approval;
        Assert.Empty((await run.Carts.FindLostWritesAsync()).Intersect(replicated));
    }

    [Fact]
    public async Task Lone_primary_is_recorded_during_an_emergency_stop()
    {
        await using var run = await ValkeyRun.StartAsync();
        await run.CommitAsync(run.Carts.WriteManifest(3));
        string[] switches = ["configmap", "gitops-operator-default", "-n", "gitops-operator-system"];
        await run.KubectlAsync(["create", .. switches]);
        await run.KubectlAsync(["annotate", .. switches, "gitops-operator.dev/stop=maintenance"]);
        await run.CommitAsync(run.Carts.WriteManifest(3, fields: "config: {timeout: 600}"), "operator-stopped");

        await Task.WhenAll(run.InjectAsync("stop", 1), run.InjectAsync("stop", 2));

        await run.WaitUntilAsync("the stored evidence", IsRecordedAsync);
        await Task.WhenAll(run.InjectAsync("continue", 1), run.InjectAsync("continue", 2));
        await run.WaitUntilAsync("the withdrawn evidence", async () => !await IsRecordedAsync());
        Assert.Equal("timeout\n0", await run.Carts.AdministerAsync(0, "CONFIG", "GET", "timeout"));

        async Task<bool> IsRecordedAsync() =>
            (await run.KubectlAsync("get", "configmap", "valkey-carts-record", "-o", "json")).Contains(
                "IsPrimaryAhead",
                StringComparison.Ordinal
            );
    }

    [Fact]
    public async Task Edited_ConfigMap_does_not_hide_the_data_from_a_restarted_primary()
    {
        await using var run = await ValkeyRun.StartAsync();
        await run.CommitAsync(run.Carts.WriteManifest(1));
        await run.Carts.SendAsync("SET", "cart", "full");
        await run.Sandbox.Environment.KillOperatorAsync();
        await run.KubectlAsync("patch", "configmap", "valkey-carts-config", "-p", """{"data": {"valkey.conf": "appendonly no\n"}}""");

        await run.InjectAsync("delete", 0);

        await run.Carts.StartWritingAsync();
        Assert.Equal("full", await run.Carts.SendAsync("GET", "cart"));
    }

    [Fact]
    public async Task Drift_is_reverted_volumes_grow_and_a_deleted_cluster_returns_with_its_data()
    {
        await using var run = await ValkeyRun.StartAsync();
        var manifest = run.Carts.WriteManifest(2, fields: ["deletionPolicy: Delete", "config: {timeout: 600}"]);
        await run.CommitAsync(manifest);
        await run.Carts.SendAsync("SET", "cart", "full");

        run.Sandbox.MayHaveDrift = true;
        await run.Carts.AdministerAsync(0, "CONFIG", "SET", "timeout", "5");
        await run.Carts.AdministerAsync(1, "REPLICAOF", "NO", "ONE");
        await run.KubectlAsync("patch", "pdb", "valkey-carts", "--type=merge", "-p", """{"spec": {"minAvailable": 0}}""");
        await run.WaitUntilAsync("the setting", async () =>
            await run.Carts.AdministerAsync(0, "CONFIG", "GET", "timeout") == "timeout\n600"
        );
        await run.WaitUntilAsync("the budget", async () =>
            await run.KubectlAsync("get", "pdb", "valkey-carts", "-o", "jsonpath={.spec.minAvailable}") == "1"
        );
        await run.WaitUntilAsync("the role", async () =>
            (await run.Carts.AdministerAsync(1, "ROLE")).StartsWith("slave", StringComparison.Ordinal)
        );

        manifest = manifest.Replace("1Gi", "2Gi", StringComparison.Ordinal).Replace("size: 2\n", "size: 1\n", StringComparison.Ordinal);
        await run.CommitAsync(manifest);
        Assert.Equal("2Gi", await run.KubectlAsync("get", "pvc", "-o", "jsonpath={.items[*].spec.resources.requests.storage}"));

        var refusal = await run.CommitAsync(ValkeyRun.Annotate(manifest, "tombstone", "\"other\""), "valkey-tombstone");
        await run.CommitAsync(ValkeyRun.Annotate(manifest, "tombstone", refusal.Blocked!.Remediation));
        Assert.Empty(await run.KubectlAsync("get", "pods,statefulsets", "-o", "name"));

        await run.CommitAsync(manifest);
        Assert.Equal("full", await run.Carts.SendAsync("GET", "cart"));
    }

    [Fact]
    public async Task Restarted_member_keeps_its_maxmemory_while_a_larger_limit_is_pending_and_reports_full_memory()
    {
        await using var run = await ValkeyRun.StartAsync();
        await run.CommitAsync(run.Carts.WriteManifest(2));
        await run.CommitAsync(run.Carts.WriteManifest(2, fields: "config: {maxmemory: 20Mi}"));
        await run.CommitAsync(run.Carts.WriteManifest(2, "8Gi", "nodeSelector: {size: missing}"), "valkey-member-down");
        await run.Carts.StartWritingAsync();

        await run.InjectAsync("kill", 0);

        await run.Carts.WaitForWritesAsync();
        Assert.Equal("maxmemory\n20971520", await run.Carts.AdministerAsync(0, "CONFIG", "GET", "maxmemory"));
        await run.Carts.SendAsync("SETRANGE", "large", "30000000", "x");
        await run.Sandbox.UntilFileAsync(
            run.Carts.StatusPath,
            "an outage",
            text => text!.Contains("MemoryFull", StringComparison.Ordinal),
            ValkeyRun.Token
        );
    }

    [Fact]
    public async Task Lower_memory_limit_compacts_the_files_and_a_hidden_outage_is_reported()
    {
        const string Auth = "auth: {secretName: own}";
        const string Config = "config: {auto-aof-rewrite-percentage: 0, lazyfree-lazy-user-del: no}";
        await using var run = await ValkeyRun.StartAsync();
        await run.KubectlAsync("create", "secret", "generic", "own", "--from-literal=password=first");
        await run.CommitAsync(run.Carts.WriteManifest(1, "256Mi", Auth, Config));
        await run.Carts.AdministerAsync(0, "SETRANGE", "large", "70000000", "x");
        await run.Carts.AdministerAsync(0, "DEL", "large");

        await run.CommitAsync(run.Carts.WriteManifest(1, "64Mi", Auth, Config));

        Assert.Matches(@"used_memory_peak:\d{7}\s", await run.Carts.AdministerAsync(0, "INFO", "memory"));

        await run.KubectlAsync("patch", "secret", "own", "--type=merge", "-p", """{"data": {"password": "c2Vjb25k"}}""");
        await run.WaitUntilAsync("the new password", async () => await run.Carts.AdministerAsync(0, "AUTH", "default", "second") == "OK");

        await run.KubectlAsync("label", "pdb", "valkey-carts", "--overwrite", $"{ObjectLabels.Cluster}=other");
        await run.WaitAsync(ReconcileBlockers.ForeignObjects.Id);
        await run.InjectAsync("stop", 0);
        await run.WaitForTextAsync(run.Carts.StatusPath, "NoPrimary");

        // A node drain must be able to evict a single member that is not ready.
        var eviction = Path.Combine(run.Sandbox.Folder, "eviction.json");
        await File.WriteAllTextAsync(
            eviction,
            """{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "valkey-carts-0-0"}}""",
            ValkeyRun.Token
        );
        await run.KubectlAsync("create", "--raw", "/api/v1/namespaces/default/pods/valkey-carts-0-0/eviction", "-f", eviction);
    }

    [Fact]
    public async Task Former_primary_is_not_ready_until_it_has_synchronized()
    {
        await using var run = await ValkeyRun.StartAsync();
        await run.CommitAsync(run.Carts.WriteManifest(3));
        await run.Carts.StartWritingAsync();
        await run.InjectAsync("stop", 0);
        await run.WaitUntilAsync("the failover", async () => await run.Carts.FindPrimaryAsync() != 0);
        await run.WaitForReplicasAsync(1);
        await run.Sandbox.Environment.KillOperatorAsync();

        await run.InjectAsync("kill", 0);

        // The probe runs every two seconds, so it has run several times when the uptime has two digits.
        await run.WaitUntilAsync("the restart", async () => await ReadPodAsync(".status.containerStatuses[0].restartCount") == "1");
        await Eventually.SucceedsAsync(
            async () => Assert.Matches(@"uptime_in_seconds:\d\d", await run.Carts.AdministerAsync(0, "INFO", "server")),
            () => "",
            ValkeyRun.Token
        );
        Assert.StartsWith("master", await run.Carts.AdministerAsync(0, "ROLE"), StringComparison.Ordinal);
        Assert.Equal("false", await ReadPodAsync(".status.containerStatuses[0].ready"));

        run.Sandbox.Environment.StartOperator();
        await run.WaitUntilAsync("readiness", async () => await ReadPodAsync(".status.containerStatuses[0].ready") == "true");

        Task<string> ReadPodAsync(string path) => run.KubectlAsync("get", "pod", run.Carts.GetPod(0), "-o", $"jsonpath={{{path}}}");
    }
}
