namespace GitOpsOperator.Reconcile.Engine.Loop.Recording;

/// <summary>
/// The plan that was current during a reconcile pass. The plan is recorded so that the executed steps can be compared with the planned
/// steps.
/// </summary>
/// <param name="Change">An identifier of the desired state in Git. A new value marks the start of a new change.</param>
/// <param name="Steps">All steps that remain until the cluster reaches the desired state, as sentences.</param>
public sealed record RecordedPlan(string Change, ImmutableArray<string> Steps);
