using GitOpsOperator.Reconcile.Objects.References;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>Verifies that changes to monitors and rules take effect even while a pod change is waiting.</summary>
public sealed class FilesFirstTests
{
    private const string Selecting = "serviceMonitorSelector: {}";

    [Theory]
    [InlineData("resources: {requests: {memory: 1Gi}}")]
    [InlineData("version: v3.6.0")]
    [InlineData("version: v3.17.0")]
    [InlineData("version: v2.53.3")]
    [InlineData("retention: 5d")]
    [InlineData("storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 512Mi}}}}}")]
    [InlineData("storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 2Gi}}}}}")]
    [InlineData("shards: 2")]
    [InlineData("shards: 2\nexternalUrl: https://prometheus.example")]
    public async Task Monitors_are_loaded_on_all_replicas_before_any_pod_change(string change)
    {
        var desired = Desired($"{change}\n{Selecting}");
        var live = await (await RunningAsync(Desired())).SeenByAsync(desired);

        var (end, _) = FollowFiles(desired, live);

        Assert.All(end.Shards[0].Replicas, replica =>
            Assert.Equal(end.Shards[0].ConfigurationDigest, replica.GetProcess()!.ConfigurationDigest)
        );
        Assert.Contains("serviceMonitor/monitoring/api/0", end.Confirmed!.Shards[0].Text, StringComparison.Ordinal);
    }

    /// <summary>In this test, the error is a deleted Secret that a remote write endpoint references.</summary>
    [Fact]
    public async Task Error_in_the_Prometheus_spec_does_not_block_rule_changes()
    {
        const string rules = "ruleSelector: {}";
        const string far = "remoteWrite: [{url: \"https://far/write\", authorization: {credentials: {name: gone, key: token}}}]";
        var live = await RunningAsync(WithRule(Desired(rules), "1"));
        var faulty = WithRule(Desired($"{rules}\n{far}"), "2");

        var (end, _) = FollowFiles(faulty, await SeenWithAsync(live, faulty, secret: null));

        Assert.Equal("rendering-refused", PrometheusPlanner.DecideNext(faulty, end).Blocker?.Rule);
        Assert.Contains("record: b2", end.Confirmed!.Rules[0].Files["monitoring-pay.yaml"], StringComparison.Ordinal);
        Assert.Equal(live.Confirmed!.Shards[0].Digest, end.Confirmed.Shards[0].Digest);
        Assert.All(end.Shards[0].Replicas, replica => Assert.True(replica.GetProcess()!.RuleMarks.SetEquals(end.RuleMarks)));
    }

