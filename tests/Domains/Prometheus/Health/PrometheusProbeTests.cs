using System.Text.Json;
using GitOpsOperator.Domains.Prometheus.Health;
using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Reconcile.Status.Health;
using GitOpsOperator.TestKit.Servers;

namespace GitOpsOperator.Domains.Prometheus.Tests.Health;

/// <summary>Tests how the probe reads the deliveries of a Prometheus pod.</summary>
public sealed class PrometheusProbeTests
{
    [Theory]
    [InlineData("firing", true)]
    [InlineData("pending", true)]
    [InlineData("inactive", false)]
    public async Task Replica_that_has_sent_nothing_awaits_evidence_if_an_alert_is_active(string state, bool awaits) =>
        Assert.Equal(awaits, (await SampleAsync("3.5.3", state, requests: 0, errors: 0)).AwaitsEvidence);

    /// <summary>One of ten requests has failed, and each request contained 64 alerts.</summary>
    [Theory]
    [InlineData("2.53.3", 1)]
    [InlineData("3.0.1", 1)]
    [InlineData("3.1.0", 64)]
    [InlineData("3.5.3", 64)]
    [InlineData("3.10.0", 64)]
    public async Task Attempts_and_errors_have_the_same_unit(string version, int errors)
    {
        var counters = Assert.Single((await SampleAsync(version, "firing", requests: 10, errors)).Deliveries);

        Assert.Equal(10, counters.Attempts / counters.Failures);
    }

    [Theory]
    [InlineData("", "thanos_shipper_dir_syncs_total 3", 0)]
    [InlineData("", "thanos_shipper_dir_sync_failures_total 3", 3)]
    [InlineData("", "thanos_shipper_upload_failures_total 3", 3)]
    [InlineData("", "thanos_objstore_bucket_operation_failures_total{operation=\"exists\"} 3", 3)]
    [InlineData("127.0.0.1", "", null)]
    public async Task Uploads_are_read_from_a_reachable_Thanos_sidecar(string host, string series, int? failures)
    {
        await using var server = new StubHttpServer(_ => Task.CompletedTask);
        await using var sidecar = new StubHttpServer(async response =>
            await response.OutputStream.WriteAsync(Encoding.UTF8.GetBytes($"thanos_shipper_uploads_total 2\n{series}\n"))
        );
        using var endpoints = new PrometheusEndpoints(TimeProvider.System);
        var replica = CreateReplica(new("3.5.3", true, null, [], true, 1)) with
        {
            Arguments = ["sidecar", $"--http-address={host}:{sidecar.Root.Port}", "--objstore.config=$(OBJSTORE_CONFIG)"],
        };

        var probe = new PrometheusProbe(endpoints, isAgent: false);
        var sample = await probe.SampleAsync(new(server.Root, null), replica, TestContext.Current.CancellationToken);

        var counters = sample!.Checks.SingleOrDefault(result => result.Check == HealthCheck.Uploads)?.Deliveries.Single();
        Assert.Equal((failures + 2, failures), ((int?)counters?.Attempts, (int?)counters?.Failures));
    }

    [Fact]
    public async Task Diagnosis_reuses_only_the_metrics_of_its_own_observation()
    {
        var requestCount = 0;
        await using var server = new StubHttpServer(async response =>
            await response.OutputStream.WriteAsync(
                Encoding.UTF8.GetBytes($"{PrometheusProbe.DiscoveredTargetsMetric}{{config=\"job\"}} {++requestCount}\n")
            )
        );
        using var endpoints = new PrometheusEndpoints(TimeProvider.System);
        var probe = new PrometheusProbe(endpoints, isAgent: false);
        var (sampled, later) = (Observe(), Observe());

        await probe.SampleAsync(sampled.Address!, sampled, TestContext.Current.CancellationToken);

        Assert.Equal((1d, 2d), (await CountTargetsAsync(sampled), await CountTargetsAsync(later)));

        ReplicaLive Observe() =>
            CreateReplica(new("3.5.3", true, null, [], true, 1) { Work = LoadedWork.Read("", [], []) }) with
            {
                Address = new(server.Root, null),
            };

        async Task<double> CountTargetsAsync(ReplicaLive replica)
        {
            var metrics = await probe.GetDiscoveryMetricsAsync(replica, TestContext.Current.CancellationToken);
            return metrics!.ListSeries(PrometheusProbe.DiscoveredTargetsMetric).Single().Value;
        }
    }

    private static ReplicaLive CreateReplica(PrometheusProcess process) =>
        new(0, "uid", "template", Running: true, Ready: true, Terminating: false, Address: null) { Server = process };

    private static async Task<CheckSample> SampleAsync(string version, string state, int requests, int errors)
    {
        Queue<string> responses = new([
            $$"""
            prometheus_notifications_latency_seconds_count{alertmanager="main"} {{requests}}
            prometheus_notifications_sent_total{alertmanager="main"} {{(requests * 64) - (version == "3.10.0" ? errors : 0)}}
            prometheus_notifications_errors_total{alertmanager="main"} {{errors}}

            """,
            """{"status": "success", "data": {"activeAlertmanagers": [{"url": "main"}]}}""",
        ]);
        await using var server = new StubHttpServer(async response =>
            await response.OutputStream.WriteAsync(Encoding.UTF8.GetBytes(responses.Dequeue()))
        );
        using var endpoints = new PrometheusEndpoints(TimeProvider.System);
        using var group = JsonDocument.Parse($$"""{"rules": [{"health": "ok", "state": "{{state}}"}]}""");
        var process = new PrometheusProcess(version, true, null, [], true, 1)
        {
            Work = LoadedWork.Read("alerting:\n  alertmanagers:\n  - scheme: http\n", [], [group.RootElement]),
        };

        var probe = new PrometheusProbe(endpoints, isAgent: false);
        var sample = await probe.SampleAsync(new(server.Root, null), CreateReplica(process), TestContext.Current.CancellationToken);

        return Assert.Single(sample!.Checks, result => result.Check == HealthCheck.Alerts);
    }
}
