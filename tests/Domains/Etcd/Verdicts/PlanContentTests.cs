using GitOpsOperator.Domains.Etcd.Faults;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Domains.Etcd.Tests.Planning;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Etcd.Tests.Verdicts;

/// <summary>Tests plans for observations that a real cluster produces but the model does not.</summary>
public sealed class PlanContentTests
{
    [Fact]
    public void Losing_the_leader_under_write_load_leads_to_a_replacement()
    {
        var live = WriteLoad.Apply(Scene.Running(3), offset: -1);

        var plans = LossForecast.ForecastLosses(Scene.Desired(3), live, locations: null, Scene.Hashes);

        Assert.All(plans, plan => Assert.Equal((PlanVerdict.Changes, null), (plan.Verdict, plan.Stop?.Rule)));
    }

    [Fact]
    public void Lagging_followers_do_not_stop_a_plan()
    {
        var live = WriteLoad.Apply(Scene.Running(3), offset: -100_000);

        var plan = EtcdForecast.ComputePlan(Scene.Desired(3, version: "3.5.30"), live, Scene.Hashes);

        Assert.Equal((PlanVerdict.Changes, null), (plan.Verdict, plan.Stop?.Reason));
    }

    [Fact]
    public void Plan_for_a_cluster_on_older_data_still_reports_the_older_history()
    {
        var running = Scene.Running(3);
        var live = running with { Record = WriteLoad.Apply(running, offset: 0).Record, Settled = false };

        var plan = EtcdForecast.ComputePlan(Scene.Desired(5), live, Scene.Hashes);

        Assert.Equal(EtcdBlockers.OlderHistory, plan.Stop?.Kind);
    }

    /// <summary>A restarted member responds shortly before the election ends. A lasting lack of quorum may be a partition.</summary>
    [Theory]
    [InlineData(1, false, null)]
    [InlineData(2, false, null)]
    [InlineData(2, true, "quorum-lost")]
    public void Plan_during_the_election_after_a_restart_completes(int size, bool isSettled, string? stop)
    {
        var desired = Scene.Desired(size, version: "3.5.30");
        var restarted = Scene.Until(
            desired,
            Scene.Running(size),
            live => live.Members.Any(member => MemberHealth.GetVersion(member) == desired.Spec.Version)
        );
        var electing = EtcdModel.WithoutMembership(EtcdModel.WithLeaderId(restarted, leaderId: 0)) with { Settled = isSettled };

        Assert.Equal(stop, EtcdForecast.ComputePlan(desired, electing, Scene.Hashes).Stop?.Rule);
    }

    /// <summary>The cluster record describes no restart after a wake-up or an eviction.</summary>
    [Theory]
    [InlineData(false, null)]
    [InlineData(true, "quorum-lost")]
    public void Plan_during_an_election_without_a_recorded_restart_completes(bool isSettled, string? stop)
    {
        var electing = EtcdModel.WithoutMembership(EtcdModel.WithLeaderId(Scene.Running(3), leaderId: 0)) with { Settled = isSettled };

        Assert.Equal(stop, EtcdForecast.ComputePlan(Scene.Desired(3, version: "3.5.30"), electing, Scene.Hashes).Stop?.Rule);
    }

    [Fact]
    public void Plan_for_a_restore_replaces_the_members_and_names_the_snapshot()
    {
        var live = Scene.Running(3);
        var requested = Scene.Desired(3).Changed(spec => spec with { Restore = new(null, "snapshot-1.db") });
        var digest = EtcdForecast.ComputePlan(requested, live, Scene.Hashes).Stop!.Approval!;

        var plan = EtcdForecast.ComputePlan(requested with { Approvals = [digest], NewIncarnation = "incarnation-2" }, live, Scene.Hashes);

        Assert.Equal((PlanVerdict.Changes, new PlanSummary(0, 0, 3, 0)), (plan.Verdict, plan.Summary));
        Assert.Equal("all data will be replaced with snapshot-1.db on PVC orders-snapshots", Assert.Single(plan.Change));
    }

    [Fact]
    public void Plan_for_deleting_a_restored_cluster_deletes_the_volumes_of_the_earlier_cluster()
    {
        var requested = Scene.Desired(1).Changed(spec => spec with { Restore = new(null, "snapshot-1.db") });
        var digest = EtcdForecast.ComputePlan(requested, Scene.Running(1), Scene.Hashes).Stop!.Approval!;
        var restored = Scene.AtRest(requested with { Approvals = [digest], NewIncarnation = "incarnation-2" }, Scene.Running(1));
        var deleted = requested.Changed(spec => spec with { DeleteVolumes = true }) with { Tombstone = "incarnation-2" };

        var plan = EtcdForecast.ComputePlan(deleted, restored, Scene.Hashes);

        Assert.Equal(PlanVerdict.Changes, plan.Verdict);
        Assert.Equal(["orders-1", "orders-0"], plan.Steps.Where(step => step.Kind == "DeleteClaim").Select(step => step.Subject));
    }

    [Theory]
    [InlineData("by-hand-20260101-120000", true)]
    [InlineData("scheduled-20260101-0300", false)]
    [InlineData("c0ffee0-before-3.5.16", false)]
    public void Plan_warns_only_if_its_snapshot_overwrites_a_manual_snapshot(string purpose, bool warns)
    {
        var running = Scene.Running(3);
        var version = Scene.Desired(3).Spec.Version;
        var live = running with
        {
            SnapshotClaim = new("claim-snapshots", Terminating: false),
            Record = running.Record! with
            {
                Snapshot = new("snapshot-2.db", version) { Purpose = "by-hand-20260102-120000" },
                Earlier = new([new KeptSnapshot("snapshot-1.db", version) { Purpose = purpose }]),
            },
        };

        var plan = EtcdForecast.ComputePlan(Scene.Desired(3, version: "3.5.30"), live, Scene.Hashes);

        Assert.Equal(warns ? 1 : 0, plan.Warnings.Length);
        Assert.All(plan.Warnings, warning => Assert.Contains($"snapshot-1.db ({purpose})", warning, StringComparison.Ordinal));
    }
}
