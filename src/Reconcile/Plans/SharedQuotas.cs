using GitOpsOperator.Reconcile.Admission;

namespace GitOpsOperator.Reconcile.Plans;

public static class SharedQuotas
{
    /// <summary>Stops a plan that fits its quotas alone, but not together with the other plans of the same change.</summary>
    /// <remarks>The order of the clusters is not fixed, so room that one plan frees does not count for another.</remarks>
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
