using GitOpsOperator.TestKit.Servers.ModelChecks;

namespace GitOpsOperator.Domains.Prometheus.Tests.ModelChecks;

/// <summary>Compares the verdicts of plans for a Prometheus with the outcomes of simulated runs.</summary>
public sealed class PrometheusVerdictTests
{
    private static readonly ServerVerdicts Verdicts = new(
        new PrometheusDomainAdapter(),
        newerVersion: "v3.11.0",
        "{shards: 2}",
        "{shards: 2, scrapeInterval: 10s}",
        "{retention: 7d}",
        "{retention: 30d}",
        "{updateStrategy: {type: OnDelete}, logLevel: debug}",
        "{remoteRead: [{url: 'https://store.example/read'}], remoteWrite: [{url: 'https://store.example/write'}]}",
        "{additionalArgs: [{name: scrape.discovery-reload-interval, value: 10s}], rules: {alert: {resendDelay: 2m}}}"
    );

    public static TheoryData<string> States => [.. ServerVerdicts.States];

    [Fact]
    [Tier(Tier.Long)]
    public void Every_manifest_field_has_a_change() => Assert.Equal("", string.Join(", ", Verdicts.ListFieldsWithoutChange()));

    [Fact]
    public Task Verdict_for_larger_volumes_matches_the_outcome() =>
        Verdicts.AssertVerdictsMatchAsync("converged", ServerVerdicts.LargerVolumes);

    [Theory]
    [Tier(Tier.Long)]
    [MemberData(nameof(States))]
    public Task Verdict_for_every_field_matches_the_outcome(string state) => Verdicts.AssertVerdictsMatchAsync(state);
}
