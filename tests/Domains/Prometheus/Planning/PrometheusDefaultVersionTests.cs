using GitOpsOperator.Domains.Prometheus.Configuration.Selection;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>Verifies that a manifest without a version never changes the running version.</summary>
public sealed class PrometheusDefaultVersionTests
{
    private const string NoVersion = "version: null";

    [Fact]
    public void New_Prometheus_gets_the_default_version()
    {
        var desired = Desired(NoVersion);

        Assert.Equal(SelectedObjects.DefaultVersion, PrometheusRendering.GetVersion(desired.AdjustTo(Nothing(desired))));
    }

    [Theory]
    [InlineData("v3.17.0")]
    [InlineData("v2.53.3")]
    public async Task Running_version_is_kept_if_the_manifest_omits_the_version(string version)
    {
        var live = await RunningAsync(Desired($"version: {version}"));
        var desired = Desired(NoVersion).AdjustTo(live);

        Assert.Equal(version, $"v{PrometheusRendering.GetVersion(desired)}");
        var (end, steps) = Walk(desired, await live.SeenByAsync(desired));
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(desired, end));
        Assert.DoesNotContain(steps, step => step is PrometheusStep.RestartReplica);

        // The version is also kept while neither pods nor a StatefulSet exist.
        var deleted = live with { Shards = [.. live.Shards.Select(shard => shard with { Set = null, Replicas = [] })] };
        Assert.Equal(version, $"v{PrometheusRendering.GetVersion(Desired(NoVersion).AdjustTo(deleted))}");
    }

    [Theory]
    [InlineData("v3.12.0", NoVersion, true)]
    [InlineData("v3.13.0", NoVersion, false)]
    [InlineData("v3.12.0", "version: v3.12.0", false)]
    public async Task Plan_warns_if_the_omitted_version_is_unsupported(string running, string field, bool warns)
    {
        var live = await RunningAsync(Desired($"version: {running}"));
        var desired = Desired(field).AdjustTo(live);

        var warnings = PrometheusForecast.ComputeForecast(desired, await live.SeenByAsync(desired), Hashes).Warnings;

        Assert.Equal(warns, warnings.Any(warning => warning.Contains($"runs Prometheus {running[1..]}, which", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("v3.5.9", false)]
    [InlineData("v3.17.0", false)]
    [InlineData("v3.17.0", true)]
    public async Task Reverting_an_added_version_mid_rollout_restores_the_previous_version(string version, bool isAgent)
    {
        var before = isAgent ? Agents(NoVersion) : Desired(NoVersion);
        var changed = isAgent ? Agents($"version: {version}") : Desired($"version: {version}");
        var reached = await RunningAsync(before);
        var live = await (reached with { KeptHistory = KeptHistory.Read(reached.KeptHistory!.FormatAnnotation()) }).SeenByAsync(changed);
        while (PrometheusPlanner.DecideNext(changed, live) is Decision<ServerStep>.Act act)
        {
            live = new PrometheusModel(changed, Hashes).Apply(live, act.Step);
        }

        var (end, _) = Walk(before.AdjustTo(live), await live.SeenByAsync(before));

        Assert.Equal(version, $"v{live.FindShard(0)!.Set!.Version}");
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(before.AdjustTo(end), end));
        Assert.Equal("3.5.3", end.FindShard(0)!.Set!.Version);
        Assert.All(end.FindShard(0)!.Replicas, replica => Assert.Equal("3.5.3", replica.Server!.Version));
        Assert.Equal(reached.Confirmed!.Digest, end.Confirmed!.Digest);
    }
}
