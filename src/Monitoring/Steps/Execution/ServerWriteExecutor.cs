using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Members.Writes;

namespace GitOpsOperator.Monitoring.Steps.Execution;

/// <summary>Identifies the StatefulSet of a shard.</summary>
public sealed record ShardSet(int Shard, int Replicas) : IObjectId;

/// <summary>Sends the writes of the member layer's steps. These steps neither store a record nor call a server.</summary>
internal sealed class ServerWriteExecutor(ServerExecution execution)
    : WriteExecutor(execution.Objects, execution.Desired.Cluster, execution.Desired.Owner, execution.Live, recordVersion: null)
{
    protected override Task<IKubernetesObject<V1ObjectMeta>> RenderAsync(IObjectId id, CancellationToken cancellationToken)
    {
        var (shard, replicas) = (ShardSet)id;
        return Task.FromResult<IKubernetesObject<V1ObjectMeta>>(execution.Rendering.RenderStatefulSet(shard, replicas));
    }

    protected override IKubernetesObject<V1ObjectMeta>? RenderRevertTarget(string target)
    {
        var generation = WritePrediction.HasEditedFiles(execution.Live, target) ? execution.Generation : null;
        var expectedObjects = new ServerExpectedObjects(execution.Context, execution.Rendering)
        {
            Generation = generation,
            IsRevert = true,
        };
        if (expectedObjects.List().RenderRevertTarget(execution.View, target) is not { } renderedObject)
        {
            return null;
        }

        execution.Schedule.Reset(execution.Live.Cluster);
        return PruneProtection.Protect(renderedObject);
    }

    protected override V1ConfigMap RenderRecord(Write.Store write) => throw new NotSupportedException("These servers have no record");

    protected override Task SendToServerAsync(Write.ToServer write, CancellationToken cancellationToken) =>
        throw new NotSupportedException($"Cannot send {write}");
}
