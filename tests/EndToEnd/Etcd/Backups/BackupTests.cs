namespace GitOpsOperator.EndToEnd.Tests.Etcd.Backups;

/// <summary>Tests scheduled backups.</summary>
public sealed partial class BackupTests
{
    private const string EveryMinute = "  backup: {schedule: \"* * * * *\"}";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Scheduled_backups_are_taken_and_verified()
    {
        var version = Binaries.Etcd(Binaries.Newer);
        await using var run = await EtcdRun.StartAsync(version, Token);
        await run.ConvergedAsync(await run.CommitAsync(1, version, Token, "  backup: {schedule: \"* * * * *\", keep: 3}"), 1, Token);

        var first = await BackedUpAsync(run, "");
        var second = await BackedUpAsync(run, first);

        Assert.NotEqual(first, second);
        Assert.Equal(
            "",
            await run.KubectlAsync(["get", "pods", "-o", "jsonpath={.items[?(@.status.phase=='Failed')].metadata.name}"], Token)
        );
        await run.KeptItsPlansAsync(Token);
    }

    /// <summary>
    /// The lost node hosts both a member and the snapshot volume. Backups fail because of the lost volume, not the lost member.
    /// </summary>
    [Fact]
    public async Task Lost_backup_volume_is_replaced_after_approval()
    {
        var version = Binaries.Etcd(Binaries.Newer);
        await using var run = await EtcdRun.StartAsync(version, Token);

        // The yearly schedule ensures that no backup is running when the node is lost.
        await run.ConvergedAsync(await run.CommitAsync(3, version, Token, "  backup: {schedule: \"0 3 1 1 *\"}"), 3, Token);
        var first = await BackedUpAsync(run, "");
        await run.LoseNodeAsync(await NodeOfSnapshotsAsync(run), Token);

        await run.CommitAsync(3, version, Token, EveryMinute);
        var failed = await run.UntilAsync("a backup that fails", status => FindBackupCondition(status) is { Status: "False" }, Token);
        await run.CommitAsync(3, version, Token, EveryMinute, Annotation().Match(FindBackupCondition(failed)!.Message).Value);

        await BackedUpAsync(run, first);
    }

    [Fact]
    public async Task Backup_fails_if_its_node_is_lost_while_it_runs()
    {
        var version = Binaries.Etcd(Binaries.Newer);
        await using var run = await EtcdRun.StartAsync(version, Token);
        await run.ConvergedAsync(await run.CommitAsync(3, version, Token, EveryMinute), 3, Token);
        await BackedUpAsync(run, "");
        var node = await NodeOfSnapshotsAsync(run);
        foreach (var state in (string[])["delete", "create", "jsonpath={.spec.nodeName}"])
        {
            await run.KubectlAsync(["wait", $"--for={state}", "pod/orders-snapshot", "--timeout=150s"], Token);
        }

        await run.LoseNodeAsync(node, Token);

        // If the backup finishes just before the node is lost, the next backup fails because it cannot reach the volume.
        var failed = await run.UntilAsync("a backup that fails", status => FindBackupCondition(status) is { Status: "False" }, Token);
        Assert.Matches($"node {node} has not been ready|cannot be scheduled", FindBackupCondition(failed)!.Message);
    }

    [Fact]
    [Tier(Tier.Nightly)]
    public async Task Backup_completes_after_a_crash_at_any_write()
    {
        var version = Binaries.Etcd(Binaries.Newer);
        await using var run = await EtcdRun.StartAsync(version, Token);
        await run.ResizeAsync(1, Token);
        await run.EtcdctlAsync(["put", "before", "the backup"], Token);

        using var walk = await run.WalkAsync(Token);
        await run.CommitAsync(1, version, Token, "  backup: {schedule: \"0 3 * * *\"}");
        await walk.UntilAsync(
            token => run.UntilAsync("a backup", status => FindBackupCondition(status) is { Status: "True" }, token),
            Token
        );

        Assert.True(await run.RevisionOfSnapshotAsync("snapshot-1.db", version, Token) > 1, "the backup holds nothing");
        await run.KeptItsPlansAsync(Token);
    }

    /// <summary>
    /// Waits for a successful backup whose status message differs from <paramref name="before"/>, and returns that message.
    /// </summary>
    private static async Task<string> BackedUpAsync(EtcdRun run, string before)
    {
        var status = await run.UntilAsync(
            "a backup",
            status => FindBackupCondition(status) is { Status: "True" } backup && backup.Message != before,
            Token
        );
        return FindBackupCondition(status)!.Message;
    }

    private static Task<string> NodeOfSnapshotsAsync(EtcdRun run) =>
        run.KubectlAsync(
            [
                "get",
                "persistentvolumeclaim",
                "orders-snapshots",
                "-o",
                "jsonpath={.metadata.annotations.volume\\.kubernetes\\.io/selected-node}",
            ],
            Token
        );

    private static StatusFile.Condition? FindBackupCondition(StatusFile status) =>
        status.Conditions.FirstOrDefault(condition => condition.Type == "BackedUp");

    [GeneratedRegex("gitops-operator.dev/approve: \"[0-9a-f]{16}\"")]
    private static partial Regex Annotation();
}
