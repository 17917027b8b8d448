using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Reconcile.Decisions;
using static GitOpsOperator.Operator.Tests.Rollouts.TestFleet;

namespace GitOpsOperator.Operator.Tests.Rollouts;

/// <summary>Tests which changes count as tested if manifests differ. The model check edits the same fields in all manifests.</summary>
public sealed class WaveEvidenceTests
{
    private readonly TestFleet _fleet = new(1, 1, 1);

    [Fact]
    public void Canary_tests_a_commit_that_edits_other_fields_in_later_waves()
    {
        _fleet.Set("spec.size", "5", 0).Push("new", 1, 2);

        Assert.Equal(Keys(1), _fleet.CompleteWave().StartingClusters);
    }

    [Fact]
    public void Reverted_canary_holds_a_commit_that_edits_other_fields_in_later_waves()
    {
        _fleet.Set("spec.size", "5", 0).Push("new", 1, 2);
        _fleet.Set("spec.size", null, 0).Commit().Pass();

        AssertStopped(_fleet.CompleteWave(), "etcd/c00 no longer has the change");
    }

    [Fact]
    public void Fix_of_a_field_that_only_the_canary_changed_releases_later_waves()
    {
        _fleet.Set("spec.memory", "1Mi", 0).Push("new");
        _fleet.Fail(0);
        _fleet.Pass();
        _fleet.Set("spec.memory", "1Gi", 0).Commit().Pass();

        Assert.Equal(Keys(1), _fleet.CompleteWave().StartingClusters);
    }

    [Fact]
    public void Fix_of_one_field_in_all_manifests_releases_the_other_fields_of_the_commit()
    {
        _fleet.Set("spec.memory", "1Mi").Push("new");
        _fleet.Fail(0);
        _fleet.Pass();
        _fleet.Set("spec.memory", "1Gi").Commit().Pass();

        Assert.Equal(Keys(1), _fleet.CompleteWave().StartingClusters);
    }

    [Fact]
    public void Failure_of_a_suspended_canary_holds_later_waves_although_another_canary_passed()
    {
        var fleet = new TestFleet(2, 1, 1);
        fleet.Push("new");
        fleet.Fail(0);
        fleet.CompleteWave();

        AssertStopped(fleet.Set("spec.suspend", "true", 0).Commit().Pass(), "etcd/c00 failed with it");
    }

    [Fact]
    public void Tolerated_failure_of_the_only_canary_does_not_release_later_waves()
    {
        _fleet.StopAfterFailures = 2;
        _fleet.Push("new");
        _fleet.Fail(0);

        AssertStopped(_fleet.CompleteWave(), "etcd/c00 failed with it");
    }

