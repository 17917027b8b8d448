using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>Tests pod rollouts, including those after an operator upgrade that renders the same manifests differently.</summary>
public sealed class PrometheusRolloutTests
{
    private static readonly PrometheusHashes Newer = Hashes with
    {
        StatefulSet = (desired, shard) => $"newer {Hashes.StatefulSet(desired, shard)}",
        Template = (desired, shard) => $"newer {Hashes.Template(desired, shard)}",
    };

    [Fact]
    public async Task Operator_upgrade_restarts_no_replica()
    {
        var (_, steps) = Walk(Desired(), await RunningAsync(Desired()), hashes: Newer);

        Assert.Empty(steps);
    }

    [Fact]
    public async Task Paused_Prometheus_is_not_changed()
    {
        var paused = Desired("paused: true\nexternalUrl: https://prometheus.example");
        var live = await (await RunningAsync(Desired())).SeenByAsync(paused);

        var blocked = Assert.IsType<Decision<ServerStep>.Blocked>(PrometheusPlanner.Decide(paused, live, Hashes).Decision);

        Assert.Equal("paused", blocked.Cause.Rule);
    }

    [Fact]
    public async Task OnDelete_strategy_waits_for_manual_pod_deletion()
    {
        var changed = Desired("externalUrl: https://prometheus.example\nupdateStrategy: {type: OnDelete}");

        var (end, steps) = Walk(changed, await (await RunningAsync(Desired())).SeenByAsync(changed));

        Assert.DoesNotContain(steps, step => step is PrometheusStep.RestartReplica);
        var waits = Assert.IsType<Decision<ServerStep>.Progress>(PrometheusPlanner.DecideNext(changed, end));
        Assert.Contains("prometheus-main-1 to be deleted manually", waits.Expected, StringComparison.Ordinal);
        Assert.Equal(WaitKind.UserAction, waits.Kind);
    }

    [Fact]
    public async Task Operator_upgrade_restarts_replicas_if_the_rollout_policy_is_Always()
    {
        var plain = Desired();
        var always = plain with
        {
            Manifest = plain.Manifest with
            {
                Annotations = plain.Manifest.Annotations.Add(ClusterManifest.RolloutPolicyAnnotation, "Always"),
            },
        };

        var (_, steps) = Walk(always, await RunningAsync(Desired()), hashes: Newer);

        Assert.Equal(2, steps.Count(step => step is PrometheusStep.RestartReplica));
    }

    [Fact]
    public async Task Requested_restart_restarts_each_replica_once()
    {
        var live = await RunningAsync(Desired());
        var restartDue = live.With(0, 0, replica => replica with { IsRestartDue = true })
            .With(0, 1, replica => replica with { IsRestartDue = true });

        var (end, steps) = Walk(Desired(), restartDue);

        Assert.Equal(2, steps.OfType<PrometheusStep.RestartReplica>().Select(step => step.Ordinal).Distinct().Count());
        Assert.Equal(2, steps.Count(step => step is PrometheusStep.RestartReplica));
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(Desired(), end));
    }

    [Fact]
    public async Task Next_manifest_change_applies_the_rendering_of_the_upgraded_operator()
    {
        var changed = Desired("externalUrl: https://prometheus.example");

        var (end, steps) = Walk(changed, await (await RunningAsync(Desired())).SeenByAsync(changed), hashes: Newer);

        Assert.Equal(2, steps.Count(step => step is PrometheusStep.RestartReplica));
        Assert.All(end.Shards, shard => Assert.StartsWith("newer", shard.Set!.Hash, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Configuration_change_causes_no_restart_even_after_an_operator_upgrade()
    {
        var changed = Desired("scrapeInterval: 45s");

        var (end, steps) = Walk(changed, await (await RunningAsync(Desired())).SeenByAsync(changed));
        var (_, later) = Walk(changed, end, hashes: Newer);

        Assert.DoesNotContain(steps, step => step is PrometheusStep.RestartReplica or PrometheusStep.ApplyShard);
        Assert.Empty(later);
    }

    [Theory]
    [InlineData("version: v3.5.4")]
    [InlineData("image: registry.example/prometheus:patched")]
    [InlineData("enableFeatures: [promql-experimental-functions]")]
    public async Task Rejected_initial_configuration_is_retried_with_a_new_version_image_or_argument(string mended)
    {
        var first = Desired("replicas: 1");
        var refused = (await RunningAsync(first) with { Confirmed = null, ReachedHash = null }).With(0, 0, replica =>
            replica.AsUnresponsive() with
            {
                Running = false,
                StartError = "error loading config: no",
                CreatedAfterFiles = true,
            }
        );
        Assert.Equal(
            "refused-by-prometheus",
            Assert.IsType<Decision<ServerStep>.Blocked>(PrometheusPlanner.DecideNext(first, refused)).Cause.Rule
        );

        var other = Desired($"replicas: 1\n{mended}");
        var (end, steps) = Walk(other, await refused.SeenByAsync(other));

        Assert.Contains(steps, step => step is PrometheusStep.RestartReplica);
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(other, end));
    }

    [Fact]
    public async Task Configuration_rejected_by_one_version_is_republished_for_another()
    {
        var refused = Desired("scrapeInterval: 45s");
        var seen = await (await RunningAsync(Desired())).SeenByAsync(refused);
        var rejected = seen with
        {
            Rejected = new(seen.Rendered.Files!.Digest, "no")
            {
                TemplateHash = Hashes.Template(refused.WithMountsAndNodeCountFor(seen), 0),
            },
        };
        Assert.IsType<Decision<ServerStep>.Refused>(PrometheusPlanner.DecideNext(refused, rejected));

        var other = Desired("scrapeInterval: 45s\nversion: v3.5.4");
        var (end, steps) = Walk(other, await rejected.SeenByAsync(other));

        Assert.Contains(steps, step => step is ServerStep.Publish { Reason: PublishReason.Change });
        Assert.Null(end.Rejected);
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(other, end));
    }

    [Fact]
    public async Task Restarts_do_not_wait_for_each_other_if_no_replica_is_serving()
    {
        var mended = Desired("externalUrl: https://prometheus.example");
        var live = await (await RunningAsync(Desired())).SeenByAsync(mended);
        var model = new PrometheusModel(mended, Hashes);
        live = live.With(0, 0, PrometheusTestStates.AsUnresponsive).With(0, 1, PrometheusTestStates.AsUnresponsive);
        while (
            PrometheusPlanner.DecideNext(mended, live) is Decision<ServerStep>.Act { Step: not PrometheusStep.RestartReplica and var step }
        )
        {
            live = model.Apply(live, step);
        }

        var first = Assert.IsType<PrometheusStep.RestartReplica>(
            Assert.IsType<Decision<ServerStep>.Act>(PrometheusPlanner.DecideNext(mended, live)).Step
        );
        var second = Assert.IsType<PrometheusStep.RestartReplica>(
            Assert.IsType<Decision<ServerStep>.Act>(PrometheusPlanner.DecideNext(mended, model.Apply(live, first))).Step
        );
        Assert.Equal((1, 0), (first.Ordinal, second.Ordinal));
    }
}
