using GitOpsOperator.EndToEnd.Tests.Applied;
using GitOpsOperator.EndToEnd.Tests.Valkey;

namespace GitOpsOperator.EndToEnd.Tests.Databases;

/// <summary>Tests that the same task works in the same way for etcd and Valkey.</summary>
public sealed class DatabaseTaskTests
{
    [Theory]
    [InlineData("etcd")]
    [InlineData("valkey")]
    public async Task Concurrent_snapshots_all_succeed_and_the_status_names_the_newest(string domain)
    {
        await using var database = await TestedDatabase.StartAsync(domain);
        await database.CommitAsync([]);
        await database.WriteAsync("full");
        await LeaveInvalidRequestAsync(database);

        await Task.WhenAll(database.Backups.TakeAsync(), database.Backups.TakeAsync());

        var backups = await database.Backups.ListAsync();
        Assert.Equal(["1", "1"], backups.Select(backup => backup.Keys));
        var newestFile = backups[0].RestoreLines[0].Split('"')[^2];
        await database.WaitAsync("the newest snapshot", status =>
            status.Conditions.Any(condition => condition.Type == "SnapshotKept" && condition.Message.Split(' ')[0] == newestFile)
        );
        Assert.Equal("", await database.KubectlAsync("get", "configmap", $"{database.Prefix}-snapshot-request", "--ignore-not-found"));
    }

    [Theory]
    [InlineData("etcd", "cluster-lost")]
    [InlineData("valkey", "needs-approval")]
    public async Task One_commit_restores_a_cluster_after_its_namespace_is_deleted(string domain, string rule)
    {
        const string Backup = $"backup: {{schedule: '0 3 1 1 *', {ValkeyBackups.Store}}}";
        await using var database = await TestedDatabase.StartAsync(domain);
        await ValkeyBackups.StartStoreAsync(database.Run);
        await CreateCredentialsAsync(database);
        await database.CommitAsync([Backup]);
        await database.WriteAsync("full");
        await database.Backups.TakeAsync();
        var restore = (await database.Backups.ListAsync())[0].RestoreLines[^1];
        var quota = await ReadQuotaFlagAsync(database);

        await database.Run.KubectlAsync("delete", "namespace", "shop");
        var remediation = (await database.WaitAsync("the loss", status => status.Blocked?.Rule == rule)).Blocked!.Remediation;
        Assert.Contains("spec.restore to a snapshot under shop/carts/ in bucket backups", remediation, StringComparison.Ordinal);
        await database.Run.KubectlAsync("create", "namespace", "shop");
        await CreateCredentialsAsync(database);
        await database.CommitAsync([Backup, restore], $"gitops-operator.dev/approve: '{TestedCluster.FindApproval(remediation)}'");

        Assert.Equal("full", await database.ReadAsync());
        Assert.Equal(database.IsEtcd, quota is not null);
        Assert.Equal(quota, await ReadQuotaFlagAsync(database));
    }

    [Theory]
    [InlineData("etcd", "tombstone-of-another-uid")]
    [InlineData("valkey", "valkey-tombstone")]
    public async Task Tombstone_deletes_only_the_cluster_with_its_UID_and_keeps_the_data(string domain, string rule)
    {
        string[] fields = ["deletionPolicy: Delete"];
        await using var database = await TestedDatabase.StartAsync(domain);
        var uid = (await database.CommitAsync(fields)).Uid;
        await database.WriteAsync("full");

        var refusal = (await database.CommitAsync(fields, "gitops-operator.dev/tombstone: other", rule)).Blocked!;
        var tombstone = $"gitops-operator.dev/tombstone: \"{uid}\"";
        Assert.Contains($"but keep its volumes, set {tombstone}", refusal.Remediation, StringComparison.Ordinal);
        Assert.Equal("full", await database.ReadAsync());

        await database.CommitAsync(fields, tombstone);
        Assert.Equal("", await database.KubectlAsync("get", "statefulsets,services", "-o", "name"));

        await database.CommitAsync(fields, "gitops-operator.dev/tombstone: other", rule);
        Assert.Equal("", await database.KubectlAsync("get", "statefulsets", "-o", "name"));

        Assert.Equal(uid, (await database.CommitAsync(fields)).Uid);
        Assert.Equal("full", await database.ReadAsync());
    }

    private static Task<string> LeaveInvalidRequestAsync(TestedDatabase database) =>
        database.KubectlAsync("create", "configmap", $"{database.Prefix}-snapshot-request", "--from-literal=file=left-over");

    private static Task<string> CreateCredentialsAsync(TestedDatabase database) =>
        database.KubectlAsync(
            "create",
            "secret",
            "generic",
            "store",
            "--from-literal=AWS_ACCESS_KEY_ID=sandbox",
            "--from-literal=AWS_SECRET_ACCESS_KEY=sandbox"
        );

    private static async Task<string?> ReadQuotaFlagAsync(TestedDatabase database) =>
        (await database.KubectlAsync("get", "statefulsets", "-o", "json"))
            .Split('"')
            .FirstOrDefault(word => word.StartsWith("--quota-backend-bytes", StringComparison.Ordinal));
}
