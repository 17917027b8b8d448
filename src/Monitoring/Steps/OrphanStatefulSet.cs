namespace GitOpsOperator.Monitoring.Steps;

public abstract partial record ServerStep
{
    /// <summary>
    /// Deletes a shard's StatefulSet but keeps its pods, so that an immutable field can be changed. The recreated StatefulSet adopts the
    /// same pods and PVCs.
    /// </summary>
    public sealed record OrphanStatefulSet(int Shard, string Uid) : ServerStep
    {
        /// <summary>
        /// Whether the recreated StatefulSet has a new pod template. The step is then disruptive, because every pod that Kubernetes
        /// recreates afterward gets that template.
        /// </summary>
        public bool ChangesTemplate { get; init; }

        public override StepDescription Describe(ServersLive liveBefore) =>
            CommonSteps.DescribeOrphaning(liveBefore.Names.GetShardName(Shard)) with
            {
                ClientImpact = WithRepairNote(DescribeKeptPods(liveBefore, Shard)),
                IsDisruptive = ChangesTemplate,
            };

        public override async Task<StepOutcome> ExecuteAsync(ServerExecution execution, CancellationToken cancellationToken)
        {
            var replicaCount = execution.Live.FindShard(Shard)?.Set?.Replicas ?? 0;
            var replacement = execution.Rendering.RenderStatefulSet(Shard, replicaCount);
            await execution.Objects.OrphanStatefulSetAsync(replacement, Uid, execution.Desired.Owner, cancellationToken);
            return Done;
        }

        public override ServersLive ApplyTo(ServersLive live, ServerModel model) =>
            ServerModel.WithShard(live, Shard, shard => shard with { Set = null });
    }
}
