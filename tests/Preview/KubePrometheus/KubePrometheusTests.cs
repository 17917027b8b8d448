using System.Text.RegularExpressions;
using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.Preview.Tests.KubePrometheus;

/// <summary>Plans edits of the rules and monitors that most Kubernetes clusters run.</summary>
[Tier(Tier.Long)]
public sealed class KubePrometheusTests
{
    private static readonly string[] Collectors = ["cpu", "filefd", "filesystem", "loadavg", "meminfo", "netdev", "vmstat"];

    /// <summary>These queries have results once each edited job has been scraped and the rules have run on its samples.</summary>
    private static readonly string[] RequiredData =
    [
        """rate(node_cpu_seconds_total{job="node-exporter"}[2m])""",
        """node_filesystem_files{job="node-exporter"}""",
        """ALERTS{alertname="KubePodCrashLooping"}""",
        """rate(container_cpu_cfs_periods_total{job="kubelet"}[5m])""",
        """alertmanager_config_hash{job="alertmanager-main",container="alertmanager"}""",
        """prometheus_config_last_reload_successful{job="prometheus-k8s"}""",
        "node_quantile:kubelet_pleg_relist_duration_seconds:histogram_quantile",
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public Task Harmless_edits_are_safe_and_harmful_edits_name_their_alerts()
    {
        var checkout = CaseFolder.Find("kube-prometheus", "KUBE_PROMETHEUS_DIR");
        var nodeExporter = Environment.GetEnvironmentVariable("NODE_EXPORTER");
        Assert.SkipWhen(checkout is null, "Set KUBE_PROMETHEUS_DIR to a checkout of kube-prometheus");
        Assert.SkipWhen(string.IsNullOrEmpty(nodeExporter), "Set NODE_EXPORTER to the path of node-exporter's program");
        return SandboxedTest.RunAsync(folder => CheckEditsAsync(new(checkout), nodeExporter, folder));
    }

    private static async Task CheckEditsAsync(KubePrometheusStack stack, string nodeExporter, string folder)
    {
        using var http = new HttpClient();
        var address = $"127.0.0.1:{LoopbackPorts.Free()}";
        string[] flags =
        [
            $"--web.listen-address={address}",
            "--collector.disable-defaults",
            .. Collectors.Select(name => $"--collector.{name}"),
        ];
        await using var exporter = BackgroundProgram.Start([nodeExporter, .. flags], $"{folder}/node-exporter.log");
        var manifests = stack.ReadManifests();
        await using var installation = new MonitoringInstallation(folder, manifests);
        await installation.StartAsync(
            stack.ReadObjects(),
            KubePrometheusPods.List(() => http.GetStringAsync($"http://{address}/metrics", Token))
        );
        await WaitForDataAsync(http, await installation.FindAddressAsync("prometheus-operated"));
        await installation.WaitForConvergenceAsync();

        List<string> failures = [];
        foreach (var (number, edit) in KubePrometheusEdits.Harmless.Index())
        {
            var judgement = await installation.PlanAsync($"harmless-{number}", manifests.Apply([edit]));
            Report($"harmless-{number}", edit, judgement, judgement.IsSafe ? [] : ["not Safe"]);
        }

        foreach (var (number, harmful) in KubePrometheusEdits.Harmful.Index())
        {
            var judgement = await installation.PlanAsync($"harmful-{number}", manifests.Apply([harmful.Edit]));
            Report($"harmful-{number}", harmful.Edit, judgement, [.. ListErrors(harmful, judgement, manifests)]);
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures));

        void Report(string name, ManifestEdit edit, Judgement judgement, string[] errors)
        {
            Console.WriteLine($"{name}: {edit}\n  {judgement.Headline}");
            failures.AddRange(errors.Select(error => $"{name}: {error}"));
        }
    }

    private static IEnumerable<string> ListErrors(HarmfulEdit harmful, Judgement judgement, ManifestSet manifests)
    {
        if (!judgement.IsAlarm)
        {
            return ["neither Outage nor At risk"];
        }

        var unaffected = manifests.AlertNames.Except(harmful.Alerts).Where(alert => !Regex.IsMatch(alert, $"^({harmful.OtherAlerts})$"));
        return
        [
            .. harmful.Alerts.Where(alert => !judgement.Names(alert)).Select(alert => $"does not name {alert}"),
            .. unaffected.Where(judgement.Names).Select(alert => $"names the unaffected alert {alert}"),
        ];
    }

    private static async Task WaitForDataAsync(HttpClient http, string prometheus)
    {
        foreach (var query in RequiredData)
        {
            await Eventually.ReturnsAsync(
                () => http.GetStringAsync($"http://{prometheus}:9090/api/v1/query?query={Uri.EscapeDataString(query)}", Token),
                response => JsonNode.Parse(response)!["data"]!["result"]!.AsArray().Count > 0,
                _ => $"{query} has no result",
                Token
            );
        }
    }
}
