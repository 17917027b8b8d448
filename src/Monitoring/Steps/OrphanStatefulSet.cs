using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Reconcile.Steps;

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

        public override StepDescription Describe(ServersLive before) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = before.Names.GetShardName(Shard),
                Sentence =
                    $"delete StatefulSet {before.Names.GetShardName(Shard)} so that it can be recreated (the pods and volumes are kept)",
                ClientImpact = WithRepairNote(DescribeKeptPods(before, Shard)),
                Risk = RiskClass.None,
                Undo = "recreate the previous StatefulSet",
                IsMinor = false,
                IsDisruptive = ChangesTemplate,
            };

        public override async Task<StepOutcome> ExecuteAsync(ServerExecution execution, CancellationToken cancellationToken)
        {
            var replicas = execution.Live.FindShard(Shard)?.Set?.Replicas ?? 0;
            await execution.Objects.DryRunReplacementAsync(execution.Rendering.RenderStatefulSet(Shard, replicas), cancellationToken);
            for (var ordinal = 0; ordinal < replicas; ordinal++)
            {
                var pod = execution.GetKey(execution.Names.GetPodName(Shard, ordinal));
                await execution.Objects.ProtectPodAsync(pod, execution.Desired.Owner, cancellationToken);
            }

            await execution.Objects.DeleteAsync(
                execution.Objects.Kinds.StatefulSets,
                execution.GetKey(execution.Names.GetShardName(Shard)),
                execution.Desired.Owner,
                Uid,
                cancellationToken,
                orphanDependents: true
            );
            return Done;
        }

        public override ServersLive ApplyTo(ServersLive live, ServerModel model) =>
            ServerModel.WithShard(live, Shard, shard => shard with { Set = null });
    }
}
