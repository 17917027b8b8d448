using System.Globalization;
using System.Text;
using GitOpsOperator.Domains.Prometheus.Assembling;
using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Specs.Manifests;
using GitOpsOperator.TestKit;

namespace GitOpsOperator.Bench;

/// <summary>Measures the conversion of manifests into a Prometheus configuration. The baseline is a run with empty caches.</summary>
internal static class PrometheusBench
{
    private const int Monitors = 10_000;
    private const int Rules = 1_000;

    public static async Task RunAsync()
    {
        var files = Files().ToList();
        var turn = 0;

        Measure.Head($"Configuring Prometheus with {Monitors} ServiceMonitors and {Rules} PrometheusRules");
        var cold = await Measure.PrintAsync("cold cache", () => new Desk().WorkAsync(files));
        using var desk = new Desk();
        await desk.WorkAsync(files);
        await Measure.PrintAsync("no changes", () => desk.WorkAsync(files), cold, "cold");
        await Measure.PrintAsync("one resource changed", () => desk.WorkAsync(Changed()), cold, "cold");

        // Each round changes a different monitor, so that the change is never cached.
        List<SourceFile> Changed()
        {
            turn++;
            List<SourceFile> all = [.. files];
            all[turn] = Monitor(turn, "10s");
            return all;
        }
    }

    /// <summary>The state that the operator keeps between reconcile passes.</summary>
    private sealed class Desk : IDisposable
    {
        private readonly ManifestReader _reader = new(MonitoringKind.All);
        private readonly PromtoolCheck _promtool = new(Path.Combine(Binaries.Folder, "prometheus"));

        /// <summary>Keeps the last rendered files in memory, as the cluster's reconcile loop does.</summary>
        private PrometheusFiles? _desired;

        public void Dispose() => _promtool.Dispose();

        public async Task<string> WorkAsync(List<SourceFile> files)
        {
            var document = (PrometheusManifest)_reader.Read(files).Manifests.Single();
            var rendered = await new PrometheusAssembly(_promtool, referenced: null).RenderAsync(document, 1, CancellationToken.None);
            var done = _desired = rendered.Files ?? throw new InvalidOperationException(rendered.Refusal);
            var bytes = done.Jobs.Sum(jobs => jobs.Text.Length) + done.Shards.Sum(shard => shard.Text.Length);
            return string.Create(
                CultureInfo.InvariantCulture,
                $"{bytes / 1e6:0.0} MB in {done.Jobs.Length + 1} Secrets, "
                    + $"{done.Rules.Length} rule {(done.Rules.Length == 1 ? "ConfigMap" : "ConfigMaps")}"
            );
        }
    }

    private static IEnumerable<SourceFile> Files() =>
        [
            .. Enumerable.Range(0, Monitors).Select(number => Monitor(number, "30s")),
            .. Enumerable.Range(0, Rules).Select(Rule),
            File(
                "main",
                "v1",
                """
                apiVersion: monitoring.coreos.com/v1
                kind: Prometheus
                metadata: {name: main, namespace: monitoring}
                spec: {version: v3.5.3, serviceMonitorSelector: {}, ruleSelector: {}}
                """
            ),
        ];

    private static SourceFile Monitor(int number, string interval) =>
        File(
            $"monitor-{FormatInteger(number)}",
            interval,
            $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: ServiceMonitor
            metadata: {name: service-{{FormatInteger(number)}}, namespace: monitoring}
            spec:
              selector:
                matchLabels:
                  app: service-{{FormatInteger(number)}}
              endpoints:
              - port: metrics
                interval: {{interval}}
                metricRelabelings:
                - {sourceLabels: [__name__], regex: "go_.*", action: drop}
            """
        );

    private static SourceFile Rule(int number) =>
        File(
            $"rule-{FormatInteger(number)}",
            "v1",
            $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: PrometheusRule
            metadata: {name: service-{{FormatInteger(number)}}, namespace: monitoring}
            spec:
              groups:
              - name: service-{{FormatInteger(number)}}
                rules:
                - {alert: Down, expr: 'up == 0', for: 5m, labels: {severity: page, service: service-{{FormatInteger(
                number
            )}}, team: a}, annotations: {summary: It is down} }
                - {record: 'service:requests:rate5m', expr: 'sum by (job, code) (rate(requests_total[5m]))'}
            """
        );

    private static SourceFile File(string name, string blob, string text) =>
        new($"clusters/{name}.yaml", $"{name}-{blob}", Encoding.UTF8.GetBytes(text));

    private static string FormatInteger(int number) => number.ToString(CultureInfo.InvariantCulture);
}
