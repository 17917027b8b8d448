namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Acceptance;

/// <summary>
/// Users' repositories contain approvals from released versions, so the expected values in this class must never change.
/// </summary>
public sealed class ReleasedApprovalTests
{
    private const string Uid = "uid";

    private static readonly ClusterKey Orders = new("etcd", "shop", "orders");
    private static readonly EtcdApprovals Digests = new(Orders);
    private static readonly MemberLive Ephemeral = new(2);

    private static readonly MemberLive Listed = new(1)
    {
        Entry = new(0xab, "orders-1", "http://orders-1:2380", IsLearner: false),
        Claim = new("pvc", Terminating: false),
    };

    private static readonly KeptSnapshot Snapshot = new("a.db", new(3, 5, 30))
    {
        Purpose = "daily",
        TakenAt = DateTimeOffset.FromUnixTimeSeconds(1000),
    };

    [Fact]
    public void Approval_digests_match_the_released_values()
    {
        Assert.Equal("3d63bc179854d31e", EtcdApprovals.HashNodeLoss("worker-1", "outage"));
        Assert.Equal("db97807dca1ff669", Digests.HashUnlistedMemberDeletion(Uid, Listed));
        Assert.Equal("35bb68e7af73385e", Digests.HashMemberReplacement(Uid, Listed));
        Assert.Equal("1ec795ef8d7b1e9a", Digests.HashImportWithout(Uid, [0xab, 0xcd]));
        Assert.Equal("d50892027515d788", Digests.HashHistoryDiscard(Uid, new([0xab, 0xcd], [new(1, "pvc"), new(2, null)])));
        Assert.Equal("9eab0ed7056dba7a", Digests.HashOlderHistory(Uid, [Listed, Ephemeral], new(2, 50)));
        Assert.Equal("9f3334d4e11ec7d0", Digests.HashSnapshotVolumeReset("pvc"));
        Assert.Equal("8b316b7c9059b718", Digests.HashDataDiscard(Uid));
        Assert.Equal("5b4b9abd9903aee8", Digests.HashLostClusterReset(Uid));
        Assert.Equal("ee1e27e5887179ae", Digests.HashStartWithoutRecord([Listed, Ephemeral]));
        Assert.Equal("967e2ff700afbacf", Digests.HashRecordRebuild(Uid, [Listed, Ephemeral]));
        Assert.Equal("49e45da734733682", Digests.HashMemberRecovery(Uid, 0, 50, [1, 2]));
        Assert.Equal("63246eed27fcfb18", Digests.HashSnapshotRecovery(Uid, "a.db", Snapshot));
        Assert.Equal("6502a89cf8c2d7bf", Digests.HashRestore(Uid, new(null, "a.db"), Snapshot));
        Assert.Equal("cb0e9b010ec16504", Digests.HashRestore(Uid, new("other", "a.db"), snapshot: null));
    }

    [Fact]
    public void Restore_pod_annotation_matches_the_released_value() =>
        Assert.Equal("a.db of claim orders-snapshots to data-orders-0-0", EtcdRendering.GetRestoreKey(Orders, 0, new(null, "a.db")));
}
