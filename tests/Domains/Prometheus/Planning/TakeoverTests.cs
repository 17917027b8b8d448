using GitOpsOperator.Monitoring.Live.Observing;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Plans;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>
/// Verifies that the operator does not modify the objects of prometheus-operator until they are released, and then adopts them with their
/// data.
/// </summary>
public sealed class TakeoverTests
{
    [Theory]
    [InlineData(OtherOperatorState.Managed, "patch prometheus main")]
    [InlineData(OtherOperatorState.Unknown, "permission to get prometheuses")]
    public async Task Takeover_is_blocked_while_the_other_operator_is_active(OtherOperatorState hold, string remediation)
    {
        var live = await CreateForeignAsync(Desired(), hold);

        var blocker = PrometheusPlanner.DecideNext(Desired(), live).Blocker;

        Assert.Equal("other-operator-active", blocker?.Rule);
        Assert.Contains(remediation, blocker!.Remediation, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Takeover_adopts_running_pods_and_restarts_them_one_at_a_time()
    {
        var (end, steps) = Walk(Desired(), await CreateForeignAsync(Desired(), OtherOperatorState.Released));

        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(Desired(), end));
        Assert.Equal(
            [
                nameof(ServerStep.Publish),
                nameof(ServerStep.TakeOver),
                nameof(PrometheusStep.ApplyShard),
                nameof(PrometheusStep.RestartReplica),
                nameof(PrometheusStep.RestartReplica),
                nameof(ServerStep.Confirm),
                nameof(ServerStep.Confirm),
            ],
            steps.Select(step => step.GetType().Name)
        );
        Assert.Equal([1, 0], steps.OfType<PrometheusStep.RestartReplica>().Select(step => step.Ordinal));
        Assert.Equal(2, end.Shards[0].Claims.Length);
    }

    [Theory]
    [InlineData("", "pods")]
    [InlineData("mode: DaemonSet", "pods")]
    [InlineData("storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}", "pods and volumes")]
    public async Task Agents_are_taken_over_once_the_other_operator_is_paused(string spec, string taken)
    {
        var agents = Agents(spec);
        var live = await CreateForeignAsync(agents, OtherOperatorState.Managed);
        var blocker = PrometheusPlanner.DecideNext(agents, live).Blocker;
        Assert.Equal("other-operator-active", blocker?.Rule);
        Assert.Contains("prom-agent-edge, because PrometheusAgent monitoring/edge", blocker!.Reason, StringComparison.Ordinal);
        Assert.Contains("patch prometheusagent edge", blocker.Remediation, StringComparison.Ordinal);

        var (end, steps) = Walk(agents, live with { OtherOperator = OtherOperatorState.Released });

        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(agents, end));
        var take = Assert.Single(steps.OfType<ServerStep.TakeOver>());
        Assert.Equal(agents.OnEachNode, take.OnEachNode);
        Assert.Contains($"take over prom-agent-edge's {taken} from", take.Describe(live).Sentence, StringComparison.Ordinal);
        Assert.Equal(live.Shards[0].Replicas.Length, steps.OfType<PrometheusStep.RestartReplica>().Count());
    }

