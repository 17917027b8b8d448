using GitOpsOperator.Monitoring.Rendering;
using GitOpsOperator.Reconcile.Preflight.Restarts;
using GitOpsOperator.Reconcile.Reviews;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>Tests how the reviewed plan of a change is compared with the actual plan at the time of the merge.</summary>
public sealed class PrometheusReviewedTests
{
    private const string Where = "pull request 7";

    private static readonly PrometheusDesired Desired = Desired("externalUrl: https://prometheus.example");

    [Fact]
    public async Task Change_that_matches_its_reviewed_plan_is_applied()
    {
        var live = await (await RunningAsync(Desired())).SeenByAsync(Desired);

        var (end, steps) = Walk(ReviewedOn(live), live);

        Assert.Equal(2, steps.Count(step => step is PrometheusStep.RestartReplica));
        Assert.DoesNotContain(steps, step => step is ServerStep.HoldBack);
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(Desired, end));
    }

    [Fact]
    public async Task Change_worse_than_reviewed_is_held_until_it_matches_the_reviewed_plan_again()
    {
        var live = await (await RunningAsync(Desired())).SeenByAsync(Desired);
        var reviewed = ReviewedOn(live) with { Reviewed = ReviewedOn(live).Reviewed! with { RestartCount = 0 } };

        var hold = Assert.IsType<ServerStep.HoldBack>(
            Assert.IsType<Decision<ServerStep>.Act>(PrometheusPlanner.DecideNext(reviewed, live)).Step
        );
        live = new PrometheusModel(reviewed, Hashes).Apply(live, hold);
        var kept = HeldChange.Parse(
            PrometheusRendering.RenderConfirmedFilesSecret(reviewed, live).Metadata.Annotations[HeldChange.Annotation]
        );
        Assert.Equal(live.HeldChange, kept);
        foreach (var candidate in new[] { reviewed, Desired })
        {
            var blocked = Assert.IsType<Decision<ServerStep>.Blocked>(PrometheusPlanner.DecideNext(candidate, live));
            Assert.Equal(ReconcileBlockers.WorseThanReviewed.Id, blocked.Cause.Rule);
            Assert.Contains("2 restarts instead of 0", blocked.Cause.Reason, StringComparison.Ordinal);
            Assert.Contains(Where, blocked.Cause.Reason, StringComparison.Ordinal);
        }

        // Simulate that the current plan matches the reviewed plan again.
        var (_, steps) = Walk(
            Desired,
            live with
            {
                HeldChange = live.HeldChange! with { Reviewed = live.HeldChange.Reviewed with { RestartCount = 2 } },
            }
        );
        Assert.Equal(2, steps.Count(step => step is PrometheusStep.RestartReplica));
    }

    [Fact]
    public async Task Hold_is_released_by_a_commit_to_the_Prometheus_but_not_to_a_monitor()
    {
        var selecting = Desired("externalUrl: https://prometheus.example\nserviceMonitorSelector: {}");
        var (live, _) = Walk(
            selecting with
            {
                Reviewed = new(Where, true, null, false, 0, 0, 0, RestartCount: 0),
            },
            await (await RunningAsync(Desired())).SeenByAsync(selecting)
        );

        var withoutMonitor = selecting with { Manifest = selecting.Manifest with { Objects = [] } };
        (live, _) = Walk(withoutMonitor, await live.SeenByAsync(withoutMonitor));
        Assert.Equal(ReconcileBlockers.WorseThanReviewed.Id, PrometheusPlanner.DecideNext(withoutMonitor, live).Blocker?.Rule);

        var again = withoutMonitor with { Commit = "c0ffee06" };
        var (end, _) = Walk(again, live);
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(again, end));
    }

    [Theory]
    [InlineData("previous", false)]
    [InlineData(null, true)]
    public async Task Pending_check_holds_a_changed_Service_but_not_a_lost_one(string? serviceHash, bool isApplied)
    {
        var live = await (await RunningAsync(Desired())).SeenByAsync(Desired);

        var decision = PrometheusPlanner.DecideNext(
            Desired,
            live with
            {
                ServiceHash = serviceHash,
                PodCheck = PodCheck.CreatePending("no response"),
            }
        );

        Assert.Equal(isApplied, decision is Decision<ServerStep>.Act { Step: ServerStep.ApplyService });
    }

    [Fact]
    public async Task Newer_review_replaces_the_review_of_a_hold()
    {
        var live = await (await RunningAsync(Desired())).SeenByAsync(Desired);
        var newer = ReviewedOn(live);
        var (held, _) = Walk(newer with { Reviewed = newer.Reviewed! with { RestartCount = 0 } }, live);
        Assert.NotNull(held.HeldChange);

        var (end, _) = Walk(newer, held);

        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(newer, end));
    }

    [Fact]
    public async Task Change_that_was_reviewed_before_a_scale_up_completed_is_not_held()
    {
        var (grown, changed) = (Desired("replicas: 3"), Desired("replicas: 3\nlogLevel: debug"));
        var plan = PrometheusForecast.ComputeForecast(changed, await (await RunningAsync(Desired())).SeenByAsync(changed));
        var reviewed = changed with { Reviewed = PlanReview.Summarize(plan, Where) };

        var (_, steps) = Walk(reviewed, await (await RunningAsync(grown)).SeenByAsync(changed));

        Assert.Equal((2, 3), (plan.Summary.Restart, steps.Count(step => step is PrometheusStep.RestartReplica)));
    }

    [Fact]
    public async Task Hold_recorded_by_an_earlier_release_stays_in_force()
    {
        var live = await (await RunningAsync(Desired())).SeenByAsync(Desired);
        var change = $"{ServerObjects.ComputeDesiredHash(Desired)}/{live.Rendered.Files!.Digest}";
        var annotation = new HeldChange(change, ReviewedOn(live).Reviewed! with { RestartCount = 0 }).Serialize();

        var (end, _) = Walk(Desired, live with { HeldChange = HeldChange.Parse(annotation) });

        Assert.Equal(ReconcileBlockers.WorseThanReviewed.Id, PrometheusPlanner.DecideNext(Desired, end).Blocker?.Rule);
        Assert.Equal(Desired.Commit, end.HeldChange!.Commit);
    }

    [Fact]
    public async Task Hold_for_a_different_change_is_cleared()
    {
        var live = await (await RunningAsync(Desired())).SeenByAsync(Desired);
        live = live with { HeldChange = new("another change", ReviewedOn(live).Reviewed! with { RestartCount = 0 }) };

        var (end, steps) = Walk(Desired, live);

        Assert.Contains(steps, step => step is PrometheusStep.RestartReplica);
        Assert.Null(end.HeldChange);
    }

    [Fact]
    public async Task Change_in_progress_continues_even_if_it_is_worse_than_reviewed()
    {
        var live = await (await RunningAsync(Desired())).SeenByAsync(Desired);
        var worse = ReviewedOn(live) with { Reviewed = ReviewedOn(live).Reviewed! with { RestartCount = 0 } };
        live = new PrometheusModel(Desired, Hashes).Apply(live, new ServerStep.Begin());

        Assert.IsType<PrometheusStep.ApplyShard>(Assert.IsType<Decision<ServerStep>.Act>(PrometheusPlanner.DecideNext(worse, live)).Step);
    }

    [Fact]
    public async Task Monitor_change_completes_despite_a_refused_pod_change_only_if_it_is_reloaded()
    {
        var refused = Desired(
            "serviceMonitorSelector: {}\nstorage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}"
        );
        var running = Desired(
            "serviceMonitorSelector: {}\nstorage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 2Gi}}}}}"
        );
        var live = await RunningAsync(running);
        var withoutMonitor = refused with { Manifest = refused.Manifest with { Objects = [] } };
        var baseline = PrometheusForecast.ComputeForecast(refused, await live.SeenByAsync(refused));
        var plan = PrometheusForecast.ComputeForecast(withoutMonitor, await live.SeenByAsync(withoutMonitor));
        var monitorChange = new FieldChange("ServiceMonitor default/shop spec.jobLabel", "app", null);

        Assert.True(ExistingBlocker.IsUnrelated(plan, baseline, [monitorChange]));
        Assert.False(ExistingBlocker.IsUnrelated(baseline, baseline, [monitorChange]));
        Assert.False(ExistingBlocker.IsUnrelated(plan, baseline, [monitorChange, new("spec.replicas", "2", "3")]));
    }

    private static PrometheusDesired ReviewedOn(PrometheusLive live) =>
        Desired with
        {
            Reviewed = PlanReview.Summarize(PrometheusForecast.ComputeForecast(Desired, live), Where),
        };
}
