using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Monitoring.Steps.Comparison;
using GitOpsOperator.Reconcile.Members.Drifts;
using GitOpsOperator.Reconcile.Members.Volumes;
using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Planning;

public sealed class AlertmanagerPlannerTests
{
    private const string Three = "replicas: 3";

    [Fact]
    public async Task Rolling_update_restarts_members_from_the_highest_ordinal_down()
    {
        var live = await ReachedAsync(Desired(Three));
        var desired = Desired($"{Three}\nlogLevel: debug");
        var steps = new List<ServerStep>();
        Follow(desired, await live.SeenByAsync(desired), steps);

        Assert.Equal([2, 1, 0], steps.OfType<AlertmanagerStep.RestartMember>().Select(step => step.Ordinal));
    }

    [Fact]
    public async Task Manually_scaled_StatefulSet_is_reverted_in_one_step()
    {
        var live = await ReachedAsync(Desired(Three));
        var scaled = new DriftFact(
            "StatefulSet/alertmanager-main",
            "spec.replicas",
            DriftClass.Drift,
            "3",
            "5",
            null,
            Reverts: true,
            "reverted"
        );
        var steps = new List<ServerStep>();
        Follow(Desired(Three), live.With(shard => shard with { Set = shard.Set! with { Replicas = 5 } }) with { Drifts = [scaled] }, steps);

        Assert.Equal<ServerStep>(new RevertDrift("StatefulSet/alertmanager-main"), Assert.Single(steps));
    }

    [Theory]
    [InlineData("", "1 2 restart-0 1")]
    [InlineData("storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}", "1 restart-0")]
    public async Task Single_replica_without_a_volume_gets_a_temporary_peer_during_its_restart(string storage, string expected)
    {
        var live = await ReachedAsync(Desired($"replicas: 1\n{storage}"));
        var desired = Desired($"replicas: 1\nlogLevel: debug\n{storage}");
        var steps = new List<ServerStep>();
        var end = Follow(desired, await live.SeenByAsync(desired), steps);

        Assert.Equal(
            expected,
            string.Join(
                ' ',
                steps
                    .Select(step =>
                        step switch
                        {
                            AlertmanagerStep.ApplyStatefulSet apply => $"{apply.Replicas}",
                            AlertmanagerStep.RestartMember restart => $"restart-{restart.Ordinal}",
                            _ => null,
                        }
                    )
                    .OfType<string>()
            )
        );
        Assert.Equal(0, Assert.Single(end.Replicas).Ordinal);
    }

    /// <summary>The conditions of a member that prevent the restart of any other member.</summary>
    public static TheoryData<string, Func<ReplicaLive, ReplicaLive>> NotYet =>
        new()
        {
            { "gone", member => member with { Terminating = true } },
            { "not ready", member => member with { Ready = false } },
            { "not long enough", member => member with { HasBeenReady = false } },
            { "silent", member => member with { Server = null } },
            { "settling", member => member with { Server = member.Server! with { HasSettled = false } } },
            { "alone", member => member with { Server = member.GetProcess()! with { Peers = [member.PodIp!] } } },
        };

    [Theory]
    [MemberData(nameof(NotYet))]
    public async Task Restart_waits_until_all_other_members_are_healthy(string isNotYet, Func<ReplicaLive, ReplicaLive> change)
    {
        var live = await ReachedAsync(Desired(Three));
        var desired = Desired($"{Three}\nlogLevel: debug");
        live = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered).Apply(
            await live.SeenByAsync(desired),
            new AlertmanagerStep.ApplyStatefulSet(0, desired.Replicas, IsNew: false)
        );
        Assert.IsType<AlertmanagerStep.RestartMember>(
            Assert.IsType<Decision<ServerStep>.Act>(AlertmanagerPlanner.Decide(desired, live).Decision).Step
        );

        live = live.With(0, change);
        var decision = AlertmanagerPlanner.Decide(desired, live).Decision;

