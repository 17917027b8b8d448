using GitOpsOperator.Operator.Outputs.StatusBranch;
using static GitOpsOperator.EndToEnd.Tests.Prometheus.PrometheusManifests;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

public sealed class PrometheusDeniedAccessTests
{
    /// <summary>Prometheus checks only the format of the bcrypt hash at startup, so the hash belongs to no password.</summary>
    [Fact]
    public async Task Status_reports_that_a_replica_requires_authentication()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(cancellationToken);
        await run.ApplyAsync(
            new
            {
                apiVersion = "v1",
                kind = "Secret",
                metadata = new { name = "web" },
                stringData = new Dictionary<string, string> { ["web.yaml"] = $"basic_auth_users: {{a: '$2y$04${new string('a', 53)}'}}" },
            },
            cancellationToken
        );

        await run.CommitAsync(
            "main.yaml",
            WritePrometheus(
                Binaries.Prometheus(Binaries.Newest),
                more: "  secrets: [web]\n  additionalArgs: [{name: web.config.file, value: /etc/prometheus/secrets/web/web.yaml}]"
            ),
            cancellationToken
        );

        await run.UntilStatusAsync(
            "the HTTP status in the Degraded condition",
            text =>
                StatusFiles
                    .ParseReport(text)
                    ?.Conditions.Any(item => item.Type == "Degraded" && item.Message.Contains("401", StringComparison.Ordinal)) == true,
            cancellationToken
        );
    }
}
