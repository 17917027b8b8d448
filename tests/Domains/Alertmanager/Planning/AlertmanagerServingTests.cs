using GitOpsOperator.Domains.Alertmanager.Reporting;
using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Planning;

/// <summary>Tests changes to the gossip settings, such as enabling TLS, and replicas that listen only on localhost.</summary>
public sealed class AlertmanagerServingTests
{
    private const string Pair = "cert: {secret: {name: web, key: text}}, keySecret: {name: web, key: url}";
    private const string Gossip = $"clusterTLS: {{server: {{{Pair}}}, client: {{{Pair}, serverName: alertmanager.example}}}}";
    private const string Volumes = "storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}";

    [Theory]
    [InlineData("", Gossip)]
    [InlineData(Gossip, "")]
    [InlineData("", "clusterLabel: other")]
    [InlineData("version: v0.25.0", "version: v0.33.1")]
    public async Task Incompatible_gossip_change_is_blocked_if_silences_are_not_on_volumes(string was, string now)
    {
        var live = await StandingAsync($"replicas: 3\n{was}");
        var desired = Desired($"replicas: 3\n{now}");

        var decision = AlertmanagerPlanner.Decide(desired, live).Decision;

        Assert.Equal("silences-in-pod", decision.Blocker?.Rule);
        Assert.Contains("amtool silence query", decision.Blocker!.Remediation, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Gossip_TLS_rollout_with_volumes_continues_while_the_first_member_has_no_peers()
    {
        var live = await StandingAsync($"replicas: 3\n{Volumes}");
        var desired = Desired($"replicas: 3\n{Volumes}\n{Gossip}");
        var model = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered);
        live = model.Apply(live, Assert.IsType<ServerStep.Begin>(Next(desired, live)));
        live = model.Apply(live, Assert.IsType<AlertmanagerStep.ApplyStatefulSet>(Next(desired, live)));
        Assert.Equal(2, Assert.IsType<AlertmanagerStep.RestartMember>(Next(desired, live)).Ordinal);

        live = model.Advance(model.Apply(live, Next(desired, live)));
        live = live.With(2, member => member with { Server = member.GetProcess()! with { Peers = [member.PodIp!] } });

        Assert.True(live.Replicas[2].GetGossipGroup().IsEncrypted);
        Assert.Equal(1, Assert.IsType<AlertmanagerStep.RestartMember>(Next(desired, live)).Ordinal);
    }

    [Fact]
    public async Task ListenLocal_replicas_get_no_reload_request_and_are_reported_as_unverified()
    {
        var desired = Desired("replicas: 2\nlistenLocal: true");
        var live = await ReachedAsync(desired);
        live = await live.SeenByAsync(desired, $"{Base}- name: second\n");
        var steps = new List<ServerStep> { Next(desired, live) };
        live = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered).Apply(live, steps[0]);

        Assert.IsType<ServerStep.Publish>(steps[0]);
        Assert.Contains("reload automatically", AlertmanagerPlanner.Decide(desired, live).Decision.ToString(), StringComparison.Ordinal);
        live = Follow(desired, live, steps);
        Assert.DoesNotContain(steps, step => step is ServerStep.Reload);
        Assert.Contains("unverified", steps[^1].Describe(live).Sentence, StringComparison.Ordinal);
        var report = AlertmanagerReport.Create(desired, live, AlertmanagerPlanner.Decide(desired, live).Decision, null);
        Assert.Equal("NotConfirmable", Assert.Single(report.Conditions, condition => condition.Type == "Confirmed").Reason);
    }

    /// <summary>
    /// Returns the converged live state for the spec. The configuration is rendered without TLS, so that no certificates are needed.
    /// </summary>
    private static async Task<AlertmanagerLive> StandingAsync(string spec)
    {
        var plain = Desired("replicas: 3");
        var desired = Desired(spec);
        var start = await new AlertmanagerLive { Cluster = desired.Cluster }.SeenByAsync(plain);
        return Follow(desired, start, []);
    }

    private static ServerStep Next(AlertmanagerDesired desired, AlertmanagerLive live) =>
        Assert.IsType<Reconcile.Decisions.Decision<ServerStep>.Act>(AlertmanagerPlanner.Decide(desired, live).Decision).Step;
}
