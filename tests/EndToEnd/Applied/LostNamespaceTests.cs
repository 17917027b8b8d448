using GitOpsOperator.EndToEnd.Tests.Valkey;

namespace GitOpsOperator.EndToEnd.Tests.Applied;

/// <summary>Deletes the namespace of applied databases whose backups are outside it.</summary>
[Tier(Tier.Long)]
public sealed partial class LostNamespaceTests
{
    private const string Space = "shop";

    private const string Backup = $"backup: {{schedule: '0 3 1 1 *', {ValkeyBackups.Store}}}";

    [Fact]
    public async Task Database_waits_for_its_restore_even_after_an_operator_restart_and_a_rollback()
    {
        await using var run = await StartAsync();
        var (etcd, valkey) = (new AppliedEtcd(run, "orders", Space), new AppliedValkey(run, "carts", Space));
        TestedCluster[] clusters = [etcd, valkey];
        await ApplyAndWaitAsync(run, clusters, _ => []);
        await etcd.SendAsync("put", "order", "paid");
        await valkey.SendAsync("SET", "cart", "full");
        await ApplyAndWaitAsync(run, clusters, _ => [Backup]);
        var files = new Dictionary<TestedCluster, string>
        {
            [etcd] = await FindBackupAsync(etcd),
            [valkey] = await FindBackupAsync(valkey),
        };

        await run.KubectlAsync("delete", "namespace", Space, TestWaitLimit.Argument);
        await run.WhileOperatorIsDownAsync(() => CreateNamespaceAsync(run));

        Dictionary<TestedCluster, string> approvals = [];
        foreach (var cluster in clusters)
        {
            var plan = await run.PlanApplyAsync(cluster.WriteManifest(Backup));
            Assert.Contains("spec.approve", plan.Output, StringComparison.Ordinal);
            approvals[cluster] = TestedCluster.FindApproval(plan.Output);

            var chart = await run.WriteChartAsync(cluster.WriteManifest(Backup));
            await run.FailHelmAsync("install", cluster.Name, chart, "-n", Space, "--rollback-on-failure");
            await run.ApplyAsync(cluster.WriteManifest(Backup));
            await cluster.KubectlAsync("wait", "--for=condition=Stalled", TestWaitLimit.Argument);
            Assert.Contains($"spec.approve: \"{approvals[cluster]}\"", await cluster.ReadStalledAsync(), StringComparison.Ordinal);
            Assert.Empty(await cluster.ListVolumesAsync());
        }

        await ApplyAndWaitAsync(run, clusters, cluster =>
            [Backup, $"restore: {{file: {files[cluster]}, {ValkeyBackups.Store}}}", $"approve: '{approvals[cluster]}'"]
        );
        Assert.Equal(("paid", "full"), (await etcd.GetAsync("order"), await valkey.SendAsync("GET", "cart")));
    }

    [Fact]
    public async Task Database_that_had_a_tombstone_or_no_upload_starts_empty_without_an_approval()
    {
        await using var run = await StartAsync();
        var (deleted, local) = (new AppliedValkey(run, "carts", Space), new AppliedValkey(run, "local", Space));
        string[] ListFields(TestedCluster cluster) => [cluster == deleted ? Backup : "backup: {schedule: '0 3 1 1 *'}"];
        await ApplyAndWaitAsync(run, [deleted, local], ListFields);
        var uid = (await FindBackupAsync(deleted)).Split('/')[^2];
        await local.KubectlAsync("wait", "--for=condition=BackedUp", TestWaitLimit.Argument);

        var deletion = deleted.WriteManifest(Backup, "deletionPolicy: Delete");
        await run.ApplyAsync(TestedCluster.Annotate(deletion, $"gitops-operator.dev/tombstone: '{uid}'"));
        await deleted.WaitForReadyAsync();
        await run.KubectlAsync("delete", "namespace", Space, TestWaitLimit.Argument);
        await run.WhileOperatorIsDownAsync(() => CreateNamespaceAsync(run));

        await ApplyAndWaitAsync(run, [deleted, local], ListFields);
        Assert.Equal(("0", "0"), (await deleted.SendAsync("DBSIZE"), await local.SendAsync("DBSIZE")));
    }

    private static async Task<AppliedRun> StartAsync()
    {
        var run = await AppliedRun.StartWithoutOperatorAsync();
        try
        {
            await run.ApplyAsync(ValkeyBackups.StoreObjects);
            await run.InstallOperatorAsync();
            await CreateNamespaceAsync(run);
            return run;
        }
        catch
        {
            await run.DisposeAsync();
            throw;
        }
    }

    private static async Task CreateNamespaceAsync(AppliedRun run)
    {
        await run.KubectlAsync("create", "namespace", Space);
        await run.ApplyAsync(ValkeyBackups.StoreObjects.Split("---")[0], "-n", Space);
    }

    private static async Task ApplyAndWaitAsync(AppliedRun run, TestedCluster[] clusters, Func<TestedCluster, string[]> listFields)
    {
        await run.ApplyAsync(string.Join("---\n", clusters.Select(cluster => cluster.WriteManifest(listFields(cluster)))));
        await Task.WhenAll(clusters.Select(cluster => cluster.WaitForReadyAsync()));
    }

    private static async Task<string> FindBackupAsync(TestedCluster cluster)
    {
        await cluster.KubectlAsync("wait", "--for=condition=BackedUp", TestWaitLimit.Argument);
        var message = await cluster.ReadAsync("""{.status.conditions[?(@.type=="BackedUp")].message}""");
        Assert.Matches(ObjectKey(), message);
        return ObjectKey().Match(message).Value;
    }

    [GeneratedRegex(@"shop/\w+/[\w-]+/[\w-]+\.r?db")]
    private static partial Regex ObjectKey();
}
