using GitOpsOperator.Monitoring.Reporting;
using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Assembling;

/// <summary>Every rendering reads the last known good configuration from its stored format, as after an operator restart.</summary>
public sealed class InvalidClusterConfigTests
{
    private const string Inhibition = "inhibitRules: [{sourceMatch: [{name: a, value: b}], targetMatch: [{name: a, value: c}]}]";
    private const string Routed = "route: {receiver: hook}\nreceivers: [{name: hook, webhookConfigs: [{urlSecret: {name: s, key: url}}]}]";
    private const string Invalid = "route: {receiver: nosuch}\nreceivers: [{name: hook}]";

    private static readonly AlertmanagerDesired Selecting = Desired("alertmanagerConfigSelector: {}");

    [Theory]
    [InlineData(Routed)]
    [InlineData(Inhibition)]
    [InlineData($"{Routed}\n{Inhibition}")]
    public async Task Invalid_config_keeps_its_last_known_good_form_and_is_reported(string spec)
    {
        var loaded = (await RenderInClusterAsync(Selecting, spec, null)).Files;

        var rendered = await RenderInClusterAsync(Selecting, Invalid, loaded);

        Assert.NotEqual((await RenderAsync(Selecting)).Files, loaded);
        Assert.Equal(loaded, rendered.Files);
        Assert.Equal(loaded, (await RenderInClusterAsync(Selecting, Invalid, rendered.Files)).Files);
        Assert.Equal(SelectableObjects.LocationText, Assert.Single(rendered.Selection).Location);
        Assert.True(Assert.Single(rendered.SkippedResources).KeepsLastKnownGood);
        var live = await ReachedAsync(Selecting) with { Rendered = rendered };
        Assert.True(
            ServerConditions.CreateDegradedCondition(new AlertmanagerComparison(Selecting, live, AlertmanagerHashes.Rendered)).Status
        );
    }

    [Fact]
    public async Task Invalid_config_that_was_never_loaded_is_skipped_and_reported()
    {
        var rendered = await RenderInClusterAsync(Selecting, Invalid, (await RenderAsync(Selecting)).Files);

        Assert.NotNull(rendered.Files);
        Assert.False(Assert.Single(rendered.SkippedResources).KeepsLastKnownGood);
    }

    [Fact]
    public async Task Invalid_config_is_removed_if_it_is_no_longer_selected()
    {
        var loaded = (await RenderInClusterAsync(Selecting, Routed, null)).Files;
        var narrowed = Desired("alertmanagerConfigSelector: {matchLabels: {team: other}}");

        var rendered = await RenderInClusterAsync(narrowed, Invalid, loaded);

        Assert.Equal((await RenderAsync(narrowed)).Files, rendered.Files);
        Assert.Empty(rendered.SkippedResources);
    }

    [Fact]
    public async Task Invalid_base_config_keeps_the_last_known_good_base_and_is_reported()
    {
        var desired = Desired("alertmanagerConfiguration: {name: team}");
        var loaded = (await RenderInClusterAsync(desired, Routed, null)).Files;

        var rendered = await RenderInClusterAsync(desired, Invalid, loaded);

        Assert.Null(rendered.Files);
        Assert.Equal(loaded, rendered.Fallback);
        Assert.Contains(Assert.Single(rendered.SkippedResources).Error!, rendered.Refusal, StringComparison.Ordinal);
    }

    private static Task<RenderedConfiguration> RenderInClusterAsync(AlertmanagerDesired desired, string spec, ConfigurationFiles? confirmed)
    {
        var text = Encoding.UTF8.GetBytes(Config("monitoring", "team", spec));
        var read = new ManifestReader([AlertmanagerConfigKind.InCluster]).Read([new("object.yaml", "", text)]);
        var stored = ConfirmedConfiguration.Read(new() { Data = ConfirmedConfiguration.CreateSecretData(confirmed, null) });
        return RenderAsync(
            desired,
            live: new() { Cluster = desired.Cluster, Confirmed = stored },
            cluster: new Cluster(WatchesObjects: true, SelectableObjects.None with { Objects = read.Resources, Findings = read.Findings })
        );
    }

    private sealed record Cluster(bool WatchesObjects, SelectableObjects Current) : ISelectableObjects;
}
