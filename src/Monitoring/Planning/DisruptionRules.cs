using GitOpsOperator.Monitoring.Steps;
using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Monitoring.Steps.ServerStep>;

namespace GitOpsOperator.Monitoring.Planning;

/// <summary>Rules that limit how many replicas a node drain can evict at the same time.</summary>
internal static class DisruptionRules
{
    /// <summary>
    /// Maintains a PodDisruptionBudget for each shard that has two or more replicas. A shard with one replica gets no budget, so that the
    /// replica's node can be drained. The operator also creates no budget if a third-party budget already selects the pods, because a
    /// second budget would block all evictions.
    /// </summary>
    public static Act? DecideDisruptionBudgetChange(ServerComparison context) =>
        context
            .Pods.ShardsWithWorkload.Where(shard => !shard.Set!.IsUpstream && !shard.Replicas.IsEmpty)
            .Select(shard => DecideShardBudgetChange(context, shard))
            .FirstOrDefault(act => act is not null);

    private static Act? DecideShardBudgetChange(ServerComparison context, ShardLive shard)
    {
        if (!context.Pods.NeedsDisruptionBudget(shard))
        {
            return shard.DisruptionBudgetHash is null ? null : new(new ServerStep.DeleteDisruptionBudget(shard.Index));
        }

        // The "report" drift mode exists to flag manual changes. Do not flag a budget that differs only because a new operator release
        // renders it differently.
        if (DriftRules.IsReportOnly(context))
        {
            return null;
        }

        var isBudgetUpToDate = shard.DisruptionBudgetHash == context.Pods.GetBudgetHash(shard.Index);
        return isBudgetUpToDate ? null : new(new ServerStep.ApplyDisruptionBudget(shard.Index));
    }
}