    [Fact]
    public void Approval_skips_one_wave_for_one_change()
    {
        _fleet.Set("spec.suspend", "true", 0);
        _fleet.Approvals = _fleet.Push("new").Holds[Key(1)].Blocker.Approval!;

        Assert.Equal(Keys(1), _fleet.Commit().Pass().StartingClusters);
        Assert.Equal(Keys(2), _fleet.CompleteWave().StartingClusters);
        _fleet.Push("old");
        _fleet.CompleteWave();
        AssertStopped(_fleet.Push("new"), "etcd/c00 is suspended");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Commit_with_too_many_edits_to_store_is_tested_as_a_whole(bool isCanaryEdited)
    {
        foreach (var number in Enumerable.Range(0, 300))
        {
            _fleet.Set($"PrometheusRule a/rule-{number} spec.groups[0].name", "new");
        }

        _fleet.Commit().Pass();
        Assert.True(_fleet.Record.Length < 1000, _fleet.Record);
        _fleet.Set("spec.size", "5", 1);
        if (isCanaryEdited)
        {
            _fleet.Set("PrometheusRule a/rule-7 spec.groups[0].name", null, 0);
        }

        _fleet.Commit().Pass();

        Assert.Equal(isCanaryEdited ? [] : Keys(1), _fleet.CompleteWave().StartingClusters);
    }

    [Fact]
    public void Prometheus_canary_does_not_test_an_etcd_upgrade()
    {
        var fleet = new TestFleet(2, 1, 1, prometheus: 1);
        fleet.Push("new");
        fleet.Set("spec.suspend", "true", 0).Commit().Pass();

        AssertStopped(fleet.CompleteWave(), "etcd/c00 is suspended");
    }

    [Fact]
    public void Hibernating_canary_tests_a_change_only_after_it_wakes_up()
    {
        _fleet.Set("spec.hibernate", "true", 0).Commit().Pass();
        Assert.Null(_fleet.CompleteWave().Report);
        _fleet.Push("new");

        AssertStopped(_fleet.CompleteWave(), "etcd/c00 is hibernating or deleted");
        Assert.Equal(Keys(0), _fleet.Set("spec.hibernate", null, 0).Commit().Pass().StartingClusters);
        Assert.Equal(Keys(1), _fleet.CompleteWave().StartingClusters);
    }

    [Fact]
    public void Hibernation_of_all_clusters_passes_the_waves()
    {
        Assert.Equal(Keys(0), _fleet.Set("spec.hibernate", "true").Commit().Pass().StartingClusters);
        Assert.Equal(Keys(1), _fleet.CompleteWave().StartingClusters);
    }

    [Fact]
    public void Deleted_canary_tests_no_change()
    {
        _fleet.Tombstones.Add(0);
        _fleet.Push("new");

        AssertStopped(_fleet.CompleteWave(), "etcd/c00 is hibernating or deleted");
    }

    [Fact]
    public void Canary_with_uncorrected_drift_in_report_mode_does_not_pass()
    {
        _fleet.Push("new");
        _fleet.Report(0, ClusterPhase.Blocked, new(ReconcileBlockers.ReportOnly, "the cluster has drift", "Correct the drift"));

        var plan = _fleet.CompleteWave();

        Assert.Empty(plan.StartingClusters);
        Assert.Contains("etcd/c00 failed", plan.Report!.Stopped, StringComparison.Ordinal);
    }

    [Fact]
    public void Reverted_typo_in_a_canary_releases_commits_that_did_not_edit_the_canary()
    {
        _fleet.Invalid.Add(0);
        _fleet.Commit().Pass();
        Assert.Empty(_fleet.Push("new", 2).StartingClusters);

        _fleet.Invalid.Clear();

        Assert.Equal(Keys(2), _fleet.Commit().Pass().StartingClusters);
    }

    [Fact]
    public void Reverted_typo_in_a_canary_holds_commits_that_edited_the_canary()
    {
        _fleet.Invalid.Add(0);
        _fleet.Commit().Pass();
        _fleet.Push("new");

        _fleet.Invalid.Clear();

        AssertStopped(_fleet.Push("old", 0), "etcd/c00 no longer has the change");
    }

    [Theory]
    [InlineData("spec.flags[0]", "spec.flags[1]")]
    [InlineData("PrometheusRule a/b spec.groups[0].rules[0].expr", "PrometheusRule a/b spec.groups[0].rules[1].expr")]
    public void Second_edit_of_a_list_does_not_release_an_item_that_failed(string first, string second)
    {
        _fleet.Set(first, "bad").Commit().Pass();
        _fleet.Fail(0);
        _fleet.Pass();
        _fleet.Set(first, null, 0).Commit().Pass();
        _fleet.CompleteWave();

        AssertStopped(_fleet.Set(second, "harmless", 1, 2).Commit().Pass(), "etcd/c00 failed with it");
        var third = _fleet.Set(second, "also harmless", 1, 2).Commit().Pass();
        AssertStopped(third, "etcd/c00 failed with it");
        Assert.Contains("Revert r4, r3, r1 ", third.Report!.Stopped, StringComparison.Ordinal);
        _fleet.Approvals = third.Holds[Key(1)].Blocker.Approval!;
        Assert.Equal(Keys(1), _fleet.Commit().Pass().StartingClusters);
    }

    [Fact]
    public void Rollback_of_the_canary_in_the_same_commit_does_not_test_a_list()
    {
        _fleet.Set("spec.flags[0]", "bad").Commit().Pass();
        _fleet.Fail(0);
        _fleet.Pass();

        _fleet.Set("spec.flags[0]", null, 0).Set("spec.flags[1]", "harmless", 1, 2).Commit().Pass();

        AssertStopped(_fleet.CompleteWave(), "etcd/c00 failed with it");
    }

    [Fact]
    public void Second_edit_of_a_list_starts_after_the_canary_has_passed_the_first()
    {
        _fleet.Set("spec.flags[0]", "good").Commit().Pass();

        Assert.Empty(_fleet.Set("spec.flags[1]", "harmless", 1, 2).Commit().Pass().StartingClusters);
        Assert.Equal(Keys(1), _fleet.CompleteWave().StartingClusters);
    }

    [Fact]
    public void Fix_of_a_list_in_all_manifests_replaces_the_failed_edit()
    {
        _fleet.Set("spec.flags[0]", "bad").Commit().Pass();
        _fleet.Fail(0);
        _fleet.Pass();
        _fleet.Set("spec.flags[0]", "good").Commit().Pass();

        Assert.Equal(Keys(1), _fleet.CompleteWave().StartingClusters);
    }

    [Fact]
    public void Edit_of_a_reverted_list_does_not_wait_for_the_reverted_item()
    {
        _fleet.Set("spec.suspend", "true", 0).Set("spec.flags[0]", "bad").Commit().Pass();
        _fleet.Set("spec.flags[0]", null, 1, 2).Commit().Pass();

        Assert.Equal(Keys(1), _fleet.Set("spec.flags[0]", "other", 1, 2).Commit().Pass().StartingClusters);
    }

    [Fact]
    public void Canary_that_becomes_valid_without_a_commit_tests_the_change()
    {
        _fleet.Invalid.Add(0);
        _fleet.Push("new");

        Assert.Equal(Keys(0), _fleet.RelaxPolicy().Pass().StartingClusters);
        Assert.Equal(Keys(1), _fleet.CompleteWave().StartingClusters);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Change_that_becomes_valid_without_a_commit_needs_a_test(bool hasUnrelatedCommit)
    {
        _fleet.Invalid.UnionWith([0, 1, 2]);
        _fleet.Push("new");
        _fleet.RelaxPolicy();
        Assert.Equal(Keys(0), (hasUnrelatedCommit ? _fleet.Commit() : _fleet).Pass().StartingClusters);

        AssertStopped(_fleet.Set("spec.suspend", "true", 0).Commit().Pass(), "etcd/c00 is suspended");
    }

    [Fact]
    public void Earlier_waves_soak_again_after_the_record_is_lost()
    {
        _fleet.Push("new");
        _fleet.Heal();
        _fleet.Record = "";

        Assert.Equal(Keys(1, 2), _fleet.Pass().Holds.Keys.Order());
        Assert.Equal(Keys(1), _fleet.CompleteWave().StartingClusters);
        Assert.Equal(Keys(2), _fleet.CompleteWave().StartingClusters);
        Assert.Null(_fleet.CompleteWave().Report);
    }

    [Fact]
    public void Suspended_canary_holds_later_waves_after_the_record_is_lost()
    {
        _fleet.Push("new");
        _fleet.Set("spec.suspend", "true", 0).Commit().Pass();
        _fleet.Record = "";

        AssertStopped(_fleet.Pass(), "etcd/c00 is suspended");
        Assert.Equal(Keys(0), _fleet.Set("spec.suspend", null, 0).Commit().Pass().StartingClusters);
        Assert.Equal(Keys(1), _fleet.CompleteWave().StartingClusters);
    }

    [Fact]
    public void Lost_record_starts_no_rollout_if_all_clusters_are_current()
    {
        _fleet.Record = "";

        Assert.Null(_fleet.Pass().Report);
    }

    private static void AssertStopped(RolloutPlan plan, string cause)
    {
        Assert.Empty(plan.StartingClusters);
        Assert.Equal(2, plan.Holds.Count);
        Assert.All(plan.Holds.Values, held => Assert.Equal(ChangeControlBlockers.RolloutStopped, held.Blocker.Kind));
        Assert.Contains($"wave 'canary', because {cause}", plan.Report!.Stopped, StringComparison.Ordinal);
    }
}
