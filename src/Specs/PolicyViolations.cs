using System.Collections.Immutable;

namespace GitOpsOperator.Specs;

/// <summary>
/// What a policy refuses of a document that was recalled from the cluster, sorted by what may not be done because of it. It was accepted
/// under an earlier policy, or somebody has edited it there.
/// </summary>
/// <param name="kind">The name of the document's kind.</param>
public sealed class PolicyViolations(DocumentPolicy policy, string kind, ClusterDocument document)
{
    private readonly ImmutableArray<Finding> _errors =
    [
        .. policy.Findings(document, kind).Where(finding => finding.Severity == FindingSeverity.Error),
    ];

    /// <summary>Why the repository may not define the cluster at all. Null if it may.</summary>
    public Finding? Cluster => Find(DocumentRules.KindNotAllowed, DocumentRules.NamespaceNotAllowed);

    /// <summary>Why no pod may be made from the document. Null if pods may.</summary>
    public Finding? Pods => Find(DocumentRules.PrivilegeNotAllowed, DocumentRules.ServiceAccountNotAllowed, DocumentRules.ImageNotAllowed);

    /// <summary>Why the cluster may not be opened to the outside. Null if it may, or is not to be.</summary>
    public Finding? OpenService => Find(DocumentRules.ServiceNotAllowed);

    /// <summary>Why volumes may not be deleted. Null if they may, or are not to be.</summary>
    public Finding? VolumeDeletion => Find(DocumentRules.DeletionNotAllowed);

    private Finding? Find(params Rule[] rules) => _errors.FirstOrDefault(error => rules.Any(rule => rule.Id == error.Rule));
}
