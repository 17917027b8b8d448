using GitOpsOperator.Reconcile.Status.Health;
using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Planning;

/// <summary>A new replica has no alerts, so its peers must keep running until Prometheus has resent them.</summary>
public sealed class AlertResendTests
{
    private const string Two = "replicas: 2";
    private const string Reason = "to receive the firing alerts from Prometheus";

    [Theory]
    [InlineData(0, true, true)]
    [InlineData(2, true, true)]
    [InlineData(null, true, true)]
    [InlineData(3, true, false)]
    [InlineData(4, true, false)]
    [InlineData(1, false, false)]
    public async Task Restart_waits_until_a_new_peer_has_as_many_alerts(int? alerts, bool isNew, bool waits)
    {
        var (desired, live) = await RestartSecondReplicaAsync();

        var decision = AlertmanagerPlanner.Decide(desired, Hold(Hold(live, 0, 3, isNew: false), 1, alerts, isNew)).Decision;

        if (waits)
        {
            Assert.EndsWith($"{Reason} before restarting alertmanager-main-0", ExpectWait(decision), StringComparison.Ordinal);
        }
        else
        {
            Assert.True(decision is Decision<ServerStep>.Act { Step: AlertmanagerStep.RestartMember { Ordinal: 0 } }, $"{decision}");
        }
    }

    [Theory]
    [InlineData(3, 0)]
    [InlineData(3, null)]
    [InlineData(null, 0)]
    public async Task Replica_that_receives_no_alerts_blocks_the_rollout_until_an_approval(int? oldAlerts, int? alerts)
    {
        var (desired, live) = await RestartSecondReplicaAsync();
        live = Hold(Hold(live, 0, oldAlerts, isNew: false), 1, alerts, isNew: false);

        var blocker = AlertmanagerPlanner.Decide(desired, live).Decision.Blocker;

        Assert.Equal("canary-worse", blocker?.Rule);
        var approved = Approving(desired, blocker! with { Approval = HealthApproval.ComputeDigest(desired.Source) });
        Assert.IsType<Decision<ServerStep>.Act>(AlertmanagerPlanner.Decide(approved, live).Decision);
    }

    [Fact]
    public async Task Plan_continues_past_the_wait_for_alerts()
    {
        var (desired, live) = await RestartSecondReplicaAsync();
        var steps = new List<ServerStep>();

        Follow(desired, Hold(Hold(live, 0, 3, isNew: false), 1, 0, isNew: true), steps);

        Assert.Equal(0, Assert.Single(steps.OfType<AlertmanagerStep.RestartMember>()).Ordinal);
    }

    [Fact]
    public async Task Scale_down_waits_until_the_remaining_replicas_have_the_alerts()
    {
        var desired = Desired(Two);
        var live = await (await ReachedAsync(Desired("replicas: 3"))).SeenByAsync(desired);
        live = Hold(Hold(Hold(live, 0, 0, isNew: true), 1, 0, isNew: true), 2, 3, isNew: false);

        Assert.EndsWith($"{Reason} before scaling down", ExpectWait(DecideScaling(desired, live)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Temporary_replica_stays_until_the_single_replica_has_the_alerts()
    {
        var desired = Desired("replicas: 1\nlogLevel: debug");
        var model = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered);
        var live = await (await ReachedAsync(Desired("replicas: 1"))).SeenByAsync(desired);
        live = model.Advance(model.Apply(live, new AlertmanagerStep.ApplyStatefulSet(0, 2, IsNew: false)));
        live = model.Advance(model.Apply(live, new AlertmanagerStep.RestartMember(0, 0, live.Replicas[0].PodUid)));
        live = Hold(Hold(live, 0, 0, isNew: true), 1, 3, isNew: true);

        Assert.EndsWith($"{Reason} before scaling down", ExpectWait(DecideScaling(desired, live)), StringComparison.Ordinal);
        Assert.Single(Follow(desired, live, []).Replicas);
    }

    [Fact]
    public async Task Convergence_does_not_wait_for_the_alerts_of_the_last_replica()
    {
        var desired = Desired(Two);
        var live = Hold(Hold(await ReachedAsync(desired), 0, 0, isNew: true), 1, 3, isNew: true);

        Assert.IsType<Decision<ServerStep>.Converged>(AlertmanagerPlanner.Decide(desired, live).Decision);
    }

    /// <summary>Applies the steps that precede a change to the StatefulSet, and returns the next decision.</summary>
    private static Decision<ServerStep> DecideScaling(AlertmanagerDesired desired, AlertmanagerLive live)
    {
        var decision = AlertmanagerPlanner.Decide(desired, live).Decision;
        return decision is Decision<ServerStep>.Act { Step: not ServerStep.ApplySet and var step }
            ? DecideScaling(desired, new AlertmanagerModel(desired, AlertmanagerHashes.Rendered).Apply(live, step))
            : decision;
    }

    private static string ExpectWait(Decision<ServerStep> decision) => Assert.IsType<Decision<ServerStep>.Progress>(decision).Expected;

    private static AlertmanagerLive Hold(AlertmanagerLive live, int ordinal, int? alerts, bool isNew) =>
        live.With(ordinal, replica =>
            replica with
            {
                Server = replica.GetProcess()! with { AlertCount = alerts, HasCountFailed = alerts is null, HasStartedRecently = isNew },
            }
        );

    private static async Task<(AlertmanagerDesired Desired, AlertmanagerLive Live)> RestartSecondReplicaAsync()
    {
        var desired = Desired($"{Two}\nlogLevel: debug");
        var model = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered);
        var live = await (await ReachedAsync(Desired(Two))).SeenByAsync(desired);
        live = model.Apply(live, new AlertmanagerStep.ApplyStatefulSet(0, desired.Replicas, IsNew: false));
        return (desired, model.Advance(model.Apply(live, new AlertmanagerStep.RestartMember(0, 1, live.Replicas[1].PodUid))));
    }
}
