using GitOpsOperator.Domains.Etcd.Faults;

namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Verdicts;

/// <summary>Tests plans for observations that a real cluster produces but the model does not.</summary>
public sealed class PlanContentTests
{
    [Fact]
    public void Losing_the_leader_under_write_load_leads_to_a_replacement()
    {
        var live = WriteLoad.Apply(EtcdTestStates.Running(3), offset: -1);

        var plans = LossForecast.ForecastLosses(EtcdTestStates.Desired(3), live, locationByIndex: null, EtcdTestStates.Hashes);

        Assert.All(plans, plan => Assert.Equal((PlanVerdict.Changes, null), (plan.Verdict, plan.Stop?.Rule)));
    }

    [Fact]
    public void Lagging_followers_do_not_stop_a_plan()
    {
        var live = WriteLoad.Apply(EtcdTestStates.Running(3), offset: -100_000);

        var plan = EtcdForecast.ComputePlan(EtcdTestStates.Desired(3, version: "3.5.30"), live, EtcdTestStates.Hashes);

        Assert.Equal((PlanVerdict.Changes, null), (plan.Verdict, plan.Stop?.Reason));
    }

    [Fact]
    public void Plan_for_a_cluster_on_older_data_still_reports_the_older_history()
    {
        var running = EtcdTestStates.Running(3);
        var live = running with { Record = WriteLoad.Apply(running, offset: 0).Record, IsSettled = false };

        var plan = EtcdForecast.ComputePlan(EtcdTestStates.Desired(5), live, EtcdTestStates.Hashes);

        Assert.Equal(EtcdBlockers.OlderHistory, plan.Stop?.Kind);
    }

    /// <summary>A restarted member responds shortly before the election ends. A lasting lack of quorum may be a partition.</summary>
    [Theory]
    [InlineData(1, false, null)]
    [InlineData(2, false, null)]
    [InlineData(2, true, "quorum-lost")]
    public void Plan_during_the_election_after_a_restart_completes(int size, bool isSettled, string? stop)
    {
        var desired = EtcdTestStates.Desired(size, version: "3.5.30");
        var restarted = EtcdTestStates.Until(desired, EtcdTestStates.Running(size), live =>
            live.Members.Any(member => MemberHealth.GetVersion(member) == desired.Spec.Version)
        );
        var electing = EtcdModel.WithoutMembership(EtcdModel.WithLeaderId(restarted, leaderId: 0)) with { IsSettled = isSettled };

        Assert.Equal(stop, EtcdForecast.ComputePlan(desired, electing, EtcdTestStates.Hashes).Stop?.Rule);
    }

    /// <summary>The cluster record describes no restart after a wake-up or an eviction.</summary>
    [Theory]
    [InlineData(false, null)]
    [InlineData(true, "quorum-lost")]
    public void Plan_during_an_election_without_a_recorded_restart_completes(bool isSettled, string? stop)
    {
        var electing = EtcdModel.WithoutMembership(EtcdModel.WithLeaderId(EtcdTestStates.Running(3), leaderId: 0)) with
        {
            IsSettled = isSettled,
        };

        Assert.Equal(
            stop,
            EtcdForecast.ComputePlan(EtcdTestStates.Desired(3, version: "3.5.30"), electing, EtcdTestStates.Hashes).Stop?.Rule
        );
    }

    [Fact]
    public void Plan_for_a_restore_replaces_the_members_and_names_the_snapshot()
    {
        var live = EtcdTestStates.Running(3);
        var requested = EtcdTestStates.Desired(3).Changed(spec => spec with { Restore = new(null, "snapshot-1.db") });
        var digest = EtcdForecast.ComputePlan(requested, live, EtcdTestStates.Hashes).Stop!.Approval!;

        var plan = EtcdForecast.ComputePlan(
            requested with
            {
                Approvals = [digest],
                NewIncarnation = "incarnation-2",
            },
            live,
            EtcdTestStates.Hashes
        );

        Assert.Equal((PlanVerdict.Changes, new PlanSummary(0, 0, 3, 0)), (plan.Verdict, plan.Summary));
        Assert.Equal("all data will be replaced with snapshot-1.db on PVC orders-snapshots", Assert.Single(plan.Change));
    }

    [Fact]
    public void Plan_for_deleting_a_restored_cluster_deletes_the_volumes_of_the_earlier_cluster()
    {
        var requested = EtcdTestStates.Desired(1).Changed(spec => spec with { Restore = new(null, "snapshot-1.db") });
        var digest = EtcdForecast.ComputePlan(requested, EtcdTestStates.Running(1), EtcdTestStates.Hashes).Stop!.Approval!;
        var restored = EtcdTestStates.AtRest(
            requested with
            {
                Approvals = [digest],
                NewIncarnation = "incarnation-2",
            },
            EtcdTestStates.Running(1)
        );
        var deleted = requested.Changed(spec => spec with { DeleteVolumes = true }) with { Tombstone = "incarnation-2" };

        var plan = EtcdForecast.ComputePlan(deleted, restored, EtcdTestStates.Hashes);

        Assert.Equal(PlanVerdict.Changes, plan.Verdict);
        Assert.Equal(["orders-1", "orders-0"], plan.Steps.Where(step => step.Kind == "DeleteClaim").Select(step => step.Subject));
    }

    [Theory]
    [InlineData("by-hand-20260101-120000")]
    [InlineData("scheduled-20260101-0300")]
    public void Upgrade_and_its_revert_overwrite_no_backup(string purpose)
    {
        var running = EtcdTestStates.Running(3);
        var version = EtcdTestStates.Desired(3).Spec.Version;
        var live = running with
        {
            SnapshotClaim = new("claim-snapshots", Terminating: false),
            Record = running.Record! with
            {
                Snapshot = new("snapshot-2.db", version) { Purpose = "by-hand-20260102-120000" },
                Earlier = new([new KeptSnapshot("snapshot-1.db", version) { Purpose = purpose }]),
            },
        };

        var upgraded = EtcdTestStates.AtRest(EtcdTestStates.Desired(3, version: "3.5.30"), live);
        var reverted = EtcdTestStates.AtRest(EtcdTestStates.Desired(3), upgraded);

        var snapshots = KeptSnapshot.ListAll(reverted.Record!).ToList();
        Assert.Equal(["snapshot-4.db", "snapshot-3.db", "snapshot-2.db", "snapshot-1.db"], snapshots.Select(snapshot => snapshot.File));
        Assert.Equal(KeptSnapshot.ListAll(live.Record!), snapshots.Skip(2));
    }
}
