using GitOpsOperator.Reconcile.Decisions.Steps;

namespace GitOpsOperator.Domains.Etcd.Tests.Steps.Execution;

/// <summary>Verifies that the observer checks the node of a snapshot or restore pod whose status says that it is running.</summary>
[Tier(Tier.Test)]
public sealed class ToolPodNodeTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <param name="ready">The status of the node's Ready condition, or null if the operator cannot read the node.</param>
    [Theory]
    [InlineData("Unknown", "node worker-1 is not ready: NodeStatusUnknown")]
    [InlineData("True", null)]
    [InlineData(null, null)]
    public async Task Running_pod_is_reported_as_waiting_only_if_its_node_is_known_to_be_lost(string? ready, string? expected)
    {
        await using var world = await OneMemberWorld.StartAsync();
        Assert.IsType<StepOutcome.Done>(await world.ExecuteAsync(new EtcdStep.WriteRecord(OneMemberWorld.Record(1), "the cluster exists")));
        Assert.IsType<StepOutcome.Done>(await world.ExecuteAsync(new EtcdStep.StartSeed(0)));
        if (ready is not null)
        {
            var node = await world.Client.CoreV1.CreateNodeAsync(
                new() { Metadata = new() { Name = "worker-1" } },
                cancellationToken: Token
            );
            node.Status = new()
            {
                Conditions =
                [
                    new()
                    {
                        Type = "Ready",
                        Status = ready,
                        Reason = "NodeStatusUnknown",
                    },
                ],
            };
            await world.Client.CoreV1.ReplaceNodeStatusAsync(node, "worker-1", cancellationToken: Token);
        }

        await RunPodAsync(world, OneMemberWorld.Names.SnapshotPod);
        await RunPodAsync(world, OneMemberWorld.Names.RestorePod);
        var live = await world.ObserveAsync();

        Assert.Equal((expected, false), (live.Snapshot!.WaitingReason, live.Snapshot.IsProvisioning));
        Assert.Equal((expected, false), (live.Restore!.WaitingReason, live.Restore.IsProvisioning));
    }

    private static async Task RunPodAsync(OneMemberWorld world, string name)
    {
        var member = await world.Client.AppsV1.ReadNamespacedStatefulSetAsync("orders-0", "default", cancellationToken: Token);
        var pod = new V1Pod
        {
            Metadata = new() { Name = name, Labels = member.Spec.Template.Metadata.Labels },
            Spec = new() { NodeName = "worker-1", Containers = [new() { Name = "save", Image = "etcd" }] },
        };
        pod = await world.Client.CoreV1.CreateNamespacedPodAsync(pod, "default", cancellationToken: Token);
        pod.Status = new()
        {
            Phase = "Running",
            ContainerStatuses =
            [
                new()
                {
                    Name = "save",
                    Image = "etcd",
                    ImageID = "",
                    State = new() { Running = new() },
                },
            ],
        };
        await world.Client.CoreV1.ReplaceNamespacedPodStatusAsync(pod, name, "default", cancellationToken: Token);
        await world.View.Pods.WaitAsync(new("default", name), item => item?.Status?.Phase == "Running", Token);
    }
}
