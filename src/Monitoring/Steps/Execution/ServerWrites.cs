using GitOpsOperator.Monitoring.Rendering;
using GitOpsOperator.Reconcile.Members.Writes;
using GitOpsOperator.Reconcile.Preflight.Admission;

namespace GitOpsOperator.Monitoring.Steps.Execution;

/// <summary>Lists the Kubernetes objects that a step writes, so that plans can check them.</summary>
internal sealed class ServerWrites(ServerComparison context, ServerRendering rendering) : DryRunWrites
{
    public IEnumerable<ObjectWrite> List(ServerStep step) =>
        step switch
        {
            ServerStep.ApplySet apply => [ApplyWorkload(apply.Shard, apply.Replicas)],
            ServerStep.Common common => List(common.Step.ListWrites()),
            ServerStep.TakeOver takeOver => [RecreateWorkload(takeOver.Shard)],
            ServerStep.Restart restart =>
            [
                new ObjectWrite.Restart(
                    context.Live.GetPodName(restart.Shard, restart.Ordinal),
                    rendering.RenderStatefulSet(restart.Shard, replicas: 1)
                ),
            ],
            ServerStep.ApplyService => [new ObjectWrite.Apply(rendering.GoverningService)],
            ServerStep.ApplyDisruptionBudget budget => [new ObjectWrite.Apply(rendering.RenderBudget(budget.Shard))],
            ServerStep.Publish publish =>
            [
                .. publish.Shards.Select(shard => StoreSecret(context.Names.GetSecretName(shard))),
                .. rendering.ListAdditionalFiles(publish),
            ],
            ServerStep.Confirm => [StoreSecret(context.Names.ConfirmedSecret)],
            ServerStep.DeleteObject { Target: var target } => [new ObjectWrite.Delete(target.Kind, target.Name)],
            _ => [],
        };

    protected override IKubernetesObject<V1ObjectMeta> Render(IObjectId id)
    {
        var (shard, replicas) = (ShardSet)id;
        return ApplyWorkload(shard, replicas).Object;
    }

    protected override V1ObjectMeta? RenderAcceptance(IClusterRecord record) => null;

    private ObjectWrite.Store StoreSecret(string name) =>
        new(V1Secret.KubeKind, ServerObjects.RenderMetadata(context.Desired, name, digest: ""));

    private ObjectWrite.Apply ApplyWorkload(int shard, int replicas)
    {
        var set = rendering.RenderStatefulSet(shard, replicas);
        return new(context.Desired.OnEachNode ? NodeSet.ToDaemonSet(set) : set);
    }

    private ObjectWrite.Apply RecreateWorkload(int shard) =>
        ApplyWorkload(shard, context.Live.FindShard(shard)?.Set?.Replicas ?? 0) with
        {
            Recreates = true,
        };
}
