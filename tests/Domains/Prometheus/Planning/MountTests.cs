using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>Tests configurations that outgrow the Secret that a Prometheus without a volume mounts.</summary>
public sealed class MountTests
{
    [Theory]
    [InlineData(false, 600, null)]
    [InlineData(true, 1, null)]
    [InlineData(true, 600, "needs-approval")]
    public async Task Added_monitors_never_restart_a_pod_without_an_approval(bool isFromOlderRelease, int endpoints, string? blocker)
    {
        var live = await RunningAsync(WithEndpoints(2));
        if (isFromOlderRelease)
        {
            live = live.WithoutJobMounts(hasVolumes: false);
        }

        var desired = WithEndpoints(endpoints);
        var (end, steps) = Walk(desired, await live.SeenByAsync(desired));

        Assert.Equal(endpoints == 1, end.Rendered.Files!.Jobs.IsEmpty);
        Assert.DoesNotContain(steps, step => step is ServerStep.Restart or ServerStep.ApplySet);
        Assert.Equal(blocker, PrometheusPlanner.DecideNext(desired, end).Blocker?.Rule);
    }

    private static PrometheusDesired WithEndpoints(int count) =>
        Of(
            (
                "main.yaml",
                $$"""
                apiVersion: monitoring.coreos.com/v1
                kind: Prometheus
                metadata: {name: main, namespace: monitoring}
                spec: {version: v3.5.3, serviceMonitorSelector: {} }
                """
                    + string.Concat(
                        Enumerable
                            .Range(0, count)
                            .Chunk(50)
                            .Select(ports =>
                                $$"""

                                    ---
                                    apiVersion: monitoring.coreos.com/v1
                                    kind: ServiceMonitor
                                    metadata: {name: api-{{ports[0]}}, namespace: monitoring}
                                    spec: {selector: {matchLabels: {app: api} }, endpoints: [{{string.Join(
                                        ", ",
                                        ports.Select(port => $"{{port: p{port}}}")
                                    )}}]}
                                    """
                            )
                    )
            )
        );
}
