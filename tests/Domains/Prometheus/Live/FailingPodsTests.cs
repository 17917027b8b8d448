using k8s.Models;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

public sealed class FailingPodsTests
{
    /// <param name="states">The pod's state at each observation, followed by the server's restart count if that is not zero.</param>
    /// <param name="minutes">The time between observations.</param>
    [Theory]
    [InlineData("ImagePullBackOff ErrImagePull", 1, true)]
    [InlineData("CrashLoopBackOff:1 running:2 exited:2", 0.5, true)]
    [InlineData("running running:1 running:2", 20, true)]
    [InlineData("unscheduled unscheduled", 4, false)]
    [InlineData("unscheduled unscheduled", 5, true)]
    [InlineData("unscheduled unscheduled ContainerCreating ContainerCreating running", 4, false)]
    [InlineData("ContainerCreating ContainerCreating", 10, true)]
    [InlineData("init-crashes init-crashes", 1, true)]
    [InlineData("init-runs init-runs", 60, false)]
    [InlineData("exited running:1 running:1", 60, false)]
    [InlineData("exited ready:1 exited:1 ready:2 exited:2", 60, false)]
    public void Pod_fails_only_if_its_problem_lasts(string states, double minutes, bool fails)
    {
        var time = new FakeTimeProvider();
        var pods = new FailingPods("server", time);
        var results = new List<bool>();
        foreach (var state in states.Split(' '))
        {
            results.Add(
                pods.Observe(
                    new()
                    {
                        Metadata = new() { Uid = "pod" },
                        Status = StatusOf(state.Split(':')),
                    }
                )
            );
            time.Advance(TimeSpan.FromMinutes(minutes));
        }

        Assert.Equal([.. results.Skip(1).Select(_ => false), fails], results);
    }

    private static V1PodStatus StatusOf(string[] state)
    {
        var server = Container(state[0].StartsWith("init-", StringComparison.Ordinal) ? "PodInitializing" : state[0]);
        server.RestartCount = state is [_, var restarts] ? int.Parse(restarts, System.Globalization.CultureInfo.InvariantCulture) : 0;
        return state[0] switch
        {
            "unscheduled" => new() { Conditions = [new() { Type = "PodScheduled", Status = "False" }] },
            "init-crashes" => new() { ContainerStatuses = [server], InitContainerStatuses = [Container("CrashLoopBackOff")] },
            "init-runs" => new() { ContainerStatuses = [server], InitContainerStatuses = [Container("running")] },
            _ => new() { ContainerStatuses = [server] },
        };
    }

    private static V1ContainerStatus Container(string state) =>
        new()
        {
            Name = "server",
            Ready = state == "ready",
            State = state switch
            {
                "ready" or "running" => new() { Running = new() },
                "exited" => new() { Terminated = new() { ExitCode = 255 } },
                _ => new() { Waiting = new() { Reason = state } },
            },
        };
}
