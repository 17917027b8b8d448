namespace GitOpsOperator.Specs.Findings;

/// <summary>
/// Checks the copy of a manifest that is stored in Kubernetes against the repository's policy. Each property covers one action, such as
/// creating pods, and returns the violation that blocks the action. The stored copy can violate the policy if the policy has changed or a
/// user has edited the copy.
/// </summary>
public sealed class PolicyViolations(ManifestPolicy policy, string kind, ClusterManifest manifest)
{
    private readonly ImmutableArray<Finding> _errors =
    [
        .. policy.FindViolations(manifest, kind).Where(finding => finding.Severity == FindingSeverity.Error),
    ];

    /// <summary>
    /// The violation that prevents the repository from defining the cluster. Null if the cluster's kind and namespace are allowed.
    /// </summary>
    public Finding? Cluster => FindFirstViolation(ManifestRules.KindNotAllowed, ManifestRules.NamespaceNotAllowed);

    /// <summary>The violation that forbids creating pods from the manifest. Null if the pods are allowed.</summary>
    public Finding? Pods =>
        FindFirstViolation(ManifestRules.PrivilegeNotAllowed, ManifestRules.ServiceAccountNotAllowed, ManifestRules.ImageNotAllowed);

    /// <summary>The violation that forbids exposing the cluster outside Kubernetes. Null if exposure is allowed or not requested.</summary>
    public Finding? OpenService => FindFirstViolation(ManifestRules.ServiceNotAllowed);

    /// <summary>The violation that forbids deleting volumes. Null if deletion is allowed or not requested.</summary>
    public Finding? VolumeDeletion => FindFirstViolation(ManifestRules.DeletionNotAllowed);

    private Finding? FindFirstViolation(params Rule[] rules) => _errors.FirstOrDefault(error => rules.Any(rule => rule.Id == error.Rule));
}
