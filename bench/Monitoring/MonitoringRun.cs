using System.Diagnostics;
using GitOpsOperator.Bench.Fleet;
using GitOpsOperator.Demo;
using GitOpsOperator.Demo.Environments;
using GitOpsOperator.TestKit;
using GitOpsOperator.TestKit.Documents;
using GitOpsOperator.TestKit.Git;

namespace GitOpsOperator.Bench.Monitoring;

/// <summary>CPU times include promtool and Git. Memory is in MiB.</summary>
internal sealed record MonitoringUsage(TimeSpan Startup, double IdleMillicores, TimeSpan Change, double Resident, TimeSpan RuleDelay);

/// <summary>Lets one operator configure a Prometheus from monitors and rules in the cluster, and then changes one of each.</summary>
internal sealed class MonitoringRun(FleetHost host, OperatorProcess running)
{
    private static readonly TimeSpan IdlePeriod = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private string _address = "";

    public static async Task<MonitoringUsage> MeasureAsync(int monitors, string executable)
    {
        using var repository = new TestRepository();
        repository.Commit("Prometheus", ("clusters/main.yaml", MonitoringManifests.Prometheus));
        var assets =
            Environment.GetEnvironmentVariable("KUBEBUILDER_ASSETS")
            ?? await ProgramRun.OutputAsync(["scripts/kube.sh"], null, CancellationToken.None);
        await using var host = await FleetHost.StartSandboxAsync(repository.Folder("host"), "--kube-assets", assets.Trim().Split('\n')[^1]);
        await ApplyAsync(
            PrometheusAccess.Yaml,
            $"{MonitoringDefinitions.Of("ServiceMonitor")}",
            $"{MonitoringDefinitions.Of("PrometheusRule")}"
        );
        await host.RunKubectlAsync("wait", "--for=condition=Established", "crd", "--all");
        await ApplyAsync(Enumerable.Range(0, monitors).Select(index => MonitoringManifests.WriteMonitor(index, endpoints: 1)));
        await ApplyAsync(Enumerable.Range(0, monitors / 10).Select(index => MonitoringManifests.WriteRule(index, "Down")));
        await using var running = await host.StartOperatorAsync(
            repository.Folder("operator"),
            $$"""
            repositories: [{name: monitoring, url: "{{repository.FileUrl}}", path: clusters}]
            prometheus: {enabled: true, objectsFromCluster: true, promtool: "{{Binaries.Folder}}/prometheus"}
            """,
            executable
        );
        var run = new MonitoringRun(host, running);

        await run.WaitForStartupAsync(monitors);
        var startup = run.ReadCpu();
        await Task.Delay(IdlePeriod);
        var afterIdle = run.ReadCpu();
        var resident = running.ReadUsage().Resident;

        await ApplyAsync(MonitoringManifests.WriteMonitor(0, endpoints: 2));
        await run.WaitForPrometheusAsync("scrape_pools", "serviceMonitor/default/app0/1");
        await run.WaitUntilConvergedAsync();
        var change = run.ReadCpu() - afterIdle;

        var clock = Stopwatch.StartNew();
        await ApplyAsync(MonitoringManifests.WriteRule(0, "Renamed"));
        await run.WaitForPrometheusAsync("rules", "Renamed");
        return new(startup, 1000 * ((afterIdle - startup) / IdlePeriod), change, resident, clock.Elapsed);

        async Task ApplyAsync(params IEnumerable<string> manifests)
        {
            await File.WriteAllTextAsync(repository.Folder("objects.yaml"), string.Join("\n---\n", manifests));
            await host.ApplyAsync(repository.Folder("objects.yaml"));
        }
    }

    /// <summary>The startup ends when Prometheus has loaded its configuration and every monitor has a status.</summary>
    private async Task WaitForStartupAsync(int monitors)
    {
        await WaitUntilConvergedAsync();
        _address = await host.RunKubectlAsync("get", "pod", "prometheus-main-0", "-o", "jsonpath={.status.podIP}");
        await WaitForPrometheusAsync("scrape_pools", $"serviceMonitor/default/app{monitors - 1}/0");
        await running.UntilAsync(
            async () =>
                (await host.RunKubectlAsync("get", "--raw", "/apis/monitoring.coreos.com/v1/servicemonitors"))
                    .AsSpan()
                    .Count("\"bindings\"") == monitors,
            5 * PollInterval
        );
    }

    private Task WaitUntilConvergedAsync() =>
        running.UntilAsync(async () => await FleetRun.CountConvergedAsync(running) == 1, PollInterval);

    private Task WaitForPrometheusAsync(string endpoint, string text) =>
        running.UntilAsync(
            async () => (await host.GetAsync($"http://{_address}:9090/api/v1/{endpoint}")).Contains(text, StringComparison.Ordinal),
            PollInterval
        );

    private TimeSpan ReadCpu()
    {
        var usage = running.ReadUsage();
        return usage.Cpu + usage.ChildCpu;
    }
}
