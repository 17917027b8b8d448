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
        await CommitBackupAsync(run, "schedule: '0 4 * * *'");
        var replaced = await ValkeyBackups.WaitForSuccessAsync(run, first);
        await CommitBackupAsync(run, "schedule: '0 2 * * *'");
        var second = await ValkeyBackups.WaitForSuccessAsync(run, replaced);

        var mistyped = $"backup: {{schedule: '0 2 * * *', {ValkeyBackups.Store.Replace("backups", "missing", StringComparison.Ordinal)}}}";
        var failed = await WaitForEndAsync(run, await run.PushAsync(run.Carts.WriteManifest(2, fields: mistyped)));
        Assert.Equal("backup-store", failed.Blocked?.Rule);
        Assert.Contains("Create the bucket", ValkeyBackups.FindCondition(failed)!.Message, StringComparison.Ordinal);
        Assert.Contains(second.File, ValkeyBackups.FindCondition(failed)!.Message, StringComparison.Ordinal);
        await run.WaitUntilAsync("the warning", async () =>
            (await run.KubectlAsync("get", "events", "-o", "json")).Contains("BackupFailed", StringComparison.Ordinal)
        );

        Assert.Equal("1", await run.Carts.SendAsync("HSETEX", "coupons", "EX", "86400", "FIELDS", "1", "spring", "10"));
        await CommitBackupAsync(run, $"schedule: '0 2 * * *', {ValkeyBackups.Store}");
        var third = await ValkeyBackups.WaitForSuccessAsync(run, second);
        Assert.Equal([first.File, second.File, third.File], await ValkeyBackups.ListFilesAsync(run));

        await using var copy = new ValkeyClient(run.Sandbox.Environment, "copy", ValkeyRun.Token);
        var blocked = await run.CommitAsync(WriteRestore("missing.rdb"), "valkey-member-down", copy);
        Assert.Contains("init container fetch", blocked.Blocked!.Reason, StringComparison.Ordinal);
        await run.CommitAsync(WriteRestore(third.Key), client: copy);
        Assert.Equal("10", await copy.SendAsync("HGET", "coupons", "spring"));

        string WriteRestore(string key) => copy.WriteManifest(1, fields: $"restore: {{file: '{key}', {ValkeyBackups.Store}}}");
    }

    /// <param name="source">The index of the restore line, which selects the PVC or the bucket.</param>
    [Theory]
    [InlineData(3, 0)]
    [InlineData(1, 1)]
    public async Task Data_that_was_flushed_three_backups_ago_is_restored_in_place(int size, int source)
    {
        await using var run = await ValkeyRun.StartAsync();
        await ValkeyBackups.StartStoreAsync(run);
        var commands = new BackupCommands(run.Sandbox.Environment.Kubeconfig, "valkey/carts", ValkeyRun.Token);
        var schedule = $"backup: {{schedule: '0 3 1 1 *', {ValkeyBackups.Store}}}";
        await run.CommitAsync(run.Carts.WriteManifest(size, fields: schedule));
        await ValkeyBackups.WaitForSuccessAsync(run);
        await run.Carts.SendAsync("MSET", "a", "1", "b", "2", "c", "3");
        await commands.TakeAsync(count: 1, "--keep-for", "0");
        await run.Carts.SendAsync("FLUSHALL");
        await run.Carts.SendAsync("SET", "later", "4");

        await commands.TakeAsync(count: 3, "--keep-for", "0");

        var backups = await commands.ListAsync();
        Assert.Equal(["1", "1", "3", "0"], backups.Select(backup => backup.Keys));
        Assert.Equal(4, (await ValkeyBackups.ListFilesAsync(run)).Length);
        await ValkeyBackups.WaitForConditionAsync(run, "the warning", condition => condition.Reason == "KeysDropped");

        var restore = backups[2].RestoreLines[source];
        var failed = await ApproveAsync(restore.Replace("file: \"", "file: \"typo-", StringComparison.Ordinal), "valkey-member-down");
        Assert.Contains("gitops-operator backups valkey/carts", failed.Blocked!.Remediation, StringComparison.Ordinal);
        Assert.Equal("4", await run.Carts.SendAsync("GET", "later"));

        await ApproveAsync(restore, rule: null);
        for (var member = 0; member < size; member++)
        {
            Assert.Equal("1\n2\n3", await run.Carts.AdministerAsync(member, "MGET", "a", "b", "c", "later"));
        }

        Assert.Equal("OK", await run.Carts.SendAsync("SET", "d", "5"));
        Assert.Equal(size, (await run.KubectlAsync("get", "statefulsets", "-o", "name")).Trim().Split('\n').Length);
        Assert.Equal(backups[2].RestoreLines, (await commands.ListAsync())[2].RestoreLines);

        async Task<StatusFile> ApproveAsync(string line, string? rule)
        {
            var manifest = run.Carts.WriteManifest(size, fields: [schedule, line]);
            var blocked = await run.CommitAsync(manifest, "needs-approval");
            return await run.CommitAsync(ValkeyRun.Annotate(manifest, "approve", blocked.Blocked!.Remediation), rule);
        }
    }

    [Fact]
    public async Task Snapshot_without_a_schedule_is_listed_and_restored_after_the_cluster_is_deleted()
    {
        await using var run = await ValkeyRun.StartAsync();
        var commands = new BackupCommands(run.Sandbox.Environment.Kubeconfig, "valkey/carts", ValkeyRun.Token);
        var created = await run.CommitAsync(run.Carts.WriteManifest(1));
        await run.Carts.SendAsync("SET", "a", "1");
        await commands.TakeAsync();
        await run.CommitAsync(
            ValkeyRun.Annotate(
                run.Carts.WriteManifest(1, fields: ["deletionPolicy: Delete", "deleteVolumes: true"]),
                "tombstone",
                $"\"{created.Uid}\""
            )
        );

        var line = Assert.Single(Assert.Single(await commands.ListAsync()).RestoreLines);
        await run.CommitAsync(run.Carts.WriteManifest(1, fields: line));

        Assert.Equal("1", await run.Carts.SendAsync("GET", "a"));
        Assert.Equal([line], Assert.Single(await commands.ListAsync()).RestoreLines);
    }

    [Fact]
    public async Task Truncated_file_is_reported_as_damaged()
    {
        await using var run = await ValkeyRun.StartAsync();
        var commands = new BackupCommands(run.Sandbox.Environment.Kubeconfig, "valkey/carts", ValkeyRun.Token);
        await run.CommitAsync(run.Carts.WriteManifest(1));
        await commands.TakeAsync();
        var restore = (await commands.ListAsync())[0].RestoreLines[0];
        var fileName = Path.GetFileName(restore.Split('"')[^2]);
        var path = Assert.Single(Directory.EnumerateFiles(run.Sandbox.Folder, fileName, SearchOption.AllDirectories));
        await File.WriteAllBytesAsync(path, (await File.ReadAllBytesAsync(path, ValkeyRun.Token))[..30], ValkeyRun.Token);

        await using var copy = new ValkeyClient(run.Sandbox.Environment, "copy", ValkeyRun.Token);
        var blocked = await run.CommitAsync(copy.WriteManifest(1, fields: restore), "valkey-member-down", copy);

        Assert.Matches("the file is damaged.*Unexpected EOF", blocked.Blocked!.Reason);
    }

    [Fact]
    public async Task Backup_whose_keys_have_expired_replaces_no_data_without_a_second_approval()
    {
        await using var run = await ValkeyRun.StartAsync();
        var commands = new BackupCommands(run.Sandbox.Environment.Kubeconfig, "valkey/carts", ValkeyRun.Token);
        await run.CommitAsync(run.Carts.WriteManifest(1));
        await run.Carts.SendAsync("SET", "session", "1", "EX", "45");
        await commands.TakeAsync();
        await run.WaitUntilAsync("the expiry", async () => await run.Carts.SendAsync("EXISTS", "session") == "0");

        var manifest = run.Carts.WriteManifest(1, fields: (await commands.ListAsync())[0].RestoreLines[0]);
        await run.PushAsync(
            ValkeyRun.Annotate(manifest, "approve", (await run.CommitAsync(manifest, "needs-approval")).Blocked!.Remediation)
        );

        await run.WaitForTextAsync(run.Carts.StatusPath, "have expired since the backup");
    }

    private static async Task<StatusFile> WaitForEndAsync(ValkeyRun run, string commit) =>
        StatusFile.Parse(
            await run.Sandbox.UntilFileAsync(
                run.Carts.StatusPath,
                "the end of the change",
                text => text!.Contains(commit) && StatusFile.Parse(text).Phase is "Converged" or "Blocked",
                ValkeyRun.Token
            )
        );

    private static async Task CommitBackupAsync(ValkeyRun run, string settings) =>
        await run.CommitAsync(run.Carts.WriteManifest(2, fields: $"backup: {{{settings}}}"));
}
