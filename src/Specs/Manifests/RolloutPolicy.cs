namespace GitOpsOperator.Specs.Manifests;

/// <summary>Specifies which changes restart running pods.</summary>
public enum RolloutPolicy
{
    /// <summary>
    /// Only changes in Git restart pods. If a new operator version generates different pods from the same manifest, the operator postpones
    /// the restart until the next change in Git.
    /// </summary>
    OnChange = 0,

    /// <summary>
    /// Changes in Git restart pods. Pods are also restarted if a new operator version generates different pods from the same manifest.
    /// </summary>
    Always = 1,
}
