using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Monitoring.Steps;

public abstract partial record ServerStep
{
    /// <summary>Deletes one object of a cluster that has a tombstone.</summary>
    public sealed record DeleteObject(ServerObject Target) : ServerStep
    {
        public override StepDescription Describe(ServersLive liveBefore)
        {
            var description = DescribeMinorStep(liveBefore, $"delete {Target.Target}") with { Symbol = StepSymbol.Remove };
            if (!Target.RunsServers && !Target.IsClaim)
            {
                return description;
            }

            var replicas = liveBefore.Shards.SelectMany(shard => shard.Replicas);
            var losesData = Target.IsClaim || Target.OwnsClaims || replicas.Any(replica => replica.HoldsData);
            return description with
            {
                Subject = Target.Name,
                ClientImpact = Target.IsClaim ? "the replica's data is deleted" : "the replicas stop serving",
                Risk = losesData ? RiskClass.Data : RiskClass.Outage,
                PermanentLoss = losesData ? $"the data of {Target.Name} is deleted" : null,
                Undo = losesData ? null : "remove the tombstone",
                IsMinor = false,
                IsDisruptive = Target.RunsServers,
            };
        }

        public override async Task<StepOutcome> ExecuteAsync(ServerExecution execution, CancellationToken cancellationToken)
        {
            var (objects, key) = (execution.Objects, execution.GetKey(Target.Name));
            Task DeleteAsync<T>(WritableKind<T> kind)
                where T : class, IKubernetesObject<V1ObjectMeta> =>
                objects.DeleteAsync(kind, key, execution.Desired.Owner, Target.Uid, cancellationToken);

            await (
                Target.Kind switch
                {
                    V1StatefulSet.KubeKind => DeleteAsync(objects.Kinds.StatefulSets),
                    V1DaemonSet.KubeKind => DeleteAsync(objects.Kinds.DaemonSets),
                    V1Pod.KubeKind => DeleteAsync(objects.Kinds.Pods),
                    V1PodDisruptionBudget.KubeKind => DeleteAsync(objects.Kinds.DisruptionBudgets),
                    V1PersistentVolumeClaim.KubeKind => objects.DeleteClaimAsync(key, Target.Uid, cancellationToken),
                    V1ConfigMap.KubeKind => DeleteAsync(objects.Kinds.ConfigMaps),
                    V1Secret.KubeKind => DeleteAsync(objects.Kinds.Secrets),
                    _ => throw new NotSupportedException($"Cannot delete objects of kind {Target.Kind}"),
                }
            );
            return Done;
        }

        public override ServersLive ApplyTo(ServersLive live, ServerModel model)
        {
            var remaining = live with { DeletableObjects = live.DeletableObjects.Remove(Target) };
            return Target.RunsServers && live.Names.ParseShardIndex(Target.Name) is { } index
                ? ServerModel.WithShard(remaining, index, shard => shard with { Set = null, Replicas = [] })
                : remaining;
        }
    }
}
