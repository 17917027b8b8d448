using GitOpsOperator.Reconcile.Recording;

namespace GitOpsOperator.Reconcile.Tests.Proofs;

/// <summary>A pass over a cluster, as far as its plans are concerned.</summary>
/// <param name="Change">Identifies what the cluster is to become; another value begins another change.</param>
internal sealed record PlannedPass(DateTimeOffset At, string Cluster, string Change)
{
    private const string DecidedOn = ": step: ";

    /// <summary>Returns the steps that a plan lists at this pass. Null if nobody relies on a plan that begins here.</summary>
    public Func<IEnumerable<DecidedStep>>? Plan { get; init; }

    /// <summary>The step that was decided. Null if there was none.</summary>
    public DecidedStep? Step { get; init; }

    public bool HasConverged { get; init; }

    /// <summary>Whether something has happened that plans exclude. The rest of that change is not compared.</summary>
    public bool IsUnforeseen { get; init; }

    /// <summary>Reads a pass whose facts have the plan.</summary>
    /// <param name="counts">Tells whether a step, given as a sentence, has to be planned.</param>
    public static PlannedPass From<TFacts>(RecordedPass<TFacts> pass, RecordedPlan plan, Predicate<string> counts) =>
        new(pass.At, pass.Cluster, plan.Change)
        {
            Plan = () => plan.Steps.Where(step => counts(step)).Select(step => new DecidedStep(step)),
            Step = pass.Decision.Split(DecidedOn, 2) is [_, var step] && counts(step) ? new(step) : null,
            HasConverged = pass.Decision.StartsWith("converged: ", StringComparison.Ordinal),
        };
}

/// <summary>A step of a plan, or one that was decided.</summary>
/// <param name="IsBookkeeping">Whether it may come at any time.</param>
internal sealed record DecidedStep(string Sentence, bool IsBookkeeping = false)
{
    /// <summary>Whether this bookkeeping step may be carried out although the plan does not list it.</summary>
    public bool IsOptional { get; init; }
}
