namespace GitOpsOperator.Reconcile.Decisions.Steps;

/// <summary>The outcome of a step during normal operation. Errors are reported as exceptions instead.</summary>
public abstract record StepOutcome
{
    /// <summary>The step completed, either in this attempt or in a previous attempt.</summary>
    public sealed record Done : StepOutcome;

    /// <summary>The step is incomplete, or its result is unknown. The loop observes the cluster again.</summary>
    /// <param name="Reason">The reason that the server reported.</param>
    public sealed record NotYet(string Reason) : StepOutcome;

    /// <summary>The step fails until a user removes the cause. The loop continues with the work that does not depend on it.</summary>
    /// <param name="Target">The kind and name of the object or server that was not written, if that is known.</param>
    public sealed record Refused(Blocker Cause, string? Target = null) : StepOutcome;
}
