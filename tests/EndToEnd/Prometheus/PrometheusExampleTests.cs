namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>Commits examples/prometheus with a downloaded version, and creates its prerequisites only afterward.</summary>
public sealed class PrometheusExampleTests
{
    private const string Status = "status/monitoring/prometheus-main.yaml";

    [Fact]
    public async Task Example_reports_missing_prerequisites_and_converges_once_they_exist()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var example = Path.Combine(Checkout.Root, "examples", "prometheus");
        var manifests = await File.ReadAllTextAsync(Path.Combine(example, "clusters", "prometheus.yaml"), cancellationToken);
        await using var run = await PrometheusRun.StartAsync(cancellationToken);
        await run.CommitAsync(
            "prometheus.yaml",
            Regex.Replace(manifests, "  version: .*", $"  version: v{Binaries.Prometheus(Binaries.Newest)}"),
            cancellationToken
        );
        await run.UntilFileAsync(
            Status,
            "that there is no namespace",
            status => status.Contains("namespace monitoring does not exist", StringComparison.Ordinal),
            cancellationToken
        );
        await run.KubectlAsync(["create", "namespace", "monitoring"], cancellationToken);
        await run.UntilFileAsync(
            Status,
            "that there is no account",
            status => status.Contains("serviceaccount \"prometheus\" not found", StringComparison.Ordinal),
            cancellationToken
        );

        await run.KubectlAsync(["apply", "--server-side", "-f", Path.Combine(example, "access.yaml")], cancellationToken);

        await run.UntilFileAsync(
            Status,
            "both replicas at work",
            status => status.Contains("phase: Converged", StringComparison.Ordinal) && status.Contains("2/2", StringComparison.Ordinal),
            cancellationToken
        );
        await run.UntilFileAsync(
            "status/monitoring/prometheus-main-parts.md",
            "a row of the monitor and of the rule",
            parts => parts.Contains("up to date with Git: 2 of 2.", StringComparison.Ordinal),
            cancellationToken
        );
    }
}
