using GitOpsOperator.Domains.Etcd.Planning.Membership;
using GitOpsOperator.Domains.Etcd.Reporting;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Members.Settings;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Maintenance;

/// <summary>
/// etcd rejects writes while an alarm is active. The operator reports the alarm, fixes the cause if a safe fix exists, and then disarms the
/// alarm.
/// </summary>
public sealed class AlarmTests
{
    private const ulong RemovedMemberId = 0xdead;

    public static EtcdLive AlarmOfNobody =>
        EtcdTestStates
            .Running(3)
            .With(0, m => WithStatus(m, status => status with { OtherAlarms = [new(RemovedMemberId, MemberAlarm.Corrupt)] }));

    public static EtcdLive Alarmed(EtcdLive live, string alarm, int index, long dbSize = long.MaxValue) =>
        live.With(index, m => WithStatus(m, status => status with { Alarms = [alarm], DbSizeBytes = dbSize, DbSizeInUseBytes = dbSize }));

    [Theory]
    [InlineData("NOSPACE", "no-space")]
    [InlineData("CORRUPT", "corrupt")]
    public void Cluster_with_an_alarm_is_blocked_degraded_and_not_ready(string alarm, string rule)
    {
        var live = Alarmed(EtcdTestStates.Running(3), alarm, 1) with { Hashes = Hashes(1, 2, 3) };
        var decision = EtcdTestStates.Next(EtcdTestStates.Desired(3), live);

        Assert.Equal(rule, Assert.IsType<Decision<EtcdStep>.Blocked>(decision).Cause.Rule);
        var report = EtcdReport.Create(EtcdTestStates.Desired(3), live, decision, note: null);
        Assert.Equal((false, true), (Condition(report, "Ready"), Condition(report, "Degraded")));
        Assert.Contains(alarm, report.Conditions.First(condition => condition.Type == "Ready").Message, StringComparison.Ordinal);
    }

    /// <summary>etcd raises the alarm only for the member that received the write, although every database is equally full.</summary>
    [Fact]
    public void NOSPACE_alarm_is_disarmed_only_after_every_full_member_is_defragmented()
    {
        var full = Enumerable
            .Range(0, 3)
            .Aggregate(Alarmed(EtcdTestStates.Running(3), MemberAlarm.NoSpace, 1), (live, index) =>
                live.With(index, m => WithStatus(m, status => status with { DbSizeBytes = 1L << 30, DbSizeInUseBytes = 1 }))
            );

        var disarmed = EtcdTestStates.Until(EtcdTestStates.Desired(3), full, live => !live.Alarms.Any());

        Assert.Empty(disarmed.Alarms);
        Assert.All(disarmed.Voters, voter => Assert.InRange(MemberHealth.GetStatus(voter)!.DbSizeBytes, 0, 1 << 20));
    }

    /// <summary>After a compaction, only the member that served the request reports how much data is left.</summary>
    [Theory]
    [InlineData(7, true)]
    [InlineData(6, false)]
    public void Outdated_size_in_use_is_replaced_by_the_size_of_a_member_at_the_same_revision(long otherRevision, bool isDisarmed)
    {
        var full = Enumerable
            .Range(0, 3)
            .Aggregate(EtcdTestStates.Running(3), (live, index) =>
                Alarmed(live, MemberAlarm.NoSpace, index)
                    .With(index, m => WithStatus(m, status => status with { Revision = otherRevision }))
            )
            .With(0, m => WithStatus(m, status => status with { Revision = 7, DbSizeBytes = 1, DbSizeInUseBytes = 1 }));

        var after = EtcdTestStates.Until(EtcdTestStates.Desired(3), full, live =>
            EtcdTestStates.Next(EtcdTestStates.Desired(3), live) is not Decision<EtcdStep>.Act
        );

        Assert.Equal(isDisarmed, !after.Alarms.Any());
    }

    [Fact]
    public void Rolling_restart_continues_during_a_NOSPACE_alarm()
    {
        var desired = EtcdTestStates.Desired(3, version: "3.5.30");
        var live = Alarmed(
            EtcdTestStates.Until(desired, EtcdTestStates.Running(3), l => l.Record!.Accepted == desired.Source),
            "NOSPACE",
            1
        );
        live = live with { Record = live.Record! with { SnapshotDue = false } };

        Assert.Equal(
            new EtcdIntent.Update(1, MemberHealth.GetVersion(live.Members[1])),
            Assert
                .IsType<EtcdStep.WriteRecord>(Assert.IsType<Decision<EtcdStep>.Act>(EtcdTestStates.Next(desired, live)).Step)
                .Record.Intent
        );
    }

