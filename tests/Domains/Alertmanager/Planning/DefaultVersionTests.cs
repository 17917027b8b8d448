using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Planning;

/// <summary>Verifies that a manifest without a version never changes the running version.</summary>
public sealed class DefaultVersionTests
{
    private static readonly AlertmanagerDesired NoVersion = Desired("replicas: 2");

    [Fact]
    public void New_Alertmanager_gets_the_default_version() =>
        Assert.Equal(AlertmanagerVersion.Default, NoVersion.WithLiveState(new() { Cluster = NoVersion.Cluster }).Version);

    [Theory]
    [InlineData("0.27.0")]
    [InlineData("0.34.0")]
    public async Task Running_version_is_kept_if_the_manifest_omits_the_version(string version)
    {
        var live = await ReachedAsync(Desired($"replicas: 2\nversion: v{version}"));
        var desired = NoVersion.WithLiveState(live);
        var steps = new List<ServerStep>();

        var end = Follow(desired, await live.SeenByAsync(desired), steps);

        Assert.Equal(version, end.Set!.Version);
        Assert.DoesNotContain(steps, step => step is ServerStep.Restart);
        Assert.Equal(version, NoVersion.WithLiveState(live.With(shard => shard with { Set = null })).Version.ToString());
    }

    [Fact]
    public async Task Version_running_before_an_operator_upgrade_is_recorded_and_kept()
    {
        var live = await ReachedAsync(NoVersion);
        live = live.With(shard => shard with { Set = shard.Set! with { Version = "0.27.0" } }) with { KeptVersion = null };
        var steps = new List<ServerStep>();

        var end = Follow(NoVersion, live, steps);

        Assert.IsType<ServerStep.Confirm>(Assert.Single(steps));
        Assert.Equal(
            "0.27.0",
            ConfirmedConfiguration.ReadKeptVersion(AlertmanagerRendering.RenderConfirmedSecret(NoVersion, end)).ToString()
        );
    }

    [Theory]
    [InlineData("replicas: 2")]
    [InlineData("storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}")]
    public async Task Reverting_an_added_version_mid_rollout_restores_the_previous_version(string spec)
    {
        var before = Desired(spec);
        var changed = Desired($"{spec}\nversion: v0.33.9");
        var live = await (await ReachedAsync(before)).SeenByAsync(changed);
        while (AlertmanagerPlanner.Decide(changed, live).Decision is Decision<ServerStep>.Act act)
        {
            live = new AlertmanagerModel(changed, AlertmanagerHashes.Rendered).Apply(live, act.Step);
        }

        var steps = new List<ServerStep>();
        var end = Follow(before.WithLiveState(live), await live.SeenByAsync(before.WithLiveState(live)), steps);

        Assert.Equal("0.33.9", live.Set!.Version);
        Assert.Equal("0.33.1", end.Set!.Version);
        Assert.DoesNotContain(steps, step => step is ServerStep.Restart);
    }
}
