using System.Globalization;
using static GitOpsOperator.EndToEnd.Tests.RealCluster.RealKubernetes;

namespace GitOpsOperator.EndToEnd.Tests.RealCluster;

/// <summary>Migrates a <see cref="StackRelease"/> with the commands that <c>convert</c> prints, and watches its Watchdog alert.</summary>
internal sealed class MigrationScenario(ClusterRun run)
{
    private const string Namespace = StackRelease.Namespace;
    private const string Watchdog = "firing Watchdog by ";

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Waits for a notification that arrives after this call.</summary>
    public Task UntilWatchdogAsync() => UntilNotifiedAsync(Watchdog);

    /// <summary>Runs the printed commands in a shell. Only the locations of the two charts and the image are replaced.</summary>
    public async Task MigrateAsync(bool followsChart)
    {
        await RunAmtoolAsync("add", "--author=test", "--comment=maintenance", "alertname=Quiet");
        var before = await ListPodsAsync();
        var output = await RunShellAsync(
            $"gitops-operator convert --release {Namespace}/{StackRelease.Name} --repository {ClusterRun.GitUrl} "
                + (followsChart ? "--follow-chart " : "")
                + $"--kubeconfig '{Kubeconfig}'"
        );
        string[] commands = [.. output.Split('\n').Where(line => line is [' ', ' ', not '#', ..]).Select(line => line.Trim())];
        Assert.Equal(4, commands.Length);

        var operatorChart = $"'{OperatorChart.Chart}' {string.Join(' ', OperatorChart.Select(OperatorImage))}";
        foreach (var command in commands)
        {
            var local = command
                .Replace("prometheus-community/kube-prometheus-stack", $"'{StackRelease.Chart}'", StringComparison.Ordinal)
                .Replace("deploy/chart", operatorChart, StringComparison.Ordinal);
            await RunShellAsync(local);
        }

        var after = await ListPodsAsync();
        Assert.Equal(before.Length, after.Length);
        Assert.Empty(before.Intersect(after));
        Assert.Equal(followsChart ? 1 : 0, (await ListAsync("-n", Namespace, "get", "deployments", "-o", "name")).Length);
        Assert.Contains("Quiet", await RunAmtoolAsync("query"));
        await KubectlAsync("-n", Namespace, "wait", "--for=condition=Available", "prometheus/main", "alertmanager/main", WaitLimit);
    }

    /// <summary>Raises the version of Prometheus with Helm alone, and then shortens its retention.</summary>
    public async Task UpgradeChartAsync()
    {
        var version = Binaries.Prometheus(Binaries.Newest);
        await UpgradeAsync($"version=v{version}", "--for=condition=Reconciled");
        Assert.EndsWith(
            version,
            await KubectlAsync("-n", Namespace, "get", "pod/prometheus-main-0", "-o=jsonpath={.spec.containers[0].image}")
        );
        var pods = await ListPodsAsync();

        await UpgradeAsync("retention=2d", "--for=jsonpath={.status.conditions[1].reason}=NeedsApproval");

        await UntilWatchdogAsync();
        Assert.Equal(pods, await ListPodsAsync());
        var plan = await RunShellAsync(
            $"helm get manifest {StackRelease.Name} -n {Namespace} --kubeconfig '{Kubeconfig}' | sed 's/retention: 2d/retention: 3d/' "
                + $"| gitops-operator plan clusters --chart-output - --kubeconfig '{Kubeconfig}'; test $? = 4"
        );
        Assert.Contains("to 3d", plan);
        await UpgradeAsync("retention=10d", "--for=condition=Reconciled");

        static async Task UpgradeAsync(string value, string condition)
        {
            await HelmAsync(
                "upgrade",
                StackRelease.Name,
                StackRelease.Chart,
                "-n",
                Namespace,
                "--reuse-values",
                $"--set=prometheus.prometheusSpec.{value}"
            );
            await KubectlAsync("-n", Namespace, "wait", condition, "prometheus/main", WaitLimit);
        }
    }

    /// <summary>Adds a rule and renames the receiver. Each change must take effect with at most two reloads per replica.</summary>
    public async Task ChangeConfigurationAsync()
    {
        await AssertReloadsAsync(
            "prometheus",
            $"firing {ClusterManifests.Alert} by gateway",
            ClusterManifests.Rule.Replace(
                "{name: monitored,",
                $"{{name: monitored, labels: {{release: {StackRelease.Name}}},",
                StringComparison.Ordinal
            )
        );
        await AssertReloadsAsync(
            "alertmanager",
            $"{Watchdog}renamed",
            $$"""
            apiVersion: v1
            kind: Secret
            metadata: {name: alertmanager-main, namespace: {{Namespace}} }
            stringData: {alertmanager.yaml: {{JsonSerializer.Serialize(StackRelease.AlertmanagerConfiguration("renamed"))}} }
            """
        );
    }

