using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Restarts;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>Computes the plan for an observed cluster, and adds restart checks, time estimates and the domain's analysis.</summary>
internal sealed class ClusterForecaster<TDesired, TLive, TStep>(ClusterDomain<TDesired, TLive, TStep> domain)
    where TDesired : class, IDesired
    where TLive : class
    where TStep : class, IStep<TLive>
{
    /// <summary>Only simulates the steps. If the simulation throws, the result is an unknown plan.</summary>
    public PlanForecast ComputePlan(TDesired desired, TLive live) => domain.Guard.Compute(desired, () => domain.Plan(desired, live));

    public PlanForecast ComputeDetailedPlan(TDesired desired, TLive live)
    {
        var plan = ComputePlan(desired, live);
        return AddAnalysis(desired, live, PlannedChecks.AddTo(plan, ListReplacements(desired, plan), problems: null));
    }

    /// <summary>Computes the detailed plan, and also runs the restart checks for the first pod that the plan replaces.</summary>
    public async Task<PlanForecast> ComputePlanWithPreflightAsync(TDesired desired, TLive live, CancellationToken cancellationToken)
    {
        var plan = ComputePlan(desired, live);
        var replacements = ListReplacements(desired, plan);
        var problems = replacements is [var first, ..]
            ? await domain
                .Preflight.ListProblemsAsync(first.Next, domain.View.Pods.Find(first.Cluster.Namespace, first.PodName))
                .WaitAsync(cancellationToken)
            : null;
        return AddAnalysis(desired, live, PlannedChecks.AddTo(plan, replacements, problems));
    }

    private List<PodReplacement> ListReplacements(TDesired desired, PlanForecast plan) =>
        [
            .. plan
                .Trace.Select(entry => domain.FindReplacement(desired, (TLive)entry.Before, (TStep)entry.Step))
                .OfType<PodReplacement>()
                .Where(replacement => !replacement.IsRepair),
        ];

    private PlanForecast AddAnalysis(TDesired desired, TLive live, PlanForecast simulatedPlan)
    {
        var plan = domain.Times.WithEstimates(simulatedPlan with { Trace = [] });
        if (plan.Summary.Restart > 0 && domain.GetDrifts(live).FirstOrDefault(fact => fact.IsAddition) is { } addition)
        {
            plan = plan.WithWarning(
                $"the plan cannot predict the effect of settings that were added outside Git, such as {addition.Location}"
            );
        }

        var analyzedPlan = domain.Guard.Run(
            desired,
            () => domain.AddDetails(desired, live, plan),
            cause => plan.WithWarning($"the plan lacks its diffs or the effects of faults, because the analysis failed with {cause}")
        );
        return domain.DescribeUnresponsive(live) is { } note ? analyzedPlan.WithWarning(note) : analyzedPlan;
    }
}
