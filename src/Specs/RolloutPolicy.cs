namespace GitOpsOperator.Specs;

/// <summary>Specifies which changes restart running pods.</summary>
public enum RolloutPolicy
{
    /// <summary>
    /// Only changes in Git restart pods. If a new operator version renders the same manifest differently, the operator waits for the next
    /// change in Git before it applies the new rendering.
    /// </summary>
    OnChange,

    /// <summary>Pods are also restarted if a new operator version renders the same manifest differently.</summary>
    Always,
}
