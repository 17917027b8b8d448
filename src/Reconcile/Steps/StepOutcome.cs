namespace GitOpsOperator.Reconcile.Steps;

/// <summary>The outcome of a step during normal operation. Errors are reported as exceptions instead.</summary>
public abstract record StepOutcome
{
    /// <summary>The step completed, either in this attempt or in a previous attempt.</summary>
    public sealed record Done : StepOutcome;

    /// <summary>The step is incomplete, or its result is unknown. The loop observes the cluster again.</summary>
    /// <param name="Reason">The reason that the server reported.</param>
    public sealed record NotYet(string Reason) : StepOutcome;
}