    [Fact]
    public void Corrupt_member_is_replaced_if_the_other_hashes_match()
    {
        var desired = EtcdTestStates.Desired(3);
        var live = Alarmed(EtcdTestStates.Running(3), MemberAlarm.Corrupt, 1) with { Hashes = Hashes(7, 8, 7) };

        var after = EtcdTestStates.AtRest(desired, live);

        Assert.Equal([0, 2, 3], after.Voters.Select(voter => voter.Index));
        Assert.Empty(after.Alarms);
    }

    [Theory]
    [InlineData(3, new[] { 1 }, new uint[] { 7, 8, 9 })]
    [InlineData(3, new[] { 0, 1 }, new uint[] { 7, 7, 7 })]
    [InlineData(2, new[] { 1 }, new uint[] { 7, 8 })]
    [InlineData(1, new[] { 0 }, new uint[] { 7 })]
    public void Corrupt_member_is_not_replaced_without_a_healthy_quorum_of_matching_hashes(int size, int[] corrupt, uint[] hashes)
    {
        var live = corrupt.Aggregate(EtcdTestStates.Running(size), (all, index) => Alarmed(all, MemberAlarm.Corrupt, index)) with
        {
            Hashes = Hashes(hashes),
        };

        Assert.Equal(
            "corrupt",
            Assert.IsType<Decision<EtcdStep>.Blocked>(EtcdTestStates.Next(EtcdTestStates.Desired(size), live)).Cause.Rule
        );
    }

    /// <summary>
    /// etcd 3.4 and 3.5 never identify the corrupt member. Later releases identify it only if a majority of the hashes match.
    /// </summary>
    [Theory]
    [InlineData(3, new uint[] { 7, 8, 7 }, new[] { 0, 2, 3 })]
    [InlineData(3, new uint[] { 8, 7, 7 }, new[] { 1, 2, 3 })]
    [InlineData(5, new uint[] { 7, 8, 7, 9, 7 }, new[] { 0, 2, 4, 5, 6 })]
    [InlineData(3, new uint[] { 7, 7, 7 }, new[] { 0, 1, 2 })]
    public void Unidentified_corrupt_member_is_found_by_comparing_hashes_and_replaced(int size, uint[] hashes, int[] left)
    {
        var live = CorruptSomewhere(EtcdTestStates.Running(size), hashes);

        var after = EtcdTestStates.AtRest(EtcdTestStates.Desired(size), live);

        Assert.Equal(left, after.Voters.Select(voter => voter.Index));
        Assert.Empty(after.Alarms);
    }

