namespace GitOpsOperator.EndToEnd.Tests.Etcd.Backups;

/// <summary>Tests data recovery from a snapshot or from the last surviving member.</summary>
public sealed partial class RestoreTests
{
    private static string Version => Binaries.Etcd(Binaries.Newer);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Snapshot_restores_a_cluster_in_place_and_seeds_a_new_cluster()
    {
        await using var run = await EtcdRun.StartAsync(Version, Token);
        await run.ResizeAsync(1, Token);
        await run.EtcdctlAsync(["put", "before", "the snapshot"], Token);
        Assert.StartsWith("Snapshot snapshot-1.db ", await run.SnapshotAsync("etcd/orders", Token), StringComparison.Ordinal);
        await run.EtcdctlAsync(["put", "after", "the snapshot"], Token);

        const string Restore = "  restore: {file: snapshot-1.db}";
        await run.CommitAsync(1, Version, Token, Restore);
        var approvalStatus = await run.UntilAsync("the question", status => status.Blocked is { Rule: "needs-approval" }, Token);
        Assert.Equal("the snapshot", await ValueAsync(run, "after"));

        await run.ConvergedAsync(await run.CommitAsync(1, Version, Token, Restore, Approval(approvalStatus)), 1, Token);

        Assert.Equal(("the snapshot", ""), (await ValueAsync(run, "before"), await ValueAsync(run, "after")));
        Assert.Equal(["orders-1"], (await run.MembersAsync(Token)).Select(member => member.Name));

        // The operator keeps the previous volume, so the restore can be undone.
        Assert.Contains("data-orders-0-0", await run.VolumesAsync(Token), StringComparison.Ordinal);

        Assert.Equal("the snapshot", await run.CopyAsync("copy", "{file: snapshot-1.db, claim: orders-snapshots}", "before", Token));

        // A new cluster can also be seeded from the endpoint of any running etcd cluster.
        await run.EtcdctlAsync(["put", "before", "the move"], Token);
        Assert.Equal("the move", await run.CopyAsync("moved", "{endpoint: \"http://orders-client.default.svc:2379\"}", "before", Token));
        await run.KeptItsPlansAsync(Token);
    }

    [Fact]
    public async Task Cluster_recovers_from_the_surviving_member_or_from_a_snapshot_if_none_is_left()
    {
        await using var run = await EtcdRun.StartAsync(Version, Token);
        await run.ResizeAsync(3, Token);
        await run.EtcdctlAsync(["put", "before", "the loss"], Token);
        await run.WipeAsync("orders-1", Token);
        await run.WipeAsync("orders-2", Token);
        var lost = await run.UntilAsync("the lost quorum", status => status.Blocked is { Rule: "quorum-lost" }, Token);

        await run.ConvergedAsync(await run.CommitAsync(3, Version, Token, annotation: Approval(lost)), 3, Token);

        Assert.Equal("the loss", await ValueAsync(run, "before"));
        await run.EtcdctlAsync(["put", "after", "the loss"], Token);

        // The newest snapshot is the one that the operator took of the surviving member, so it lacks the second key.
        foreach (var member in await run.MembersAsync(Token))
        {
            await run.WipeAsync(member.Name, Token);
        }

        var lostStatus = await run.UntilAsync("nothing left", status => status.Blocked is { Rule: "nothing-left" }, Token);
        await run.ConvergedAsync(await run.CommitAsync(3, Version, Token, annotation: Approval(lostStatus)), 3, Token);

        Assert.Equal(("the loss", ""), (await ValueAsync(run, "before"), await ValueAsync(run, "after")));
        await run.KeptItsPlansAsync(Token);
    }

    [Fact]
    [Tier(Tier.Nightly)]
    public async Task Restore_completes_with_its_data_after_a_crash_at_any_write()
    {
        await using var run = await EtcdRun.StartAsync(Version, Token);
        await run.ResizeAsync(1, Token);
        await run.EtcdctlAsync(["put", "before", "the snapshot"], Token);
        await run.SnapshotAsync("etcd/orders", Token);
        const string Restore = "  restore: {file: snapshot-1.db}";
        await run.CommitAsync(1, Version, Token, Restore);
        var approvalStatus = await run.UntilAsync("the question", status => status.Blocked is { Rule: "needs-approval" }, Token);

        using var walk = await run.WalkAsync(Token);
        var commit = await run.CommitAsync(1, Version, Token, Restore, Approval(approvalStatus));
        await walk.UntilAsync(token => run.ConvergedAsync(commit, 1, token), Token);

        Assert.Equal("the snapshot", await ValueAsync(run, "before"));
        Assert.Equal(["orders-1"], (await run.MembersAsync(Token)).Select(member => member.Name));
        await run.KeptItsPlansAsync(Token);
    }

    [Fact]
    [Tier(Tier.Nightly)]
    public async Task Quorum_recovery_completes_after_a_crash_at_any_write()
    {
        // Use a short grace period, because the operator waits that long after every restart before it declares the quorum lost.
        await using var run = await EtcdRun.StartAsync(Version, Token, grace: TimeSpan.FromSeconds(6));
        await run.ResizeAsync(3, Token);
        await run.EtcdctlAsync(["put", "before", "the loss"], Token);
        await run.WipeAsync("orders-1", Token);
        await run.WipeAsync("orders-2", Token);
        var lost = await run.UntilAsync("the lost quorum", status => status.Blocked is { Rule: "quorum-lost" }, Token);

        using var walk = await run.WalkAsync(Token);
        var commit = await run.CommitAsync(1, Version, Token, annotation: Approval(lost));
        await walk.UntilAsync(token => run.ConvergedAsync(commit, 1, token), Token);

        Assert.Equal("the loss", await ValueAsync(run, "before"));
        Assert.Single(await run.MembersAsync(Token));
        await run.KeptItsPlansAsync(Token);
    }

    [Fact]
    public async Task Hibernated_cluster_resumes_with_the_same_members_and_data()
    {
        await using var run = await EtcdRun.StartAsync(Version, Token);
        await run.ResizeAsync(3, Token);
        await run.EtcdctlAsync(["put", "before", "the night"], Token);
        var before = await run.MembersAsync(Token);

        await run.CommitAsync(3, Version, Token, "  hibernate: true");
        await run.UntilAsync("sleep", status => status is { Phase: "Converged", Members.Count: 0 }, Token);
        Assert.Equal("", (await run.KubectlAsync(["get", "pods", "-o", "name"], Token)).Trim());

        await run.ResizeAsync(3, Token);
        Assert.Equal("the night", await ValueAsync(run, "before"));
        Assert.Equal(before, await run.MembersAsync(Token));
        await run.KeptItsPlansAsync(Token);
    }

    private static async Task<string> ValueAsync(EtcdRun run, string key) =>
        (await run.EtcdctlAsync(["get", key, "--print-value-only"], Token)).Trim();

    /// <summary>Returns the first approval annotation that the status suggests.</summary>
    private static string Approval(StatusFile status) => Annotation().Match(status.Blocked!.Remediation).Value;

    [GeneratedRegex("gitops-operator.dev/approve: \"[0-9a-f]{16}\"")]
    private static partial Regex Annotation();
}
