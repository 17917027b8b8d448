using GitOpsOperator.Drift.Comparison.Adoption;

namespace GitOpsOperator.Monitoring.Steps;

public abstract partial record ServerStep
{
    /// <summary>Gives the new template's hash to a pod that already runs that template, so that the rollout skips the pod.</summary>
    public sealed record KeepPod(int Shard, MatchingPod Pod) : ServerStep
    {
        public override StepDescription Describe(ServersLive liveBefore) => CommonSteps.DescribeKeptPod(Pod.Name);

        public override async Task<StepOutcome> ExecuteAsync(ServerExecution execution, CancellationToken cancellationToken)
        {
            await execution.Objects.KeepPodAsync(execution.Live.Cluster.Namespace, Pod, execution.Desired.Owner, cancellationToken);
            return Done;
        }

        public override ServersLive ApplyTo(ServersLive live, ServerModel model) =>
            ServerModel.WithShard(live, Shard, shard => shard with { Replicas = [.. shard.Replicas.Select(UpdateHash)] });

        private ReplicaLive UpdateHash(ReplicaLive replica) =>
            replica.PodUid == Pod.Uid ? replica with { TemplateHash = Pod.SpecHash } : replica;
    }
}
