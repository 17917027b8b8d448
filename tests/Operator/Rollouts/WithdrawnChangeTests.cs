using GitOpsOperator.Operator.Rollouts;
using static GitOpsOperator.Operator.Tests.Rollouts.TestFleet;

namespace GitOpsOperator.Operator.Tests.Rollouts;

/// <summary>Tests commits that undo or extend a change while it is being rolled out.</summary>
public sealed class WithdrawnChangeTests
{
    private readonly TestFleet _fleet = new(1, 1, 1);

    [Theory]
    [InlineData("spec.memory", null, true)]
    [InlineData("spec.memory", "1Gi", true)]
    [InlineData("spec.size", "5", false)]
    public void Held_commit_supersedes_a_started_change_only_if_it_edits_that_change(string path, string? value, bool isSuperseded)
    {
        _fleet.Set("spec.memory", "900Ti", 2).Commit().Pass();

        var held = _fleet.Set(path, value, 2).Push("new").Holds;

        Assert.Equal((false, isSuperseded), (held[Key(1)].Blocker.SupersedesManifest, held[Key(2)].Blocker.SupersedesManifest));
    }

    [Theory]
    [InlineData("spec.memory", "900Ti", true)]
    [InlineData("spec.memory", "1Gi", false)]
    [InlineData("spec.size", "5", false)]
    public void Held_commit_supersedes_a_rollback_only_if_it_applies_an_undone_edit(string path, string value, bool isSuperseded)
    {
        _fleet.Set("spec.memory", "900Ti", 2).Commit().Pass();
        Assert.Equal(Keys(2), _fleet.Set("spec.memory", null, 2).Commit().Pass().StartingClusters);

        var held = _fleet.Set(path, value, 2).Push("new").Holds;

        Assert.Equal(isSuperseded, held[Key(2)].Blocker.SupersedesManifest);
    }

    [Fact]
    public void Unrelated_commit_does_not_supersede_the_rollback_of_a_finished_rollout()
    {
        _fleet.Set("spec.memory", "900Ti", 2).Commit().Pass();
        Assert.Null(_fleet.CompleteWave().Report);
        _fleet.Set("spec.memory", null, 2).Commit().Pass();

        Assert.False(_fleet.Push("new").Holds[Key(2)].Blocker.SupersedesManifest);
    }

    [Fact]
    public void Held_commit_supersedes_a_deletion()
    {
        _fleet.Tombstones.Add(2);
        _fleet.Commit().Pass();

        Assert.True(_fleet.Push("new").Holds[Key(2)].Blocker.SupersedesManifest);
    }

    [Fact]
    public void Held_commit_supersedes_a_withdrawn_approval()
    {
        _fleet.Approvals = "d1";
        _fleet.Commit().Pass();
        _fleet.Approvals = "";

        Assert.True(_fleet.Push("new").Holds[Key(2)].Blocker.SupersedesManifest);
    }

    [Fact]
    public void Unrelated_canary_edit_does_not_stand_for_a_restored_value()
    {
        _fleet.Set("spec.memory", "900Ti", 2).Commit().Pass();
        _fleet.Set("spec.nodeSelector", "none", 0).Set("spec.version", "new", 0, 2).Commit();
        _fleet.Set("spec.memory", null, 2).Commit().Pass();
        _fleet.Set("spec.nodeSelector", null, 0).Commit().Pass();

        Assert.Equal(Keys(2), _fleet.CompleteWave().StartingClusters);
    }

    [Fact]
    public void Advice_does_not_name_a_commit_that_the_canary_did_not_receive()
    {
        _fleet.Set("spec.version", "new").Commit();
        _fleet.Set("spec.memory", "1Gi", 2).Commit().Pass();

        var held = _fleet.Push("old", 0).Holds;

        Assert.StartsWith("Revert r1 ", held[Key(1)].Blocker.Remediation, StringComparison.Ordinal);
        Assert.StartsWith("Revert the pending edits ", held[Key(2)].Blocker.Remediation, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("good")]
    [InlineData("good for production")]
    public void Revert_of_a_second_list_edit_lets_the_first_edit_finish(string productionItem)
    {
        _fleet.Set("spec.flags[0]", "good").Set("spec.flags[0]", productionItem, 2).Commit().Pass();
        _fleet.CompleteWave();
        _fleet.Set("spec.flags[1]", "bad").Commit().Pass();
        _fleet.Fail(0);
        _fleet.Pass();

        _fleet.Set("spec.flags[1]", null).Commit().Pass();

        Assert.Equal(Keys(2), _fleet.CompleteWave().StartingClusters);
    }

    [Fact]
    public void Revert_of_a_second_list_edit_does_not_release_a_failed_first_edit()
    {
        FailListItemAndRevertCanary();
        _fleet.Set("spec.flags[1]", "harmless", 1, 2).Commit().Pass();

        Assert.Empty(_fleet.Set("spec.flags[1]", null, 1, 2).Commit().Pass().StartingClusters);
    }

    [Fact]
    public void Revert_of_a_canary_that_never_ran_a_list_edit_does_not_release_that_edit()
    {
        _fleet.Set("spec.suspend", "true", 0).Set("spec.flags[0]", "untested").Commit().Pass();

        Assert.Empty(_fleet.Set("spec.flags[0]", null, 0).Set("spec.flags[1]", "harmless", 1, 2).Commit().Pass().StartingClusters);
    }

    [Fact]
    public void Inherited_test_does_not_stop_another_cluster_of_the_same_commit()
    {
        var fleet = new TestFleet(1, 0, 2);
        fleet.Set("spec.suspend", "true", 0).Set("spec.flags[0]", "untested", 0, 1).Commit().Pass();

        Assert.Equal(Keys(2), fleet.Set("spec.flags[1]", "harmless", 1).Push("new", 2).StartingClusters);
    }

    [Fact]
    public void Approval_of_a_list_edit_outlasts_a_second_edit()
    {
        _fleet.Approvals = FailListItemAndRevertCanary().Holds[Key(2)].Blocker.Approval!;
        Assert.Equal(Keys(1), _fleet.Commit().Pass().StartingClusters);

        _fleet.Set("spec.flags[1]", "harmless", 2).Commit().Pass();

        Assert.Equal(Keys(2), _fleet.CompleteWave().StartingClusters);
    }

    private RolloutPlan FailListItemAndRevertCanary()
    {
        _fleet.Set("spec.flags[0]", "bad").Commit().Pass();
        _fleet.Fail(0);
        _fleet.Pass();
        _fleet.Set("spec.flags[0]", null, 0).Commit().Pass();
        return _fleet.CompleteWave();
    }
}
