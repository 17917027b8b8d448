using GitOpsOperator.EndToEnd.Tests.Valkey;

namespace GitOpsOperator.EndToEnd.Tests.Etcd.Backups;

/// <summary>Tests backups in object storage, which can restore a cluster that has lost all of its volumes.</summary>
public sealed class ObjectStoreTests
{
    private const string Store = ValkeyBackups.Store;

    private static string Version => Binaries.Etcd(Binaries.Newer);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <param name="inPod">True to run the operator in a pod, as deploy/ does. The operator then detects its own image.</param>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Backup_in_object_storage_can_seed_a_new_cluster(bool inPod)
    {
        await using var run = await EtcdRun.StartAsync(Version, Token, inPod: inPod);
        await run.ApplyAsync(ValkeyBackups.StoreObjects, Token);
        await run.ConvergedAsync(await run.CommitAsync(1, Version, Token, $"  backup: {{schedule: \"0 3 * * *\", {Store}}}"), 1, Token);
        await run.EtcdctlAsync(["put", "before", "the snapshot"], Token);
        await run.SnapshotAsync("etcd/orders", Token);
        var kept = await run.UntilAsync("an object", status => Object(status) is not null, Token);

        Assert.Equal("the snapshot", await run.CopyAsync("copy", $"{{file: \"{Object(kept)}\", {Store}}}", "before", Token));
        await run.KeptItsPlansAsync(Token);
    }

    [Fact]
    public async Task Change_to_a_mistyped_bucket_is_blocked_until_the_name_is_corrected()
    {
        await using var run = await EtcdRun.StartAsync(Version, Token);
        await run.ApplyAsync(ValkeyBackups.StoreObjects, Token);
        var backup = $"  backup: {{schedule: '0 3 1 1 *', {Store}}}";
        await run.CommitAsync(1, Version, Token, backup.Replace("bucket: backups", "bucket: bakups"));

        var failed = await run.UntilAsync("the end of the change", status => status.Phase is "Converged" or "Blocked", Token);

        Assert.Equal("backup-store", failed.Blocked?.Rule);
        Assert.Contains("bucket bakups", failed.Blocked!.Reason);
        var corrected = await run.ConvergedAsync(await run.CommitAsync(1, Version, Token, backup), 1, Token);
        Assert.Equal("True", ValkeyBackups.FindCondition(corrected)?.Status);
    }

    [Fact]
    public async Task Data_that_was_deleted_three_backups_ago_stays_on_the_volume_and_in_the_bucket()
    {
        await using var run = await EtcdRun.StartAsync(Version, Token);
        await run.ApplyAsync(ValkeyBackups.StoreObjects, Token);
        var commands = new BackupCommands(run.Environment.Kubeconfig, "etcd/orders", Token);
        await run.ConvergedAsync(await run.CommitAsync(1, Version, Token, $"  backup: {{schedule: '0 3 1 1 *', {Store}}}"), 1, Token);
        await run.UntilAsync("the first backup", status => ValkeyBackups.FindCondition(status)?.Status == "True", Token);
        await run.EtcdctlAsync(["put", "before", "the loss"], Token);
        await commands.TakeAsync(count: 1, "--keep-for", "0");
        await run.EtcdctlAsync(["del", "before"], Token);

        await commands.TakeAsync(count: 3, "--keep-for", "0");

        var backups = await commands.ListAsync();
        Assert.Equal(["0", "0", "1", "0"], backups.Select(backup => backup.Keys));
        await run.UntilAsync("the warning", status => ValkeyBackups.FindCondition(status)?.Reason == "KeysDropped", Token);
        var sources = backups[2].RestoreLines.ConvertAll(line => line["restore: ".Length..]);
        Assert.Equal("the loss", await run.CopyAsync("volume", sources[0], "before", Token));
        Assert.Equal("the loss", await run.CopyAsync("bucket", sources[1], "before", Token));
    }

    /// <summary>Returns the object key of the newest manual snapshot in the status, or null if the status lists no such snapshot.</summary>
    private static string? Object(StatusFile status) =>
        status
            .Conditions.FirstOrDefault(condition => condition.Type == "SnapshotKept")
            ?.Message.Split([' ', ',', '(', ')'])
            .FirstOrDefault(word => word.StartsWith("default/orders/", StringComparison.Ordinal) && word.Contains("by-hand"));
}
