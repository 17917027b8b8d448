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
    public PlanForecast ComputePlan(TDesired desired, TLive live) =>
        domain.Guard.ComputePlanOrUnknown(desired, () => domain.Plan(desired, live));

    public PlanForecast ComputeDetailedPlan(TDesired desired, TLive live)
    {
        var plan = ComputePlan(desired, live);
        var planWithChecks = PlannedChecks.AddToForecast(plan, ListReplacements(desired, plan), problems: null);
        return AddAnalysis(desired, live, planWithChecks);
    }

    /// <summary>Computes the detailed plan, and also runs the restart checks for the first pod that the plan replaces.</summary>
    public async Task<PlanForecast> ComputePlanWithPreflightAsync(TDesired desired, TLive live, CancellationToken cancellationToken)
    {
        var plan = ComputePlan(desired, live);
        var replacements = ListReplacements(desired, plan);
        List<PodProblem>? problems = null;
        if (replacements is [var firstReplacement, ..])
        {
            var currentPod = domain.View.Pods.Find(firstReplacement.Cluster.Namespace, firstReplacement.PodName);
            problems = await domain.Preflight.ListProblemsAsync(firstReplacement.Next, currentPod).WaitAsync(cancellationToken);
        }

        return AddAnalysis(desired, live, PlannedChecks.AddToForecast(plan, replacements, problems));
    }

    private List<PodReplacement> ListReplacements(TDesired desired, PlanForecast plan)
    {
        var replacements = new List<PodReplacement>();
        foreach (var tracedStep in plan.Trace)
        {
            var replacement = domain.FindReplacement(desired, (TLive)tracedStep.Before, (TStep)tracedStep.Step);
            if (replacement is { IsRepair: false })
            {
                replacements.Add(replacement);
            }
        }

        return replacements;
    }

    private PlanForecast AddAnalysis(TDesired desired, TLive live, PlanForecast simulatedPlan)
    {
        var planWithEstimates = domain.StepTimes.WithEstimates(simulatedPlan with { Trace = [] });
        var planWithWarning = WarnOfSettingsAddedOutsideGit(live, planWithEstimates);
        var detailedPlan = AddDetailsOrWarning(desired, live, planWithWarning);
        return domain.DescribeUnresponsiveMembers(live) is { } note ? detailedPlan.WithWarning(note) : detailedPlan;
    }

    private PlanForecast WarnOfSettingsAddedOutsideGit(TLive live, PlanForecast plan)
    {
        if (plan.Summary.Restart > 0 && domain.GetDrifts(live).FirstOrDefault(fact => fact.IsAddition) is { } addition)
        {
            return plan.WithWarning(
                $"the plan cannot predict the effect of settings that were added outside Git, such as {addition.Location}"
            );
        }

        return plan;
    }

    private PlanForecast AddDetailsOrWarning(TDesired desired, TLive live, PlanForecast plan) =>
        domain.Guard.RunWithFallback(
            desired,
            simulate: () => domain.AddDetails(desired, live, plan),
            fallback: cause =>
                plan.WithWarning($"the plan lacks its diffs or the effects of faults, because the analysis failed with {cause}")
        );
}
