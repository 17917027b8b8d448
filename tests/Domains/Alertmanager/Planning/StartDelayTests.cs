using GitOpsOperator.Domains.Alertmanager.Live;
using GitOpsOperator.Domains.Alertmanager.Planning;
using GitOpsOperator.Domains.Alertmanager.Rendering;
using GitOpsOperator.Domains.Alertmanager.Steps;
using GitOpsOperator.Reconcile.Decisions;
using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Planning;

/// <summary>A new replica must not notify before it has received the inhibiting alerts.</summary>
public sealed class StartDelayTests
{
    private const string Inhibiting = Base + "inhibit_rules:\n- {source_matchers: [severity=page], target_matchers: [severity=info]}\n";

    [Theory]
    [InlineData("replicas: 2", Inhibiting, "2m0s")]
    [InlineData("replicas: 2", Base, null)]
    [InlineData("replicas: 2", Base + "inhibit_rules: []", null)]
    [InlineData("replicas: 1", Inhibiting, null)]
    [InlineData("replicas: 2\nversion: v0.29.0", Inhibiting, null)]
    [InlineData("replicas: 2\nminReadySeconds: 0", Inhibiting, "0s")]
    [InlineData("replicas: 2\nadditionalArgs: [{name: dispatch.start-delay, value: 5s}]", Inhibiting, "5s")]
    public async Task New_pods_get_the_delay_unless_the_manifest_sets_one(string spec, string routes, string? expected)
    {
        var desired = Desired(spec);

        var live = Follow(desired, await new AlertmanagerLive { Cluster = desired.Cluster }.SeenByAsync(desired, routes), []);

        Assert.All(live.Replicas, replica => Assert.Equal(expected, FindDelay(replica)));
    }

    [Fact]
    public async Task Running_pods_get_the_delay_only_with_a_requested_restart()
    {
        var desired = Desired("replicas: 2");
        var steps = new List<ServerStep>();

        var live = Follow(desired, await (await ReachedAsync(desired)).SeenByAsync(desired, Inhibiting), steps);

        Assert.DoesNotContain(steps, step => step is ServerStep.Restart or ServerStep.ApplySet);
        live = Follow(desired, live.WithAll(replica => replica with { IsRestartDue = true }) with { IsRestartRequested = true }, steps);
        Assert.Equal(2, steps.OfType<ServerStep.Restart>().Count());
        Assert.All(live.Replicas, replica => Assert.Equal("2m0s", FindDelay(replica)));
    }

    [Theory]
    [InlineData(2, new[] { 1 })]
    [InlineData(3, new[] { 2, 1 })]
    public async Task Rollout_keeps_a_replica_that_can_notify(int replicas, int[] restartsWithoutWaiting)
    {
        var desired = Desired($"replicas: {replicas}\nlogLevel: debug");
        var live = await (await ReachedAsync(Desired($"replicas: {replicas}"))).SeenByAsync(desired, Inhibiting);
        var model = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered);
        var steps = new List<ServerStep>();

        for (var pass = 0; pass < 50; pass++)
        {
            live = live.WithAll(replica =>
                replica with
                {
                    Server = replica.GetProcess()! with { AlertCount = 0, HasStartedRecently = FindDelay(replica) is not null },
                }
            );
            if (AlertmanagerPlanner.Decide(desired, live).Decision is Decision<ServerStep>.Act { Step: var step })
            {
                steps.Add(step);
                live = model.Apply(live, step);
            }
            else
            {
                live = model.Advance(live);
            }
        }

        Assert.Equal(restartsWithoutWaiting, steps.OfType<ServerStep.Restart>().Select(restart => restart.Ordinal));
        Assert.All(Follow(desired, live, []).Replicas, replica => Assert.Equal("2m0s", FindDelay(replica)));
    }

    private static string? FindDelay(ReplicaLive replica) =>
        replica
            .Arguments.SingleOrDefault(argument => argument.StartsWith("--dispatch.start-delay=", StringComparison.Ordinal))
            ?.Split('=')[1];
}
