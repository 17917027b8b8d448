using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Reconcile.Decisions;
using static GitOpsOperator.Operator.Tests.Rollouts.TestFleet;

namespace GitOpsOperator.Operator.Tests.Rollouts;

/// <summary>
/// Tests a rollout to 60 clusters. The two configured waves have 6 and 18 clusters, and the final wave has the remaining 36.
/// </summary>
public sealed class RolloutPlannerTests
{
    private readonly TestFleet _fleet = new(6, 18, 36);

    [Fact]
    public void Wave_starts_after_the_previous_wave_is_healthy_for_its_soak_time()
    {
        Assert.Equal(6, _fleet.Push("new").StartingClusters.Count());
        _fleet.Heal();
        _fleet.Now += Soak - TimeSpan.FromSeconds(1);
        var waits = _fleet.Pass();
        Assert.Empty(waits.StartingClusters);
        Assert.Equal("wave 1 of 3 (canary): 0 of 60 clusters done", waits.Report!.Summary);
        Assert.Matches(@"^wave 2 of 3 \(second\) .* wave 1 of 3 \(canary\) .* 10m$", waits.Holds[Key(6)].Blocker.Reason);
        Assert.Equal(_fleet.Now + TimeSpan.FromSeconds(1), waits.NextSoakEnd);

        _fleet.Now += TimeSpan.FromSeconds(1);
        Assert.Equal(18, _fleet.Pass().StartingClusters.Count());
        Assert.Equal("wave 2 of 3 (second): 6 of 60 clusters done", _fleet.Pass().Report!.Summary);
        Assert.Equal(36, _fleet.CompleteWave().StartingClusters.Count());
        Assert.NotNull(_fleet.Pass().Report);
        _fleet.Heal();
        var ended = _fleet.Pass();
        Assert.Null(ended.Report);
        Assert.Equal("r1", ended.Rollout.Base);
        Assert.Empty(ended.Rollout.Entries);
        Assert.Empty(ended.Rollout.Changes);
    }

    [Fact]
    public void Later_wave_needs_a_person_while_a_canary_needs_an_approval()
    {
        _fleet.Push("new");
        _fleet.Report(0, ClusterPhase.Blocked, new(ReconcileBlockers.NeedsApproval, "data is lost", "Approve it") { Approval = "d1" });

        var blocker = _fleet.Pass().Holds[Key(6)].Blocker;
        Assert.Equal(ChangeControlBlockers.RolloutStopped, blocker.Kind);
        Assert.Contains($"{Key(0)} needs an approval", blocker.Reason, StringComparison.Ordinal);
        _fleet.Heal(0);
        Assert.Equal(18, _fleet.CompleteWave().StartingClusters.Count());
    }

