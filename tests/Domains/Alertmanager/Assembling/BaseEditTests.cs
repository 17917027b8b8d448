using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Assembling;

/// <summary>An edit of the base Secret must not remove the receivers of an AlertmanagerConfig.</summary>
[Tier(Tier.Long)]
public sealed class BaseEditTests
{
    private const string Slack = "slackConfigs: [{channel: x}]";
    private const string WithGlobals =
        $"global: {{slack_api_url: 'https://slack.example', smtp_smarthost: 'mail:25', smtp_from: a@b}}\n{Base}";

    [Theory]
    [InlineData(Slack, Base)]
    [InlineData("emailConfigs: [{to: a@example.org}]", Base)]
    [InlineData(Slack, $"{WithGlobals}- name: monitoring/chat/team\n")]
    [InlineData(Slack, null)]
    public async Task Base_that_breaks_a_loaded_config_is_blamed_and_other_changes_are_applied(string receiver, string? edited)
    {
        var loaded = (await RenderTeamsAsync(receiver, "old", WithGlobals, null)).Files;

        var rendered = await RenderTeamsAsync(receiver, "new", edited, loaded);

        Assert.Null(rendered.Files);
        Assert.Contains("Secret monitoring/alertmanager-main", rendered.Refusal, StringComparison.Ordinal);
        Assert.Empty(rendered.SkippedResources);
        Assert.Equal((await RenderTeamsAsync(receiver, "new", WithGlobals, null)).Files, rendered.Fallback);
        Assert.Equal(rendered.Fallback, (await RenderTeamsAsync(receiver, "new", edited, rendered.Fallback)).Fallback);
    }

    [Fact]
    public async Task Base_is_blamed_if_the_config_changes_too_and_still_needs_the_removed_setting()
    {
        var loaded = (await RenderTeamsAsync(Slack, "old", WithGlobals, null)).Files;

        var rendered = await RenderTeamsAsync("slackConfigs: [{channel: renamed}]", "old", Base, loaded);

        Assert.Null(rendered.Files);
        Assert.Contains("channel: renamed", rendered.Fallback!.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Base_is_accepted_once_no_config_needs_the_removed_setting()
    {
        var loaded = (await RenderTeamsAsync(Slack, "old", WithGlobals, null)).Files;

        var rendered = await RenderTeamsAsync("slackConfigs: [{channel: x, apiURL: {name: s, key: url}}]", "old", Base, loaded);

        Assert.Null(rendered.Refusal);
        Assert.Empty(rendered.SkippedResources);
    }

    [Fact]
    public async Task Config_is_blamed_if_its_last_known_good_form_works_with_the_new_base()
    {
        var loaded = (await RenderTeamsAsync("webhookConfigs: [{url: 'https://chat.example'}]", "old", WithGlobals, null)).Files;

        var rendered = await RenderTeamsAsync(Slack, "old", Base, loaded);

        Assert.Null(rendered.Refusal);
        Assert.True(Assert.Single(rendered.SkippedResources).KeepsLastKnownGood);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Base_that_leaves_no_room_for_a_loaded_config_is_blamed()
    {
        var receiver = $"slackConfigs: [{{channel: x, text: {new string('a', 60 << 10)}}}]";
        var loaded = (await RenderTeamsAsync(receiver, "old", WithGlobals, null)).Files;

        var rendered = await RenderTeamsAsync(receiver, "old", $"{WithGlobals}- name: {new string('b', 970 << 10)}\n", loaded);

        Assert.Null(rendered.Files);
        Assert.Contains("Secret monitoring/alertmanager-main", rendered.Refusal, StringComparison.Ordinal);
        Assert.Equal(loaded, rendered.Fallback);
    }

    private static Task<RenderedConfiguration> RenderTeamsAsync(string receiver, string hook, string? text, ConfigurationFiles? confirmed)
    {
        var desired = Desired(
            $"alertmanagerConfigSelector: {{}}\nversion: v{Binaries.Alertmanager(Binaries.Newest)}",
            Team("chat", receiver),
            Team("hook", $"webhookConfigs: [{{url: 'https://example.org/{hook}'}}]")
        );
        var stored = ConfirmedConfiguration.Read(new() { Data = ConfirmedConfiguration.CreateSecretData(confirmed, null) });
        return RenderAsync(
            desired,
            text,
            Path.Combine(Binaries.Folder, "alertmanager"),
            new() { Cluster = desired.Cluster, Confirmed = stored }
        );
    }

    private static string Team(string name, string receiver) =>
        Config("monitoring", name, $"route: {{receiver: team}}\nreceivers: [{{name: team, {receiver}}}]");
}
