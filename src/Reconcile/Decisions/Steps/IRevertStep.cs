namespace GitOpsOperator.Reconcile.Decisions.Steps;

/// <summary>A step that reverts an external change to an object.</summary>
public interface IRevertStep
{
    /// <summary>Kind and name of the object, as in <see cref="Drift.Comparison.DriftFact.Target"/>.</summary>
    string Target { get; }
}
