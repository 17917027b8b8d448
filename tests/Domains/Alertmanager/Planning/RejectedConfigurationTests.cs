using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Planning;

/// <summary>
/// A running Alertmanager can reject a configuration that amtool accepts, because certificates are read only when the receivers are
/// created.
/// </summary>
public sealed class RejectedConfigurationTests
{
    private static readonly string[] Names = ["a", "b", "c"];

    private const string Refused = "refused";

    [Theory]
    [InlineData("a", "a b c", Base)]
    [InlineData("c", "b c", Base)]
    [InlineData("b", "b", Base)]
    [InlineData("b", "a b", Base + "- name: other\n")]
    public async Task Only_the_config_rejected_by_a_replica_keeps_its_last_known_good_version(string bad, string changed, string text)
    {
        var before = Teams("", "");
        var live = await FollowAsync(before, new() { Cluster = before.Cluster }, Base);

        var end = await FollowAsync(Teams(bad, changed), live, text);

        Assert.Equal(end.PublishedDigest, end.Confirmed!.Digest);
        Assert.Equal(text != Base, end.Confirmed.Text.Contains("name: other", StringComparison.Ordinal));
        foreach (var name in new[] { "a", "b", "c" })
        {
            var isNew = changed.Contains(name, StringComparison.Ordinal) && name != bad;
            Assert.Equal(isNew, end.Confirmed.Text.Contains($"/new-{name}", StringComparison.Ordinal));
            Assert.Equal(!isNew, end.Confirmed.Text.Contains($"/old-{name}", StringComparison.Ordinal));
        }

        var note = Assert.Single(end.Rendered.Notes);
        Assert.Contains(
            $"AlertmanagerConfig monitoring/{bad} keeps its last known good version: a replica rejected this resource: alertmanager-main-",
            note,
            StringComparison.Ordinal
        );
    }

    /// <summary>The test simulates an operator restart between the changes, so only the stored state is available.</summary>
    [Theory]
    [InlineData($"{Base}- name: {Refused}\n", "", "refused-by-alertmanager")]
    [InlineData($"{Base}- name: {Refused}\n", "b", "refused-by-alertmanager")]
    [InlineData("route: [", "", "alertmanager-configuration")]
    [InlineData("route: [", "b", "alertmanager-configuration")]
    [InlineData(null, "", "alertmanager-configuration")]
    public async Task Unusable_base_does_not_block_config_changes_even_after_an_operator_restart(string? text, string bad, string blocker)
    {
        const string own = $"{Base}inhibit_rules:\n- equal: [own]\n";
        var before = Teams("", "");
        var live = await FollowAsync(before, new() { Cluster = before.Cluster }, own);
        live = live with
        {
            Confirmed = ConfirmedConfiguration.Read(new() { Data = ConfirmedConfiguration.CreateSecretData(live.Confirmed, null) }),
        };

        var same = await FollowAsync(before, live, text, blocker);
        var end = await FollowAsync(Teams(bad, "a b"), same, text, blocker);

        Assert.Equal(live.Confirmed!.Digest, same.PublishedDigest);
        var expected = await RenderAsync(Teams("", bad == "" ? "a b" : "a"), own);
        Assert.Equal(expected.Files!.Text, end.Confirmed!.Text);
        Assert.Equal(end.Confirmed.Digest, end.PublishedDigest);
    }

    /// <summary>Labels and selectors change together when a Helm release is renamed.</summary>
    [Fact]
    public async Task Receiver_survives_a_label_and_selector_change_while_the_base_is_missing()
    {
        var live = await FollowAsync(Release("a"), new() { Cluster = Release("a").Cluster }, Base);

        var end = await FollowAsync(Release("b"), live, text: null, "alertmanager-configuration");

        Assert.Contains("https://example.org/b", end.Confirmed!.Text, StringComparison.Ordinal);

        static AlertmanagerDesired Release(string name) =>
            Desired(
                $"alertmanagerConfigSelector: {{matchLabels: {{release: {name}}}}}",
                $$"""
                apiVersion: monitoring.coreos.com/v1alpha1
                kind: AlertmanagerConfig
                metadata: {name: team, labels: {release: {{name}} }, namespace: monitoring}
                spec:
                  route: {receiver: web}
                  receivers: [{name: web, webhookConfigs: [{url: "https://example.org/{{name}}"}]}]
                """
            );
    }

