using GitOpsOperator.EndToEnd.Tests.Applied;
using GitOpsOperator.EndToEnd.Tests.Valkey;

namespace GitOpsOperator.EndToEnd.Tests.Databases;

public sealed class ManualSnapshotTests
{
    /// <param name="source">The index of the restore line, which selects the PVC or the bucket.</param>
    [Theory]
    [InlineData("etcd", 0)]
    [InlineData("valkey", 1)]
    public async Task Snapshot_survives_later_backups_and_restores_until_it_is_deleted(string domain, int source)
    {
        await using var database = await TestedDatabase.StartAsync(domain);
        await ValkeyBackups.StartStoreAsync(database.Run);
        await database.KubectlAsync(
            "create",
            "secret",
            "generic",
            "store",
            "--from-literal=AWS_ACCESS_KEY_ID=sandbox",
            "--from-literal=AWS_SECRET_ACCESS_KEY=sandbox"
        );
        await EditScheduleAsync(database, hour: 1);
        await database.WriteAsync("before the migration");
        var output = await database.Backups.SnapshotAsync();
        await database.WriteAsync("after the migration");

        await EditScheduleAsync(database, hour: 2);
        await EditScheduleAsync(database, hour: 3);

        var backups = await database.Backups.ListAsync();
        Assert.Equal(
            ["Edit", "Edit", "Manual", "Scheduled"],
            backups.Select(backup => Regex.Match(backup.Text, "UTC +(\\w+)").Groups[1].Value)
        );
        Assert.Contains($"Manual, until {output.Trim().Split("It is kept until ")[1]}", backups[2].Text, StringComparison.Ordinal);
        var (file, objectKey) = (output.Split(' ')[1], backups[2].RestoreLines[1].Split('"')[1]);
        string[] storedNames = [Path.GetFileName(file), Uri.EscapeDataString(objectKey)];
        Assert.All(storedNames, name => Assert.Single(FindFiles(database, name)));

        string[] fields = [WriteBackup(hour: 3), backups[2].RestoreLines[source]];
        var blocker = (await database.CommitAsync(fields, rule: "needs-approval")).Blocked!;
        await database.CommitAsync(fields, $"gitops-operator.dev/approve: '{TestedCluster.FindApproval(blocker.Remediation)}'");
        Assert.Equal("before the migration", await database.ReadAsync());
        await database.CommitAsync([WriteBackup(hour: 3)]);

        await database.Backups.SnapshotAsync("--delete", file);

        Assert.DoesNotContain(await database.Backups.ListAsync(), backup => backup.Text.Contains("Manual", StringComparison.Ordinal));
        Assert.All(storedNames, name => Assert.Empty(FindFiles(database, name)));
    }

    [Fact]
    public async Task Expired_etcd_snapshots_are_deleted_from_the_volume()
    {
        await using var database = await TestedDatabase.StartAsync("etcd");
        await database.CommitAsync([]);
        await database.Backups.TakeAsync(count: 3);
        await database.Backups.TakeAsync(count: 2, "--keep-for", "0");
        await database.Backups.SnapshotAsync("--delete", "snapshot-1.db");

        // The next snapshot reuses the free name, so only a deletion can remove the expired file.
        await database.Backups.TakeAsync();

        var files = FindFiles(database, "snapshot-?.db").Select(Path.GetFileName).Order(StringComparer.Ordinal);
        Assert.Equal(["snapshot-1.db", "snapshot-2.db", "snapshot-3.db", "snapshot-5.db"], files);
        Assert.Equal(4, (await database.Backups.ListAsync()).Count);
    }

    private static string WriteBackup(int hour) => $"backup: {{schedule: '0 {hour} 1 1 *', {ValkeyBackups.Store}}}";

    /// <summary>Each edit of the schedule takes a backup at once.</summary>
    private static async Task EditScheduleAsync(TestedDatabase database, int hour)
    {
        var previous = hour == 1 ? null : (await database.Backups.ListAsync())[0].RestoreLines[1].Split('"')[1];
        await database.CommitAsync([WriteBackup(hour)]);
        await database.WaitAsync("the backup", status =>
            ValkeyBackups.FindCondition(status) is { Status: "True", Message: var message }
            && (previous is null || !message.Contains(previous, StringComparison.Ordinal))
        );
    }

    private static IEnumerable<string> FindFiles(TestedDatabase database, string pattern) =>
        Directory.EnumerateFiles(database.Run.Sandbox.Folder, pattern, SearchOption.AllDirectories);
}
