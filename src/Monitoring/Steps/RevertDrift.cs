using GitOpsOperator.Drift.Owners;

namespace GitOpsOperator.Monitoring.Steps;

public abstract partial record ServerStep
{
    /// <param name="Target">The object's kind and name, such as <c>StatefulSet/prometheus-main</c>.</param>
    public sealed record RevertDrift(string Target) : ServerStep, IRevertStep
    {
        public override StepDescription Describe(ServersLive liveBefore) => CommonSteps.DescribeRevert(Target);

        public override async Task<StepOutcome> ExecuteAsync(ServerExecution execution, CancellationToken cancellationToken)
        {
            var generation = HasEditedFiles(execution.Live) ? execution.Generation : null;
            var expectedObjects = new ServerExpectedObjects(execution.Context, execution.Rendering)
            {
                Generation = generation,
                IsRevert = true,
            };
            var renderedObject = expectedObjects.List().RenderRevertTarget(execution.Objects.View, Target);
            if (renderedObject is null)
            {
                return new StepOutcome.NotYet($"{Target} no longer exists");
            }

            execution.Schedule.Reset(execution.Live.Cluster);
            await execution.Objects.RevertAsync(
                PruneProtection.Protect(renderedObject),
                execution.Live.Drifts,
                execution.Desired.Owner,
                cancellationToken
            );
            return Done;
        }

        public override ServersLive ApplyTo(ServersLive live, ServerModel model)
        {
            var markedShards = live.ListShardsWithRestartMarks(drift => drift.Workload == Target, replica => replica.IsRestartDue);
            var revertedState = SimulateRevert(live with { Shards = markedShards }, model);
            return revertedState with { Drifts = live.Drifts.RemoveAll(drift => drift.Target == Target) };
        }

        /// <summary>
        /// Returns the simulated state after the revert. If the operator reverts any field of a StatefulSet, the StatefulSet's replica
        /// count is restored too.
        /// </summary>
        private ServersLive SimulateRevert(ServersLive live, ServerModel model)
        {
            if (HasEditedFiles(live))
            {
                return model.WithNextGeneration(live, Target);
            }

            var driftedShard = live.Shards.FirstOrDefault(shard =>
                shard.Set is not null && Target == $"StatefulSet/{live.Names.GetShardName(shard.Index)}"
            );
            if (driftedShard is null)
            {
                return live;
            }

            var context = model.Compare(live);
            var replicaCount = context.Pods.GetReplicaCount(driftedShard);

            // If an older operator version rendered the pod template, the revert keeps that template.
            var keepsTemplate = live.Drifts.Any(drift => drift.Target == Target && drift.IsOlderRendering);
            var liveSet = driftedShard.Set!;
            var revertedSet = keepsTemplate
                ? liveSet with
                {
                    Replicas = replicaCount,
                }
                : context.Pods.PredictSet(driftedShard.Index, replicaCount, liveSet.Uid);
            return ServerModel.WithShard(live, driftedShard.Index, shard => shard with { Set = revertedSet });
        }

        /// <summary>
        /// Returns true if a user edited the data of the Secret or ConfigMap. A server may have loaded the edited files. The restored files
        /// therefore get a new generation ID, which makes the operator reload all servers.
        /// </summary>
        private bool HasEditedFiles(ServersLive live) => live.Drifts.Any(drift => drift.Target == Target && drift.Path == "data");
    }
}
