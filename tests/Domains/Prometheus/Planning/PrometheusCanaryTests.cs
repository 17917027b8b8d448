using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>Verifies that the health of the first upgraded replica determines whether the rollout continues.</summary>
public sealed class PrometheusCanaryTests
{
    private static readonly PrometheusDesired Desired = Desired("version: v3.6.0");

    [Fact]
    public async Task Rollout_waits_until_the_canary_scrapes_as_many_targets_as_the_old_replica()
    {
        var waits = Assert.IsType<Decision<ServerStep>.Progress>(
            PrometheusPlanner.DecideNext(Desired, await HalfWayAsync(new(10, 10), new(4, 4)))
        );

        Assert.Equal(
            "prometheus-main-1 (version 3.6.0) to scrape as many targets as prometheus-main-0 (version 3.5.3): 4 of 10 so far",
            waits.Expected
        );
    }

    [Fact]
    public async Task Rollout_is_blocked_if_the_canary_has_fewer_healthy_targets()
    {
        var blocked = Assert.IsType<Decision<ServerStep>.Blocked>(
            PrometheusPlanner.DecideNext(Desired, await HalfWayAsync(new(10, 10), new(10, 8)))
        );

        Assert.Equal("canary-worse", blocked.Cause.Rule);
        Assert.StartsWith(
            "prometheus-main-1 (version 3.6.0) has fewer healthy targets than prometheus-main-0 (version 3.5.3): 8 compared with 10",
            blocked.Cause.Reason,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(10, 10)]
    [InlineData(10, 9)]
    [InlineData(0, 0)]
    public async Task Rollout_continues_if_the_canary_is_about_as_healthy_as_the_old_replica(int had, int up) =>
        Assert.Equal(
            0,
            Assert
                .IsType<PrometheusStep.RestartReplica>(
                    Assert
                        .IsType<Decision<ServerStep>.Act>(
                            PrometheusPlanner.DecideNext(Desired, await HalfWayAsync(new(had, had), new(had, up)))
                        )
                        .Step
                )
                .Ordinal
        );

    [Theory]
    [InlineData("version: v3.5.3")]
    [InlineData("version: v3.5.3-distroless")]
    public async Task Rollback_to_the_previous_version_skips_the_canary_check(string old)
    {
        var live = await (await HalfWayAsync(new(10, 4), new(10, 10), old)).SeenByAsync(Desired(old));
        var approval = PrometheusPlanner.DecideNext(Desired(old), live).Blocker!.Approval!;

        var (_, steps) = Walk(Desired(old, approval), live);

        Assert.Equal(1, Assert.Single(steps.OfType<PrometheusStep.RestartReplica>()).Ordinal);
    }

    /// <summary>Returns the state in which one of two replicas has been upgraded and has settled.</summary>
    private static async Task<PrometheusLive> HalfWayAsync(ScrapedTargets before, ScrapedTargets after, string old = "")
    {
        var live = await (await RunningAsync(Desired(old))).SeenByAsync(Desired);
        var model = new PrometheusModel(Desired, Hashes);
        while (!live.Shards[0].Replicas.Any(replica => replica.Server is { Version: "3.6.0", HasSettled: true }))
        {
            live = PrometheusPlanner.DecideNext(Desired, live) is Decision<ServerStep>.Act { Step: var step }
                ? model.Apply(live, step)
                : model.Advance(live);
        }

        return live.With(0, 0, replica => replica with { Server = replica.GetProcess()! with { Version = "3.5.3", Targets = before } })
            .With(0, 1, replica => replica with { Server = replica.GetProcess()! with { Targets = after } });
    }
}
