using static GitOpsOperator.Operator.Tests.Rollouts.TestFleet;

namespace GitOpsOperator.Operator.Tests.Rollouts;

/// <summary>Tests which holds affect the verdict of a review. The model check tests the description of the waves.</summary>
public sealed class RolloutForecastTests
{
    private readonly TestFleet _fleet = new(1, 1, 1);

    [Fact]
    public async Task Merge_that_only_waits_for_its_waves_is_not_blocked()
    {
        var forecast = await _fleet.Set("spec.version", "new").ReviewAsync();

        Assert.NotEmpty(forecast.Lines);
        Assert.Null(forecast.BlockedReason);
    }

    [Fact]
    public async Task Merge_that_no_canary_can_test_is_blocked()
    {
        _fleet.Set("spec.suspend", "true", 0).Commit().Pass();

        var forecast = await _fleet.Set("spec.version", "new").ReviewAsync();

        Assert.Matches("^etcd/c01, etcd/c02 would be blocked: .* etcd/c00 is suspended$", forecast.BlockedReason);
    }

    [Fact]
    public async Task Pull_request_with_the_approval_of_a_stopped_rollout_is_not_blocked()
    {
        _fleet.Set("spec.suspend", "true", 0).Commit().Pass();
        var approval = _fleet.Push("new").Holds[Key(1)].Blocker.Approval!;

        _fleet.Approvals = approval;

        Assert.Null((await _fleet.ReviewAsync()).BlockedReason);
        Assert.Contains(Key(1), _fleet.Commit().Pass().StartingClusters);
    }

    [Fact]
    public async Task Revert_of_only_the_failed_canary_is_not_blocked()
    {
        _fleet.Push("new");
        _fleet.Fail(0);
        _fleet.Pass();

        var forecast = await _fleet.Set("spec.version", "old", 0).ReviewAsync();

        Assert.Contains(forecast.Lines, line => line.StartsWith("blocked: etcd/c01", StringComparison.Ordinal));
        Assert.Null(forecast.BlockedReason);
    }

    [Fact]
    public async Task Review_of_a_fix_shows_the_approval_that_skips_the_canary()
    {
        _fleet.Fail(2);

        var forecast = await _fleet.Set("spec.version", "new").ReviewAsync();

        var approval = _fleet.Commit().Pass().Holds[Key(2)].Blocker.Remediation.Split('"')[1];
        Assert.Contains(forecast.Lines, line => line.Contains(approval, StringComparison.Ordinal));
        Assert.Null(forecast.BlockedReason);
    }

    [Fact]
    public void Status_of_a_failed_cluster_shows_the_approval_that_skips_the_canary()
    {
        _fleet.Fail(2);
        var hold = _fleet.Push("new").Holds[Key(2)].Blocker;
        var failed = RolloutReports.Failed(Key(2), _fleet.Now);

        var published = failed.WithPendingCommit(hold);

        Assert.Equal(failed.Activity, published.Activity);
        Assert.Contains(hold.Remediation, published.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Fix_for_a_canary_that_skips_a_resource_is_not_blocked()
    {
        const string Path = "ServiceMonitor a/web spec.jobLabel";
        _fleet.Set(Path, "bad").Commit().Pass();
        _fleet.Skip(0, "web");
        Assert.Empty(_fleet.CompleteWave().StartingClusters);

        Assert.Null((await _fleet.Set(Path, "good").ReviewAsync()).BlockedReason);
    }

    /// <summary>Both lists contain the canary if the bulk change limit holds an earlier edit of its manifest.</summary>
    [Fact]
    public async Task Cluster_that_is_listed_as_changed_and_as_invalid_counts_as_invalid()
    {
        _fleet.Invalid.Add(0);

        var forecast = await _fleet.Set("spec.version", "new").ReviewAsync();

        Assert.EndsWith("etcd/c00 has an invalid manifest", forecast.BlockedReason, StringComparison.Ordinal);
    }
}
