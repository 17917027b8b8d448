namespace GitOpsOperator.Monitoring.Steps;

public abstract partial record ServerStep
{
    /// <summary>Applies a PodDisruptionBudget that lets node drains evict only one replica of a shard at a time.</summary>
    public sealed record ApplyDisruptionBudget(int Shard) : ServerStep
    {
        public override StepDescription Describe(ServersLive liveBefore) =>
            DescribeMinorStep(
                liveBefore,
                $"apply PodDisruptionBudget {liveBefore.Names.GetBudgetName(Shard)} to limit evictions to one replica at a time"
            );

        public override async Task<StepOutcome> ExecuteAsync(ServerExecution execution, CancellationToken cancellationToken)
        {
            await execution.ApplyAsync(
                execution.Objects.Kinds.DisruptionBudgets,
                execution.Rendering.RenderBudget(Shard),
                cancellationToken
            );
            return Done;
        }

        public override ServersLive ApplyTo(ServersLive live, ServerModel model) =>
            ServerModel.WithShard(live, Shard, shard =>
                shard with
                {
                    DisruptionBudgetHash = model.Compare(live).Pods.GetBudgetHash(Shard),
                }
            );
    }
}
