using GitOpsOperator.Domains.Alertmanager.Migration;
using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Planning;

/// <summary>
/// Verifies that the operator does not modify the objects of prometheus-operator until they are released, and then adopts them with their
/// silences.
/// </summary>
public sealed class TakeoverTests
{
    [Fact]
    public async Task Takeover_is_planned_in_advance_and_runs_once_the_other_operator_is_paused()
    {
        var desired = Desired("replicas: 3").WithLiveState(new() { Cluster = Desired("").Cluster, UsesSeparateFileNames = true });
        var held = await CreateForeignAsync(desired, OtherOperatorState.Managed);
        var steps = new List<ServerStep>();

        var plan = AlertmanagerForecast.ForecastPlan(desired, held);
        Follow(desired, held with { OtherOperator = OtherOperatorState.Released }, steps);

        Assert.Equal("other-operator-active", AlertmanagerPlanner.Decide(desired, held).Decision.Blocker?.Rule);
        Assert.Equal((PlanVerdict.Changes, 3), (plan.Verdict, plan.Summary.Restart));
        Assert.Contains(plan.ListTexts(EffectKind.AtRisk), warning => warning.Contains("is not paused", StringComparison.Ordinal));
        Assert.Equal(
            [
                nameof(ServerStep.Publish),
                nameof(ServerStep.TakeOver),
                nameof(AlertmanagerStep.ApplyStatefulSet),
                nameof(AlertmanagerStep.RestartMember),
                nameof(AlertmanagerStep.RestartMember),
                nameof(AlertmanagerStep.RestartMember),
                nameof(ServerStep.Confirm),
                nameof(ServerStep.Confirm),
            ],
            steps.Select(step => step.GetType().Name)
        );
    }

    /// <summary>prometheus-operator disables gossip for a single replica, so that replica cannot pass its silences to a peer.</summary>
    [Fact]
    public async Task Takeover_of_a_single_replica_requires_approval_if_silences_cannot_be_copied()
    {
        var desired = Desired("listenLocal: true");
        var live = await CreateForeignAsync(desired, OtherOperatorState.Released);
        live = live.WithAll(member =>
            member with
            {
                Server = member.GetProcess()! with { Peers = [], IsAssumed = false },
                Arguments = ["--cluster.listen-address="],
            }
        );

        var steps = new List<ServerStep>();
        var decision = AlertmanagerPlanner.Decide(desired, live).Decision;
        while (decision is Reconcile.Decisions.Decision<ServerStep>.Act { Step: var step })
        {
            steps.Add(step);
            live = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered).Apply(live, step);
            decision = AlertmanagerPlanner.Decide(desired, live).Decision;
        }

        Assert.Equal("silences-in-pod", decision.Blocker?.Rule);
        Assert.DoesNotContain(steps, step => step is ServerStep.TakeOver);

        // The convert command computes the same digest from the StatefulSet alone.
        var set = new k8s.Models.V1StatefulSet
        {
            Metadata = new() { Uid = live.Set!.Uid },
            Spec = new() { Template = new() { Spec = new() { Containers = [new() { Args = ["--cluster.listen-address="] }] } } },
        };
        Assert.Equal(decision.Blocker!.Approval, SilenceApproval.ComputeApprovalDigest(desired.Manifest, set));

        var approved = Approving(desired, decision.Blocker!);
        steps.Clear();
        var end = Follow(approved, live, steps);

