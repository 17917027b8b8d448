using GitOpsOperator.Domains.Etcd.Live.Observing;
using GitOpsOperator.Domains.Etcd.Planning.Membership;

namespace GitOpsOperator.Domains.Etcd.Tests.Live;

public sealed class EtcdPodTests
{
    // etcd 3.4.23, 3.5.16 and 3.5.30 log this error when a sealed member starts on an empty volume.
    private const string LastWords =
        """{"level":"fatal","msg":"discovery failed","error":"cannot fetch cluster info from peer urls: could not retrieve """
        + """cluster information from the given URLs"}""";

    private static readonly DateTimeOffset Now = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    private static readonly DateTime Sealed = Now.UtcDateTime.AddMinutes(-5);

    [Fact]
    public void Unschedulable_pod_reports_the_scheduler_message()
    {
        var pod = Pod(Crashing(""));
        pod.Status.Conditions.Add(
            new V1PodCondition
            {
                Type = "PodScheduled",
                Status = "False",
                Reason = "Unschedulable",
                Message = "0/3 nodes are available",
            }
        );

        Assert.Equal("its pod cannot be scheduled: 0/3 nodes are available", EtcdPod.Read(pod, Sealed).NodeNotReadyReason);
        Assert.Null(EtcdPod.Read(Pod(Crashing("")), Sealed).NodeNotReadyReason);
    }

    [Fact]
    public void Sealed_member_that_exits_with_a_bootstrap_error_has_lost_its_data() => Assert.True(Read(Crashing(LastWords)).IsDataLost);

    [Fact]
    public void Bootstrap_error_of_an_unsealed_member_is_not_data_loss() =>
        Assert.False(EtcdPod.Read(Pod(Crashing(LastWords)), sealedAt: null).IsDataLost);

    [Fact]
    public void Unrelated_crash_is_not_data_loss() => Assert.False(Read(Crashing("panic: runtime error")).IsDataLost);

    [Fact]
    public void Ready_member_is_not_reported_as_having_lost_data() =>
        Assert.False(EtcdPod.Read(Pod(Crashing(LastWords), ready: true), Sealed).IsDataLost);

    [Fact]
    public void Data_loss_is_detected_for_waiting_and_terminated_containers() =>
        Assert.All([Crashing(LastWords), new() { State = new() { Terminated = Ended(LastWords) } }], container =>
            Assert.True(Read(container).IsDataLost)
        );

    /// <summary>
    /// A new member exits with the same error if its peers are briefly unreachable during its first start. The pod status then keeps that
    /// message for the lifetime of the pod.
    /// </summary>
    [Fact]
    public void Previous_bootstrap_error_is_ignored_while_a_new_container_runs()
    {
        var container = new V1ContainerStatus
        {
            State = new() { Running = new() { StartedAt = Sealed.AddSeconds(30) } },
            LastState = new() { Terminated = Ended(LastWords) },
        };

        Assert.False(Read(container).IsDataLost);
        Assert.False(EtcdPod.Read(Pod(container, phase: "Unknown"), Sealed).IsDataLost);
    }

    [Theory]
    [InlineData(-60, false)]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public void Bootstrap_error_from_a_container_started_before_the_seal_is_ignored(int secondsAfter, bool counts) =>
        Assert.Equal(counts, Read(Crashing(LastWords, Sealed.AddSeconds(secondsAfter))).IsDataLost);

    [Theory]
    [InlineData("ImagePullBackOff")]
    [InlineData("CreateContainerConfigError")]
    [InlineData("ContainerCreating")]
    public void Bootstrap_error_is_ignored_if_the_container_waits_for_another_reason(string reason) =>
        Assert.False(
            Read(
                new()
                {
                    State = new() { Waiting = new() { Reason = reason } },
                    LastState = new() { Terminated = Ended(LastWords) },
                }
            ).IsDataLost
        );

    [Fact]
    public void Bootstrap_error_is_ignored_for_a_terminating_pod()
    {
        var pod = Pod(Crashing(LastWords));
        pod.Metadata.DeletionTimestamp = Now.UtcDateTime;

        Assert.False(EtcdPod.Read(pod, Sealed).IsDataLost);
    }

