using GitOpsOperator.Reconcile.Steps;
using GitOpsOperator.Servers.Live;

namespace GitOpsOperator.Servers.Steps;

public abstract partial record ServerStep
{
    /// <summary>
    /// Deletes a shard's StatefulSet but keeps its pods, so that an immutable field can be changed. The recreated StatefulSet adopts the
    /// same pods and PVCs.
    /// </summary>
    public sealed record OrphanStatefulSet(int Shard, string Uid) : ServerStep
    {
        public override StepDescription Describe(ServersLive before) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = before.Names.Shard(Shard),
                Sentence = $"delete StatefulSet {before.Names.Shard(Shard)} and leave its pods and volumes, to recreate it around them",
                ClientImpact = "none: its pods run on",
                Risk = RiskClass.None,
                Undo = "make the StatefulSet from before",
                IsMinor = false,
                IsDisruptive = false,
            };

        public override async Task<StepOutcome> ExecuteAsync(ServerExecution execution, CancellationToken cancellationToken)
        {
            var replicas = execution.Live.Shard(Shard)?.Set?.Replicas ?? 0;
            await execution.Objects.TryAsync(execution.Rendering.StatefulSet(Shard, replicas), cancellationToken);
            await execution.Objects.DeleteAsync(
                execution.Objects.Kinds.StatefulSets,
                execution.Key(execution.Names.Shard(Shard)),
                execution.Desired.Owner,
                Uid,
                cancellationToken,
                leaveDependents: true
            );
            return Done;
        }

        public override ServersLive ApplyTo(ServersLive live, ServerModel model) =>
            ServerModel.With(live, Shard, shard => shard with { Set = null });
    }
}