        Assert.IsType<Reconcile.Decisions.Decision<ServerStep>.Converged>(AlertmanagerPlanner.Decide(approved, end).Decision);
        Assert.Single(steps, step => step is AlertmanagerStep.RestartMember);
        Assert.False(end.Approval.IsActive);
    }

    [Fact]
    public async Task Takeover_lists_lost_receivers_and_requires_approval()
    {
        var team = Config("monitoring", "kept", "route: {receiver: chat}\nreceivers: [{name: chat}]");
        var desired = Desired("replicas: 3\nalertmanagerConfigSelector: {}", team);
        var live = await CreateForeignAsync(desired, OtherOperatorState.Released);
        var kept = WithReceivers(live, "web", "monitoring/kept/chat");
        var losing = WithReceivers(live, "web", "monitoring/kept/chat", "shop/team/pager");

        var plan = AlertmanagerForecast.ForecastPlan(desired, losing);

        Assert.Null(AlertmanagerForecast.ForecastPlan(desired, kept).Stop);
        Assert.Equal(["receiver removed: \"shop/team/pager\""], plan.Change.Skip(1));
        Assert.Equal("needs-approval", plan.Stop?.Rule);
        Assert.Contains("alertmanager.objectsFromCluster", plan.Stop!.Remediation, StringComparison.Ordinal);
        Assert.False(Follow(Approving(desired, plan.Stop), losing, []).Approval.IsActive);
    }

    [Fact]
    public async Task Takeover_of_a_single_replica_copies_its_silences()
    {
        var desired = Desired("replicas: 1");
        var live = (await CreateForeignAsync(desired, OtherOperatorState.Released)).WithAll(member =>
            member with
            {
                Arguments = ["--cluster.listen-address="],
            }
        );
        var steps = new List<ServerStep>();

        Assert.False(Follow(desired, live, steps).HasSavedSilences);

        var restart = Assert.Single(steps.OfType<AlertmanagerStep.RestartMember>());
        Assert.True(restart.SavesSilences);
        Assert.IsType<AlertmanagerStep.RestoreSilences>(steps[steps.IndexOf(restart) + 1]);
        Assert.DoesNotContain(steps, step => step is ServerStep.ApplySet { Replicas: > 1 });
    }

    [Fact]
    public async Task One_approval_covers_lost_receivers_and_silences()
    {
        var desired = Desired("replicas: 1");
        var live = WithReceivers(await CreateForeignAsync(desired, OtherOperatorState.Released), "pager")
            .WithAll(member => member with { Arguments = ["--cluster.listen-address="] });

        var stop = AlertmanagerForecast.ForecastPlan(Desired("listenLocal: true"), live).Stop;

        Assert.Equal("silences-in-pod", stop?.Rule);
        Assert.Contains("\"pager\"", stop!.Reason, StringComparison.Ordinal);
        Assert.Null(AlertmanagerForecast.ForecastPlan(Approving(desired, stop), live).Stop);
    }

    [Fact]
    public async Task Unknown_field_requires_approval_before_the_takeover()
    {
        var desired = Desired("replicas: 2\nfutureField: 1");
        var live = await CreateForeignAsync(desired, OtherOperatorState.Released);

        var stop = AlertmanagerForecast.ForecastPlan(desired, live).Stop;

        Assert.Contains("spec.futureField", stop?.Reason, StringComparison.Ordinal);
        Assert.Null(AlertmanagerForecast.ForecastPlan(Approving(desired, stop!), live).Stop);
    }

    [Theory]
    [InlineData(1, true, true)]
    [InlineData(2, true, false)]
    [InlineData(1, false, true)]
    [InlineData(2, false, false)]
    public async Task Only_replica_is_replaced_after_a_check_with_its_new_image(int replicas, bool isTakeover, bool isChecked)
    {
        var spec = $"replicas: {replicas}\n" + "storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}";
        var desired = Desired($"{spec}\nversion: v0.27.0");
        var live = await (isTakeover ? CreateForeignAsync(desired, OtherOperatorState.Released) : ReachedAsync(Desired(spec)));
        live = live with { Rendered = await RenderAsync(desired) };

        var replacements =
            from entry in AlertmanagerForecast.ForecastPlan(desired, live).Trace
            let context = new AlertmanagerComparison(desired, (AlertmanagerLive)entry.Before, AlertmanagerHashes.Rendered)
            select new ServerReplacements(context, new AlertmanagerObjects(context, output: null!), view: null).FindReplacement(
                (ServerStep)entry.Step
            );

        Assert.Equal(isChecked, replacements.Any(replacement => replacement is { IsLastServing: true, Test: not null }));
    }

    private static AlertmanagerLive WithReceivers(AlertmanagerLive live, params string[] names) =>
        live.WithAll(member =>
            member with
            {
                Server = member.Server! with { Items = [.. names.Select(name => new ConfiguredItem(ConfiguredKind.Receiver, name))] },
            }
        );

    private static async Task<AlertmanagerLive> CreateForeignAsync(AlertmanagerDesired desired, OtherOperatorState hold)
    {
        var running = await ReachedAsync(desired);
        var others = running with
        {
            OtherOperator = hold,
            UsesSeparateFileNames = true,
            IsServiceUpstream = true,
            ServiceHash = null,
            Confirmed = null,
            ReachedHash = null,
        };
        return others
            .WithAll(member => member with { TemplateHash = null, Server = member.GetProcess()! with { LoadedHash = 1 } })
            .With(shard =>
                shard with
                {
                    ConfigurationDigest = null,
                    Set = shard.Set! with { IsUpstream = true, Hash = null, DesiredHash = null, TemplateHash = SetReader.UpstreamTemplate },
                }
            );
    }
}
