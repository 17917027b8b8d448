using GitOpsOperator.Reconcile.Engine.Loop.Recording;

namespace GitOpsOperator.TestKit.ModelChecks;

/// <summary>The parts of a reconcile pass that are needed to compare it with a plan.</summary>
/// <param name="Change">An identifier of the desired state. A different value starts a new change.</param>
internal sealed record PlannedPass(DateTimeOffset At, string Cluster, string Change)
{
    private const string DecidedOn = ": step: ";

    /// <summary>Returns the steps that are planned at this pass. Null means that a plan starting at this pass is not checked.</summary>
    public Func<IEnumerable<DecidedStep>>? Plan { get; init; }

    /// <summary>The step that the planner chose, or null if it chose no step.</summary>
    public DecidedStep? Step { get; init; }

    /// <summary>The data for checking the plan's verdict, or null if the verdict is not checked.</summary>
    public RecordedVerdict? Verdict { get; init; }

    public bool HasConverged { get; init; }

    /// <summary>Whether an event occurred that plans do not account for. The rest of the change is then not compared.</summary>
    public bool IsUnforeseen { get; init; }

    /// <summary>Converts a recorded pass that includes its plan.</summary>
    /// <param name="counts">Returns whether the step with the given description must appear in the plan.</param>
    public static PlannedPass From<TFacts>(RecordedPass<TFacts> pass, RecordedPlan plan, Predicate<string> counts) =>
        new(pass.At, pass.Cluster, plan.Change)
        {
            Plan = () => plan.Steps.Where(step => counts(step)).Select(step => new DecidedStep(step)),
            Step = pass.Decision.Split(DecidedOn, 2) is [_, var step] && counts(step) ? new(step) : null,
            HasConverged = pass.Decision.StartsWith("converged: ", StringComparison.Ordinal),
        };
}

/// <summary>A step that a plan lists or that the planner chose.</summary>
/// <param name="IsBookkeeping">Whether the step may run at any point in the change.</param>
internal sealed record DecidedStep(string Sentence, bool IsBookkeeping = false)
{
    /// <summary>Whether this bookkeeping step may be carried out although the plan does not list it.</summary>
    public bool IsOptional { get; init; }
}
