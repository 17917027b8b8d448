using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Monitoring.Live.Observing;
using GitOpsOperator.Monitoring.Steps.Comparison;
using GitOpsOperator.TestKit.Drift;
using Microsoft.Extensions.Time.Testing;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

/// <summary>
/// A pod is ready only if all of its containers are ready. A replica's availability depends only on the Prometheus process and its
/// container.
/// </summary>
public sealed class ReplicaReaderTests
{
    [Theory]
    [InlineData(true, false, null, true, Availability.Serving, "container thanos-sidecar: CrashLoopBackOff")]
    [InlineData(true, false, null, false, Availability.Unresponsive, "container thanos-sidecar: CrashLoopBackOff")]
    [InlineData(false, true, null, true, Availability.Serving, null)]
    [InlineData(false, true, null, false, Availability.Down, null)]
    [InlineData(true, true, "ReadinessGatesNotReady", true, Availability.Serving, null)]
    [InlineData(true, true, null, false, Availability.Down, null)]
    public async Task Replica_in_an_unready_pod_counts_as_serving_if_its_process_responds(
        bool isReady,
        bool isSidecarReady,
        string? gate,
        bool responds,
        Availability expected,
        string? reason
    )
    {
        var replica = await ReadAsync(Pod(isReady, isSidecarReady, gate), responds);

        Assert.Equal(expected, ProcessComparison.GetAvailability(replica));
        Assert.Equal(reason, replica.NotReadyReason);
        Assert.False(ProcessComparison.IsReady(replica));
        Assert.Equal(isReady && isSidecarReady && gate is null, replica.IsNodeUnresponsive);
    }

    [Fact]
    public async Task Unready_native_sidecar_is_named_as_the_reason()
    {
        var pod = Pod(isReady: true, isSidecarReady: false, gate: null);
        pod.Spec.InitContainers = [new() { Name = "setup" }, new() { Name = "proxy", RestartPolicy = "Always" }];
        pod.Status.InitContainerStatuses = [new() { Name = "setup" }, new() { Name = "proxy" }];
        pod.Status.ContainerStatuses.RemoveAt(1);

        Assert.Equal("container proxy: not ready", (await ReadAsync(pod, responds: true)).NotReadyReason);
    }

    [Theory]
    [InlineData(4, true)]
    [InlineData(5, false)]
    public async Task Reload_error_expires_so_that_the_reload_is_repeated(int minutes, bool isCached)
    {
        var replica = await ReadAsync(Pod(isReady: true, isSidecarReady: true, gate: null), responds: true, TimeSpan.FromMinutes(minutes));

        Assert.Equal(isCached, replica.Refusal is not null);
    }

    private static async Task<ReplicaLive> ReadAsync(V1Pod pod, bool responds, TimeSpan? refusedAgo = null)
    {
        var time = new FakeTimeProvider();
        var token = TestContext.Current.CancellationToken;
        var desired = Desired();
        await using var edits = await ManualEditRunner.StartAsync(desired.Owner, token);
        var process = new PrometheusProcess("3.5.3", Ready: true, null, ImmutableSortedSet<string>.Empty, ReloadSucceeded: true, 0);
        var reader = new Reader(edits.View, responds ? process : null, time);
        if (refusedAgo is { } age)
        {
            reader.RecordReloadResult(pod.Metadata.Uid, new("digest", "error"));
            time.Advance(age);
        }

        return Assert.Single(await reader.ReadAsync(desired, [(pod, 0)], filesWrittenAt: null, (_, _) => null, token));
    }

    private static V1Pod Pod(bool isReady, bool isSidecarReady, string? gate) =>
        new()
        {
            Metadata = new()
            {
                Name = "prometheus-main-0",
                NamespaceProperty = "monitoring",
                Uid = "pod",
            },
            Spec = new() { Containers = [new() { Name = "prometheus" }, new() { Name = "thanos-sidecar" }] },
            Status = new()
            {
                PodIP = "127.0.0.1",
                Conditions =
                [
                    new()
                    {
                        Type = "Ready",
                        Status = "False",
                        Reason = gate,
                    },
                    new() { Type = "ContainersReady", Status = isReady && isSidecarReady ? "True" : "False" },
                ],
                ContainerStatuses =
                [
                    new()
                    {
                        Name = "prometheus",
                        Ready = isReady,
                        State = new() { Running = new() },
                    },
                    new()
                    {
                        Name = "thanos-sidecar",
                        Ready = isSidecarReady,
                        State = isSidecarReady ? new() { Running = new() } : new() { Waiting = new() { Reason = "CrashLoopBackOff" } },
                    },
                ],
            },
        };

    /// <summary>A reader whose servers all report the given status.</summary>
    private sealed class Reader(KubernetesView view, ServerLive? status, TimeProvider time)
        : ReplicaReader(
            view,
            PrometheusServer.Container,
            PrometheusNames.DataFolder,
            new((_, _, _) => Task.FromResult<string?>(null)),
            time
        )
    {
        public override Task<ServerLive?> GetStatusAsync(ServerAddress server, CancellationToken cancellationToken) =>
            Task.FromResult(status);

        public override Task<string?> ReloadAndGetErrorAsync(ServerAddress server, CancellationToken cancellationToken) =>
            throw new NotSupportedException("An observation must not reload a server");
    }
}