    /// <summary>If agents of both modes ran side by side, they would send every sample twice indefinitely.</summary>
    [Theory]
    [InlineData(OtherOperatorState.Managed, "other-operator-active")]
    [InlineData(OtherOperatorState.Released, "other-mode")]
    public async Task Existing_agents_in_another_mode_block_the_creation_of_duplicates(OtherOperatorState hold, string rule)
    {
        var agents = Agents("mode: DaemonSet");
        var live = await Nothing(agents).SeenByAsync(agents) with
        {
            OtherOperator = hold,
            OtherMode = [new("StatefulSet", "prom-agent-edge", "uid") { IsUpstream = true }],
        };

        var (_, steps) = Walk(agents, live);
        var blocker = PrometheusPlanner.DecideNext(agents, live).Blocker;

        Assert.Empty(steps);
        Assert.Equal(rule, blocker?.Rule);
        Assert.Contains("StatefulSet prom-agent-edge", blocker!.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Takeover_holds_back_no_monitor_while_a_pod_of_the_other_operator_serves()
    {
        var desired = Desired("serviceMonitorSelector: {}");
        var model = new PrometheusModel(desired, Hashes);
        var live = model.Advance(await CreateForeignAsync(desired, OtherOperatorState.Released));
        while (PrometheusPlanner.DecideNext(desired, live) is Decision<ServerStep>.Act act)
        {
            live = model.Apply(live, act.Step);
        }

        live = model
            .Advance(live)
            .With(0, 1, replica =>
                replica.AsUnresponsive() with
                {
                    Running = false,
                    CreatedAfterFiles = true,
                    StartError = "no such file",
                }
            );

        Assert.Equal("refused-by-prometheus", PrometheusPlanner.DecideNext(desired, live).Blocker?.Rule);
    }

    [Fact]
    public async Task Takeover_resumes_after_an_interruption_at_any_step()
    {
        var model = new PrometheusModel(Desired(), Hashes);
        var live = await CreateForeignAsync(Desired(), OtherOperatorState.Released);
        var taken = 0;
        while (PrometheusPlanner.DecideNext(Desired(), live) is Decision<ServerStep>.Act act)
        {
            live = model.Apply(live, act.Step);
            taken++;
            Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(Desired(), Walk(Desired(), live).End));
        }

        Assert.True(taken >= 3);
    }

    /// <summary>Reviewers of the pull request can see the planned steps before they pause prometheus-operator.</summary>
    [Fact]
    public async Task Plan_shows_the_takeover_before_the_other_operator_is_paused()
    {
        var plan = PrometheusForecast.ComputeForecast(Desired(), await CreateForeignAsync(Desired(), OtherOperatorState.Managed));

        Assert.Equal((PlanVerdict.Changes, 2), (plan.Verdict, plan.Summary.Restart));
        Assert.Contains(
            "is not paused",
            Assert.Single(plan.ListTexts(EffectKind.AtRisk), warning => warning.Contains("cannot start yet")),
            StringComparison.Ordinal
        );
        Assert.Contains("taken over from prometheus-operator", Assert.Single(plan.Change), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("80%", "", true)]
    [InlineData("80%", "retentionPercentage: 80", false)]
    [InlineData("80%", "retentionPercentage: 79.5", true)]
    [InlineData("1GiB or 80%", "retentionSize: 1GiB", true)]
    [InlineData("90d or 1GiB or 80%", "retention: 30d\nretentionPercentage: 80", true)]
    [InlineData("90d or 1GiB or 80%", "retention: 90d\nretentionPercentage: 80", false)]
    [InlineData("1d or 7 blocks", "retention: 1y", true)]
    [InlineData("1d", "futureRetention: 1", true)]
    public async Task Takeover_keeps_the_reported_retention_or_waits(string reported, string spec, bool waits)
    {
        var desired = Desired($"version: v3.11.0\nreplicas: 1\nretention: null\n{spec}");
        var live = (await CreateForeignAsync(desired, OtherOperatorState.Released) with { KeptHistory = null }).With(0, 0, replica =>
            replica with
            {
                Server = replica.GetProcess()! with { Retention = Retention.FromRuntimeInfo(reported) },
            }
        );

        var (end, _) = Walk(desired, await live.SeenByAsync(desired));

        Assert.Equal(waits ? "needs-approval" : null, PrometheusPlanner.DecideNext(desired, end).Blocker?.Rule);
    }

    [Fact]
    public async Task Percentage_replaces_the_default_retention_without_a_restart()
    {
        const string Spec = "version: v3.11.0\nretention: null\nretentionPercentage: ";
        var desired = Desired(Spec + "90.5");

        var (end, steps) = Walk(desired, await (await RunningAsync(Desired(Spec + "80"))).SeenByAsync(desired));

        Assert.Contains("retention:\n      percentage: 90.5\n", end.Confirmed!.Shards[0].Text, StringComparison.Ordinal);
        Assert.Equal(desired.Retention, KeptHistory.Read(end.KeptHistory!.FormatAnnotation())?.Retention);
        Assert.Empty(steps.OfType<ServerStep.Restart>());
    }

    [Fact]
    public async Task Shorter_retention_requires_approval_before_the_takeover()
    {
        var shorter = Desired("retention: 1d");

        var (end, steps) = Walk(shorter, await (await CreateForeignAsync(Desired(), OtherOperatorState.Released)).SeenByAsync(shorter));

        Assert.Equal("needs-approval", PrometheusPlanner.DecideNext(shorter, end).Blocker?.Rule);
        Assert.DoesNotContain(steps, step => step is ServerStep.TakeOver);
    }

    /// <summary>
    /// The NetworkPolicy of kube-prometheus causes this situation. Both replicas would appear to be down, and would be restarted
    /// simultaneously.
    /// </summary>
    [Fact]
    public async Task Takeover_is_blocked_if_a_serving_pod_is_unreachable()
    {
        var live = await CreateForeignAsync(Desired(), OtherOperatorState.Released);

        var (end, steps) = Walk(Desired(), live.With(0, 1, replica => replica with { Server = null }));

        Assert.Equal("replica-unreachable", PrometheusPlanner.DecideNext(Desired(), end).Blocker?.Rule);
        Assert.DoesNotContain(steps, step => step is ServerStep.TakeOver);
    }

    [Fact]
    public async Task Takeover_with_a_different_volume_claim_template_is_rejected()
    {
        var other = Desired("storage: {volumeClaimTemplate: {metadata: {name: data}, spec: {resources: {requests: {storage: 1Gi}}}}}");

        var (end, steps) = Walk(other, await (await CreateForeignAsync(Desired(), OtherOperatorState.Released)).SeenByAsync(other));

        Assert.Equal("storage-change", PrometheusPlanner.DecideNext(other, end).Blocker?.Rule);
        Assert.All(steps, step => Assert.IsType<ServerStep.Publish>(step));
    }

    /// <summary>If both replicas counted as unresponsive, the operator would restart them simultaneously.</summary>
    [Fact]
    public void Upstream_pod_with_TLS_counts_as_serving_based_on_its_readiness()
    {
        var pod = new V1Pod
        {
            Metadata = new() { Name = "prometheus-main-0", CreationTimestamp = DateTime.UnixEpoch },
            Spec = new()
            {
                Containers =
                [
                    new()
                    {
                        Name = "prometheus",
                        Args = ["--web.route-prefix=/"],
                        ReadinessProbe = new()
                        {
                            HttpGet = new() { Port = "web", Scheme = "HTTPS" },
                        },
                    },
                ],
            },
            Status = new()
            {
                PodIP = "10.1.2.3",
                Conditions =
                [
                    new()
                    {
                        Type = "Ready",
                        Status = "True",
                        LastTransitionTime = DateTime.UnixEpoch,
                    },
                ],
            },
        };
        var replica = new ReplicaLive(
            0,
            "uid",
            null,
            Running: true,
            Ready: true,
            Terminating: false,
            PrometheusServer.Container.FindAddress(pod)
        );

        var server = AssumedServer.Infer(pod, replica, filesWrittenAt: null, DateTimeOffset.UnixEpoch.AddHours(1));

        Assert.Null(replica.Address);
        Assert.False(PrometheusServer.Container.CanBeQueried(pod));
        Assert.Equal((false, TimeSpan.FromHours(1)), (server?.HasLoaded, server?.ReadyFor));
    }

    /// <summary>
    /// The pods of prometheus-operator read the original files until they are restarted. prometheus-operator also needs those files if the
    /// takeover is reverted.
    /// </summary>
    [Fact]
    public void Files_get_names_distinct_from_upstream_but_keep_the_rule_folder()
    {
        var own = new PrometheusNames(Desired().Cluster);
        var separateFiles = own with { UsesSeparateFileNames = true };

        Assert.NotEqual(own.GetSecretName(1), separateFiles.GetSecretName(1));
        Assert.NotEqual(own.GetRuleMap(2), separateFiles.GetRuleMap(2));
        Assert.Equal(own.GetRuleFolder(2), separateFiles.GetRuleFolder(2));
        Assert.Equal(
            (1, 2),
            (separateFiles.ParseSecretIndex(separateFiles.GetSecretName(1)), separateFiles.ParseRuleMapIndex(separateFiles.GetRuleMap(2)))
        );
        Assert.Equal(
            (null, null),
            (separateFiles.ParseSecretIndex(own.GetSecretName(1)), separateFiles.ParseRuleMapIndex(own.GetRuleMap(2)))
        );
    }

    /// <summary>Returns the state that the Prometheus would have if prometheus-operator had created it.</summary>
    internal static async Task<PrometheusLive> CreateForeignAsync(PrometheusDesired desired, OtherOperatorState hold)
    {
        var running = await RunningAsync(desired);
        return running with
        {
            OtherOperator = hold,
            UsesSeparateFileNames = true,
            IsServiceUpstream = true,
            ServiceHash = null,
            Confirmed = null,
            ReachedHash = null,
            KeptHistory = null,
            RuleDigests = [.. running.RuleDigests.Select(_ => (string?)null)],
            ReportedDigests = running.ReportedDigests.Clear(),
            Shards =
            [
                .. running.Shards.Select(shard =>
                    shard with
                    {
                        ConfigurationDigest = null,
                        Set = shard.Set! with { IsUpstream = true, Hash = null, TemplateHash = SetReader.UpstreamTemplate },
                        Replicas =
                        [
                            .. shard.Replicas.Select(replica =>
                                replica with
                                {
                                    TemplateHash = null,
                                    Server = replica.GetProcess()! with { ConfigurationDigest = null, RuleMarks = [] },
                                }
                            ),
                        ],
                    }
                ),
            ],
        };
    }
}
