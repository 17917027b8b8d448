using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Preflight.Quotas;

namespace GitOpsOperator.Reconcile.Plans;

/// <summary>Relates the quota demands of the clusters that one change affects.</summary>
public static class SharedQuotas
{
    /// <summary>Lists the room that other plans free by themselves. After the merge, a cluster waits for the room it needs.</summary>
    public static ImmutableArray<FreedQuota> ListFreedByOthers(ClusterKey cluster, IEnumerable<PlanDraft> drafts) =>
        [
            .. from draft in drafts
            let plan = draft.Simulation
            where plan.Cluster != cluster && plan.Cluster.Namespace == cluster.Namespace && !plan.IsStopped
            from demand in draft.QuotaDemands
            where demand is { Lasting: < 0, Needed: <= 0 }
            select new FreedQuota(demand.Quota, demand.Resource, -demand.Lasting),
        ];

    /// <summary>
    /// Reports a plan that fits its quotas alone, but not together with the other plans. Each reconcile loop starts its change, and the
    /// first ones get the room, so no single plan is known to wait.
    /// </summary>
    public static PlanFindings Check(PlanDraft draft, IEnumerable<PlanDraft> drafts)
    {
        foreach (var demand in draft.QuotaDemands.Where(demand => demand.Needed > 0 && !demand.IsShort))
        {
            var demands = drafts
                .Where(other => other.Simulation.Cluster.Namespace == draft.Simulation.Cluster.Namespace)
                .SelectMany(other => other.QuotaDemands)
                .Where(other => (other.Quota, other.Resource) == (demand.Quota, demand.Resource) && other.Needed > 0)
                .ToList();

            // A cluster that lacks room for a temporary pod waits until another cluster has finished.
            var total = demand with
            {
                Needed = demands.Sum(other => other.Needed - other.Temporary) + demands.Max(other => other.Temporary),
            };
            if (total.IsShort)
            {
                return new()
                {
                    Effects = [PlanEffect.AtRisk($"{QuotaDemand.Describe([total], $"the change of {demands.Count} clusters")}")],
                };
            }
        }

        return PlanFindings.None;
    }
}
