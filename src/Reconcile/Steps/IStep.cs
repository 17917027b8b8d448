namespace GitOpsOperator.Reconcile.Steps;

/// <summary>
/// One action on a cluster, represented as data. Each step has its own file in its domain. The file contains the step's parameters,
/// description, execution and effect on the planner's model.
/// </summary>
public interface IStep<in TLive>
{
    /// <param name="before">The live state that the step was decided on.</param>
    StepDescription Describe(TLive before);

    /// <summary>
    /// The timeout for a step that waits for a server to finish an operation. The server continues without the operator, so stopping the
    /// cluster's loop also cancels the wait. Null for all other steps, which use <c>ReconcileTiming.StepLimit</c> and finish before the
    /// loop stops.
    /// </summary>
    TimeSpan? TimeLimit => null;
}

/// <summary>Names of steps.</summary>
public static class StepKind
{
    /// <summary>
    /// Returns the name of the step's type, such as <c>PromoteLearner</c>. This name appears in metrics, Events and JSON plans.
    /// </summary>
    public static string GetName(object step) => step.GetType().Name;
}
