using System.Diagnostics;
using GitOpsOperator.Bench.Fleet;
using GitOpsOperator.Demo;
using GitOpsOperator.Demo.Environments;
using GitOpsOperator.TestKit;
using GitOpsOperator.TestKit.Git;
using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.Bench.Monitoring;

/// <summary>CPU times include promtool and Git. Memory is in MiB.</summary>
internal sealed record MonitoringUsage(TimeSpan Startup, double IdleMillicores, TimeSpan Change, double Resident, TimeSpan RuleDelay);

/// <summary>Lets one operator configure a Prometheus from monitors and rules in the cluster, and then changes one of each.</summary>
internal sealed class MonitoringRun(KubernetesHost host, TestRepository repository)
{
    private const int RuleChanges = 3;
    private const int KubeletRuleChanges = 7;

    /// <summary>Seven slots cover 90 seconds, which is the longest time between two periodic syncs of a kubelet.</summary>
    private static readonly TimeSpan ChangeSlot = TimeSpan.FromSeconds(13);
    private static readonly TimeSpan IdlePeriod = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan QuietPeriod = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>The operator collects the garbage of its startup within ten seconds, which is no idle cost.</summary>
    private static readonly TimeSpan CleanupPeriod = TimeSpan.FromSeconds(15);

    /// <summary>The executable of prometheus-operator, or null. Its folder must also contain prometheus-config-reloader.</summary>
    public static string? Upstream { get; } = OperatorProcess.FindPath("PROMETHEUS_OPERATOR");

    public static async Task<MonitoringUsage> MeasureAsync(int monitors, string executable)
    {
        using var repository = new TestRepository();
        var assets = Environment.GetEnvironmentVariable("KUBEBUILDER_ASSETS")
            ?? await ProgramRun.OutputAsync(["scripts/kube.sh"], null, CancellationToken.None);
        string[] images = Upstream is null ? [] : ["--image", $"prometheus-config-reloader={Path.GetDirectoryName(Upstream)}"];
        await using var host = await FleetHost.StartSandboxAsync(
            repository.Folder("host"),
            ["--kube-assets", assets.Trim().Split('\n')[^1], .. images]
        );
        var run = new MonitoringRun(host, repository);
        await run.CreateResourcesAsync(monitors);
        await using var running =
            executable == Upstream ? await run.StartUpstreamAsync(executable) : await run.StartOperatorAsync(executable);
        var usage = await run.MeasureAsync(running, monitors);
        if (executable != Upstream)
        {
            await run.VerifyCompletionAsync(running, monitors);
        }

        return usage;
    }

    /// <summary>Returns the time that each changed rule needs to load on a new test cluster, in the order of the changes.</summary>
    public static async Task<List<TimeSpan>> MeasureOnKubeletsAsync(int monitors, string executable)
    {
        using var repository = new TestRepository();
        await using var host = await TestClusterHost.StartAsync(executable == Upstream ? Upstream : null);
        var run = new MonitoringRun(host, repository);
        await run.CreateResourcesAsync(monitors);

        // The reloader's default limit of 10 millicores would add a delay that has nothing to do with the kubelet.
        string[] flags = [$"--prometheus-config-reloader={TestClusterHost.ReloaderImage}", "--config-reloader-cpu-limit=0"];
        await using var running =
            executable == Upstream ? await run.StartUpstreamAsync(executable, flags) : await run.StartOperatorAsync(executable);
        await run.WaitForJobAsync(running, $"serviceMonitor/default/app{monitors - 1}/0");
        await host.RunKubectlAsync("wait", "--for=condition=Ready", "--timeout=5m", "pods", "--all");
        await ReadCpuWhenQuietAsync(running);
        return await run.MeasureScheduledChangesAsync(running);
    }

    private async Task<MonitoringUsage> MeasureAsync(OperatorProcess running, int monitors)
    {
        await WaitForJobAsync(running, $"serviceMonitor/default/app{monitors - 1}/0");
        await ReadCpuWhenQuietAsync(running);
        await Task.Delay(CleanupPeriod);
        var startup = ReadCpu(running);

        await Task.Delay(IdlePeriod);
        var afterIdle = ReadCpu(running);
        var resident = running.ReadUsage().Resident;

        await ApplyAsync(MonitoringManifests.WriteMonitor(0, endpoints: 2));
        await WaitForJobAsync(running, "serviceMonitor/default/app0/1");
        var change = await ReadCpuWhenQuietAsync(running) - afterIdle;

        return new(startup, 1000 * ((afterIdle - startup) / IdlePeriod), change, resident, await MeasureRuleDelayAsync(running));
    }

    /// <summary>Returns the median time from the API server's acceptance of a changed rule until Prometheus reports the rule.</summary>
    private async Task<TimeSpan> MeasureRuleDelayAsync(OperatorProcess running)
    {
        var url = $"http://{await FindPrometheusAddressAsync()}:9090/api/v1/rules";
        var delays = new List<TimeSpan>();
        for (var round = 0; round < RuleChanges; round++)
        {
            var alert = $"Renamed{round}";
            await ApplyAsync(MonitoringManifests.WriteRule(0, alert));
            var clock = Stopwatch.StartNew();
            await running.UntilAsync(async () => (await host.GetAsync(url)).Contains(alert, StringComparison.Ordinal));
            delays.Add(clock.Elapsed);
            await ReadCpuWhenQuietAsync(running);
        }

        return delays.Median();
    }