    [Fact]
    public async Task Configuration_confirmed_by_an_earlier_release_gets_a_fallback_without_restart()
    {
        var before = Teams("", "");
        var live = await ReachedAsync(before);
        var steps = new List<ServerStep>();

        live = Follow(before, live with { Confirmed = live.Confirmed! with { Spec = null } }, steps);
        var end = await FollowAsync(Teams("", "a"), live, "route: [", "alertmanager-configuration");

        Assert.IsType<ServerStep.Confirm>(Assert.Single(steps));
        Assert.Contains("/new-a", end.Confirmed!.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Planner_converges_if_the_spec_does_not_fit_in_the_confirmed_Secret()
    {
        var desired = Desired($"externalUrl: https://example.org/{new string('a', 8 << 10)}");
        var live = await ReachedAsync(desired);
        var large = live.Rendered.Files! with
        {
            OtherFiles = live.Rendered.Files.OtherFiles.Add("a.tmpl", new('a', (1 << 20) - (8 << 10))),
        };
        var stored = ConfirmedConfiguration.Read(AlertmanagerRendering.RenderConfirmedSecret(desired, live with { Confirmed = large }))!;

        live = live with { Confirmed = stored, Rendered = live.Rendered with { Files = large } };

        Assert.Null(stored.Spec);
        Assert.IsType<Decision<ServerStep>.Converged>(AlertmanagerPlanner.Decide(desired, live).Decision);
    }

    private static AlertmanagerDesired Teams(string bad, string changed) =>
        Desired(
            "replicas: 2\nalertmanagerConfigSelector: {}",
            [
                .. Names.Select(name =>
                {
                    var form = (changed.Contains(name, StringComparison.Ordinal) ? "new-" : "old-") + name + (name == bad ? Refused : "");
                    return Config(
                        "monitoring",
                        name,
                        $$"""
                        route: {receiver: web}
                        receivers: [{name: web, webhookConfigs: [{url: "https://example.org/{{form}}"}]}]
                        inhibitRules: [{sourceMatch: [{name: a, value: {{form}}}], targetMatch: [{name: b, value: c}], equal: [job]}]
                        """
                    );
                }),
            ]
        );

    /// <summary>
    /// Applies the planner's steps until the planner converges or is blocked. Renders the files again before each decision.
    /// </summary>
    /// <param name="blocker">The rule ID of the expected blocker, or null if the planner should converge.</param>
    private static async Task<AlertmanagerLive> FollowAsync(
        AlertmanagerDesired desired,
        AlertmanagerLive live,
        string? text,
        string? blocker = null
    )
    {
        var model = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered);
        var published = live.Confirmed;
        for (var turn = 0; turn < 200; turn++)
        {
            live = await live.SeenByAsync(desired, text);
            var decision = AlertmanagerPlanner.Decide(desired, live).Decision;
            if (decision is Decision<ServerStep>.Act { Step: var step })
            {
                published = step is ServerStep.Publish publish ? (ConfigurationFiles)publish.Files : published;
                live =
                    step is ServerStep.Reload reload && published!.Text.Contains(Refused, StringComparison.Ordinal)
                        ? live.With(reload.Ordinal, replica => replica with { Refusal = new(reload.Digest, "no certificate") })
                        : model.Apply(live, step);
            }
            else if (decision is Decision<ServerStep>.Progress)
            {
                live = model.Advance(live);
            }
            else
            {
                Assert.Equal(blocker, decision.Blocker?.Rule);
                return live;
            }
        }

        throw new InvalidOperationException($"No end: {AlertmanagerPlanner.Decide(desired, live).Decision}");
    }
}
