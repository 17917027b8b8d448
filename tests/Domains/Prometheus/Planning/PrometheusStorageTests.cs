using GitOpsOperator.Reconcile.Decisions.Steps;
using GitOpsOperator.Reconcile.Members.Volumes;
using GitOpsOperator.Specs.Values;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>Verifies that volumes can be expanded, but cannot be shrunk or replaced.</summary>
public sealed class PrometheusStorageTests
{
    private const string Larger = "storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 2Gi}}}}}";

    [Fact]
    public async Task Expansion_grows_every_PVC_and_recreates_the_StatefulSet_without_restarts()
    {
        var live = await RunningAsync(Desired());
        Assert.Equal(2, live.Shards[0].Claims.Length);

        var (end, steps) = Walk(Desired(Larger), await live.SeenByAsync(Desired(Larger)));

        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(Desired(Larger), end));
        Assert.Equal(
            [
                nameof(GrowClaim),
                nameof(GrowClaim),
                nameof(OrphanStatefulSet),
                nameof(ServerStep.Begin),
                nameof(PrometheusStep.ApplyShard),
                nameof(ServerStep.Confirm),
            ],
            steps.Select(StepKind.GetName)
        );
        Assert.Equal(live.Shards[0].Replicas.Select(replica => replica.PodUid), end.Shards[0].Replicas.Select(replica => replica.PodUid));
    }

    /// <summary>Kubernetes rejects each of these changes to an existing StatefulSet.</summary>
    [Theory]
    [InlineData(Larger)]
    [InlineData("serviceName: other")]
    [InlineData("storage: {volumeClaimTemplate: {metadata: {labels: {a: b}}, spec: {resources: {requests: {storage: 1Gi}}}}}")]
    public async Task Immutable_field_change_also_recreates_the_StatefulSet_of_a_removed_shard(string change)
    {
        var (kept, _) = Walk(Desired(), await (await RunningAsync(Desired("shards: 2"))).SeenByAsync(Desired()));

        var (end, steps) = Walk(Desired(change), await kept.SeenByAsync(Desired(change)));

        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(Desired(change), end));
        Assert.Equal([0, 1], steps.Select(StepKind.Unwrap).OfType<OrphanStatefulSet>().Select(step => step.Index));
        Assert.Equal([(0, true), (1, true)], steps.OfType<ServerStep.ApplySet>().Select(step => (step.Shard, step.IsNew)));
    }

    [Theory]
    [InlineData(null, "standard", 2, true, 0)]
    [InlineData(null, "standard", 3, true, 1)]
    [InlineData("standard", null, 2, true, 1)]
    [InlineData(null, "fast", 2, false, 0)]
    [InlineData("fast", null, 2, false, 0)]
    public async Task Class_name_can_change_if_the_PVCs_have_that_class(
        string? before,
        string? after,
        int replicas,
        bool isAllowed,
        int recreations
    )
    {
        static string Storage(string? name) =>
            "storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}"
            + (name is null ? "}}}" : $", storageClassName: {name}}}}}}}");

        var running = await RunningAsync(Desired(Storage(before)));
        var shard = running.Shards[0];
        shard = shard with { Claims = [.. shard.Claims.Select(claim => claim with { StorageClass = before ?? "standard" })] };
        var desired = Desired($"{Storage(after)}\nreplicas: {replicas}");
        var live = await (running with { Shards = [shard], DefaultStorageClass = "standard" }).SeenByAsync(desired);

        var plan = PrometheusForecast.ComputeForecast(desired.AdjustTo(live), live);

        Assert.Equal((isAllowed, 0), (plan.Stop is null, plan.Summary.Restart));
        Assert.Equal(recreations, plan.Steps.Count(step => step.Kind == nameof(OrphanStatefulSet)));
        Assert.Equal(recreations == 0, plan.Steps.All(step => step.Minor));
    }

    [Fact]
    public async Task Blocked_storage_class_change_has_a_working_remediation()
    {
        var desired = Desired("storage: {volumeClaimTemplate: {spec: {storageClassName: fast, resources: {requests: {storage: 1Gi}}}}}");
        var live = await (await RunningAsync(Desired())).SeenByAsync(desired);
        Assert.Contains(
            "delete StatefulSet prometheus-main with --cascade=orphan. Then delete the PVCs and their pods",
            PrometheusPlanner.DecideNext(desired, live).Blocker!.Remediation,
            StringComparison.Ordinal
        );

        var (end, _) = Walk(desired, live with { Shards = [live.Shards[0] with { Set = null, Claims = [], Replicas = [] }] });

        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(desired, end));
    }

    [Theory]
    [InlineData("storage: {emptyDir: {}}", RiskClass.Data)]
    [InlineData("", RiskClass.Availability)]
    public async Task Plan_rates_a_restart_without_a_volume_as_data_loss(string storage, RiskClass risk)
    {
        var desired = Desired($"{storage}\nlogLevel: debug");

        var plan = PrometheusForecast.ComputeForecast(desired, await (await RunningAsync(Desired(storage))).SeenByAsync(desired));

        var restarts = plan.Steps.Where(step => step.Sentence.StartsWith("restart", StringComparison.Ordinal));
        Assert.Equal([risk, risk], restarts.Select(step => step.Risk));
    }

    /// <summary>For example, a user requests 10Ti instead of 1Ti by mistake, and the storage provider rejects the expansion.</summary>
    [Fact]
    public async Task Failed_volume_expansion_is_reported_and_can_be_reverted()
    {
        var (end, _) = Walk(Desired(Larger), await (await RunningAsync(Desired())).SeenByAsync(Desired(Larger)));
        Assert.True(Quantity.TryParse("1Gi", out var before));
        end = end with
        {
            Shards =
            [
                .. end.Shards.Select(shard =>
                    shard with
                    {
                        Claims = [.. shard.Claims.Select(claim => claim with { Capacity = before, ExpansionError = "no space" })],
                    }
                ),
            ],
        };

        Assert.Equal(
            "cannot expand prometheus-main-0's volume from 1Gi to 2Gi: no space",
            PrometheusPlanner.DecideNext(Desired(Larger), end).Blocker?.Reason
        );

        var (back, steps) = Walk(Desired(), await end.SeenByAsync(Desired()));
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(Desired(), back));
        Assert.Contains(steps, step => step is ServerStep.Common(OrphanStatefulSet));
        Assert.DoesNotContain(steps, step => step is PrometheusStep.RestartReplica);
    }

    [Fact]
    public async Task Volume_expansion_resumes_after_an_interruption_at_any_step()
    {
        var desired = Desired(Larger);
        var model = new PrometheusModel(desired, Hashes);
        var live = await (await RunningAsync(Desired())).SeenByAsync(desired);
        var taken = 0;
        while (PrometheusPlanner.DecideNext(desired, live) is Decision<ServerStep>.Act act)
        {
            live = model.Apply(live, act.Step);
            taken++;

            // An operator that starts at this point has only the live state to work from.
            var (end, _) = Walk(desired, live);
            Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(desired, end));
            Assert.All(end.Shards[0].Claims, claim => Assert.Equal("2Gi", claim.Size.ToString()));
        }

        Assert.True(taken >= 4);
    }

    [Theory]
    [InlineData("storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 512Mi}}}}}", "cannot shrink")]
    [InlineData("storage: {volumeClaimTemplate: {spec: {storageClassName: fast, resources: {requests: {storage: 1Gi}}}}}", "class fast")]
    [InlineData("storage: {volumeClaimTemplate: {metadata: {name: data}, spec: {resources: {requests: {storage: 1Gi}}}}}", "named data")]
    [InlineData("storage: {emptyDir: {}}", "no PVCs")]
    public async Task Storage_change_that_needs_new_volumes_rejects_the_whole_change(string storage, string reason)
    {
        var changed = Desired($"{storage}\nexternalUrl: https://prometheus.example");
        var live = await (await RunningAsync(Desired())).SeenByAsync(changed);

        var refused = Assert.IsType<Decision<ServerStep>.Refused>(PrometheusPlanner.DecideNext(changed, live));

        Assert.Equal("storage-change", refused.Cause.Rule);
        Assert.Contains(reason, refused.Cause.Reason, StringComparison.Ordinal);
    }

    /// <summary>
    /// The StatefulSet controller creates no pod with a higher ordinal than the first pod whose volumes differ from the template.
    /// </summary>
    [Fact]
    public async Task Volumes_are_added_one_replica_at_a_time_from_the_lowest_ordinal()
    {
        var before = await RunningAsync(Desired("storage: {emptyDir: {}}"));
        var asking = await before.SeenByAsync(Desired());
        var digest = PrometheusPlanner.DecideNext(Desired(), asking).Blocker!.Remediation.Split('"')[1];

        var (end, steps) = Walk(Desired("", digest), asking);

        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(Desired("", digest), end));
        Assert.Equal([0, 1], steps.OfType<PrometheusStep.RestartReplica>().Select(step => step.Ordinal));
        Assert.Equal((2, false), (end.Shards[0].Claims.Length, end.Shards[0].Replicas.Any(replica => replica.DataInPod)));
    }

    [Fact]
    public async Task PVC_that_was_manually_expanded_further_is_left_unchanged()
    {
        var live = await RunningAsync(Desired());
        Assert.True(Quantity.TryParse("3Gi", out var grown));
        live = live with
        {
            Shards =
            [
                .. live.Shards.Select(shard => shard with { Claims = [.. shard.Claims.Select(claim => claim with { Size = grown })] }),
            ],
        };

        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(Desired(), await live.SeenByAsync(Desired())));
        Assert.DoesNotContain(Walk(Desired(Larger), await live.SeenByAsync(Desired(Larger))).Steps, step =>
            step is ServerStep.Common(GrowClaim)
        );
    }

    [Fact]
    public async Task Service_name_change_recreates_the_StatefulSet_and_restarts_each_pod()
    {
        var desired = Desired("serviceName: other");
        var (_, steps) = Walk(desired, await (await RunningAsync(Desired())).SeenByAsync(desired));

        Assert.Single(steps.Select(StepKind.Unwrap).OfType<OrphanStatefulSet>());
        Assert.Equal(2, steps.OfType<PrometheusStep.RestartReplica>().Count());
    }
}
