using GitOpsOperator.Operator.ChangeControl;
using static GitOpsOperator.Operator.Tests.Rollouts.TestFleet;

namespace GitOpsOperator.Operator.Tests.Rollouts;

/// <summary>Opens rollout records in the format of the first release, which tracked specs but not edits.</summary>
public sealed class ReleasedRolloutRecordTests
{
    // The digests of the manifests with these values of spec.version.
    private const string Older = "864af6beafd1f6cc";
    private const string Old = "36a8beb784d43993";
    private const string New = "f9830d0753140c99";
    private const string Newer = "ad552dfcadc810a6";

    private readonly TestFleet _fleet = new(1, 1, 1);

    [Fact]
    public void Finished_rollout_starts_nothing_and_can_be_rolled_back()
    {
        _fleet.Record = $"base r0\nformer etcd/c00 {Older}\nformer etcd/c01 {Older}\nformer etcd/c02 {Older}";

        Assert.Null(_fleet.Pass().Report);
        Assert.Equal(Keys(0, 1, 2), _fleet.Push("older").StartingClusters);
    }

    [Fact]
    public void Rollout_in_progress_continues_with_its_soak_time()
    {
        Open($"etcd/c00 {Old} {New} 1799990000 done\netcd/c01 {Old} {New} 1800000000");
        _fleet.Heal(1);

        var resumed = _fleet.Pass();

        Assert.Empty(resumed.StartingClusters);
        Assert.Equal("wave 2 of 3 (second): 1 of 3 clusters done", resumed.Report!.Summary);
        Assert.Equal(_fleet.Now + Soak, resumed.NextSoakEnd);
        Assert.Equal(Keys(2), _fleet.CompleteWave().StartingClusters);
        Assert.Null(_fleet.CompleteWave().Report);
    }

    [Fact]
    public void Stopped_rollout_stays_stopped_and_can_be_reverted()
    {
        Open($"etcd/c00 {Old} {New} 1799990000 done\netcd/c01 {Old} {New} 1799999000 failed");

        var stopped = _fleet.Commit().Pass();

        Assert.Equal(ChangeControlBlockers.RolloutStopped, stopped.Holds[Key(2)].Blocker.Kind);
        Assert.Contains("etcd/c01 failed after being updated. Revert r1 ", stopped.Report!.Stopped, StringComparison.Ordinal);
        Assert.Equal(Keys(0, 1), _fleet.Push("old").StartingClusters);
    }

    /// <summary>The upgraded operator's first pass already sees the commit that rescues the canary.</summary>
    [Theory]
    [InlineData("spec.version", "old")]
    [InlineData("spec.suspend", "true")]
    public void Stopped_rollout_stays_stopped_if_only_the_canary_is_rescued(string path, string value)
    {
        Open($"etcd/c00 {Old} {New} 1799990000 failed");

        _fleet.Set(path, value, 0).Commit().Pass();

        var held = _fleet.CompleteWave().Holds;
        Assert.Equal(Keys(1, 2), held.Keys.Order());
        Assert.All(held.Values, hold => Assert.Equal(ChangeControlBlockers.RolloutStopped, hold.Blocker.Kind));
    }

    [Fact]
    public void Rollback_in_progress_needs_no_soak_time()
    {
        _fleet.Commit().Record = $"base r0\nrevision r1\netcd/c00 {Old} {Old} 1800000000";

        Assert.NotNull(_fleet.Pass().Report);
        _fleet.Heal(0);
        Assert.Null(_fleet.Pass().Report);
    }

    [Theory]
    [InlineData("new")]
    [InlineData("old")]
    public void Rollout_of_two_commits_can_be_rolled_back_to_either_earlier_spec(string version)
    {
        _fleet.Set("spec.version", "new").Commit().Set("spec.version", "newer").Commit();
        _fleet.Record = $"base r0\nrevision r2\netcd/c00 {New} {Newer} 1799990000 done\netcd/c01 {New} {Newer} 1800000000";
        _fleet.Pass();

        Assert.Equal(Keys(0, 1), _fleet.Push(version).StartingClusters);
    }

    private void Open(string entries) => _fleet.Set("spec.version", "new").Commit().Record = $"base r0\nrevision r1\n{entries}";
}
