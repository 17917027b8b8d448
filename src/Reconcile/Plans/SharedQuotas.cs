using GitOpsOperator.Reconcile.Admission;
using GitOpsOperator.Reconcile.References;

namespace GitOpsOperator.Reconcile.Plans;

public static class SharedQuotas
{
    /// <summary>Lists the room that other plans free by themselves. After the merge, a cluster waits for the room it needs.</summary>
    public static ImmutableArray<FreedQuota> ListFreedByOthers(ClusterKey cluster, IEnumerable<PlanForecast> allPlans) =>
        [
            .. from plan in allPlans
            where plan.Cluster != cluster && plan.Cluster.Namespace == cluster.Namespace && !plan.IsStopped
            from demand in plan.QuotaDemands
            where demand is { Lasting: < 0, Needed: <= 0 }
            select new FreedQuota(demand.Quota, demand.Resource, -demand.Lasting),
        ];

    /// <summary>Stops a plan that fits its quotas alone, but not together with the other plans of the same change.</summary>
    public static PlanForecast Check(PlanForecast plan, IEnumerable<PlanForecast> allPlans)
    {
        foreach (var demand in plan.QuotaDemands.Where(demand => demand.Needed > 0 && !demand.IsShort))
        {
            var demands = allPlans
                .Where(other => other.Cluster.Namespace == plan.Cluster.Namespace)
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
                return plan.WithObstacle(QuotaDemand.Describe([total], $"the change of {demands.Count} clusters").ToBlocker());
            }
        }

        return plan;
    }
}
