using System.Diagnostics;
using System.Globalization;
using System.Text.Json;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

/// <summary>The files that a process reports are compared on every observation, so computing their digest must be cheap.</summary>
public sealed class ReportedFilesDigestTests(ITestOutputHelper output)
{
    private const int Rules = 5000;

    private static readonly JsonElement Configuration = Json(new { yaml = new string('x', 1 << 20) });

    [Fact]
    public void Digest_changes_with_rules_and_configuration_but_not_with_evaluation_time()
    {
        var digest = ReportedFilesDigest.Compute(Configuration, Groups("up == 0", "2026-01-01"));

        Assert.Equal(digest, ReportedFilesDigest.Compute(Configuration, Groups("up == 0", "2026-01-02")));
        Assert.NotEqual(digest, ReportedFilesDigest.Compute(Configuration, Groups("up == 1", "2026-01-01")));
        Assert.NotEqual(digest, ReportedFilesDigest.Compute(Json(new { yaml = "" }), Groups("up == 0", "2026-01-01")));

        var groups = Groups("up == 0", "2026-01-01");
        var startedAt = Stopwatch.GetTimestamp();
        for (var turn = 0; turn < 20; turn++)
        {
            ReportedFilesDigest.Compute(Configuration, groups);
        }

        output.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"{Rules} rules and a MiB of configuration: {Stopwatch.GetElapsedTime(startedAt).TotalMilliseconds / 20:F1} ms"
            )
        );
    }

    private static JsonElement[] Groups(string query, string evaluated) =>
        [
            .. Enumerable
                .Range(0, Rules / 10)
                .Select(group =>
                    Json(
                        new
                        {
                            file = "/etc/prometheus/rules/prometheus-main-rulefiles-0/default-pay.yaml",
                            name = string.Create(CultureInfo.InvariantCulture, $"group-{group}"),
                            interval = 30,
                            rules = Enumerable
                                .Range(0, 10)
                                .Select(rule => new
                                {
                                    type = "alerting",
                                    name = string.Create(CultureInfo.InvariantCulture, $"Alert{rule}"),
                                    query,
                                    duration = 300,
                                    labels = new { severity = "critical" },
                                    annotations = new { summary = "A target of the service has not been up for five minutes." },
                                    lastEvaluation = evaluated,
                                }),
                        }
                    )
                ),
        ];

    private static JsonElement Json(object value) => JsonSerializer.SerializeToElement(value);
}
