namespace GitOpsOperator.Reconcile.Decisions.Steps;

/// <summary>A problem that a step records and that does not block the cluster, such as a failed backup.</summary>
/// <param name="Reason">The reason of the Kubernetes Event, in CamelCase.</param>
/// <param name="Text">A description of the problem, as a sentence without a period.</param>
public sealed record StepWarning(string Reason, string Text);