    /// <summary>
    /// Renames a rule on a schedule that does not wait for Prometheus. A change that waited for the previous one would always follow a
    /// periodic sync, and would therefore overstate the delay.
    /// </summary>
    private async Task<List<TimeSpan>> MeasureScheduledChangesAsync(OperatorProcess running)
    {
        var url = $"http://{await FindPrometheusAddressAsync()}:9090/api/v1/rules";
        var delays = new List<TimeSpan>();
        foreach (var change in Enumerable.Range(0, KubeletRuleChanges).Select(RenameRuleInSlotAsync).ToList())
        {
            var (alert, clock) = await change;
            await running.UntilAsync(async () => (await host.GetAsync(url)).Contains(alert, StringComparison.Ordinal));
            delays.Add(clock.Elapsed);
        }

        return delays;
    }

    /// <summary>One sync can deliver several changes, so each name contains all earlier names.</summary>
    private async Task<(string Alert, Stopwatch Clock)> RenameRuleInSlotAsync(int slot)
    {
        await Task.Delay(ChangeSlot * (slot + (Random.Shared.NextDouble() / 4)));
        var alert = $"Renamed{new string('X', slot)}";
        await ApplyAsync(MonitoringManifests.WriteRule(0, alert));
        return (alert, Stopwatch.StartNew());
    }

    private Task<string> FindPrometheusAddressAsync() => host.RunKubectlAsync("get", "pods", "-o", "jsonpath={.items[*].status.podIP}");

    /// <summary>A blocked operator is quiet too. The check runs last, so that its requests are not measured.</summary>
    private async Task VerifyCompletionAsync(OperatorProcess running, int monitors)
    {
        var stored = await host.RunKubectlAsync("get", "--raw", "/apis/monitoring.coreos.com/v1/servicemonitors");
        var statuses = stored.AsSpan().Count("\"bindings\"");
        if (statuses != monitors)
        {
            throw new InvalidOperationException($"invalid measurement: only {statuses} of {monitors} monitors have a status");
        }

        await running.UntilAsync(async () => await FleetRun.CountConvergedAsync(running) == 1, PollInterval);
    }

    private async Task CreateResourcesAsync(int monitors)
    {
        string[] kinds = ["ServiceMonitor", "PodMonitor", "Probe", "PrometheusRule"];
        await ApplyAsync([
            PrometheusAccess.Yaml,
            $"{MonitoringCrds.Of("Prometheus", "prometheuses")}",
            .. kinds.Select(kind => $"{MonitoringCrds.Of(kind)}"),
        ]);
        await host.RunKubectlAsync("wait", "--for=condition=Established", "crd", "--all");
        await ApplyAsync(Enumerable.Range(0, monitors).Select(index => MonitoringManifests.WriteMonitor(index, endpoints: 1)));
        await ApplyAsync(Enumerable.Range(0, monitors / 10).Select(index => MonitoringManifests.WriteRule(index, "Down")));
    }

    private Task<OperatorProcess> StartOperatorAsync(string executable)
    {
        repository.Commit("Prometheus", ("clusters/main.yaml", MonitoringManifests.Prometheus));
        return host.StartOperatorAsync(
            repository.Folder("operator"),
            $$"""
            repositories: [{name: monitoring, url: "{{repository.FileUrl}}", path: clusters}]
            prometheus: {enabled: true, objectsFromCluster: true, promtool: "{{Binaries.Folder}}/prometheus"}
            """,
            executable
        );
    }

    private async Task<OperatorProcess> StartUpstreamAsync(string executable, params string[] flags)
    {
        await ApplyAsync(MonitoringManifests.UpstreamPrometheus);
        return host.StartPrometheusOperator(executable, flags);
    }

    private async Task ApplyAsync(params IEnumerable<string> manifests)
    {
        await File.WriteAllTextAsync(repository.Folder("objects.yaml"), string.Join("\n---\n", manifests));
        await host.ApplyAsync(repository.Folder("objects.yaml"));
    }

    private Task WaitForJobAsync(OperatorProcess running, string job) =>
        running.UntilAsync(
            async () =>
                await FindPrometheusAddressAsync() is { Length: > 0 } address
                && (await host.GetAsync($"http://{address}:9090/api/v1/scrape_pools")).Contains(job, StringComparison.Ordinal),
            PollInterval
        );

    /// <summary>Both operators keep working after Prometheus has loaded a change. A quiet operator uses less than 50 millicores.</summary>
    private static async Task<TimeSpan> ReadCpuWhenQuietAsync(OperatorProcess running)
    {
        await running.UntilAsync(async () =>
        {
            var before = ReadCpu(running);
            await Task.Delay(QuietPeriod);
            return ReadCpu(running) - before < QuietPeriod / 20;
        });
        return ReadCpu(running);
    }

    private static TimeSpan ReadCpu(OperatorProcess running)
    {
        var usage = running.ReadUsage();
        return usage.Cpu + usage.ChildCpu;
    }
}
