namespace GitOpsOperator.Domains.Alertmanager.Tests.ModelChecks;

/// <summary>Compares the verdicts of plans for an Alertmanager with the outcomes of simulated runs.</summary>
public sealed class AlertmanagerVerdictTests
{
    private const string KeyPair = "cert: {secret: {name: tls, key: text}}, keySecret: {name: tls, key: text}";

    private static readonly ServerVerdicts Verdicts = new(
        new AlertmanagerDomainAdapter(),
        newerVersion: "v0.33.1",
        "{clusterLabel: other}",
        $"{{clusterTLS: {{server: {{{KeyPair}}}, client: {{{KeyPair}, serverName: alertmanager.example}}}}}}",
        "{additionalPeers: ['alerts.example.org:9094'], clusterAdvertiseAddress: '192.0.2.1:9094'}",
        "{externalUrl: 'https://alerts.example.org', additionalArgs: [{name: cluster.probe-timeout, value: 1s}]}"
    );

    public static TheoryData<string> States => [.. ServerVerdicts.States];

    [Fact]
    public void Every_manifest_field_has_a_change() => Assert.Equal("", string.Join(", ", Verdicts.ListFieldsWithoutChange()));

    [Fact]
    public Task Verdict_for_larger_volumes_matches_the_outcome() =>
        Verdicts.AssertVerdictsMatchAsync("converged", ServerVerdicts.LargerVolumes);

    [Theory]
    [Tier(Tier.Long)]
    [MemberData(nameof(States))]
    public Task Verdict_for_every_field_matches_the_outcome(string state) => Verdicts.AssertVerdictsMatchAsync(state);
}
