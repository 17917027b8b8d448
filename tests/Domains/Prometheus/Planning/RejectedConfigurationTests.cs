using GitOpsOperator.Domains.Prometheus.Reporting;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>
/// A running Prometheus can reject a configuration that promtool accepts, without identifying the resource at fault. Examples are a
/// function that the release lacks, and a certificate that does not match its key.
/// </summary>
public sealed class RejectedConfigurationTests
{
    private const string Refused = "refused";
    private const string Usual = "scrapeInterval: 30s";
    private const string Rejected = "configuration-rejected";

    /// <summary>Each case lists the resources whose change is rejected, followed by all resources that change.</summary>
    [Theory]
    [InlineData("rule-b", "rule-a rule-b rule-c monitor-a monitor-b")]
    [InlineData("monitor-b", "rule-a rule-b monitor-a monitor-b monitor-c")]
    [InlineData("rule-a monitor-c", "rule-a rule-b rule-c monitor-a monitor-b monitor-c")]
    [InlineData("rule-c", "rule-c")]
    public async Task Only_resources_rejected_by_a_replica_keep_their_last_known_good_version(string bad, string changed)
    {
        var before = Team(Usual, "", "");
        var live = await FollowAsync(before, Nothing(before));
        var after = Team(Usual, bad, changed);

        var end = await FollowAsync(after, live);

        AssertActive(end, bad, changed);
        Assert.All(end.Rendered.Selection, item => Assert.Equal(bad.Split(' ').Contains(item.Name.Split('/')[^1]), item.Error is not null));
        Assert.All(end.Rendered.Selection.Select(item => item.Error).OfType<string>(), error =>
            Assert.Contains("rejected this resource: prometheus-main-", error, StringComparison.Ordinal)
        );

        // A rejected resource becomes active after its owner corrects it.
        AssertActive(await FollowAsync(Team(Usual, "", changed), end), "", changed);
    }

    /// <summary>The same commit also contains a valid change to the Prometheus spec.</summary>
    [Fact]
    public async Task Prometheus_spec_change_is_applied_when_a_rule_in_the_same_commit_is_rejected()
    {
        var before = Team(Usual, "", "");
        var live = await FollowAsync(before, Nothing(before));

        var end = await FollowAsync(Team("scrapeInterval: 40s", "rule-b", "rule-a rule-b monitor-a"), live);

        AssertActive(end, "rule-b", "rule-a rule-b monitor-a");
        Assert.Contains("scrape_interval: 40s", end.Confirmed!.Shards[0].Text, StringComparison.Ordinal);
    }

    /// <summary>Unlike <c>externalLabels</c>, <c>enforcedNamespaceLabel</c> is rendered into the job of every monitor.</summary>
    [Theory]
    [InlineData($"externalLabels: {{a: {Refused}}}", "")]
    [InlineData($"externalLabels: {{a: {Refused}}}", "rule-b monitor-a", Traits = [Tier.Trait, Tier.Long])]
    [InlineData($"enforcedNamespaceLabel: {Refused}", "", Traits = [Tier.Trait, Tier.Long])]
    [InlineData($"enforcedNamespaceLabel: {Refused}", "monitor-a", Traits = [Tier.Trait, Tier.Long])]
    public async Task Rejected_Prometheus_field_does_not_block_rule_and_monitor_changes(string own, string bad)
    {
        const string first = "rule-a rule-b monitor-a monitor-b";
        const string later = $"{first} rule-c monitor-c";
        var before = Team(Usual, "", "");
        var live = await FollowAsync(before, Nothing(before));

        live = await FollowAsync(Team(own, bad, first), live, Rejected);
        AssertActive(live, bad, first);

        live = await FollowAsync(Team(own, bad, later), live, Rejected);
        AssertActive(live, bad, later);
        Assert.False(IsRefused(live.Confirmed!));
        Assert.All(SelectedResourceReports.CreateReports(Team(own, bad, later), live), part =>
            Assert.Equal(!bad.Split(' ').Contains(part.Name.Split('/')[^1]), part.State == "active")
        );

        live = await FollowAsync(Team("scrapeInterval: 40s", "", later), live);
        AssertActive(live, "", later);
        Assert.Null(live.Rejected);
    }

