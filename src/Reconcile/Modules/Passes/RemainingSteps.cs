using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>
/// Tracks a cluster's progress through the plan that its status shows. A plan simulates every remaining step, so a new plan in each pass
/// would cost more CPU than the change itself. The plan is only displayed, and never influences a decision.
/// </summary>
internal sealed class RemainingSteps<TDesired, TLive, TStep>
    where TLive : class
    where TStep : class, IStep<TLive>
{
    private Expectation? _expected;

    /// <summary>Starts to follow a new plan, and returns the sentences of its major steps.</summary>
    public ImmutableArray<string> TrackPlan(Pass<TDesired, TLive, TStep> pass, ImmutableArray<PlannedStep> steps)
    {
        _expected = pass switch
        {
            { IsPostponed: true } => null,
            { Decision: Decision<TStep>.Progress progress } => new(pass.Target, steps, progress),
            _ when !StartsWithPassStep(steps, pass) => null,
            { Outcome: StepOutcome.Done } => new(pass.Target, steps[1..], Awaited: null),
            _ => new(pass.Target, steps, Awaited: null),
        };
        return [.. steps.Where(step => !step.Minor).Select(step => step.Sentence)];
    }

    /// <summary>
    /// Returns the sentences of the remaining major steps if the pass runs the next planned step or repeats the wait of the previous pass.
    /// Otherwise, returns null, and the caller must compute a new plan.
    /// </summary>
    public ImmutableArray<string>? AdvancePlan(Pass<TDesired, TLive, TStep> pass)
    {
        var expected = _expected;
        _expected = null;
        if (expected is null || expected.Target != pass.Target || pass.IsPostponed)
        {
            return null;
        }

        var isSameWait = pass.Decision is Decision<TStep>.Progress progress && progress == expected.Awaited;
        return isSameWait || StartsWithPassStep(expected.Steps, pass) ? TrackPlan(pass, expected.Steps) : null;
    }

    public void ClearPlan() => _expected = null;

    private static bool StartsWithPassStep(ImmutableArray<PlannedStep> steps, Pass<TDesired, TLive, TStep> pass)
    {
        var firstStep = steps.FirstOrDefault();
        if (firstStep is null || pass.Decision is not Decision<TStep>.Act(var step) || firstStep.Kind != StepKind.GetName(step))
        {
            return false;
        }

        // The arguments of a minor step can contain a value that a plan cannot predict, such as a new ID.
        var description = step.Describe(pass.Live);
        return description.Subject == firstStep.Subject
            && (firstStep.Minor ? description.IsMinor : step.GetHashCode() == firstStep.ArgumentsHash);
    }

    /// <param name="Awaited">The event that the previous pass waited for, or null if that pass ran a step.</param>
    private sealed record Expectation(PassTarget<TDesired> Target, ImmutableArray<PlannedStep> Steps, Decision<TStep>.Progress? Awaited);
}
