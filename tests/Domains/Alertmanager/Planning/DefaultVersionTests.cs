using GitOpsOperator.Domains.Alertmanager.Live;
using GitOpsOperator.Domains.Alertmanager.Spec;
using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerScene;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Planning;

/// <summary>A document that names no version is no reason for another one.</summary>
public sealed class DefaultVersionTests
{
    private static readonly AlertmanagerDesired NoVersion = Desired("replicas: 2");

    [Fact]
    public void A_new_one_gets_the_default() =>
        Assert.Equal(AlertmanagerVersion.Default, NoVersion.For(new() { Cluster = NoVersion.Cluster }).Version);

    [Theory]
    [InlineData("0.27.0")]
    [InlineData("0.34.0")]
    public async Task What_runs_stays(string version)
    {
        var live = await ReachedAsync(Desired($"replicas: 2\nversion: v{version}"));
        var desired = NoVersion.For(live);
        var steps = new List<ServerStep>();

        var end = Follow(desired, await live.SeenByAsync(desired), steps);

        Assert.Equal(version, end.Set!.Version);
        Assert.DoesNotContain(steps, step => step is ServerStep.Restart);
        Assert.Equal(version, NoVersion.For(live.With(shard => shard with { Set = null })).Version.ToString());
    }
}