    /// <summary>Labels and selectors change together when a Helm release is renamed.</summary>
    [Fact]
    public async Task Resources_survive_a_label_and_selector_change_while_a_field_is_rejected()
    {
        var before = Team(Usual, "", "", release: "a");
        var live = await FollowAsync(before, Nothing(before));

        var end = await FollowAsync(Team($"externalLabels: {{a: {Refused}}}", "", "rule-a monitor-a", release: "b"), live, Rejected);

        AssertActive(end, "", "rule-a monitor-a");
    }

    [Fact]
    public async Task Namespace_enforcement_is_applied_with_new_selectors_while_a_field_is_rejected()
    {
        var before = Team(Usual, "", "", release: "a");
        var live = await FollowAsync(before, Nothing(before));
        var restricted = Team($"externalLabels: {{a: {Refused}}}, enforcedNamespaceLabel: tenant", "", "", release: "b");

        var end = await FollowAsync(restricted, live, Rejected);

        Assert.Contains("target_label: tenant", end.Confirmed!.Shards[0].Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Wider_selector_adds_all_monitors_except_the_rejected_one()
    {
        var before = Team(Usual, "", "", release: "a");
        before = before with { Manifest = before.Manifest with { Objects = Team(Usual, "", "").Manifest.Objects } };
        var live = await FollowAsync(before, Nothing(before));

        var end = await FollowAsync(Team(Usual, "monitor-b", ""), live);

        Assert.Contains("old-monitor-a", end.Confirmed!.Shards[0].Text, StringComparison.Ordinal);
        Assert.Contains("old-monitor-c", end.Confirmed.Shards[0].Text, StringComparison.Ordinal);
        Assert.DoesNotContain("old-monitor-b", end.Confirmed.Shards[0].Text, StringComparison.Ordinal);
    }

    /// <summary>The old and the new Prometheus spec render different jobs for the rejected monitor.</summary>
    [Fact]
    public async Task Rejected_monitor_does_not_block_a_Prometheus_spec_change()
    {
        var before = Team(Usual, "", "");
        var live = await FollowAsync(before, Nothing(before));

        var end = await FollowAsync(Team("enforcedSampleLimit: 77", "monitor-b", "monitor-a monitor-b"), live);

        AssertActive(end, "monitor-b", "monitor-a monitor-b");
        Assert.Contains("sample_limit: 77", end.Confirmed!.Shards[0].Text, StringComparison.Ordinal);
    }

    /// <summary>The replicas also reject the fallback configuration, and no changed resource is left to hold back.</summary>
    [Fact]
    public async Task Rejected_fallback_is_not_retried_indefinitely()
    {
        var before = Team(Usual, "", "");
        var live = await FollowAsync(before, Nothing(before));
        var after = Team($"externalLabels: {{a: {Refused}}}", "", "");
        after = after with { Manifest = after.Manifest with { Objects = after.Manifest.Objects.RemoveAt(0) } };

        var end = await FollowAsync(after, live, Rejected, files => files.Digest != live.Confirmed!.Digest);

        Assert.NotNull(end.Rejected!.FallbackDigest);
        Assert.Equal(live.Confirmed!.Digest, end.PublishedDigest);
    }

    [Fact]
    public async Task New_Prometheus_starts_without_the_monitor_that_it_rejects()
    {
        var desired = Team(Usual, "monitor-b", "monitor-a monitor-b");

        var end = await FollowAsync(desired, Nothing(desired));

        Assert.Contains("serviceMonitor/monitoring/monitor-a/", end.Confirmed!.Shards[0].Text, StringComparison.Ordinal);
        Assert.DoesNotContain("serviceMonitor/monitoring/monitor-b/", end.Confirmed.Shards[0].Text, StringComparison.Ordinal);
        Assert.Equal(4, end.Confirmed.Rules[0].Files.Count);
    }

    private static void AssertActive(PrometheusLive end, string bad, string changed)
    {
        Assert.Equal(end.PublishedDigest, end.Confirmed!.Digest);
        foreach (var name in new[] { "rule-a", "rule-b", "rule-c", "monitor-a", "monitor-b", "monitor-c" })
        {
            var isNew = changed.Split(' ').Contains(name) && !bad.Split(' ').Contains(name);
            var text = name.StartsWith("rule", StringComparison.Ordinal)
                ? end.Confirmed.Rules[0].Files[$"monitoring-{name}.yaml"]
                : end.Confirmed.Shards[0].Text;
            Assert.Equal(isNew, text.Contains($"new-{name}", StringComparison.Ordinal));
            Assert.Equal(!isNew, text.Contains($"old-{name}", StringComparison.Ordinal));
        }
    }

    /// <param name="release">The label value by which the monitors and rules are selected, or null to select all of them.</param>
    private static PrometheusDesired Team(string own, string bad, string changed, string? release = null)
    {
        var labels = release is null ? "{}" : $"{{release: {release}}}";
        var selector = release is null ? "{}" : $"{{matchLabels: {labels}}}";
        string[] names = ["a", "b", "c"];
        var monitors = names.Select(name =>
            $$$"""
                apiVersion: monitoring.coreos.com/v1
                kind: ServiceMonitor
                metadata: {name: monitor-{{{name}}}, labels: {{{labels}}}, namespace: monitoring}
                spec: {selector: {}, endpoints: [{port: web, path: /{{{Form($"monitor-{name}")}}}}]}
                ---

                """
        );
        var rules = names.Select(name =>
            $$$"""
                apiVersion: monitoring.coreos.com/v1
                kind: PrometheusRule
                metadata: {name: rule-{{{name}}}, labels: {{{labels}}}, namespace: monitoring}
                spec: {groups: [{name: a, rules: [{record: a, expr: "1", labels: {form: {{{Form($"rule-{name}")}}}}}]}]}
                ---

                """
        );
        return Of(
            (
                "clusters/main.yaml",
                $$"""
                apiVersion: monitoring.coreos.com/v1
                kind: Prometheus
                metadata: {name: main, namespace: monitoring}
                spec: {version: v3.5.3, replicas: 2, {{own}}, serviceMonitorSelector: {{selector}}, ruleSelector: {{selector}} }
                """
            ),
            ("clusters/objects.yaml", string.Concat(monitors.Concat(rules)))
        );

        string Form(string name) =>
            (changed.Split(' ').Contains(name) ? $"new-{name}" : $"old-{name}") + (bad.Split(' ').Contains(name) ? $"-{Refused}" : "");
    }

    /// <summary>
    /// Applies the planner's steps until the planner converges or is blocked. Renders the files again before each decision.
    /// </summary>
    /// <param name="blocker">The rule ID of the expected blocker, or null if the planner should converge.</param>
    private static async Task<PrometheusLive> FollowAsync(
        PrometheusDesired desired,
        PrometheusLive live,
        string? blocker = null,
        Func<PrometheusFiles, bool>? isRefused = null
    )
    {
        isRefused ??= IsRefused;
        var model = new PrometheusModel(desired, Hashes);
        var published = live.Confirmed;
        for (var turn = 0; turn < 200; turn++)
        {
            live = await live.SeenByAsync(desired);
            var decision = PrometheusPlanner.DecideNext(desired, live);
            if (decision is Decision<ServerStep>.Act { Step: var step })
            {
                published = step is ServerStep.Publish publish ? (PrometheusFiles)publish.Files : published;
                live =
                    step is ServerStep.Reload reload && isRefused(published!)
                        ? live.With(reload.Shard, reload.Ordinal, replica =>
                            replica with
                            {
                                Refusal = new(reload.Digest, "one or more errors occurred"),
                            }
                        )
                        : model.Apply(live, step);
            }
            else if (decision is Decision<ServerStep>.Progress)
            {
                var later = model.Advance(live);
                Assert.NotSame(later, live);
                live = published is not null && IsRefused(published) ? WithEndedAtStart(later) : later;
            }
            else
            {
                Assert.Equal(blocker, decision.Blocker?.Rule);
                return live;
            }
        }

        throw new InvalidOperationException($"No end: {PrometheusPlanner.DecideNext(desired, live)}");
    }

    private static bool IsRefused(PrometheusFiles files) =>
        files.Shards[0].Text.Contains(Refused, StringComparison.Ordinal)
        || files.Rules.SelectMany(map => map.Files.Values).Any(text => text.Contains(Refused, StringComparison.Ordinal));

    private static PrometheusLive WithEndedAtStart(PrometheusLive live) =>
        live with
        {
            Shards =
            [
                .. live.Shards.Select(shard =>
                    shard with
                    {
                        Replicas =
                        [
                            .. shard.Replicas.Select(replica =>
                                replica.PodUid.StartsWith("made", StringComparison.Ordinal) && live.Confirmed is null
                                    ? replica with
                                    {
                                        Running = false,
                                        Ready = false,
                                        Server = null,
                                        CreatedAfterFiles = true,
                                        StartError = "error loading config",
                                        NotReadyReason = "CrashLoopBackOff",
                                    }
                                    : replica
                            ),
                        ],
                    }
                ),
            ],
        };
}