        // A member that is not serving may itself be restarted next, because that restart does not reduce availability.
        Assert.True(
            decision is Decision<ServerStep>.Progress or Decision<ServerStep>.Act { Step: AlertmanagerStep.RestartMember { Ordinal: 0 } },
            $"{isNotYet}: {decision}"
        );
    }

    [Theory]
    [InlineData(1, null)]
    [InlineData(2, null)]
    [InlineData(2, "pod-0-2")]
    public async Task Scale_up_can_be_reverted_while_the_new_replica_is_unschedulable(int replicas, string? address)
    {
        var desired = Desired($"replicas: {replicas}");
        var live = (await ReachedAsync(Desired($"replicas: {replicas + 1}")))
            .WithAll(replica =>
                replica with
                {
                    Server = replica.GetProcess()! with { Peers = replica.GetProcess()!.Peers.Remove($"pod-0-{replicas}") },
                }
            )
            .With(replicas, replica =>
                replica with
                {
                    Running = false,
                    Ready = false,
                    Server = null,
                    PodIp = address,
                    NotReadyReason = "Unschedulable",
                }
            );
        live = await (live with { ReachedHash = null }).SeenByAsync(desired);

        var act = Assert.IsType<Decision<ServerStep>.Act>(AlertmanagerPlanner.Decide(desired, live).Decision);

        Assert.Equal(replicas, Assert.IsType<AlertmanagerStep.ApplyStatefulSet>(act.Step).Replicas);
    }

    [Fact]
    public async Task Configuration_rejected_by_a_member_is_rolled_back_and_reported()
    {
        var live = await ReachedAsync(Desired(Three));
        var before = live.Confirmed!;
        var desired = Desired(Three);
        live = await live.SeenByAsync(desired, Base.Replace("receiver: web", "receiver: 'web'", StringComparison.Ordinal));
        var published = Assert.IsType<ServerStep.Publish>(Next(desired, live)).Files;
        live = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered).Apply(
            live,
            new ServerStep.Publish(published, [0], PublishReason.Change)
        );
        Assert.IsType<ServerStep.Reload>(Next(desired, live));

        live = live.With(0, member => member with { Refusal = new(published.Digest, "no such file") });
        var reject = Assert.IsType<ServerStep.Reject>(Next(desired, live));
        Assert.Equal("alertmanager-main-0: no such file", reject.Rejected.Error);
        live = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered).Apply(live, reject);
        Assert.Equal(before.Digest, Assert.IsType<ServerStep.Publish>(Next(desired, live)).Files.Digest);
        live = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered).Apply(live, Next(desired, live));
        Assert.IsType<Decision<ServerStep>.Refused>(AlertmanagerPlanner.Decide(desired, live).Decision);
    }

    /// <summary>The cause can be temporary, such as a full disk or a file that the kubelet has not delivered yet.</summary>
    [Fact]
    public async Task Rejected_configuration_is_retried_with_exponential_backoff()
    {
        var desired = Desired(Three);
        var live = await (await ReachedAsync(desired)).SeenByAsync(desired, Base + "# new\n");
        var at = DateTimeOffset.UnixEpoch;
        var rejected = new RejectedFiles(live.Rendered.Files!.Digest, "no such file") { RejectedAt = at };

        Assert.IsType<Decision<ServerStep>.Refused>(Decide(rejected.WithRetryDueFlag(at.AddMinutes(4))));
        Assert.IsType<Decision<ServerStep>.Refused>(Decide((rejected with { RepeatCount = 1 }).WithRetryDueFlag(at.AddMinutes(9))));
        var again = Assert.IsType<Decision<ServerStep>.Act>(Decide(rejected.WithRetryDueFlag(at.AddMinutes(5)))).Step;
        Assert.Equal(live.Rendered.Files.Digest, Assert.IsType<ServerStep.Publish>(again).Files.Digest);
        var end = Follow(desired, live with { Rejected = rejected.WithRetryDueFlag(at.AddMinutes(5)) }, []);
        Assert.Null(end.Rejected);

        Decision<ServerStep> Decide(RejectedFiles refused) =>
            AlertmanagerPlanner.Decide(desired, live with { Rejected = refused }).Decision;
    }

    [Fact]
    public async Task Deleted_base_Secret_keeps_the_last_known_good_configuration()
    {
        var desired = Desired(Three);
        var live = await ReachedAsync(desired);
        var refused = Assert.IsType<Decision<ServerStep>.Refused>(
            AlertmanagerPlanner.Decide(desired, await live.SeenByAsync(desired, text: null)).Decision
        );
        Assert.StartsWith("Secret monitoring/alertmanager-main is missing", refused.Cause.Reason, StringComparison.Ordinal);
        Assert.Contains("last known good", refused.Cause.Reason, StringComparison.Ordinal);

        // If the base Secret never existed, there are no receivers to preserve.
        var first = await new AlertmanagerLive { Cluster = desired.Cluster }.SeenByAsync(desired, text: null);
        Assert.NotNull(Follow(desired, first, []).Confirmed);
    }

    /// <summary>
    /// kube-prometheus-stack uses this layout. The default receiver discards alerts, and child routes lead to the real receivers.
    /// </summary>
    [Fact]
    public async Task Deleted_base_Secret_is_reported_even_if_its_default_receiver_was_null()
    {
        const string text = """
            route:
              receiver: "null"
              routes:
              - receiver: pager
                matchers: ['severity="critical"']
            receivers:
            - name: "null"
            - name: pager

            """;
        var desired = Desired(Three);
        var live = new AlertmanagerLive { Cluster = desired.Cluster };
        live = Follow(desired, await live.SeenByAsync(desired, text), []);

        Assert.IsType<Decision<ServerStep>.Refused>(
            AlertmanagerPlanner.Decide(desired, await live.SeenByAsync(desired, text: null)).Decision
        );
    }

    [Theory]
    [InlineData("logLevel: debug")]
    [InlineData("storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}")]
    public async Task Configuration_is_reloaded_on_all_members_before_any_pod_change(string change)
    {
        var desired = Desired($"{Three}\n{change}");
        var live = await (await ReachedAsync(Desired(Three))).SeenByAsync(desired, Base + "# new\n");
        var steps = new List<ServerStep>();
        while (
            AlertmanagerPlanner.Decide(desired, live).Decision
                is Decision<ServerStep>.Act { Step: ServerStep.Publish or ServerStep.Reload or ServerStep.Confirm } act
        )
        {
            steps.Add(act.Step);
            live = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered).Apply(live, act.Step);
        }

        Assert.Equal(3, steps.Count(step => step is ServerStep.Reload));
        Assert.Equal(live.Rendered.Files, live.Confirmed);
    }

    /// <summary>
    /// The member's process responds as long as the node's network works, but never receives the new files. Kubernetes may take minutes to
    /// evict the pod, or may never evict it.
    /// </summary>
    [Fact]
    public async Task Member_on_an_unresponsive_node_does_not_block_reloads_of_other_members()
    {
        var desired = Desired(Three);
        var live = await (await ReachedAsync(desired)).SeenByAsync(desired, Base + "# new\n");
        live = live.With(0, member => member with { Ready = false, IsNodeUnresponsive = true });
        var reloaded = new List<int>();
        while (AlertmanagerPlanner.Decide(desired, live).Decision is Decision<ServerStep>.Act { Step: var step })
        {
            reloaded.AddRange(step is ServerStep.Reload reload ? [reload.Ordinal] : []);
            live = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered).Apply(live, step);
        }

        Assert.Equal([1, 2], reloaded);
        Assert.Equal(live.Rendered.Files, live.Confirmed);
        Assert.IsType<Decision<ServerStep>.Progress>(AlertmanagerPlanner.Decide(desired, live).Decision);
    }

    /// <summary>For example, a member whose sidecar is failing still sends notifications.</summary>
    [Fact]
    public async Task Unready_member_is_reloaded_after_the_ready_members()
    {
        var desired = Desired(Three);
        var live = await (await ReachedAsync(desired)).SeenByAsync(desired, Base + "# new\n");
        live = live.With(0, member => member with { Ready = false });
        live = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered).Apply(live, Next(desired, live));
        var reloaded = new List<int>();
        while (Next(desired, live) is ServerStep.Reload reload)
        {
            reloaded.Add(reload.Ordinal);
            live = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered).Apply(live, reload);
        }

        Assert.Equal([1, 2, 0], reloaded);
    }

    [Fact]
    public async Task Rollout_restarts_no_member_while_all_are_ready_but_unreachable()
    {
        var desired = Desired($"{Three}\nlogLevel: debug");
        var live = await (await ReachedAsync(Desired(Three))).SeenByAsync(desired);
        live = live.WithAll(member => member with { Server = null, IsUnreachable = true });
        while (AlertmanagerPlanner.Decide(desired, live).Decision is Decision<ServerStep>.Act { Step: var step })
        {
            Assert.IsNotType<AlertmanagerStep.RestartMember>(step);
            live = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered).Apply(live, step);
        }

        Assert.Equal("replica-unreachable", AlertmanagerPlanner.Decide(desired, live).Decision.Blocker?.Rule);
    }

    /// <summary>
    /// For example, a sidecar fails in every pod and a commit fixes it. The silences exist only in the pods, so a simultaneous restart
    /// would lose them.
    /// </summary>
    [Theory]
    [InlineData(Three)]
    [InlineData("replicas: 1")]
    public async Task Serving_members_in_unready_pods_are_restarted_one_at_a_time(string spec)
    {
        var desired = Desired($"{spec}\nlogLevel: debug");
        var live = await (await ReachedAsync(Desired(spec))).SeenByAsync(desired);
        live = live.WithAll(member => member with { Ready = false, IsPodReady = false });
        var model = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered);
        var restarts = 0;
        while (true)
        {
            var decision = AlertmanagerPlanner.Decide(desired, live).Decision;
            if (decision is Decision<ServerStep>.Act { Step: var step })
            {
                var others = step is AlertmanagerStep.RestartMember restart
                    ? live.Replicas.Where(member => member.Ordinal != restart.Ordinal).ToList()
                    : null;
                Assert.True(others is null || (others.Count > 0 && others.TrueForAll(ProcessComparison.IsServing)), $"{step}");
                restarts += others is null ? 0 : 1;
                live = model.Apply(live, step);
            }
            else if (model.Advance(live) is var later && !ReferenceEquals(later, live))
            {
                live = later;
            }
            else
            {
                Assert.IsType<Decision<ServerStep>.Converged>(decision);
                break;
            }
        }

        Assert.Equal(desired.Replicas, restarts);
    }

    /// <summary>The new pod template may be the cause of the failure.</summary>
    [Fact]
    public async Task Rollout_pauses_while_the_pod_of_the_restarted_member_is_not_ready()
    {
        var desired = Desired($"{Three}\nlogLevel: debug");
        var live = await (await ReachedAsync(Desired(Three))).SeenByAsync(desired);
        var model = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered);
        while (Next(desired, live) is var step)
        {
            live = model.Apply(live, step);
            if (step is AlertmanagerStep.RestartMember)
            {
                break;
            }
        }

        live = model.Advance(live).With(2, member => member with { IsPodReady = false, NotReadyReason = "container proxy: Error" });

        var waits = Assert.IsType<Decision<ServerStep>.Progress>(AlertmanagerPlanner.Decide(desired, live).Decision);
        Assert.Contains("(container proxy: Error) before restarting alertmanager-main-1", waits.Expected, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1, false, true, "")]
    [InlineData(2, false, true, "apply")]
    [InlineData(3, false, true, "apply")]
    [InlineData(3, true, true, "")]
    [InlineData(3, false, false, "")]
    public async Task Disruption_budget_is_created_for_multiple_replicas_unless_another_exists(
        int replicas,
        bool hasOther,
        bool isServed,
        string expected
    )
    {
        var desired = Desired($"replicas: {replicas}");
        var live = new AlertmanagerLive
        {
            Cluster = desired.Cluster,
            HasOtherBudget = hasOther,
            ServesDisruptionBudgets = isServed,
        };
        var steps = new List<ServerStep>();

        Follow(desired, await live.SeenByAsync(desired), steps);

        Assert.Equal(expected, Budgets(steps));
    }

    [Fact]
    public async Task Disruption_budget_is_deleted_for_a_single_replica_or_if_another_exists()
    {
        var live = await ReachedAsync(Desired(Three));
        var steps = new List<ServerStep>();
        Follow(Desired(Three), live with { HasOtherBudget = true }, steps);
        Assert.Equal("delete", Budgets(steps));

        steps.Clear();
        var alone = Desired("replicas: 1");
        Follow(alone, await live.SeenByAsync(alone), steps);
        Assert.Equal("delete", Budgets(steps));
    }

    /// <summary>An Alertmanager that an earlier operator release created has no disruption budget.</summary>
    [Theory]
    [InlineData(DriftMode.Correct, 1)]
    [InlineData(DriftMode.Report, 0)]
    public async Task Disruption_budget_missing_after_an_operator_upgrade_causes_no_restart(DriftMode mode, int steps)
    {
        var desired = Desired(Three) with { RepositoryMode = mode };
        var live = (await ReachedAsync(desired)).With(shard => shard with { DisruptionBudgetHash = null });
        var done = new List<ServerStep>();

        Follow(desired, live, done);

        Assert.Equal(steps, done.Count);
        Assert.All(done, step => Assert.IsType<ServerStep.ApplyDisruptionBudget>(step));
    }

    private static string Budgets(IEnumerable<ServerStep> steps) =>
        string.Join(
            ' ',
            steps
                .Select(step =>
                    step switch
                    {
                        ServerStep.ApplyDisruptionBudget => "apply",
                        ServerStep.DeleteDisruptionBudget => "delete",
                        _ => null,
                    }
                )
                .OfType<string>()
        );

    /// <summary>The configuration references a file that is mounted only by the pod template of the next commit.</summary>
    [Fact]
    public async Task Rejected_configuration_is_republished_after_the_pod_template_changes()
    {
        var live = await ReachedAsync(Desired(Three));
        var desired = Desired($"{Three}\nsecrets: [ca]");
        live = await live.SeenByAsync(desired, Base + "# ca\n");
        live = live with { Rejected = new(live.Rendered.Files!.Digest, "no such file") { TemplateHash = live.Set!.TemplateHash } };
        var steps = new List<ServerStep>();

        var end = Follow(desired, live, steps);

        Assert.Equal(end.Rendered.Files, end.Confirmed);
        Assert.True(
            steps.FindIndex(step => step is AlertmanagerStep.ApplyStatefulSet) < steps.FindIndex(step => step is ServerStep.Publish)
        );
    }

    private static string Volume(string size) =>
        $"storage: {{volumeClaimTemplate: {{spec: {{resources: {{requests: {{storage: {size}}}}}}}}}}}";

    [Fact]
    public async Task Shrinking_a_volume_is_rejected()
    {
        var live = await ReachedAsync(Desired($"{Three}\n{Volume("2Gi")}"));
        var desired = Desired($"{Three}\n{Volume("1Gi")}");

        var decision = AlertmanagerPlanner.Decide(desired, await live.SeenByAsync(desired)).Decision;

        Assert.Equal("storage-change", Assert.IsType<Decision<ServerStep>.Refused>(decision).Cause.Rule);
    }

    [Fact]
    public async Task Volumes_are_expanded_without_restarting_pods()
    {
        var live = await ReachedAsync(Desired($"{Three}\n{Volume("1Gi")}"));
        var desired = Desired($"{Three}\n{Volume("2Gi")}");
        var steps = new List<ServerStep>();

        Follow(desired, await live.SeenByAsync(desired), steps);

        Assert.Equal(3, steps.Count(step => step is ServerStep.Common(GrowClaim)));
        Assert.DoesNotContain(steps, step => step is AlertmanagerStep.RestartMember);
    }

    /// <summary>
    /// Kubernetes does not create a second pod while the first pod lacks the volume, so no peer can receive the silences.
    /// </summary>
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Adding_a_volume_to_a_single_replica_requires_approval_to_lose_silences(int replicas)
    {
        var live = await ReachedAsync(Desired("replicas: 1"));
        var desired = Desired($"replicas: {replicas}\n{Volume("1Gi")}");
        live = await live.SeenByAsync(desired);
        while (AlertmanagerPlanner.Decide(desired, live).Decision is Decision<ServerStep>.Act { Step: var before })
        {
            live = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered).Apply(live, before);
        }

        var blocker = AlertmanagerPlanner.Decide(desired, live).Decision.Blocker!;
        var approved = Approving(desired, blocker);
        var steps = new List<ServerStep>();

        var end = Follow(approved, live, steps);

        Assert.Equal("silences-in-pod", blocker.Rule);
        Assert.Contains("first set replicas: 2", blocker.Reason, StringComparison.Ordinal);
        Assert.IsType<Decision<ServerStep>.Converged>(AlertmanagerPlanner.Decide(approved, end).Decision);
        Assert.Equal(replicas, end.Replicas.Length);
        Assert.All(end.Replicas, replica => Assert.False(replica.DataInPod));
        Assert.False(end.Approval.IsActive);
    }

    /// <summary>These values are hashed into approvals that users have committed, so they must never change.</summary>
    [Theory]
    [InlineData("replicas: 0", "silences in the pods: no replicas")]
    [InlineData(Three + "\nclusterLabel: other", "silences in the pods: cluster label 'other'")]
    public async Task Approval_digest_inputs_match_the_released_values(string after, string name)
    {
        var live = await (await ReachedAsync(Desired(Three))).SeenByAsync(Desired(after));

        var loss = Assert.Single(new AlertmanagerComparison(Desired(after), live, AlertmanagerHashes.Rendered).Losses);

        Assert.Equal((name, "kept"), (loss.Name, loss.Before));
    }

    [Fact]
    public async Task Approval_for_one_loss_does_not_cover_a_different_loss()
    {
        var live = await ReachedAsync(Desired(Three));
        var desired = Desired($"{Three}\nclusterLabel: other");
        live = await live.SeenByAsync(desired);
        var taken = Next(Approving(desired, AlertmanagerPlanner.Decide(desired, live).Decision.Blocker!), live);
        live = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered).Apply(live, taken);
        var scaledToZero = Desired("replicas: 0");

        Assert.IsType<ServerStep.TakeApproval>(taken);
        Assert.Equal(
            "silences-in-pod",
            AlertmanagerPlanner.Decide(scaledToZero, await live.SeenByAsync(scaledToZero)).Decision.Blocker?.Rule
        );
    }

    /// <summary>
    /// New replicas are added after the existing replicas have volumes. Kubernetes creates no pod with a higher ordinal than a pod that
    /// lacks its volume.
    /// </summary>
    [Theory]
    [InlineData(3, 3, "0 1 2")]
    [InlineData(2, 3, "0 1")]
    public async Task Volumes_are_added_one_replica_at_a_time_while_a_peer_holds_the_silences(int before, int replicas, string expected)
    {
        var live = await ReachedAsync(Desired($"replicas: {before}"));
        var desired = Desired($"replicas: {replicas}\n{Volume("1Gi")}");
        var model = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered);
        var restarted = new List<int>();
        live = await live.SeenByAsync(desired);
        while (AlertmanagerPlanner.Decide(desired, live).Decision is var decision and not Decision<ServerStep>.Converged)
        {
            if (decision is Decision<ServerStep>.Act { Step: AlertmanagerStep.RestartMember restart })
            {
                Assert.True(live.Replicas.Length > 1);
                restarted.Add(restart.Ordinal);
            }

            live = decision is Decision<ServerStep>.Act { Step: var step } ? model.Apply(live, step) : model.Advance(live);
        }

        Assert.Equal(expected, string.Join(' ', restarted));
        Assert.All(live.Replicas, replica => Assert.False(replica.DataInPod));
    }

    /// <summary>Replicas with a different cluster label do not receive silences from the running replicas.</summary>
    [Fact]
    public async Task Changing_the_cluster_label_requires_a_single_use_approval_to_lose_silences()
    {
        var live = await ReachedAsync(Desired(Three));
        var desired = Desired($"{Three}\nclusterLabel: other");
        live = await live.SeenByAsync(desired);
        var blocker = AlertmanagerPlanner.Decide(desired, live).Decision.Blocker!;
        var approved = Approving(desired, blocker);
        var steps = new List<ServerStep>();

        var end = Follow(approved, live, steps);

        Assert.Equal("silences-in-pod", blocker.Rule);
        Assert.Contains("amtool silence query", blocker.Remediation, StringComparison.Ordinal);
        Assert.Equal(3, steps.Count(step => step is AlertmanagerStep.RestartMember));
        Assert.Equal((1, false), (end.Approval.UsedCount, end.Approval.IsActive));
    }

    private static ServerStep Next(AlertmanagerDesired desired, AlertmanagerLive live) =>
        Assert.IsType<Decision<ServerStep>.Act>(AlertmanagerPlanner.Decide(desired, live).Decision).Step;
}
