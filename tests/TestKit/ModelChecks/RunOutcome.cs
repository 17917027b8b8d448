using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.TestKit.ModelChecks;

/// <summary>The outcome of a simulated run in which no fault, commit or user action followed the plan.</summary>
/// <param name="Status">The operator's last status, for use in failure messages.</param>
/// <param name="HasActed">Whether the operator ran a step after the plan was computed.</param>
internal sealed record RunOutcome(string Status, bool HasConverged, bool IsRefused, bool HasActed)
{
    /// <summary>Describes how the plan's verdict contradicts this outcome. Returns null if the verdict was correct.</summary>
    public string? FindContradiction(PlanForecast plan)
    {
        var verdict = plan.Stop is { } stop ? $"{plan.Verdict} [{stop.Rule}]: {stop.Reason}" : $"{plan.Verdict}";
        return Matches(plan) ? null : $"the plan's verdict is {verdict}, but the outcome is {Status}";
    }

    private bool Matches(PlanForecast plan)
    {
        var completes = plan.Verdict is PlanVerdict.NothingToDo or PlanVerdict.Changes;
        if (!HasConverged)
        {
            return !completes && (plan.Verdict == PlanVerdict.Refused) == IsRefused;
        }

        // If the operator has nothing to change while a pod is still starting, the plan reports the wait instead of an empty change.
        var onlyWaited = plan.Steps.IsEmpty && plan.Stop?.Kind == ReconcileBlockers.Waiting && !HasActed;

        // A hibernating cluster is reported as converged, although the plan states that its changes are not applied.
        return completes || onlyWaited || (plan.Verdict == PlanVerdict.Suspended && plan.Stop?.Rule == "hibernating");
    }
}
