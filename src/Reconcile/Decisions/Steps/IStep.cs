namespace GitOpsOperator.Reconcile.Decisions.Steps;

/// <summary>
/// One action on a cluster, represented as data. Each step has its own source file. The file contains the step's parameters, description,
/// execution and effect on the planner's model.
/// </summary>
public interface IStep<in TLive>
{
    /// <param name="liveBefore">The live state from which the planner chose the step.</param>
    StepDescription Describe(TLive liveBefore);

    /// <summary>
    /// The timeout for a step that waits for a server to finish an operation. If the cluster's reconcile loop stops, such a step is
    /// canceled, because the server can finish without the operator. Null for all other steps, which use <c>ReconcileTiming.StepLimit</c>
    /// and run to completion before the loop stops.
    /// </summary>
    TimeSpan? TimeLimit => null;

    /// <summary>Returns <c>StepRequest.Urgent</c> and <c>StepRequest.HasStarted</c>, which decide if it needs a window.</summary>
    (bool Urgent, bool? HasStarted) ClassifyUrgency(TLive liveBefore) => (false, null);

    /// <summary>True if the step only stores an observation, so that even an emergency stop does not postpone it.</summary>
    bool BypassesChangeControl => false;
}

public static class StepKind
{
    /// <summary>
    /// Returns the name of the step's type, such as <c>PromoteLearner</c>. This name appears in metrics, Events and JSON plans.
    /// </summary>
    public static string GetName(object step) => step.GetType().Name;
}
