using static GitOpsOperator.EndToEnd.Tests.Prometheus.PrometheusManifests;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>Tests a Prometheus that listens only on localhost.</summary>
public sealed class PrometheusLocalTests
{
    [Theory]
    [InlineData(Binaries.Newest)]
    [InlineData(Binaries.Newer)]
    public async Task ListenLocal_replica_loads_a_new_rule_and_is_reported_as_not_confirmable(string role)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(cancellationToken);
        await run.CommitAsync("main.yaml", WritePrometheus(Binaries.Prometheus(role), more: "  listenLocal: true"), cancellationToken);
        await run.CommitAsync("one.yaml", Rule("one", "vector(1)"), cancellationToken);

        await run.UntilStatusAsync(
            "ready",
            text =>
                text.Contains("ready, presumably with", StringComparison.Ordinal)
                || text.Contains("ready, and will load", StringComparison.Ordinal),
            cancellationToken
        );
        await run.UntilAsync("the first rule", async token => (await RulesAsync(token)).Contains("test:one"), cancellationToken);
        var address = await run.AddressAsync("prometheus-main-0", cancellationToken);
        Assert.Empty(await run.TargetsAsync(address!, "any", cancellationToken));

        await run.CommitAsync("two.yaml", Rule("two", "vector(2)"), cancellationToken);
        await run.UntilAsync("the second rule", async token => (await RulesAsync(token)).Contains("test:two"), cancellationToken);
        Assert.Equal(
            "0 0",
            await run.KubectlAsync(
                ["get", "pod", "prometheus-main-0", "-o", "jsonpath={.status.containerStatuses[*].restartCount}"],
                cancellationToken
            )
        );
        var status = await run.UntilStatusAsync(
            "that nobody can confirm it",
            text => text.Contains("NotConfirmable", StringComparison.Ordinal),
            cancellationToken
        );
        Assert.DoesNotContain("runs the published configuration", status, StringComparison.Ordinal);
        await run.AgreesWithTheModelAsync(cancellationToken);

        Task<string> RulesAsync(CancellationToken cancellationToken) =>
            run.KubectlAsync(
                ["exec", "prometheus-main-0", "-c", "prometheus", "--", "sh", "-c", "curl -s http://127.0.0.1:9090/api/v1/rules || true"],
                cancellationToken
            );
    }
}
