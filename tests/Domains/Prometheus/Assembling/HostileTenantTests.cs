using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Prometheus.Tests.Assembling;

/// <summary>
/// Mixes a hostile tenant's monitors with another team's valid monitors. The valid monitors are numerous enough to be validated in batches.
/// </summary>
[Tier(Tier.Long)]
public sealed class HostileTenantTests(ITestOutputHelper output)
{
    private const int Good = 600;

    /// <summary>The endpoint settings that the hostile monitors use.</summary>
    private static readonly string[] Tricks =
    [
        "interval: 30s",
        "interval: 1ms, scrapeTimeout: 1h",
        "scrapeTimeout: 10h",
        "interval: soon",
        "path: \"/\\u0000\"",
        "scheme: gopher",
        "params: {\"a\\nb\": [\"c: d\"]}",
        "proxyUrl: \":::\"",
        "proxyFromEnvironment: true, proxyUrl: \"http://proxy\"",
        "honorLabels: true, honorTimestamps: true",
        "basicAuth: {username: {name: a, key: b}}, authorization: {credentials: {name: a, key: b}}",
        "tlsConfig: {cert: {secret: {name: a, key: b}}}",
        "bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token",
        "relabelings: [{sourceLabels: [a], regex: \"(\", action: keep}]",
        "relabelings: [{action: hashmod, sourceLabels: [a], targetLabel: b}]",
        "relabelings: [{action: replace, replacement: x}]",
        "relabelings: [{action: destroy}]",
        "relabelings: [{targetLabel: __address__, replacement: \"localhost:9090\"}, {targetLabel: job, replacement: \"good/m1\"}]",
        "metricRelabelings: [{action: labelmap, regex: \"(.+)\", replacement: \"${9}\"}]",
        "metricRelabelings: [{sourceLabels: [\"\\n- job_name: good\"], action: drop, regex: .*}]",
    ];

    [Theory]
    [InlineData(12, 20261221)]
    [InlineData(200, 20261222)]
    public async Task Hostile_monitors_do_not_change_the_jobs_of_another_tenant(int monitors, int seed)
    {
        var random = new Random(seed);
        var tried = Enumerable.Range(0, monitors).Select(_ => Tricks[random.Next(Tricks.Length)]).ToArray();
        var good = string.Concat(Enumerable.Range(0, Good).Select(index => Monitor("good", $"m{index}", "interval: 30s")));
        using var promtool = new PromtoolCheck(Path.Combine(Binaries.Folder, "prometheus"));

        var (alone, _) = await RenderAsync(promtool, good);
        var (beside, refused) = await RenderAsync(
            promtool,
            good + string.Concat(tried.Select((fields, index) => Monitor("bad", $"m{index}", fields)))
        );

        Assert.Equal(Good, ListJobs(alone, "good").Count);
        Assert.Equal(ListJobs(alone, "good"), ListJobs(beside, "good"));
        var skipped = beside.Selection.Where(item => !item.IsIncluded).ToArray();
        Assert.All(skipped, item => Assert.StartsWith("ServiceMonitor bad/", item.Name, StringComparison.Ordinal));
        Assert.All(skipped, item => Assert.NotEmpty(item.Error!));
        Assert.Equal(monitors, refused + skipped.Length + ListJobs(beside, "bad").Count);
        Assert.NotEmpty(skipped);
        output.WriteLine($"seed {seed}: of {monitors} hostile monitors {refused} are refused in git, {skipped.Length} left out");
    }

    private static async Task<(RenderedFiles Files, int Refused)> RenderAsync(PromtoolCheck promtool, string monitors)
    {
        var read = new ManifestReader(MonitoringKind.All).Read([
            File(
                "main",
                """
                apiVersion: monitoring.coreos.com/v1
                kind: Prometheus
                metadata: {name: main, namespace: monitoring}
                spec: {version: v3.5.3, serviceMonitorSelector: {}, serviceMonitorNamespaceSelector: {}}

                """
            ),
            File("monitors", monitors),
        ]);
        var document = (PrometheusManifest)read.Manifests.Single();
        var rendered = await new PrometheusAssembly(promtool, null).RenderAsync(document, 1, TestContext.Current.CancellationToken);
        Assert.Null(rendered.Refusal);
        return (rendered, document.BrokenObjects.Length);

        static SourceFile File(string name, string text) => new($"clusters/{name}.yaml", name, Encoding.UTF8.GetBytes(text));
    }

    /// <summary>Returns the YAML of each scrape job in a namespace, keyed by job name.</summary>
    private static SortedDictionary<string, string> ListJobs(RenderedFiles rendered, string namespaceName)
    {
        var configuration = (ConfigMapping)ConfigReader.Read(rendered.Files!.RedactedText!)!;
        return new(
            ((ConfigSequence)configuration["scrape_configs"]!)
                .OfType<ConfigMapping>()
                .Where(job =>
                    ((ConfigScalar)job["job_name"]!).Text.StartsWith($"serviceMonitor/{namespaceName}/", StringComparison.Ordinal)
                )
                .ToDictionary(job => ((ConfigScalar)job["job_name"]!).Text, ConfigWriter.Write),
            StringComparer.Ordinal
        );
    }

    private static string Monitor(string namespaceName, string name, string endpoint) =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: ServiceMonitor
            metadata: {name: {{name}}, namespace: {{namespaceName}}}
            spec:
              selector:
                matchLabels: {app: {{name}}}
              endpoints:
              - {port: metrics, {{endpoint}}}
            ---

            """;
}