    /// <summary>The test simulates an operator restart between the changes, so only the stored state is available.</summary>
    [Theory]
    [InlineData("remoteWrite: [{url: \"https://far/write\", authorization: {credentials: {name: own, key: value}}}]", "hidden", null)]
    [InlineData("additionalScrapeConfigs: {name: own, key: value}", "- job_name: hidden", "job_name: [")]
    public async Task Missing_or_invalid_Prometheus_Secret_does_not_block_monitor_changes(string own, string value, string? later)
    {
        var desired = Desired($"{own}\n{Selecting}");
        var before = desired with { Manifest = desired.Manifest with { Objects = [] } };
        var (live, _) = Walk(before, await SeenWithAsync(Nothing(before), before, value));
        var stored = ConfirmedFiles.CreateSecretData(live.Confirmed, null, live.ReportedDigests);
        live = live with { Confirmed = ConfirmedFiles.Read(new() { Data = stored }, _ => null) };

        var (end, _) = FollowFiles(desired, await SeenWithAsync(live, desired, later));

        Assert.Equal("rendering-refused", PrometheusPlanner.DecideNext(desired, await SeenWithAsync(end, desired, later)).Blocker?.Rule);
        Assert.Contains("serviceMonitor/monitoring/api/0", end.Confirmed!.Shards[0].Text, StringComparison.Ordinal);
        Assert.Contains("hidden", end.Confirmed.Shards[0].Text, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", end.Confirmed.RedactedText, StringComparison.Ordinal);
    }

    private static async Task<PrometheusLive> SeenWithAsync(PrometheusLive live, PrometheusDesired desired, string? secret)
    {
        using var promtool = new PromtoolCheck("/there/is/none");
        var assembly = new PrometheusAssembly(promtool, new OneSecret(secret));
        return live with { Rendered = await assembly.RenderAsync(desired.Manifest, 1, live, TestContext.Current.CancellationToken) };
    }

    /// <summary>The StatefulSet can be missing because an admission policy rejects its replacement, or because a user deleted it.</summary>
    [Fact]
    public async Task Replicas_without_a_StatefulSet_still_load_new_files()
    {
        var desired = Desired(Selecting);
        var live = await RunningAsync(Desired());
        live = await (live with { Shards = [.. live.Shards.Select(shard => shard with { Set = null })] }).SeenByAsync(desired);

        var (end, _) = FollowFiles(desired, live);

        Assert.IsType<ServerStep.Begin>(Assert.IsType<Decision<ServerStep>.Act>(PrometheusPlanner.DecideNext(desired, end)).Step);
        Assert.Contains("serviceMonitor/monitoring/api/0", end.Confirmed!.Shards[0].Text, StringComparison.Ordinal);
        Assert.All(end.Shards[0].Replicas, replica =>
            Assert.Equal(end.Shards[0].ConfigurationDigest, replica.GetProcess()!.ConfigurationDigest)
        );
    }

    /// <summary>Simulates a cluster in which every Secret has the same single entry.</summary>
    /// <param name="value">The entry's value, or null for a cluster without Secrets.</param>
    private sealed class OneSecret(string? value) : IReferencedObjects
    {
        public Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyDictionary<string, string>?>(
                value is null ? null : new Dictionary<string, string> { ["value"] = value }
            );
    }

    private static PrometheusDesired WithRule(PrometheusDesired desired, string name)
    {
        var rule = Of(
            (
                "clusters/main.yaml",
                $$"""
                apiVersion: monitoring.coreos.com/v1
                kind: Prometheus
                metadata: {name: main, namespace: monitoring}
                spec: {ruleSelector: {} }
                ---
                apiVersion: monitoring.coreos.com/v1
                kind: PrometheusRule
                metadata: {name: pay, namespace: monitoring}
                spec: {groups: [{name: a, rules: [{record: b{{name}}, expr: "1"}]}]}
                """
            )
        );
        return desired with { Manifest = desired.Manifest with { Objects = [.. desired.Manifest.Objects, .. rule.Manifest.Objects] } };
    }

    /// <summary>
    /// Since Prometheus 3.11, retention is set in the configuration file. Loading a shorter retention permanently deletes data.
    /// </summary>
    [Fact]
    public async Task Shorter_retention_is_not_loaded_before_approval()
    {
        const string newer = "version: v3.11.0";
        var desired = Desired($"{newer}\nretention: 5d\n{Selecting}");
        var live = await (await RunningAsync(Desired(newer))).SeenByAsync(desired);

        var (end, _) = FollowFiles(desired, live);

        Assert.Equal("needs-approval", PrometheusPlanner.DecideNext(desired, end).Blocker?.Rule);
        Assert.Contains("serviceMonitor/monitoring/api/0", end.Confirmed!.Shards[0].Text, StringComparison.Ordinal);
        Assert.Contains("time: \"15d\"", end.Confirmed.Shards[0].Text, StringComparison.Ordinal);
    }

    /// <summary>No replica responds if the pods are being recreated, or if they listen only on localhost.</summary>
    [Theory]
    [InlineData("version: v3.11.0\nretention: 5d")]
    [InlineData("version: v3.5.3")]
    public async Task Retention_change_needs_approval_even_if_no_replica_responds(string change)
    {
        var desired = Desired($"{change}\n{Selecting}");
        var live = await RunningAsync(Desired("version: v3.11.0"));
        live = await live.With(0, 0, replica => replica.AsUnresponsive())
            .With(0, 1, replica => replica.AsUnresponsive())
            .SeenByAsync(desired);

        var (end, steps) = FollowFiles(desired, live);

        Assert.Equal("needs-approval", PrometheusPlanner.DecideNext(desired, end).Blocker?.Rule);
        var published = (PrometheusFiles)Assert.IsType<ServerStep.Publish>(Assert.Single(steps)).Files;
        Assert.Contains("time: \"15d\"", published.Shards[0].Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Replica_awaiting_its_restart_still_loads_new_files()
    {
        var changed = Desired("image: registry.example/prometheus:missing");
        var live = await Settled(await RunningAsync(Desired())).SeenByAsync(changed);
        while (!live.Shards[0].Replicas.Any(replica => replica.Ordinal == 1 && !replica.Ready))
        {
            var act = Assert.IsType<Decision<ServerStep>.Act>(PrometheusPlanner.DecideNext(changed, live));
            live = new PrometheusModel(changed, Hashes).Apply(live, act.Step);
            live = act.Step is PrometheusStep.RestartReplica ? WithUnpulled(live) : live;
        }

        var later = Desired($"image: registry.example/prometheus:missing\n{Selecting}");
        var (end, steps) = FollowFiles(later, await live.SeenByAsync(later));

        Assert.Equal(0, Assert.Single(steps.OfType<ServerStep.Reload>()).Ordinal);
        Assert.Equal(end.Rendered.Files!.Digest, end.Confirmed!.Digest);
    }

    /// <summary>The new release cannot start, and the old replica would reject settings that only the new release supports.</summary>
    [Fact]
    public async Task Old_replica_gets_compatible_files_until_a_replica_of_the_new_release_starts()
    {
        const string newer = "version: v3.5.3\nscrapeClasses: [{name: a, default: true, fallbackScrapeProtocol: PrometheusText0.0.4}]";
        var changed = Desired(newer);
        var live = await Settled(await RunningAsync(Desired("version: v2.53.3"))).SeenByAsync(changed);
        while (!live.Shards[0].Replicas.Any(replica => replica.NotReadyReason is not null))
        {
            var act = Assert.IsType<Decision<ServerStep>.Act>(PrometheusPlanner.DecideNext(changed, live));
            live = new PrometheusModel(changed, Hashes).Apply(live, act.Step);
            live = act.Step is PrometheusStep.RestartReplica ? WithUnpulled(live) : live;
        }

        var later = Desired($"{newer}\n{Selecting}");
        (live, _) = FollowFiles(later, await live.SeenByAsync(later));

        Assert.Contains("serviceMonitor/monitoring/api/0", live.Confirmed!.Shards[0].Text, StringComparison.Ordinal);
        Assert.DoesNotContain("fallback_scrape_protocol", live.Confirmed.Shards[0].Text, StringComparison.Ordinal);
        Assert.Equal(live.Shards[0].ConfigurationDigest, live.Shards[0].Replicas[0].GetProcess()!.ConfigurationDigest);

        // The image can be pulled now.
        live = await new PrometheusModel(later, Hashes).Advance(live).SeenByAsync(later);
        (live, _) = FollowFiles(later, live);
        Assert.Contains("fallback_scrape_protocol", live.Confirmed!.Shards[0].Text, StringComparison.Ordinal);
    }

    /// <summary>One replica has been down for weeks when the other replica rejects the files of a new commit.</summary>
    [Fact]
    public async Task Rollback_restores_the_files_that_all_responding_replicas_had_loaded()
    {
        var down = (await RunningAsync(Desired())).With(0, 1, replica => replica.AsUnresponsive() with { Running = false });
        var selecting = Desired(Selecting);
        var (live, _) = FollowFiles(selecting, await down.SeenByAsync(selecting));

        var refused = Desired($"{Selecting}\nscrapeInterval: 11s");
        live = await live.SeenByAsync(refused);
        live = new PrometheusModel(refused, Hashes).Apply(live, Step(refused, live));
        live = live.With(0, 0, replica => replica with { Refusal = new(live.Rendered.Files!.Digest, "no such file") });
        live = new PrometheusModel(refused, Hashes).Apply(live, Assert.IsType<ServerStep.Reject>(Step(refused, live)));

        var back = Assert.IsType<ServerStep.Publish>(Step(refused, live));
        Assert.Equal(PublishReason.RollBack, back.Reason);
        Assert.Contains("serviceMonitor/monitoring/api/0", ((PrometheusFiles)back.Files).Shards[0].Text, StringComparison.Ordinal);
    }

    /// <summary>Otherwise, a rollback would restore files from before the shard became unavailable.</summary>
    [Theory]
    [InlineData("shards: 2", 1, true)]
    [InlineData("shards: 2", 0, true)]
    [InlineData("shards: 1", 0, false)]
    public async Task Unavailable_shard_does_not_block_confirmation_by_another_active_shard(string shards, int down, bool isKept)
    {
        var before = Desired($"{shards}\nreplicas: 1");
        var (live, _) = Walk(before, await (await RunningAsync(Desired("shards: 2\nreplicas: 1"))).SeenByAsync(before));
        live = live.With(down, 0, replica => replica.AsUnresponsive() with { Running = false });
        var selecting = Desired($"{shards}\nreplicas: 1\n{Selecting}");

        var (end, _) = FollowFiles(selecting, await live.SeenByAsync(selecting));

        // A removed shard runs no scrape jobs, so it cannot confirm that the files work.
        Assert.Equal(isKept, end.Confirmed!.Digest == end.Rendered.Files!.Digest);
    }

    [Theory]
    [InlineData(new[] { 0, 1 }, new int[0])]
    [InlineData(new[] { 0 }, new[] { 0 })]
    [InlineData(new[] { 1 }, new[] { 1 })]
    public async Task Ready_but_unreachable_replicas_are_not_treated_as_down(int[] unresponsive, int[] restarted)
    {
        var changed = Desired("externalUrl: https://prometheus.example");
        var live = await Settled(await RunningAsync(Desired())).SeenByAsync(changed);
        live = unresponsive.Aggregate(live, (world, ordinal) =>
            world.With(0, ordinal, replica => replica with { Server = null, IsUnreachable = true })
        );
        var steps = new List<ServerStep>();
        while (PrometheusPlanner.DecideNext(changed, live) is Decision<ServerStep>.Act { Step: var step })
        {
            steps.Add(step);
            live = new PrometheusModel(changed, Hashes).Apply(live, step);

            // The restarted replica becomes ready again, but the operator still cannot reach it.
            live = step is PrometheusStep.RestartReplica { Ordinal: var ordinal } ? WithUnresponsive(live, ordinal) : live;
        }

        Assert.Equal(restarted, steps.OfType<PrometheusStep.RestartReplica>().Select(step => step.Ordinal));
        Assert.Equal("replica-unreachable", PrometheusPlanner.DecideNext(changed, live).Blocker?.Rule);
    }

    /// <summary>Applies the steps that publish, reload and confirm files. Stops when the planner waits or chooses any other step.</summary>
    private static (PrometheusLive End, List<ServerStep> Steps) FollowFiles(PrometheusDesired desired, PrometheusLive live)
    {
        var steps = new List<ServerStep>();
        while (
            PrometheusPlanner.DecideNext(desired, live)
                is Decision<ServerStep>.Act
                {
                    Step: ServerStep.Publish { Reason: PublishReason.Change } or ServerStep.Reload or ServerStep.Confirm
                } act
        )
        {
            steps.Add(act.Step);
            live = new PrometheusModel(desired, Hashes).Apply(live, act.Step);
        }

        return (live, steps);
    }

    private static PrometheusLive Settled(PrometheusLive live) =>
        Enumerable
            .Range(0, 2)
            .Aggregate(live, (world, ordinal) =>
                world.With(0, ordinal, replica => replica with { Server = replica.Server! with { HasSettled = true } })
            );

    private static ServerStep Step(PrometheusDesired desired, PrometheusLive live) =>
        Assert.IsType<Decision<ServerStep>.Act>(PrometheusPlanner.DecideNext(desired, live)).Step;

    private static PrometheusLive WithUnpulled(PrometheusLive live) =>
        PrometheusModel.WithShard(live, 0, shard =>
            shard with
            {
                Replicas = shard.Replicas.Add(
                    new(1, "new", shard.Set!.TemplateHash, Running: false, Ready: false, Terminating: false, null)
                    {
                        NotReadyReason = "ErrImagePull",
                    }
                ),
            }
        );

    private static PrometheusLive WithUnresponsive(PrometheusLive live, int ordinal) =>
        PrometheusModel.WithShard(live, 0, shard =>
            shard with
            {
                Replicas = shard.Replicas.Add(
                    new(ordinal, "new", shard.Set!.TemplateHash, Running: true, Ready: true, Terminating: false, null)
                    {
                        IsUnreachable = true,
                    }
                ),
            }
        );
}
