using GitOpsOperator.Domains.Prometheus.Reporting;
using GitOpsOperator.Monitoring.Live.Observing;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>Tests replicas that listen only on localhost, which the operator cannot query.</summary>
public sealed class PrometheusLocalTests
{
    private const string Local = "listenLocal: true";

    [Fact]
    public async Task ListenLocal_replicas_get_no_reload_request_and_are_reported_as_unverified()
    {
        var before = Desired(Local);
        var after = Desired($"{Local}\nserviceMonitorSelector: {{}}");
        var live = await (await RunningAsync(before)).SeenByAsync(after);

        var (end, steps) = Walk(after, live);

        Assert.Equal(
            [nameof(ServerStep.Publish), nameof(ServerStep.Confirm)],
            steps.Select(step => step.GetType().Name).Where(name => name != nameof(ServerStep.Begin))
        );
        Assert.Contains("unverified", steps[^1].Describe(end).Sentence, StringComparison.Ordinal);
        var report = PrometheusReport.Create(after, end, PrometheusPlanner.DecideNext(after, end), null);
        var confirmed = Assert.Single(report.Conditions, condition => condition.Type == "Confirmed");
        Assert.Equal((null, "NotConfirmable"), (confirmed.Status, confirmed.Reason));
        Assert.All(report.Members, member => Assert.Contains("unverified", member.Detail, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(10, -60, false)]
    [InlineData(200, -60, true)]
    [InlineData(10, 5, true)]
    public void Files_are_assumed_loaded_once_the_pod_has_had_time_to_reload(int ago, int createdAfter, bool hasLoaded)
    {
        var now = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
        var written = now.UtcDateTime.AddSeconds(-ago);
        var pod = new V1Pod
        {
            Metadata = new() { CreationTimestamp = written.AddSeconds(createdAfter), Labels = new Dictionary<string, string>() },
            Status = new()
            {
                Conditions =
                [
                    new V1PodCondition
                    {
                        Type = "Ready",
                        Status = "True",
                        LastTransitionTime = written,
                    },
                ],
            },
        };
        var replica = new ReplicaLive(0, "uid", "template", Running: true, Ready: true, Terminating: false, null);

        Assert.Equal(hasLoaded, AssumedServer.Infer(pod, replica, written, now)?.HasLoaded);
        Assert.Null(AssumedServer.Infer(pod, replica with { Ready = false }, written, now));
    }
}
