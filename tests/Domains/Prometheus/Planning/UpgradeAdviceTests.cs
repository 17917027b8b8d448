using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>Tests the plan's warnings about an upgrade from Prometheus 2 to Prometheus 3.</summary>
public sealed class UpgradeAdviceTests
{
    private const string Documents = """
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata: {name: main, namespace: monitoring}
        spec:
          version: VERSION
          replicas: 1
          ruleSelector: {}
          enableFeatures: [expand-external-labels, exemplar-storage]
          remoteWrite: [{url: "https://far/write"}, {url: "https://near/write", enableHTTP2: true}]
        ---
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata: {name: old, namespace: monitoring}
        spec:
          groups:
          - name: old
            rules:
            - {record: "a:b", expr: "holt_winters(up[5m], 0.5, 0.5)"}
            - {record: "a:c", expr: "sum(rate(http_bucket{le=\"1\"}[5m]))"}
            - {record: "a:d", expr: "max_over_time(up[1m:1m])"}
            - {record: "a:e", expr: "up{job=~\"api.+\"}"}
            - {record: "a:f", expr: "up{job=~\"api\\\\.x\"} + http_bucket{le=\"0.5\"} + max_over_time(up[5m:1m])"}
            - {record: "a:g", expr: "up{note='holt_winters(up[1m:1m])'} # le='1'"}
            - {record: "a:h", expr: "rate(up[1m:1m])"}
            - {record: "a:i", expr: "holt_winters(up[9m], 0.5, 0.5)"}
            - {alert: Trend, expr: "a:i > holt_winters(up[5m], 0.5, 0.5)"}
        """;

    [Fact]
    public async Task Upgrade_to_Prometheus_3_lists_each_breaking_change_with_its_location()
    {
        string[] expected =
        [
            "from 2.53.3 to 2.55 first",
            "spec.enableFeatures: the expand-external-labels feature flag was removed",
            "spec.remoteWrite[0]: Prometheus 3 uses HTTP/2 only",
            "spec.nameValidationScheme: Prometheus 3 accepts any UTF-8",
            "a:b: Prometheus 3 renames holt_winters to double_exponential_smoothing",
            "a:h: the subquery [1m:1m] has only one sample in Prometheus 3",
            "Content-Type",
        ];
        var advice = await AdviceAsync("v2.53.3", "v3.5.3");

        Assert.Collection(
            advice,
            [.. expected.Select(part => (Action<string>)(line => Assert.Contains(part, line, StringComparison.Ordinal)))]
        );
        Assert.StartsWith("clusters/main.yaml:18: recording rule a:b: ", advice[4], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("v2.53.3", "v2.55.1")]
    [InlineData("v3.0.0", "v3.5.3")]
    public async Task Upgrade_within_a_major_version_produces_no_advice(string from, string to) =>
        Assert.Empty(await AdviceAsync(from, to));

    [Theory]
    [InlineData("v3.5.3", "v3.9.0", 1)]
    [InlineData("v2.53.3", "v3.9.0", 1)]
    [InlineData("v3.5.3", "v3.8.0", 0)]
    [InlineData("v3.9.0", "v3.9.1", 0)]
    public async Task Obsolete_native_histograms_feature_flag_is_reported(string from, string to, int times)
    {
        var text = Documents.Replace("exemplar-storage", "native-histograms", StringComparison.Ordinal);

        Assert.Equal(
            times,
            (await AdviceAsync(from, to, text)).Count(line => line.Contains("native-histograms has no effect", StringComparison.Ordinal))
        );
    }

    [Fact]
    public async Task Upgrade_from_Prometheus_2_55_needs_no_intermediate_version() =>
        Assert.DoesNotContain(await AdviceAsync("v2.55.1", "v3.5.3"), line => line.Contains("2.55 first", StringComparison.Ordinal));

    private static async Task<ImmutableArray<string>> AdviceAsync(string from, string to, string documents = Documents)
    {
        var before = Desired(from, documents);
        var after = Desired(to, documents);
        var plan = PrometheusForecast.ComputeForecast(after, await (await RunningAsync(before)).SeenByAsync(after));
        return [.. plan.Warnings.Where(line => !line.Contains("promtool", StringComparison.Ordinal))];
    }

    private static PrometheusDesired Desired(string version, string documents) =>
        Of(("clusters/main.yaml", documents.Replace("VERSION", version, StringComparison.Ordinal)));
}
