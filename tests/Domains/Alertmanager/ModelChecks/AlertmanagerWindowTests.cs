namespace GitOpsOperator.Domains.Alertmanager.Tests.ModelChecks;

/// <summary>Checks that a closed maintenance window changes only replicas that fail.</summary>
[Tier(Tier.Test)]
public sealed class AlertmanagerWindowTests
{
    private static readonly ServerWindows Windows = new(new AlertmanagerDomainAdapter(), newerVersion: "v0.33.1");

    [Theory]
    [InlineData("{replicas: 1}", "{}")]
    [InlineData("{replicas: 2}", ServerVerdicts.LargerVolumes)]
    public Task Drained_replica_keeps_its_template(string size, string otherChange) =>
        Windows.AssertDrainedReplicaKeepsItsTemplateAsync(size, otherChange);

    [Theory]
    [InlineData("{replicas: 1}", "{}", true)]
    [InlineData("{replicas: 1}", "{}", false)]
    [InlineData("{replicas: 2}", "{replicas: 1}", true)]
    [InlineData("{replicas: 2}", ServerVerdicts.LargerVolumes, true)]
    public Task Crashed_shard_is_repaired_as_planned(string size, string otherChange, bool hasVolumes) =>
        Windows.AssertCrashedShardIsRepairedAsync(size, otherChange, hasVolumes);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task Commit_during_a_rollout_does_not_restart_a_healthy_replica(bool crashes) => Windows.AssertNewerCommitWaitsAsync(crashes);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task Missing_pod_is_repaired_only_if_it_is_refused(bool isRefused) => Windows.AssertRefusedPodsAreRepairedAsync(isRefused);

    [Fact]
    public Task Repair_introduces_no_version() => Windows.AssertRepairWaitsForTheVersionToBeRevertedAsync("{replicas: 1}");

    [Fact]
    public Task Replica_is_added_to_a_shard_that_is_down() => Windows.AssertReplicaIsAddedToALostOneAsync();

    [Fact]
    public Task Upgrade_finishes_while_a_newer_commit_waits() => Windows.AssertInterruptedUpgradeFinishesAsync("{replicas: 2}");

    [Fact]
    public Task Fix_that_starts_inside_the_window_finishes() => Windows.AssertFixInsideTheWindowFinishesAsync();

    [Fact]
    public Task Rollout_finishes_after_the_window_closes() => Windows.AssertStartedRolloutFinishesAsync("{replicas: 2}");

    [Theory]
    [Tier(Tier.Long)]
    [InlineData("{replicas: 1}", true)]
    [InlineData("{replicas: 1}", false)]
    [InlineData("{replicas: 2}", true)]
    public Task Closed_window_changes_no_healthy_replica_under_random_faults(string size, bool hasVolumes) =>
        Windows.AssertInvariantAsync(size, hasVolumes, seeds: 40);
}