    [Fact]
    public void Soak_time_restarts_if_a_cluster_is_briefly_unhealthy()
    {
        _fleet.Push("new");
        _fleet.Heal();
        _fleet.Now += Soak / 2;
        _fleet.ForgetReport(0);
        Assert.Empty(_fleet.Pass().StartingClusters);
        _fleet.Heal();
        _fleet.Now += Soak / 2;
        Assert.Empty(_fleet.Pass().StartingClusters);
        _fleet.Now += Soak / 2;
        Assert.Equal(18, _fleet.Pass().StartingClusters.Count());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Reaching_the_failure_threshold_stops_the_rollout_and_names_the_failed_clusters(int stopAfter)
    {
        _fleet.StopAfterFailures = stopAfter;
        _fleet.Push("new");
        _fleet.CompleteWave();
        var broken = Enumerable.Range(6, stopAfter).ToList();
        broken.ForEach(_fleet.Fail);

        var stopped = _fleet.CompleteWave();

        Assert.Empty(stopped.StartingClusters);
        Assert.Equal(36, stopped.Holds.Count);
        Assert.All(stopped.Holds.Values, held => Assert.Equal(ChangeControlBlockers.RolloutStopped, held.Blocker.Kind));
        Assert.Contains($"because {string.Join(", ", broken.Select(Key))} failed", stopped.Report!.Stopped, StringComparison.Ordinal);

        // The rollout continues if the number of failures is below the threshold.
        _fleet.Heal(6);
        Assert.Equal(36, _fleet.CompleteWave().StartingClusters.Count());
    }

    /// <summary>The unrelated commits arrive in the same poll as the change, and after the failure.</summary>
    [Fact]
    public void Stopped_rollout_names_the_commit_that_changed_the_failed_cluster()
    {
        _fleet.Set("spec.version", "new").Commit().Commit().Pass();
        _fleet.Fail(0);

        Assert.Contains("Revert r1 or", _fleet.Commit().Pass().Report!.Stopped, StringComparison.Ordinal);
    }

    [Fact]
    public void Rollback_skips_the_waves()
    {
        _fleet.Push("new");
        _fleet.CompleteWave();
        _fleet.Fail(7);

        var back = _fleet.Push("old");

        Assert.Equal(24, back.StartingClusters.Count());
        Assert.Empty(back.Holds);
        _fleet.Heal();
        Assert.Null(_fleet.Pass().Report);
    }

    [Fact]
    public void Rollback_of_a_completed_rollout_skips_the_waves_but_applying_the_change_again_does_not()
    {
        _fleet.Push("new");
        _fleet.CompleteWave();
        _fleet.CompleteWave();
        Assert.Null(_fleet.CompleteWave().Report);

        Assert.Equal(60, _fleet.Push("old").StartingClusters.Count());
        Assert.Null(_fleet.CompleteWave().Report);
        Assert.Equal(6, _fleet.Push("new").StartingClusters.Count());
    }

    [Fact]
    public void Fix_for_only_the_failed_cluster_starts_immediately()
    {
        FailInSecondWave();

        Assert.Equal(Keys(7), _fleet.Push("newer", 7).StartingClusters);
    }

    [Fact]
    public void Fix_for_all_clusters_reaches_a_failed_cluster_after_the_earlier_waves()
    {
        FailInSecondWave();

        Assert.Equal(Keys(0, 1, 2, 3, 4, 5), _fleet.Push("newer").StartingClusters);
        Assert.Equal(18, _fleet.CompleteWave().StartingClusters.Count());
    }

    [Fact]
    public void Approval_of_a_fix_releases_only_the_failed_cluster()
    {
        FailInSecondWave();

        _fleet.Approvals = _fleet.Push("newer").Holds[Key(7)].Blocker.Remediation.Split('"')[1];

        Assert.Equal(Keys(7), _fleet.Commit().Pass().StartingClusters);
    }

    [Fact]
    public void Wave_limits_the_number_of_concurrent_changes()
    {
        _fleet.AtOnce = 4;
        Assert.Equal(4, _fleet.Push("new").StartingClusters.Count());
        var full = _fleet.Pass();
        Assert.Empty(full.StartingClusters);
        Assert.Matches(@"wave 1 of 3 \(canary\).* limit of 4$", full.Holds[Key(5)].Blocker.Reason);
        _fleet.Heal(0);
        Assert.Equal(Keys(4), _fleet.Pass().StartingClusters);
    }

    [Fact]
    public void Suspended_canary_does_not_block_the_next_wave_if_other_canaries_pass()
    {
        _fleet.Push("new");
        _fleet.Set("spec.suspend", "true", 3).Commit().Pass();

        Assert.Equal(18, _fleet.CompleteWave().StartingClusters.Count());
    }

    [Fact]
    public void Change_to_a_single_cluster_does_not_wait_for_earlier_waves()
    {
        var plan = _fleet.Push("new", 59);

        Assert.Equal(Keys(59), plan.StartingClusters);
        Assert.Equal("wave 1 of 1 (rest): 0 of 1 clusters done", plan.Report!.Summary);
    }

    /// <summary>The canary's desired state is unknown, so its health does not show that the change is safe.</summary>
    [Fact]
    public void Invalid_manifest_blocks_later_waves_until_it_is_fixed()
    {
        _fleet.Invalid.Add(0);
        Assert.Equal(Keys(1, 2, 3, 4, 5), _fleet.Push("new").StartingClusters);

        var waits = _fleet.CompleteWave();

        Assert.Empty(waits.StartingClusters);
        Assert.Matches(@"^wave 2 of 3 \(second\) .* \(canary\).* etcd/c00 .* invalid manifest$", waits.Holds[Key(6)].Blocker.Reason);
        Assert.Equal("rollout-stopped", waits.Holds[Key(6)].Blocker.Rule);
        _fleet.Invalid.Clear();
        Assert.Equal(Keys(0), _fleet.Commit().Pass().StartingClusters);
        Assert.Equal(18, _fleet.CompleteWave().StartingClusters.Count());
    }

    [Fact]
    public void Invalid_fix_for_a_failed_cluster_keeps_the_rollout_stopped()
    {
        _fleet.Push("new");
        _fleet.Fail(0);
        Assert.NotNull(_fleet.Pass().Report!.Stopped);

        _fleet.Invalid.Add(0);
        var stopped = _fleet.Push("newer");

        Assert.Empty(stopped.StartingClusters);
        Assert.All(stopped.Holds.Values, held => Assert.Equal(ChangeControlBlockers.RolloutStopped, held.Blocker.Kind));
    }

    /// <summary>Otherwise, the cluster would roll back to its previous spec and later roll forward again.</summary>
    [Fact]
    public void Cluster_keeps_its_rollout_revision_after_its_manifest_becomes_invalid()
    {
        _fleet.Push("new");
        _fleet.Invalid.Add(0);

        Assert.Equal("r1", _fleet.Commit().Pass().Rollout.Entries[Key(0)].Revision);
    }

    /// <summary>A restarted operator has not observed the failure and needs time to detect it again.</summary>
    [Fact]
    public void Failure_persists_until_the_cluster_is_healthy_or_gets_a_newer_commit()
    {
        _fleet.AtOnce = 4;
        _fleet.Push("new");
        _fleet.Fail(0);
        _fleet.Pass();
        _fleet.ForgetReport(0);
        _fleet.Heal(1);

        var stopped = _fleet.Pass();

        Assert.Empty(stopped.StartingClusters);
        Assert.Contains("because etcd/c00 failed", stopped.Report!.Stopped, StringComparison.Ordinal);
        Assert.Contains(Key(0), _fleet.Push("newer").StartingClusters);
        Assert.Null(_fleet.Pass().Report!.Stopped);
    }

    /// <summary>The base revision cannot advance while a manifest is invalid, but new commits are still rolled out.</summary>
    [Fact]
    public void Rollback_skips_the_waves_while_another_manifest_is_invalid()
    {
        _fleet.Invalid.Add(59);
        _fleet.Push("new");
        _fleet.CompleteWave();
        _fleet.CompleteWave();
        _fleet.CompleteWave();
        _fleet.Push("newer");
        _fleet.CompleteWave();

        // The last wave has not received the newer commit yet.
        Assert.Equal(24, _fleet.Push("new").StartingClusters.Count());
    }

    [Fact]
    public void Invalid_manifest_alone_does_not_start_a_rollout()
    {
        _fleet.Invalid.Add(0);

        Assert.Null(_fleet.Commit().Pass().Report);
    }

    /// <summary>The next wave must start when the wait ends, even if there is no new commit.</summary>
    [Fact]
    public void Planner_schedules_the_next_wave_after_a_tolerated_failure()
    {
        _fleet.StopAfterFailures = 2;
        _fleet.Push("new");
        _fleet.Heal();
        _fleet.Now += Soak;
        _fleet.Fail(0);
        Assert.Equal(_fleet.Now + Soak, _fleet.Pass().NextSoakEnd);
        _fleet.Now += Soak;
        Assert.Equal(18, _fleet.Pass().StartingClusters.Count());
    }

    [Fact]
    public void Tolerated_failure_does_not_hold_later_rollouts_while_the_cluster_retries()
    {
        _fleet.StopAfterFailures = 2;
        _fleet.Push("new");
        _fleet.Fail(0);
        _fleet.CompleteWave();
        _fleet.CompleteWave();
        Assert.Null(_fleet.CompleteWave().Report);

        _fleet.ForgetReport(0);
        Assert.Equal(Keys(59), _fleet.Push("newer", 59).StartingClusters);
        _fleet.Fail(0);
        Assert.Equal(Keys(58), _fleet.Push("newer", 58).StartingClusters);
    }

    [Fact]
    public void Suspended_canary_with_an_invalid_manifest_does_not_hold_later_waves()
    {
        _fleet.Set("spec.suspend", "true", 0).Commit().Pass();
        _fleet.Report(0, ClusterPhase.Suspended);
        _fleet.Invalid.Add(0);
        _fleet.Push("new");

        Assert.Equal(18, _fleet.CompleteWave().StartingClusters.Count());
    }

    [Fact]
    public void Fix_for_a_failed_cluster_does_not_wait_for_an_unrelated_invalid_canary()
    {
        FailInSecondWave();
        _fleet.Invalid.Add(0);
        _fleet.Commit().Pass();

        Assert.Equal(Keys(7), _fleet.Push("newer", 7).StartingClusters);
    }

    [Theory]
    [InlineData(false, null)]
    [InlineData(true, null)]
    [InlineData(true, "d1")]
    public void Fix_for_a_cluster_that_broke_outside_a_rollout_does_not_wait_for_other_changes(bool hasCanaryFailed, string? approval)
    {
        _fleet.Push("new", 0);
        if (hasCanaryFailed)
        {
            _fleet.Fail(0);
        }

        _fleet.Report(59, ClusterPhase.Blocked, new(new("cluster-lost"), "all members are lost", "Restore") { Approval = approval });

        Assert.Equal(Keys(59), _fleet.Set("spec.restore", "snapshot", 58, 59).Commit().Pass().StartingClusters);
    }

    [Fact]
    public void Fix_for_a_blocked_cluster_offers_an_approval_if_its_canary_cannot_start()
    {
        _fleet.Push("new", 0);
        _fleet.Fail(0);
        _fleet.Fail(59);

        _fleet.Approvals = _fleet.Push("newer", 1, 59).Holds[Key(59)].Blocker.Remediation.Split('"')[1];

        Assert.Equal(Keys(59), _fleet.Commit().Pass().StartingClusters);
    }

    [Fact]
    public void Healthy_cluster_that_reports_its_hold_or_drift_is_not_urgent()
    {
        _fleet.Push("new", 0);
        _fleet.Report(58, ClusterPhase.Blocked, new(ChangeControlBlockers.RolloutStopped, "untested", "Approve") { Approval = "d1" });
        _fleet.Report(59, ClusterPhase.Blocked, new(ReconcileBlockers.ReportOnly, "the cluster has drift", "Correct the drift"));

        Assert.Empty(_fleet.Push("newer", 58, 59).StartingClusters);
    }

    [Fact]
    public void Manifest_that_withdraws_a_tombstone_starts_immediately()
    {
        _fleet.Tombstones.Add(59);
        _fleet.Commit().Pass();
        _fleet.Push("new", 0);

        _fleet.Tombstones.Clear();

        Assert.Equal(Keys(59), _fleet.Set("spec.restore", "snapshot", 59).Commit().Pass().StartingClusters);
    }

    [Fact]
    public void Waiting_cluster_keeps_the_last_annotations_that_it_received()
    {
        _fleet.Push("new", 0);
        _fleet.Tombstones.Add(59);
        _fleet.Commit().Pass();

        var plan = _fleet.Push("new", 59);

        Assert.Empty(plan.StartingClusters);
        Assert.Equal("r2", plan.Rollout.Entries[Key(59)].Revision);
    }

    private void FailInSecondWave()
    {
        _fleet.Push("new");
        _fleet.CompleteWave();
        _fleet.Heal();
        _fleet.Fail(7);
        _fleet.Pass();
    }
}
