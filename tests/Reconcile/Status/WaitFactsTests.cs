namespace GitOpsOperator.Reconcile.Tests.Status;

public sealed class WaitFactsTests
{
    private static readonly DateTime Now = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    [Theory]
    [InlineData(null, 60, "data-0", false)]
    [InlineData(null, 5, null, false)]
    [InlineData("0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims", 60, "data-0", false)]
    [InlineData("running PreBind plugin \"VolumeBinding\": binding volumes: context deadline exceeded", 660, "data-0", false)]
    [InlineData("0/3 nodes are available: 3 Insufficient memory", 60, null, true)]
    public void Pending_PVC_is_the_cause_unless_the_pod_fits_no_node(string? schedulerMessage, int age, string? cause, bool isFailing)
    {
        var pod = new V1Pod
        {
            Metadata = new(),
            Spec = new()
            {
                Volumes =
                [
                    new()
                    {
                        Name = "data",
                        PersistentVolumeClaim = new() { ClaimName = "data-0" },
                    },
                ],
            },
            Status = new()
            {
                Conditions = schedulerMessage is null
                    ? null
                    :
                    [
                        new()
                        {
                            Type = "PodScheduled",
                            Status = "False",
                            Message = schedulerMessage,
                        },
                    ],
            },
        };
        var claim = new V1PersistentVolumeClaim
        {
            Metadata = new() { Name = "data-0", CreationTimestamp = Now.AddSeconds(-age) },
            Status = new() { Phase = "Pending" },
        };

        Assert.Equal(new(cause, isFailing, IsLongTask: false), WaitFacts.Read([pod], _ => claim, WaitKind.CatchUp, Now));
    }

    [Theory]
    [InlineData(WaitKind.CatchUp, null, false, true)]
    [InlineData(WaitKind.DataTask, null, false, true)]
    [InlineData(WaitKind.PodStart, null, false, false)]
    [InlineData(WaitKind.CatchUp, "ContainerCreating", false, false)]
    [InlineData(WaitKind.CatchUp, "CrashLoopBackOff", true, false)]
    public void Task_is_long_only_while_its_pods_run(WaitKind wait, string? waitingReason, bool isFailing, bool isLongTask)
    {
        V1ContainerState state = waitingReason is null ? new() { Running = new() } : new() { Waiting = new() { Reason = waitingReason } };
        var pod = new V1Pod
        {
            Metadata = new(),
            Spec = new() { NodeName = "worker" },
            Status = new() { ContainerStatuses = [new() { State = state }] },
        };

        Assert.Equal(new(null, isFailing, isLongTask), WaitFacts.Read([pod], _ => null, wait, Now));
    }
}
