using System.Diagnostics;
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

/// <summary>A real Prometheus whose health checks use a clock that runs three times as fast.</summary>
internal sealed class CanaryPrometheus : IAsyncDisposable
{
    private const string Manifest = "{apiVersion: monitoring.coreos.com/v1, kind: Prometheus, metadata: {name: a, namespace: a}, spec: {}}";

    private readonly string _folder = Directory.CreateTempSubdirectory("canary-").FullName;
    private readonly PrometheusEndpoints _endpoints = new(TimeProvider.System);
    private readonly FakeTimeProvider _time = new(TimeProvider.System.GetUtcNow());
    private readonly PrometheusHealth _health;
    private readonly Process _process;
    private readonly PrometheusDesired _desired;
    private int _reloads;

    /// <param name="files">The configuration and the rule file, separated by <c>---</c>.</param>
    public CanaryPrometheus(string version, string files)
    {
        Write(files);
        var document = new ManifestReader(MonitoringKind.All).Read([new("a.yaml", "", Encoding.UTF8.GetBytes(Manifest))]).Manifests[0];
        _desired = new(document.Key, new("default"), "", "", (PrometheusManifest)document, DriftMode.Correct);
        _health = new(_endpoints, isAgent: false, _time);
        string[] arguments =
        [
            $"--web.listen-address={Host}",
            "--config.file=prometheus.yaml",
            "--storage.tsdb.path=data",
            "--storage.remote.flush-deadline=1s",
            "--rules.alert.resend-delay=1s",
            "--web.enable-lifecycle",
        ];
        var program = Path.Combine(Binaries.Folder, "prometheus", version, "prometheus");
        _process = Process.Start(new ProcessStartInfo(program, arguments) { WorkingDirectory = _folder, RedirectStandardError = true })!;
        _process.BeginErrorReadLine();
    }

    private string Host { get; } = $"127.0.0.1:{LoopbackPorts.Free()}";

    public DateTimeOffset Now => _time.GetUtcNow();

    private ServerAddress Address => new(new($"http://{Host}/"), null);

    public async Task ReloadAsync(string files, CancellationToken cancellationToken)
    {
        Write(files);
        Assert.Null(await _endpoints.ReloadAsync(Address, cancellationToken));
        _reloads++;
    }

    public async Task<HealthResult[]> ObserveAsync(CancellationToken cancellationToken)
    {
        _time.SetUtcNow(_time.Start + (3 * (TimeProvider.System.GetUtcNow() - _time.Start)));
        var status = await _endpoints.GetStatusAsync(Address, cancellationToken);
        var replica = new ReplicaLive(0, "uid", "template", Running: true, Ready: true, Terminating: false, Address)
        {
            Server = status is null ? null : status with { JobMarks = [$"{_reloads}"] },
        };
        var live = new PrometheusLive { Cluster = _desired.Cluster, Shards = [new(0) { Replicas = [replica] }] };
        live = await _health.ObserveAsync(_desired, live, cancellationToken);
        return
        [
            .. new ClusterHealth(
                _desired,
                live,
                HealthCheck.All.Except([HealthCheck.Notifications, HealthCheck.Silences, HealthCheck.Uploads])
            ).Results,
        ];
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
        _process.Dispose();
        _endpoints.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private void Write(string files)
    {
        var texts = files.Split("---");
        File.WriteAllText(Path.Combine(_folder, "prometheus.yaml"), texts[0]);
        File.WriteAllText(Path.Combine(_folder, "rules.yaml"), texts[1]);
    }
}
