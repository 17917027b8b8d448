using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>One pass of a cluster's loop, as far as it has come.</summary>
/// <param name="ObservedAt">Monotonic time just before the cluster was observed.</param>
internal sealed record Pass<TDesired, TLive, TStep>(PassTarget<TDesired> Target, long ObservedAt, TLive Live, Decision<TStep> Decision)
    where TLive : class
    where TStep : class, IStep<TLive>
{
    /// <summary>The live state before the policy has marked what it refuses of this pass's document.</summary>
    public required TLive Observed { get; init; }

    /// <summary>The step that admission or the policy does not let run now. Null if there is none.</summary>
    public TStep? Postponed { get; init; }

    public bool IsPostponed => Postponed is not null;

    /// <summary>The outcome of the step. Null if none was executed.</summary>
    public StepOutcome? Outcome { get; init; }

    /// <summary>Why the step is not done yet. Null if it is, or if there was none.</summary>
    public string? NotYet => (Outcome as StepOutcome.NotYet)?.Reason;
}
