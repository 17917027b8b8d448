using System.Collections.Immutable;

namespace GitOpsOperator.Specs;

/// <summary>
/// The manifests and findings of one revision of a repository. A cluster that is the <see cref="Finding.Subject"/> of an error has no
/// manifest here and keeps its last accepted state.
/// </summary>
/// <param name="Documents">The cluster manifests, each assembled with its selected resources.</param>
public sealed record DesiredState(ImmutableArray<ClusterDocument> Documents, ImmutableArray<Finding> Findings)
{
    /// <summary>The resources that clusters can select, such as monitors. Several clusters can select the same resource.</summary>
    public ImmutableArray<ClusterDocument> Parts { get; init; } = [];

    /// <summary>The estimated memory use of the manifests and findings.</summary>
    public long Bytes { get; init; }

    /// <summary>The digests that are approved in any of the manifests.</summary>
    public ImmutableArray<string> Approvals { get; } = [.. Documents.SelectMany(document => document.Approvals).Distinct()];

    /// <summary>
    /// Returns whether the cluster was certainly removed from Git. Returns false while any manifest is unidentifiable, because that
    /// manifest might define the cluster. Examples are a syntax error before the name and a file that exceeds a limit.
    /// </summary>
    public bool IsWithdrawn(ClusterKey cluster) =>
        !Documents.Any(document => document.Key == cluster)
        && !Findings.Any(finding => finding.Severity == FindingSeverity.Error && (finding.Subject is null || finding.Subject == cluster));
}