    /// <param name="maxGap">The longest acceptable time between two notifications.</param>
    public static async Task AssertWatchdogNeverStoppedAsync(TimeSpan maxGap)
    {
        var notifications = await ReadLogAsync(GatewayPod.Namespace, GatewayPod.Name);
        Assert.DoesNotContain(notifications, line => line.Text.Contains("resolved Watchdog", StringComparison.Ordinal));
        var times = notifications.Where(line => line.Text.Contains(Watchdog, StringComparison.Ordinal)).Select(line => line.Time).ToList();
        var (gap, start) = times.Zip(times.Skip(1), (earlier, later) => (later - earlier, earlier)).Max();
        ClusterRun.Log($"Watchdog arrived {times.Count} times. The longest gap began at {start:T} and lasted {gap.TotalSeconds:0} s");
        Assert.InRange(gap, TimeSpan.Zero, maxGap);
    }

    private static Task<string> RunAmtoolAsync(params string[] arguments) =>
        KubectlAsync([
            "-n",
            Namespace,
            "exec",
            "alertmanager-main-0",
            "--",
            "/bin/amtool",
            "--alertmanager.url=http://127.0.0.1:9093",
            "silence",
            .. arguments,
        ]);

    private static Task<string[]> ListPodsAsync() => ListAsync("-n", Namespace, "get", "pods", "-o", "jsonpath={.items[*].metadata.uid}");

    private static async Task<List<(DateTimeOffset Time, string Text)>> ReadLogAsync(string @namespace, string pod) =>
        [
            .. from line in (await KubectlAsync("-n", @namespace, "logs", pod, "--timestamps")).Split('\n')
            let parts = line.Split(' ', 2)
            where parts.Length == 2
            select (DateTimeOffset.Parse(parts[0], CultureInfo.InvariantCulture), parts[1]),
        ];

    private async Task AssertReloadsAsync(string server, string notification, string manifest)
    {
        var pods = await ListAsync("-n", Namespace, "get", "pods", "-l", $"app.kubernetes.io/name={server}", "-o", "name");
        var start = Now;
        await ApplyAsync(manifest);
        await UntilNotifiedAsync(notification);

        Assert.NotEmpty(pods);
        foreach (var pod in pods)
        {
            await run.Watchdog.PollAsync($"a reload of {pod}", _ => ListReloadsAsync(pod), reloads => reloads.Length > 0, Token);
            await CliAsync("wait", $"{server}/{Namespace}/main", "--timeout", "6m");
            var reloads = await ListReloadsAsync(pod);
            ClusterRun.Log($"{pod} reloaded after {string.Join(" s and ", reloads)} s");
            Assert.InRange(reloads.Length, 1, 2);
        }

        async Task<double[]> ListReloadsAsync(string pod) =>
            [
                .. from line in await ReadLogAsync(Namespace, pod)
                where line.Time > start && line.Text.Contains("Completed loading of configuration file", StringComparison.Ordinal)
                select Math.Round((line.Time - start).TotalSeconds, 1),
            ];
    }

    private Task UntilNotifiedAsync(string notification)
    {
        var start = Now;
        return run.Watchdog.UntilAsync(
            $"the notification '{notification}'",
            async _ =>
                (await ReadLogAsync(GatewayPod.Namespace, GatewayPod.Name)).Exists(line =>
                    line.Time > start && line.Text.Contains(notification, StringComparison.Ordinal)
                ),
            Token
        );
    }

    private async Task<string> RunShellAsync(string command)
    {
        ClusterRun.Log($"{Now:T} $ {command}");
        var path = $"{Path.GetDirectoryName(SandboxRun.OperatorProgram)}:{Path.Combine(Binaries.Folder, "tools")}";
        var git = "git() { command git -c user.name=Test -c user.email=test@example.com -c push.default=current \"$@\"; }";
        var result = await run.Watchdog.GuardAsync(
            command,
            token => ProgramRun.RunAsync(["bash", "-c", $"PATH='{path}':$PATH; {git}; {command}"], run.Clone.Folder, token),
            Token
        );
        ClusterRun.Log(result.Output + result.Error);
        Assert.Equal(0, result.ExitCode);
        return result.Output;
    }
}
