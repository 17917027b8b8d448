using GitOpsOperator.Reconcile.Admission;
using GitOpsOperator.Reconcile.Caching;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Planning;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Restarts;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>Computes the plan for an observed cluster, and adds restart checks, time estimates and the domain's analysis.</summary>
internal sealed class ClusterForecaster<TDesired, TLive, TStep>(ClusterDomain<TDesired, TLive, TStep> domain)
    where TDesired : class, IDesired
    where TLive : LiveState
    where TStep : class, IStep<TLive>
{
    private readonly RequestCache _responses = new(domain.Services.Time);

    /// <summary>Only simulates the steps. If the simulation throws, the result is an unknown plan.</summary>
    public PlanForecast ComputePlan(TDesired desired, TLive live) =>
        domain.Guard.ComputePlanOrUnknown(desired, () => domain.Plan(desired, live));

    /// <summary>Uses the refusals that the live state already has, and sends no request.</summary>
    public PlanForecast ComputeDetailedPlan(TDesired desired, TLive live) => AddAnalysis(desired, live, ComputePlan(desired, live));

    /// <summary>Checks the plan against the Kubernetes cluster, and returns it with the live state that includes the refusals.</summary>
    public async Task<(PlanForecast Plan, TLive Live)> ComputeCheckedPlanAsync(
        TDesired desired,
        TLive observed,
        ManifestRevision revision,
        CancellationToken cancellationToken
    )
    {
        var surroundings = new Surroundings(domain.Services.Kubernetes, desired.Cluster.Namespace, _responses)
        {
            Proposed = revision.ProposedObjects,
            Commit = revision.Commit,
            RunsSteps = !domain.Services.IsReadOnly,
        };
        try
        {
            return await new CheckedPlan<TDesired, TLive, TStep>(domain, desired, surroundings)
                .ComputeAsync(observed)
                .WaitAsync(cancellationToken);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            return (PlanGuard.CreateUnknownPlan(desired, domain.Guard.LogAndDescribeFailure(desired, error)), observed);
        }
    }

    /// <summary>A plan starts no pod, so it states what the trial pod will check.</summary>
    private IEnumerable<string> ListTrialAssumptions(TDesired desired, TLive live, PlanForecast plan)
    {
        var planner = domain.CreatePlanner(desired, live);
        var trials = plan
            .Trace.Select(traced => planner.FindReplacement((TLive)traced.Before, (TStep)traced.Step))
            .OfType<PodReplacement>()
            .Where(replacement => replacement is { IsRepair: false, IsLastServing: true })
            .ToList();
        if (trials is [.., var lastTrial])
        {
            var test = trials.Find(replacement => replacement.Test is not null)?.Test;
            var configurationClause = test is null ? "" : $", and {test.Tool} accepts the configuration";
            var check = lastTrial.IsApproved
                ? "The approval in the manifest skips this check"
                : $"The operator checks this in a trial pod before it stops {lastTrial.PodName}";
            yield return $"the new pod gets a node and its images{configurationClause}. {check}";
        }
    }

    public PlanForecast AddAnalysis(TDesired desired, TLive live, PlanForecast simulatedPlan)
    {
        var planWithEstimates = domain.StepTimes.WithEstimates(
            simulatedPlan with
            {
                Trace = [],
                RefusalKeys = [.. live.Refusals.Select(refusal => refusal.Key)],
                Assumptions = [.. simulatedPlan.Assumptions, .. ListTrialAssumptions(desired, live, simulatedPlan)],
            }
        );
        var planWithWarning = WarnOfSettingsAddedOutsideGit(live, planWithEstimates);
        var detailedPlan = AddDetailsOrWarning(desired, live, planWithWarning);
        return domain.DescribeUnresponsiveMembers(live) is { } note ? detailedPlan.WithWarning(note) : detailedPlan;
    }

    private static PlanForecast WarnOfSettingsAddedOutsideGit(TLive live, PlanForecast plan)
    {
        if (plan.Summary.Restart > 0 && live.Drifts.FirstOrDefault(fact => fact.IsAddition) is { } addition)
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
