using GitOpsOperator.Domains.Prometheus.Spec.Validation;
using GitOpsOperator.TestKit.Manifests;
using GitOpsOperator.TestKit.Pods;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Starts;

/// <summary>
/// Starts a real Prometheus with the arguments, files and volumes rendered from valid manifests that set many fields. Prometheus must
/// become ready, scrape itself and evaluate a rule on the scraped data.
/// </summary>
[Tier(Tier.Test)]
public sealed class RealProcessStartupTests
{
    private const string Parts = """
        ---
        apiVersion: monitoring.coreos.com/v1alpha1
        kind: ScrapeConfig
        metadata: {name: itself, namespace: monitoring}
        spec: {scrapeInterval: 1s, staticConfigs: [{targets: ["127.0.0.1:9090"]}]}
        ---
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata: {name: alive, namespace: monitoring}
        spec: {groups: [{name: alive, interval: 1s, query_offset: 0s, labels: {team: a}, rules: [{record: alive, expr: up == 1}]}]}
        """;

    /// <summary>A rule that needs no target, because generated limits and shard counts can legitimately exclude every target.</summary>
    private const string Rule = """
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata: {name: alive, namespace: monitoring}
        spec: {groups: [{name: alive, interval: 1s, query_offset: 0s, rules: [{record: alive, expr: vector(1)}]}]}
        """;

    /// <summary>The specs to test. Each spec combines many compatible fields, because each start takes a second.</summary>
    private static readonly Dictionary<string, string> Specs = new(StringComparer.Ordinal)
    {
        ["logs, receivers and limits"] = """
              queryLogFile: query.log
              scrapeFailureLogFile: failures.log
              enableRemoteWriteReceiver: true
              remoteWriteReceiverMessageVersions: [V1.0, V2.0]
              query: {maxSamples: 0, maxConcurrency: 4, lookbackDelta: 1m, timeout: 30s}
              rules: {alert: {forOutageTolerance: 1h, forGracePeriod: 1m, resendDelay: 1m}}
              web: {pageTitle: Orders, maxConnections: 64}
              secrets: [ca.example.com]
              retention: 1d
              retentionSize: 1GB
              walCompression: true
              enableAdminAPI: true
              exemplars: {maxSize: 1000}
              externalLabels: {cluster: a}
              enableFeatures: [exemplar-storage, extra-scrape-metrics]
              additionalArgs: [{name: web.cors.origin, value: example.org}]
            """,
        ["remote write 2 and late samples"] = """
              remoteWrite: [{url: "http://127.0.0.1:9090/api/v1/write", messageVersion: V2.0, queueConfig: {minShards: 1}}]
              enableRemoteWriteReceiver: true
              tsdb: {outOfOrderTimeWindow: 10m}
              disableCompaction: true
              logLevel: debug
              logFormat: json
              scrapeInterval: 5s
              evaluationInterval: 5s
              sampleLimit: 10000
            """,
    };

    public static TheoryData<string, string> Cases
    {
        get
        {
            var cases = new TheoryData<string, string>();
            foreach (var release in (string[])[Binaries.Newest, Binaries.Newer, Binaries.Old])
            {
                foreach (var name in Specs.Keys)
                {
                    cases.Add(release, name);
                }
            }

            return cases;
        }
    }

    public static IEnumerable<TheoryDataRow<string, int>> Generated =>
        RunnableManifests.ListCases(10, Binaries.Newest, Binaries.Newer, Binaries.Old).LongUnless(row => row.Data is (Binaries.Newest, 0));