    /// <summary>
    /// Container states and their expected waiting reasons. A container has no waiting reason if it is running or if etcd itself exited.
    /// </summary>
    public static TheoryData<string, string?, string?> Troubles =>
        new()
        {
            { "Pending", null, "its container has not started" },
            { "Pending", """{"waiting":{"reason":"ContainerCreating"}}""", "its container has not started: ContainerCreating" },
            {
                "Pending",
                """{"waiting":{"reason":"ErrImagePull","message":"not found"}}""",
                "its container has not started: ErrImagePull: cannot pull image registry.example/etcd:v3.5.16"
            },
            {
                "Running",
                """{"waiting":{"reason":"ImagePullBackOff"}}""",
                "its container has not started: ErrImagePull: cannot pull image registry.example/etcd:v3.5.16"
            },
            {
                "Running",
                """{"waiting":{"reason":"CreateContainerConfigError","message":"no such secret"}}""",
                "its container has not started: CreateContainerConfigError: no such secret"
            },
            { "Running", """{"running":{}}""", null },
            { "Running", """{"terminated":{"exitCode":1}}""", null },
            { "Running", """{"waiting":{"reason":"CrashLoopBackOff"}}""", null },
            { "Failed", """{"terminated":{"exitCode":137}}""", "its pod has terminated: Evicted" },
            { "Unknown", """{"running":{}}""", "the kubelet is not reporting the pod's status" },
        };

    [Theory]
    [MemberData(nameof(Troubles))]
    public void Waiting_reason_comes_from_the_kubelet_status(string phase, string? state, string? reason)
    {
        var pod = Pod(
            new()
            {
                State = state is null ? null : k8s.KubernetesJson.Deserialize<V1ContainerState>(state),
                LastState = new() { Terminated = Ended("panic") },
            },
            phase: phase
        );
        pod.Status.Reason = "Evicted";

        Assert.Equal(reason, EtcdPod.Read(pod, Sealed).WaitingReason);
        pod.Metadata.DeletionTimestamp = Now.UtcDateTime;
        Assert.Equal("its pod is terminating", EtcdPod.Read(pod, Sealed).WaitingReason);
    }

    [Fact]
    public void OomKilled_container_is_explained_by_the_memory_limit_and_not_by_its_last_log_line()
    {
        var container = Crashing("simple token is not cryptographically signed");
        (container.LastState.Terminated.Reason, container.LastState.Terminated.ExitCode) = ("OOMKilled", 137);
        var member = new MemberLive(0) { Pod = Read(container) with { Node = "a" }, Endpoint = new EndpointLive.Unreachable(true) };

        Assert.All(
            [
                MemberDiagnostics.DescribeCauses([member]),
                MemberDiagnostics.DescribeStartProblem(member),
                MemberDiagnostics.SuggestFix(member),
            ],
            text =>
            {
                Assert.Contains("OOMKilled", text, StringComparison.Ordinal);
                Assert.Contains("spec.resources.limits.memory", text, StringComparison.Ordinal);
                Assert.DoesNotContain("token", text, StringComparison.Ordinal);
            }
        );
    }

    [Theory]
    [InlineData("ContainerCreating", true)]
    [InlineData("ErrImagePull", false)]
    public void Waiting_snapshot_pod_is_provisioning_unless_the_kubelet_reports_an_error(string reason, bool expected)
    {
        var container = new V1ContainerStatus { State = new() { Waiting = new() { Reason = reason } } };
        var pod = Pod(container, phase: "Pending");
        container.Name = SnapshotLive.RestoringContainer;

        Assert.Equal(expected, SnapshotLive.FromPod(pod).IsProvisioning);
    }

    private static PodLive Read(V1ContainerStatus container) => EtcdPod.Read(Pod(container), Sealed);

    private static V1ContainerStatus Crashing(string message, DateTime? started = null) =>
        new()
        {
            State = new() { Waiting = new() { Reason = "CrashLoopBackOff" } },
            LastState = new() { Terminated = Ended(message, started) },
        };

    private static V1ContainerStateTerminated Ended(string message, DateTime? started = null) =>
        new()
        {
            ExitCode = 1,
            Message = message,
            StartedAt = started ?? Sealed.AddSeconds(10),
        };

    private static V1Pod Pod(V1ContainerStatus container, bool ready = false, string phase = "Running")
    {
        container.Name = "etcd";
        return new()
        {
            Metadata = new V1ObjectMeta { Name = "orders-0-0", Uid = "u" },
            Spec = new V1PodSpec { Containers = [new V1Container { Name = "etcd", Image = "registry.example/etcd:v3.5.16" }] },
            Status = new V1PodStatus
            {
                Phase = phase,
                Conditions = [new V1PodCondition { Type = "Ready", Status = ready ? "True" : "False" }],
                ContainerStatuses = [container],
            },
        };
    }
}
