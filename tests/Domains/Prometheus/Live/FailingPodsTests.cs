namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

public sealed class FailingPodsTests
{
    private static readonly DateTime Now = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    /// <param name="minutes">The time since the pod's conditions last changed and the server last exited.</param>
    /// <param name="exit">The reason for the server's last exit.</param>
    [Theory]
    [InlineData("ImagePullBackOff", 0.5, 0, null, false)]
    [InlineData("ImagePullBackOff", 1, 0, null, true)]
    [InlineData("CrashLoopBackOff", 0, 2, "Error", true)]
    [InlineData("running", 5, 1, "OOMKilled", false)]
    [InlineData("running", 5, 2, "OOMKilled", true)]
    [InlineData("running", 90, 2, "OOMKilled", false)]
    [InlineData("ready", 5, 9, "OOMKilled", false)]
    [InlineData("running", 5, 9, "Unknown", false)]
    [InlineData("exited", 14, 9, "Unknown", false)]
    [InlineData("exited", 15, 9, "Unknown", true)]
    [InlineData("exited", 1, 0, "Error", true)]
    [InlineData("unscheduled", 14, 0, null, false)]
    [InlineData("unscheduled", 15, 0, null, true)]
    [InlineData("ContainerCreating", 14, 0, null, false)]
    [InlineData("ContainerCreating", 15, 0, null, true)]
    [InlineData("init-crashes", 1, 0, null, true)]
    [InlineData("init-runs", 60, 0, null, false)]
    [InlineData("init-sidecar", 14, 0, null, false)]
    [InlineData("init-sidecar", 15, 0, null, true)]
    [InlineData("PodInitializing", 0, 0, null, false)]
    public void One_observation_shows_whether_a_pod_fails(string state, double minutes, int restarts, string? exit, bool fails)
    {
        var since = Now.AddMinutes(-minutes);
        var server = Container(state.StartsWith("init-", StringComparison.Ordinal) ? "PodInitializing" : state);
        server.RestartCount = restarts;
        server.LastState = exit is null
            ? null
            : new()
            {
                Terminated = new() { Reason = exit, FinishedAt = since },
            };
        server.State = state == "exited" ? server.LastState : server.State;
        V1PodStatus status = state switch
        {
            "unscheduled" => new(),
            "init-crashes" => new() { ContainerStatuses = [server], InitContainerStatuses = [Container("CrashLoopBackOff")] },
            "init-runs" or "init-sidecar" => new() { ContainerStatuses = [server], InitContainerStatuses = [Container("running")] },
            _ => new() { ContainerStatuses = [server] },
        };
        status.Conditions =
        [
            new()
            {
                Type = state == "unscheduled" ? "PodScheduled" : "Initialized",
                Status = "False",
                LastTransitionTime = since,
            },
        ];
        var pod = new V1Pod
        {
            Metadata = new() { CreationTimestamp = Now.AddDays(-1) },
            Spec = new() { InitContainers = [new() { Name = "server", RestartPolicy = state == "init-sidecar" ? "Always" : null }] },
            Status = status,
        };

        Assert.Equal(fails, FailingPods.IsFailing(pod, "server", Now));
    }

    private static V1ContainerStatus Container(string state) =>
        new()
        {
            Name = "server",
            Ready = state == "ready",
            State = state is "ready" or "running" ? new() { Running = new() } : new() { Waiting = new() { Reason = state } },
        };
}
