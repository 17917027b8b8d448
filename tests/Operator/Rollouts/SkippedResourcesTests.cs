using static GitOpsOperator.Operator.Tests.Rollouts.TestFleet;

namespace GitOpsOperator.Operator.Tests.Rollouts;

/// <summary>Tests changes that make a canary skip a monitor that they do not edit.</summary>
public sealed class SkippedResourcesTests
{
    private const string WebField = "ServiceMonitor a/web spec.scrapeClass";

    private readonly TestFleet _fleet = new(1, 1, 1);

    public SkippedResourcesTests()
    {
        _fleet.Set(WebField, "tls").Set("ServiceMonitor a/broken-before spec.scrapeClass", "missing").Commit().Pass();
        _fleet.CompleteWave();
        _fleet.CompleteWave();
        _fleet.CompleteWave();
        _fleet.Skip(0, "broken-before");
        _fleet.Set("spec.scrapeClasses[0].name", "renamed").Commit().Pass();
    }

    [Fact]
    public void Canary_does_not_pass_a_change_that_makes_it_skip_an_unedited_resource()
    {
        _fleet.Skip(0, "broken-before", "web");
        Assert.Empty(_fleet.CompleteWave().StartingClusters);

        // A second commit must not make the skipped resource count as an earlier problem.
        _fleet.Push("new");
        _fleet.Skip(0, "broken-before", "web");
        var hold = _fleet.CompleteWave().Holds[Key(1)].Blocker;
        Assert.EndsWith("etcd/c00 skips ServiceMonitor a/web", hold.Reason, StringComparison.Ordinal);
        Assert.EndsWith("remove the resource from Git, or revert the change", hold.Remediation, StringComparison.Ordinal);

        _fleet.Skip(0, "broken-before");
        Assert.Equal(Keys(1), _fleet.CompleteWave().StartingClusters);
    }

    [Fact]
    public void Removing_the_skipped_resource_from_Git_continues_the_rollout()
    {
        _fleet.Skip(0, "web");
        Assert.Empty(_fleet.CompleteWave().StartingClusters);

        _fleet.Set(WebField, null).Commit().Pass();

        Assert.Equal(Keys(1), _fleet.CompleteWave().StartingClusters);
    }

    [Fact]
    public void Reverting_the_change_ends_the_rollout()
    {
        _fleet.Skip(0, "web");
        Assert.Empty(_fleet.CompleteWave().StartingClusters);

        _fleet.Set("spec.scrapeClasses[0].name", null).Commit().Pass();

        Assert.Null(_fleet.CompleteWave().Report);
    }

    [Fact]
    public void Broken_monitor_that_is_not_in_Git_holds_no_wave()
    {
        _fleet.Skip(0, "broken-before", "of-another-team");

        Assert.Equal(Keys(1), _fleet.CompleteWave().StartingClusters);
    }
}
