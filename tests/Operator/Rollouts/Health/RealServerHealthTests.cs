using System.Collections.Concurrent;
using System.Diagnostics;
using GitOpsOperator.Domains.Alertmanager.Health;
using GitOpsOperator.Domains.Alertmanager.Live;
using GitOpsOperator.Domains.Alertmanager.Live.Access;
using GitOpsOperator.Domains.Prometheus.Health;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Monitoring.Live.Access;
using GitOpsOperator.Reconcile.Status.Health;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Operator.Tests.Rollouts.Health;

/// <summary>Proves the API fields and metric names of the health checks. Only the clock of the checks is simulated.</summary>
[Tier(Tier.Test)]
public sealed class RealServerHealthTests : IAsyncDisposable
{
    private const string Secret = "confidential";

    private const string Manifest = """
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata: {name: main, namespace: a}
        spec: {alerting: {alertmanagers: [{namespace: a, name: alertmanager, port: web}]}}
        """;

    private const string Rules = $$"""
        groups:
        - name: shop
          rules:
          - {alert: Watchdog, expr: vector(1)}
          - record: broken
            expr: vector(1) + on() (label_replace(vector(1), "a", "{{Secret}}", "", "") or vector(2))
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("health-test-").FullName;
    private readonly int _prometheusPort = LoopbackPorts.Free();
    private readonly int _alertmanagerPort = LoopbackPorts.Free();
    private readonly List<Process> _processes = [];
    private readonly ConcurrentQueue<string?> _log = [];
    private readonly FakeTimeProvider _time = new(TimeProvider.System.GetUtcNow());

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Binaries.Old, Traits = [Tier.Trait, Tier.Long])]
    [InlineData(Binaries.Newest)]
    public async Task Real_servers_report_each_outcome(string release)
    {
        var namesReceivers = release == Binaries.Newest;
        await File.WriteAllTextAsync(Path.Combine(_folder, "a-shop.yaml"), Rules, Token);
        var configuration = await ConfigureAsync(paths: []);
        var alertmanagerStart = TimeProvider.System.GetUtcNow();
        await StartAlertmanagerAsync(Binaries.Alertmanager(release), namesReceivers);
        StartPrometheus(Binaries.Prometheus(release));

        using var endpoints = new PrometheusEndpoints(TimeProvider.System);
        var health = new PrometheusHealth(endpoints, isAgent: false, _time);
        var document = new ManifestReader(MonitoringKind.All).Read([new("main.yaml", "blob", Encoding.UTF8.GetBytes(Manifest))]).Manifests[
            0
        ];
        var desired = new PrometheusDesired(document.Key, new("default"), "", "", (PrometheusManifest)document, DriftMode.Correct);
        var files = new PrometheusFiles([new("digest", configuration)], []) { Sources = document.Labels.Add("PrometheusRule a/shop", "") };

        await ExpectAsync(
            ObservePrometheusAsync,
            "! Prometheus has no active Alertmanager and drops all alerts",
            "! PrometheusRule a/shop: rule \"broken\" in group \"shop\" fails (many-to-many matching)",
            "! \"ServiceMonitor a/empty\" has no targets: service discovery returns no targets. "
                + "Check the log of Prometheus for discovery errors",
            "! \"ServiceMonitor a/port\" has no targets: the selected Services have no port \"metrics\". Their ports are \"http\""
        );

        await ReloadAsync("/wrong");
        await ExpectAsync(ObserveAlertsAsync, "! Prometheus cannot send alerts to any Alertmanager");
        await ReloadAsync("/wrong", "/");
        await ExpectAsync(ObserveAlertsAsync, "! Prometheus cannot send alerts to some Alertmanagers");
        await ReloadAsync("/");
        await ExpectAsync(ObserveAlertsAsync);

        using var alertmanager = new AlertmanagerEndpoints(TimeProvider.System);
        var notifications = new HealthObserver(new AlertmanagerProbe(alertmanager), _time);
        var fleet = new TestFleet(1, 1, 0);
        fleet.Pass();
        fleet.Heal(0, 1);
        await ExpectAsync(ObserveAlertmanagerAsync);
        fleet.SetHealth(0, [.. (await ObserveAlertmanagerAsync()).Results]);
        fleet.Push("new");
        fleet.Heal(0);
        await ConfigureReceiverAsync(Secret);
        Assert.Null(await alertmanager.ReloadAsync(GetAddress(_alertmanagerPort), Token));
        await ExpectAsync(
            ObserveAlertmanagerAsync,
            namesReceivers
                ? "! notifications to receiver \"team\" fail (integration \"webhook\")"
                : "! notifications through integration \"webhook\" fail"
        );

        fleet.SetHealth(0, [.. (await ObserveAlertmanagerAsync()).Results]);
        Assert.Contains("notifications", fleet.CompleteWave().Holds[TestFleet.Key(1)].Blocker.Reason, StringComparison.Ordinal);

        using var atStart = new AlertmanagerEndpoints(new FakeTimeProvider(alertmanagerStart));
        // An alert expires after four resend delays, so it disappears briefly if Prometheus stalls for 400 ms.
        await Eventually.SucceedsAsync(
            async () => Assert.Equal(1, await alertmanager.CountAlertsAsync(GetAddress(_alertmanagerPort), Token)),
            () => "expected one active alert",
            Token
        );
        Assert.True((await atStart.GetStatusAsync(GetAddress(_alertmanagerPort), Token))!.HasStartedRecently);

        async Task<ServersLive> ObserveAsync()
        {
            var shard = CreateShard(_prometheusPort, await endpoints.GetStatusAsync(GetAddress(_prometheusPort), Token));
            return await health.ObserveAsync(
                desired,
                new()
                {
                    Cluster = document.Key,
                    Shards = [shard],
                    Confirmed = files,
                },
                Token
            );
        }

        async Task<ClusterHealth> ObservePrometheusAsync() =>
            new(desired, await ObserveAsync(), [HealthCheck.Alerts, HealthCheck.Rules, HealthCheck.Targets]);

        async Task<ClusterHealth> ObserveAlertsAsync() => new(desired, await ObserveAsync(), [HealthCheck.Alerts]);

        async Task<ClusterHealth> ObserveAlertmanagerAsync()
        {
            var shard = CreateShard(_alertmanagerPort, await alertmanager.GetStatusAsync(GetAddress(_alertmanagerPort), Token));
            var live = await notifications.ObserveAsync(new AlertmanagerLive { Cluster = document.Key, Shards = [shard] }, Token);
            return new(desired, live, [HealthCheck.Notifications]);
        }

        async Task ReloadAsync(params string[] paths)
        {
            await ConfigureAsync(paths);
            Assert.Null(await endpoints.ReloadAsync(GetAddress(_prometheusPort), Token));
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes)
        {
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync(CancellationToken.None);
            process.Dispose();
        }

        Directory.Delete(_folder, recursive: true);
    }

    private static ServerAddress GetAddress(int port) => new(new($"http://127.0.0.1:{port}/"), null);

    private static ShardLive CreateShard(int port, ServerLive? server) =>
        new(0)
        {
            Replicas = [new(0, "uid", "template", Running: true, Ready: true, Terminating: false, GetAddress(port)) { Server = server }],
        };

    private Task ExpectAsync(Func<Task<ClusterHealth>> observe, params string[] lines) =>
        Eventually.SucceedsAsync(
            async () =>
            {
                ThrowIfServerExited();
                _time.Advance(TimeSpan.FromSeconds(10));
                var health = await observe();
                Assert.Equal(lines, health.ExplainProblems());
                Assert.All(health.Conditions, condition => Assert.Equal(lines.Length == 0, condition.Status));
                Assert.All(health.Conditions, condition => Assert.DoesNotContain(Secret, condition.Message, StringComparison.Ordinal));
            },
            () => $"expected: {string.Join('\n', lines)}",
            Token
        );

    /// <param name="paths">The path prefix of each active Alertmanager.</param>
    private async Task<string> ConfigureAsync(string[] paths)
    {
        var targets = $"targets: ['127.0.0.1:{_prometheusPort}']";
        var alertmanagers = paths
            .Select(path => $"{{path_prefix: {path}, static_configs: [{{targets: ['127.0.0.1:{_alertmanagerPort}']}}]}}")
            .DefaultIfEmpty("{file_sd_configs: [{files: [none.json]}]}");
        var text = $$"""
            global: {scrape_interval: 1s, evaluation_interval: 100ms}
            rule_files: [a-shop.yaml]
            alerting: {alertmanagers: [{{string.Join(", ", alertmanagers)}}]}
            scrape_configs:
            - job_name: serviceMonitor/a/good/0
              static_configs: [{ {{targets}} }]
            - job_name: serviceMonitor/a/port/0
              static_configs: [{ {{targets}}, labels: {__meta_kubernetes_endpoint_port_name: http, team: {{Secret}} } }]
              relabel_configs: [{action: keep, source_labels: [__meta_kubernetes_endpoint_port_name], regex: metrics}]
            - job_name: serviceMonitor/a/empty/0
              file_sd_configs: [{files: [none.json]}]