    [Theory]
    [MemberData(nameof(Generated))]
    public async Task Generated_manifest_starts_a_real_Prometheus_that_records_a_sample(string release, int number)
    {
        var version = Binaries.Prometheus(release);

        // Debian's builds have no OTLP receiver. The oldest build also lacks the Kubernetes service discovery that finds Alertmanagers.
        var lacking = release == Binaries.Old ? "enableOTLPReceiver: false, alerting: null" : "enableOTLPReceiver: false";
        var usual = $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main, namespace: monitoring}
            spec: {version: v{{version}}, ruleSelector: {}, ruleNamespaceSelector: {}, {{lacking}} }
            """;
        var generator = new ManifestGenerator(
            MonitoringKind.All,
            ManifestFields.FromTable(MonitoringFieldTable.Table, "PrometheusSpec"),
            usual
        );
        using var promtool = new PromtoolCheck(Path.Combine(Binaries.Folder, "prometheus"));
        var document = await RunnableManifests.CreateAsync(generator, usual, number, async candidate => !candidate.State.Findings.Any(
                finding => finding.Rule == PrometheusValidationRules.RefusedByPrometheus.Id
            )
            // Prometheus needs three samples to evaluate the test's rule.
            && $"{candidate.Root!["spec"]!["query"]?["maxSamples"]}" is not ("1" or "2")
            // With such a short timeout, the test's rule cannot be evaluated on a busy machine.
            && $"{candidate.Root!["spec"]!["query"]?["timeout"]}" is not ("0" or "0s" or "1ms")
            // At startup, Prometheus allocates a kilobyte for each concurrent query, so the generator's largest values take too long.
            && $"{candidate.Root!["spec"]!["query"]?["maxConcurrency"]}".Length <= 5
            && (await RenderAsync((PrometheusManifest)candidate.Cluster, promtool)).Files is not null);

        await StartAsync(Of(("clusters/main.yaml", document.Yaml), ("clusters/rule.yaml", Rule)), version, promtool);
    }

    [Theory]
    [Tier(Tier.Long)]
    [MemberData(nameof(Cases))]
    public async Task Valid_manifest_starts_a_real_Prometheus_that_scrapes_and_evaluates_rules(string release, string name)
    {
        var version = Binaries.Prometheus(release);
        var desired = Of(
            (
                "clusters/main.yaml",
                $$"""
                apiVersion: monitoring.coreos.com/v1
                kind: Prometheus
                metadata: {name: main, namespace: monitoring}
                spec:
                  version: v{{version}}
                  scrapeConfigSelector: {}
                  ruleSelector: {}
                {{Specs[name]}}
                {{Parts}}
                """
            )
        );
        using var promtool = new PromtoolCheck(Path.Combine(Binaries.Folder, "prometheus"));
        await StartAsync(desired, version, promtool);
    }

    private static Task<RenderedFiles> RenderAsync(PrometheusManifest document, PromtoolCheck promtool) =>
        new PrometheusAssembly(promtool, null).RenderAsync(document, 1, TestContext.Current.CancellationToken);

    /// <summary>Waits until the process is ready and returns a sample of the rule <c>alive</c>.</summary>
    private static async Task StartAsync(PrometheusDesired desired, string version, PromtoolCheck promtool)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var rendered = await RenderAsync(desired.Manifest, promtool);
        Assert.True(rendered.Files is not null, rendered.Refusal);
        Assert.All(rendered.Selection, selected =>
            Assert.True(selected.IsIncluded, $"{selected.Name}: {selected.Error ?? selected.Reason}")
        );
        await using var prometheus = new RenderedContainer(
            PrometheusRendering.RenderStatefulSet(desired, 0, 1),
            "prometheus",
            Path.Combine(Binaries.Folder, "prometheus", version, "prometheus"),
            [
                PrometheusRendering.RenderConfiguration(desired, rendered.Files, 0),
                .. rendered.Files.Rules.Select((_, index) => PrometheusRendering.RenderRules(desired, rendered.Files, index)),
            ]
        );

        var response = "";
        await Eventually.SucceedsAsync(
            async () =>
            {
                // In both cases the sample can never appear, and the assertions below report the cause.
                if (prometheus.HasEnded || prometheus.Log.Contains("Evaluating rule failed", StringComparison.Ordinal))
                {
                    return;
                }

                // A query would be subject to generated limits such as query.maxSamples.
                response = await GetAsync("/api/v1/series?match%5B%5D=alive");
                Assert.Contains("\"__name__\":\"alive\"", response, StringComparison.Ordinal);
            },
            () => $"{response}\n{prometheus.Log}",
            cancellationToken
        );
        Assert.False(prometheus.HasEnded, prometheus.Log);
        var rules = await GetAsync("/api/v1/rules");
        Assert.False(rules.Contains("\"health\":\"err\"", StringComparison.Ordinal), rules);
        Assert.Contains("200 OK", await GetAsync("/-/ready"), StringComparison.Ordinal);

        Task<string> GetAsync(string path) => prometheus.GetAsync(PrometheusNames.WebPort, desired.RoutePrefix, path, cancellationToken);
    }
}
