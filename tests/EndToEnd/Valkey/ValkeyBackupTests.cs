using GitOpsOperator.Demo.Environments;

namespace GitOpsOperator.EndToEnd.Tests.Valkey;

public sealed class ValkeyBackupTests
{
    [Fact]
    public async Task Backups_are_pruned_survive_a_failed_upload_and_seed_a_new_cluster()
    {
        await using var run = await ValkeyRun.StartAsync();
        await ValkeyBackups.StartStoreAsync(run);
        await CommitBackupAsync(run, "schedule: '0 1 * * *'");
        var first = await ValkeyBackups.WaitForSuccessAsync(run);
        await CommitBackupAsync(run, "schedule: '0 2 * * *'");
        var second = await ValkeyBackups.WaitForSuccessAsync(run, first);

        await CommitBackupAsync(
            run,
            $"schedule: '0 2 * * *', {ValkeyBackups.Store.Replace("backups", "missing", StringComparison.Ordinal)}"
        );
        var failed = await ValkeyBackups.WaitForConditionAsync(run, "a failure", condition => condition.Status == "False");
        Assert.Equal("Converged", failed.Phase);
        Assert.Contains("Create the bucket", ValkeyBackups.FindCondition(failed)!.Message, StringComparison.Ordinal);
        Assert.Contains(second.File, ValkeyBackups.FindCondition(failed)!.Message, StringComparison.Ordinal);
        await run.WaitUntilAsync(
            "the warning",
            async () => (await run.KubectlAsync("get", "events", "-o", "json")).Contains("BackupFailed", StringComparison.Ordinal)
        );

        Assert.Equal("1", await run.Carts.SendAsync("HSETEX", "coupons", "EX", "86400", "FIELDS", "1", "spring", "10"));
        await CommitBackupAsync(run, $"schedule: '0 2 * * *', {ValkeyBackups.Store}");
        var third = await ValkeyBackups.WaitForSuccessAsync(run, second);
        Assert.Equal([second.File, third.File], await ValkeyBackups.ListFilesAsync(run));

        await using var copy = new ValkeyClient(run.Sandbox.Environment, "copy", ValkeyRun.Token);
        var blocked = await run.CommitAsync(WriteRestore("missing.rdb"), "valkey-member-down", copy);
        Assert.Contains("init container fetch", blocked.Blocked!.Reason, StringComparison.Ordinal);
        await run.CommitAsync(WriteRestore(third.Key), client: copy);
        Assert.Equal("10", await copy.SendAsync("HGET", "coupons", "spring"));

        string WriteRestore(string key) => copy.WriteManifest(1, fields: $"restore: {{file: '{key}', {ValkeyBackups.Store}}}");
    }

    private static async Task CommitBackupAsync(ValkeyRun run, string settings) =>
        await run.CommitAsync(run.Carts.WriteManifest(2, fields: $"backup: {{{settings}}}"));
}