            """;
        await File.WriteAllTextAsync(Path.Combine(_folder, "prometheus.yaml"), text, Token);
        return text;
    }

    private void StartPrometheus(string version) =>
        Start(
            Path.Combine(Binaries.Folder, "prometheus", version, "prometheus"),
            $"--config.file={_folder}/prometheus.yaml",
            $"--storage.tsdb.path={_folder}/data",
            $"--web.listen-address=127.0.0.1:{_prometheusPort}",
            "--web.enable-lifecycle",
            "--rules.alert.resend-delay=100ms"
        );

    /// <param name="path">The path on Prometheus that receives the notifications.</param>
    private Task ConfigureReceiverAsync(string path)
    {
        var text = $$"""
            route: {receiver: team, group_wait: 0s, group_interval: 1s, repeat_interval: 1s}
            receivers: [{name: team, webhook_configs: [{url: "http://127.0.0.1:{{_prometheusPort}}/{{path}}"}]}]
            """;
        return File.WriteAllTextAsync(Path.Combine(_folder, "alertmanager.yaml"), text, Token);
    }

    /// <summary>Debian's build reads its templates from <c>/usr/share</c>.</summary>
    private async Task StartAlertmanagerAsync(string version, bool namesReceivers)
    {
        await ConfigureReceiverAsync("api/v1/query?query=1");
        var package = Path.Combine(Binaries.Folder, "alertmanager", version);
        Start(
            Binaries.RequireBubblewrap(),
            [
                .. (string[])["--dev-bind", "/", "/", "--ro-bind-try", Path.Combine(package, "share"), "/usr/share"],
                Path.Combine(package, "alertmanager"),
                $"--config.file={_folder}/alertmanager.yaml",
                $"--storage.path={_folder}/state",
                $"--web.listen-address=127.0.0.1:{_alertmanagerPort}",
                "--cluster.listen-address=",
                .. namesReceivers ? ["--enable-feature=receiver-name-in-metrics"] : Array.Empty<string>(),
            ]
        );
    }

    private void Start(string program, params string[] arguments)
    {
        var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardError = true })!;
        process.ErrorDataReceived += (_, line) => _log.Enqueue(line.Data);
        process.BeginErrorReadLine();
        _processes.Add(process);
    }

    private void ThrowIfServerExited()
    {
        if (_processes.Find(process => process.HasExited) is { } exited)
        {
            throw new InvalidOperationException(
                $"{exited.StartInfo.FileName} exited with code {exited.ExitCode}. Log:\n{string.Join('\n', _log.TakeLast(20))}"
            );
        }
    }
}
