using GitOpsOperator.EndToEnd.Tests.Etcd;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.EndToEnd.Tests.Stories;

/// <summary>Follows one etcd cluster from its first commit to the removal of the operator, while a client writes to the cluster.</summary>
[Tier(Tier.Test)]
public sealed class EtcdStoryTests
{
    private static readonly string[] Members = ["orders-0", "orders-1", "orders-2"];

    private static string OldVersion => Binaries.Etcd(Binaries.Old);

    private static string NewVersion => Binaries.Etcd(Binaries.Newer);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Cluster_loses_no_write_through_growth_crash_upgrade_restore_and_uninstall()
    {
        await using var run = await EtcdRun.StartAsync(OldVersion, Token);
        await run.ResizeAsync(1, Token);
        await run.StartBusyWriterAsync(Token);

        await GrowWithOperatorCrashAsync(run);
        await UpgradeAsync(run);
        await BackUpAndRestoreAsync(run);
        await UninstallOperatorAsync(run);

        var account = await run.AccountAsync(Token);
        Assert.Empty(account.History.Lost(account.Stored));
    }

    private static async Task GrowWithOperatorCrashAsync(EtcdRun run)
    {
        // The operator writes this ConfigMap right after it adds the learner. At that point, the member exists in etcd but not in
        // Kubernetes.
        string commit;
        using (var hold = await run.HoldAsync(HoldPoint.Before, "configmaps/orders-1-boot", Token))
        {
            commit = await run.CommitSizeAsync(3, Token);
            await run.Watchdog.GuardAsync("the write of orders-1-boot", hold.UntilHeldAsync, Token);
            Assert.False(Assert.Single(await run.MembersAsync(Token), member => member.IsLearner).Started);
            await run.KillOperatorAsync();
        }

        run.StartOperator();
        await run.ConvergedAsync(commit, 3, Token);

        var listed = await run.MembersAsync(Token);
        Assert.Equal(Members, listed.Select(member => member.Name).Order());
        Assert.DoesNotContain(listed, member => member.IsLearner);
        Assert.Equal([1, 1, 1], await run.MembersByNodeAsync(Members, Token));
    }

    private static async Task UpgradeAsync(EtcdRun run)
    {
        var listed = await run.MembersAsync(Token);
        Assert.All(await run.VersionsAsync(Members, Token), version => Assert.Equal(OldVersion, version));

        var status = await run.ConvergedAsync(await run.CommitAsync(3, NewVersion, Token), 3, Token);

        Assert.All(await run.VersionsAsync(Members, Token), version => Assert.Equal(NewVersion, version));
        Assert.Equal(listed, await run.MembersAsync(Token));
        Assert.Contains(status.Conditions, condition => condition is { Type: "SnapshotKept", Status: "True" });
    }

    /// <summary>Restores into a second cluster, because an in-place restore discards the writes that followed the backup.</summary>
    private static async Task BackUpAndRestoreAsync(EtcdRun run)
    {
        var beforeBackup = await run.HistoryAsync(Token);
        Assert.NotEqual(0, beforeBackup.Acknowledged);

        // The first backup of a new schedule is due immediately. It becomes snapshot-2.db, because the upgrade created snapshot-1.db.
        await run.CommitAsync(3, NewVersion, Token, "  backup: {schedule: \"0 3 1 1 *\"}");
        await run.UntilAsync(
            "a backup",
            status => status.Conditions.Any(condition => condition is { Type: "BackedUp", Status: "True" }),
            Token
        );

        await run.RestoreAsNewClusterAsync("copy", NewVersion, "{file: snapshot-2.db, claim: orders-snapshots}", Token);

        Assert.Empty(beforeBackup.Lost(await run.Client.ReadWrittenKeysAsync("copy", Token)));
    }

    private static async Task UninstallOperatorAsync(EtcdRun run)
    {
        var objects = await DataObjectsAsync(run);
        var listed = await run.MembersAsync(Token);

        await run.Sandbox.UninstallOperatorAsync(Token);
        Assert.DoesNotContain("etcdclusters", await run.KubectlAsync(["get", "crds", "-o", "name"], Token), StringComparison.Ordinal);

        // Kubernetes must be able to restart a member without the operator.
        await run.KillAsync("orders-1", Token);
        await run.UntilRestartedAsync("orders-1", Token);
        await run.UntilCaughtUpAsync("orders-1", Token);
        await run.WritesAsync((await run.HistoryAsync(Token)).Acknowledged + 20, Token);

        Assert.Equal(objects, await DataObjectsAsync(run));
        Assert.Equal(listed, await run.MembersAsync(Token));
    }

    /// <summary>
    /// Lists the identities of the cluster's objects. Omits the snapshot pod, which the operator removes in the background.
    /// </summary>
    private static async Task<string[]> DataObjectsAsync(EtcdRun run) =>
        [.. (await run.IdentitiesAsync(Token)).Where(identity => !identity.StartsWith("Pod/orders-snapshot=", StringComparison.Ordinal))];
}