    [Theory]
    [InlineData(3, new uint[] { 7, 8, 9 })]
    [InlineData(2, new uint[] { 7, 8 })]
    [InlineData(5, new uint[] { 7, 7, 8, 8, 9 })]
    public void Unidentified_corruption_without_a_hash_quorum_blocks_with_manual_instructions(int size, uint[] hashes)
    {
        var live = CorruptSomewhere(EtcdTestStates.Running(size), hashes);
        var blocked = Assert.IsType<Decision<EtcdStep>.Blocked>(EtcdTestStates.Next(EtcdTestStates.Desired(size), live));

        Assert.Equal("corrupt", blocked.Cause.Rule);
        Assert.Contains("etcdctl member remove", blocked.Cause.Remediation, StringComparison.Ordinal);
        var ready = EtcdReport
            .Create(EtcdTestStates.Desired(size), live, blocked, note: null)
            .Conditions.First(condition => condition.Type == "Ready");
        Assert.Equal((false, "Corrupt"), (ready.Status, ready.Reason));
        Assert.Contains("unidentified member", ready.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Corruption_alarm_blocks_member_additions_and_restarts()
    {
        var live = CorruptSomewhere(EtcdTestStates.Running(3), 7, 7, 7) with { Hashes = null };
        var context = EtcdPlanner.CreateContext(EtcdTestStates.Desired(3), live);

        IGatedStep[] closed = [new EtcdStep.AddLearner(3), new EtcdStep.UpdateMember(1, From: null, new(3, 5, 30), IsIrreversible: false)];
        Assert.All(closed, step => Assert.Equal("no-alarm", QuorumGateChecks.CheckStep(context, step).FirstBlocker?.Rule.Id));
        Assert.IsType<Decision<EtcdStep>.Progress>(EtcdTestStates.Next(EtcdTestStates.Desired(3), live));
    }

    /// <summary>A lost member never returns a hash, and it cannot be replaced until the alarm is disarmed.</summary>
    [Fact]
    public void Hash_comparison_does_not_wait_for_a_lost_member()
    {
        var live = CorruptSomewhere(EtcdTestStates.Running(3), 7, 7) with { IsSettled = true };
        var lost = live with { Members = [.. live.Members.Take(2), live.Members[2].AsUnresponsive(beyondGrace: true)] };
        var away = live with { Members = [.. live.Members.Take(2), live.Members[2].AsUnresponsive()] };

        Assert.IsType<Decision<EtcdStep>.Progress>(EtcdTestStates.Next(EtcdTestStates.Desired(3), away));
        Assert.IsType<Decision<EtcdStep>.Act>(EtcdTestStates.Next(EtcdTestStates.Desired(3), lost));
        var after = EtcdTestStates.AtRest(EtcdTestStates.Desired(3), lost);
        Assert.Equal(3, after.Voters.Count());
        Assert.Empty(after.Alarms);
    }

    /// <summary>
    /// Hashes are comparable only if they cover the same revision range. A different compact revision means that the data differs.
    /// </summary>
    [Fact]
    public void Member_whose_compact_revision_differs_from_the_quorum_is_replaced()
    {
        var live = CorruptSomewhere(EtcdTestStates.Running(3), 7, 7, 7);
        var behind = live with
        {
            Hashes = new(
                live.Hashes!.ByIndex.ToDictionary(
                    pair => pair.Key,
                    pair => pair.Key == 1 ? pair.Value with { CompactRevision = 4 } : pair.Value
                ),
                Messages
            ),
        };

        Assert.Equal([0, 2, 3], EtcdTestStates.AtRest(EtcdTestStates.Desired(3), behind).Voters.Select(voter => voter.Index));
    }

    [Fact]
    public void Failed_hash_request_is_reported_with_the_member_and_its_error()
    {
        var live = CorruptSomewhere(EtcdTestStates.Running(3), 7, 7) with { IsSettled = true };
        var refusing = live with { Hashes = live.Hashes! with { Refusals = new Dictionary<int, string> { [2] = "permission denied" } } };

        var blocked = Assert.IsType<Decision<EtcdStep>.Blocked>(EtcdTestStates.Next(EtcdTestStates.Desired(3), refusing));
        Assert.Contains("orders-2's data hash: permission denied", blocked.Cause.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Running_learner_is_removed_when_a_corrupt_member_is_replaced(bool isNamed)
    {
        var desired = EtcdTestStates.Desired(5);
        var joining = EtcdTestStates.Until(desired, EtcdTestStates.Running(3), live =>
            live.Members is [_, _, _, { Entry.Started: true, Boot.IsSealed: true }]
        );
        Assert.True(joining.Members[3].Entry!.IsLearner);
        var live = isNamed
            ? Alarmed(joining, MemberAlarm.Corrupt, 1) with
            {
                Hashes = Hashes(7, 8, 7),
            }
            : CorruptSomewhere(joining, 7, 8, 7);

        var after = EtcdTestStates.AtRest(desired, live);

        Assert.Equal([0, 2, 4, 5, 6], after.Voters.Select(voter => voter.Index));
        Assert.Empty(after.Alarms);
    }

    /// <summary>For example, a user reverts the commit that raised the quota.</summary>
    [Theory]
    [InlineData(3000, "quota-too-small")]
    [InlineData(1900, "quota-too-small")]
    [InlineData(1000, null)]
    public void Quota_too_small_for_the_current_data_is_rejected(long mebibytes, string? rule)
    {
        var usual = EtcdTestStates
            .Desired(3)
            .Changed(spec =>
                spec with
                {
                    Storage = new MemberStorage.Persistent(GitOpsOperator.Specs.Values.Quantity.FromMebibytes(16384), null),
                }
            );
        var raised = usual.Changed(spec => spec with { Options = new() { QuotaBackendBytes = 8L << 30 } });
        var live = EtcdTestStates
            .AtRest(raised, EtcdTestStates.Nothing)
            .With(1, m => WithStatus(m, status => status with { DbSizeBytes = mebibytes << 20 }));

        Assert.Equal(rule, EtcdTestStates.Next(usual, live).Blocker?.Rule);
    }

    private static EtcdLive CorruptSomewhere(EtcdLive live, params uint[] hashes) =>
        live with
        {
            Members =
            [
                .. live.Members.Select(member =>
                    WithStatus(member, status => status with { OtherAlarms = [MemberAlarm.CorruptSomewhere] })
                ),
            ],
            Hashes = Hashes(hashes),
        };

    private static bool? Condition(Reconcile.Status.ClusterReport report, string type) =>
        report.Conditions.First(condition => condition.Type == type).Status;

    private static MemberHashes Hashes(params uint[] hashes) =>
        new(hashes.Index().ToDictionary(pair => pair.Index, pair => new DataHash(Revision: 90, CompactRevision: 10, pair.Item)), Messages);

    private static readonly Dictionary<int, string> Messages = [];

    private static MemberLive WithStatus(MemberLive member, Func<EndpointStatus, EndpointStatus> otherwise) =>
        member with
        {
            Endpoint = new EndpointLive.Reachable(otherwise(MemberHealth.GetStatus(member)!)),
        };
}
