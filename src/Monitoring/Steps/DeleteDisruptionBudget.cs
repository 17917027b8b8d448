namespace GitOpsOperator.Monitoring.Steps;

public abstract partial record ServerStep
{
    /// <summary>Deletes a PodDisruptionBudget that would block node drains.</summary>
    public sealed record DeleteDisruptionBudget(int Shard) : ServerStep
    {
        public override StepDescription Describe(ServersLive liveBefore) =>
            DescribeMinorStep(
                liveBefore,
                $"delete PodDisruptionBudget {liveBefore.Names.GetBudgetName(Shard)}: {DescribeReason(liveBefore)}"
            );

        public override async Task<StepOutcome> ExecuteAsync(ServerExecution execution, CancellationToken cancellationToken)
        {
            await execution.Objects.DeleteAsync(
                execution.Objects.Kinds.DisruptionBudgets,
                execution.GetKey(execution.Names.GetBudgetName(Shard)),
                execution.Desired.Owner,
                uid: null,
                cancellationToken
            );
            return Done;
        }

        public override ServersLive ApplyTo(ServersLive live, ServerModel model) =>
            ServerModel.WithShard(live, Shard, shard => shard with { DisruptionBudgetHash = null });

        private string DescribeReason(ServersLive liveBefore) =>
            liveBefore switch
            {
                { HasOtherBudget: true } =>
                    "another budget already covers these pods, and Kubernetes cannot evict a pod that has two budgets",
                _ when liveBefore.FindShard(Shard)?.Set?.Replicas == 1 => "with a single replica, the budget would block node drains",
                _ => "its replicas are being removed",
            };
    }
}
