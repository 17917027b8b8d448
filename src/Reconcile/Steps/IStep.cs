namespace GitOpsOperator.Reconcile.Steps;

/// <summary>
/// One action on a cluster, as data. Each step has a file in its domain: its parameters, its description, its execution, and its effect on
/// the planner's model.
/// </summary>
public interface IStep<in TLive>
{
    /// <param name="before">The live state that the step was decided on.</param>
    StepDescription Describe(TLive before);

    /// <summary>
    /// How long a step may take that waits for a server's work. The server finishes it without the operator, so the wait also ends when the
    /// cluster's loop is to end. Null for any other step: <c>ReconcileTiming.StepLimit</c> applies, and the loop ends after the step.
    /// </summary>
    TimeSpan? TimeLimit => null;
}

/// <summary>Names of steps.</summary>
public static class StepKind
{
    /// <summary>Returns the name of the step's type, such as <c>PromoteLearner</c>. Metrics, Events and plans in JSON use it.</summary>
    public static string GetName(object step) => step.GetType().Name;
}
