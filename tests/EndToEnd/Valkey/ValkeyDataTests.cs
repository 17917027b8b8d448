namespace GitOpsOperator.EndToEnd.Tests.Valkey;

public sealed class ValkeyDataTests
{
    [Fact]
    public async Task Imported_data_is_backed_up_and_restored_into_a_new_cluster()
    {
        await using var run = await ValkeyRun.StartAsync();
        await ImportAsync(run);
        Assert.Equal("1", await run.Carts.SendAsync("HSETEX", "coupons", "EX", "86400", "FIELDS", "1", "spring", "10"));
        await run.CommitAsync(run.Carts.WriteManifest(1, fields: "backup: {schedule: '0 3 * * *'}"));
        var file = (await ValkeyBackups.WaitForSuccessAsync(run)).File;

        await using var copy = new ValkeyClient(run.Sandbox.Environment, "copy", ValkeyRun.Token);
        var failed = await run.CommitAsync(
            copy.WriteManifest(2, fields: "restore: {claim: valkey-carts-backups, file: missing.rdb}"),
            "valkey-member-down",
            copy
        );
        Assert.Contains("init container restore", failed.Blocked!.Reason, StringComparison.Ordinal);
        await run.CommitAsync(copy.WriteManifest(2, fields: $"restore: {{claim: valkey-carts-backups, file: {file}}}"), client: copy);

        Assert.Equal("first\nlast", await copy.SendAsync("LRANGE", "cart", "0", "-1"));
        Assert.Equal("10", await copy.SendAsync("HGET", "coupons", "spring"));
        Assert.Contains(
            "Ready to accept",
            await run.Sandbox.Environment.ExecuteAsync([SandboxRun.OperatorProgram, "logs", "valkey/copy"], ValkeyRun.Token),
            StringComparison.Ordinal
        );
        Assert.DoesNotContain(
            "valkey-carts-backups",
            await run.KubectlAsync("get", "pod", copy.GetPod(0), "-o", "json"),
            StringComparison.Ordinal
        );
    }

    private static async Task ImportAsync(ValkeyRun run)
    {
        await run.KubectlAsync(
            "run",
            "old",
            "--image=valkey/valkey:9.1.0",
            "--command",
            "--",
            "valkey-server",
            "--requirepass",
            "old secret",
            "--save",
            ""
        );
        await run.KubectlAsync("create", "secret", "generic", "old", "--from-literal=redis-password=old secret");
        await run.KubectlAsync("expose", "pod", "old", "--port=6379");
        const string Endpoint = "endpoint: 'old.default.svc:6379'";
        var blocked = await run.CommitAsync(
            run.Carts.WriteManifest(1, fields: $"importFrom: {{{Endpoint}, secretName: old}}"),
            "valkey-importing"
        );
        Assert.Contains("spec.importFrom.key", blocked.Blocked!.Remediation, StringComparison.Ordinal);
        await run.PushAsync(run.Carts.WriteManifest(1, fields: $"importFrom: {{{Endpoint}}}"));
        await run.WaitForTextAsync(run.Carts.StatusPath, "the server requires a password");
        await run.PushAsync(run.Carts.WriteManifest(1, fields: $"importFrom: {{{Endpoint}, secretName: old, key: redis-password}}"));
        await run.WaitForTextAsync(run.Carts.StatusPath, "stop all writers");

        var environment = run.Sandbox.Environment;
        await environment.ExecuteAsync(
            [environment.ValkeyCli!, "-h", "old.default.svc", "-a", "old secret", "RPUSH", "cart", "first", "last"],
            ValkeyRun.Token
        );
        await run.CommitAsync(run.Carts.WriteManifest(1));
    }
}
