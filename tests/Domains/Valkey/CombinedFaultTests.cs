using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Steps;
using GitOpsOperator.Reconcile.Writing;
using static GitOpsOperator.Domains.Valkey.Planning.ValkeyForecast;
using static GitOpsOperator.Domains.Valkey.Tests.Scene;

namespace GitOpsOperator.Domains.Valkey.Tests;

/// <summary>Checks that one problem neither waives the checks for another one nor hides its remedy.</summary>
public sealed class CombinedFaultTests
{
    private static readonly ValkeyLive Healthy = Converge(Desire());

    [Fact]
    public void Unready_member_that_still_responds_passes_every_check_before_its_restart()
    {
        var upgrade = Desire("size: 1", "version: 9.2.0");
        var live = RunUntil<RestartMember>(upgrade, Converge(Desire("size: 1")))
            .WithMember(0, member => member with { IsOverdue = true, Pod = member.Pod! with { IsReady = false } });

        Assert.IsType<Decision<ValkeyStep>.Act>(upgrade.Decide(live));
        Assert.Empty(Simulate(upgrade, live with { PodCheck = PodCheck.CreateUnchecked("timeout", PodDoubt.NoResponse) }).Actions);
        Assert.Empty(Simulate(upgrade, live with { PodCheck = PodCheck.CreateUnchecked("quota", PodDoubt.MayFail) }).Actions);
        Assert.Empty(Simulate(upgrade with { IsFromRecord = true }, live).Actions);
        Assert.Empty(Simulate(Desire("size: 1", "storage: {ephemeral: true}"), live).Actions);
    }

    [Fact]
    public void Primary_that_starts_from_its_volume_with_a_later_release_cannot_be_reverted()
    {
        var upgrade = Desire("version: 9.2.0");
        var primary = ObjectId.ForMember(0);
        var stopped = Healthy.WithMember(0, member => new(0) { Claim = member.Claim }) with
        {
            Objects = Healthy.Objects.Remove(primary),
            Record = Healthy.Record! with { Spec = upgrade.Spec },
        };

        Assert.Null(new ApplyObject(primary).Describe(stopped).Undo);
        Assert.NotNull(new ApplyObject(ObjectId.ForMember(1)).Describe(stopped).Undo);
    }

    [Fact]
    public void Restart_of_the_primary_is_an_outage_at_any_size() =>
        Assert.Equal(RiskClass.Outage, new RestartMember(0).Describe(Healthy).Risk);

    [Fact]
    public void Rejected_expansion_hides_no_approval()
    {
        var larger = Desire("storage: {size: 3Gi}");
        var live = Crash(RunUntil<GrowClaim>(larger, Healthy), 1) with { FailedStep = nameof(GrowClaim) };

        Assert.True(larger.Decide(live) is Decision<ValkeyStep>.Act(GrowClaim));
        Assert.NotNull(larger.Decide(Crash(live, 0).WithServer(2, server => server with { IsLinked = false })).Blocker?.Approval);
    }

    [Fact]
    public void Eviction_that_the_budget_would_refuse_waits_until_the_failed_member_has_left()
    {
        var live = Crash(Converge(Desire("size: 5")), 3).WithServer(1, server => server with { HasSkippedCommands = true });

        Assert.Empty(Simulate(Desire("size: 5"), live).Actions);
        Assert.Null(Simulate(Desire(), live).Stop);
    }
}
