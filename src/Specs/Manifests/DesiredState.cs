namespace GitOpsOperator.Specs.Manifests;

/// <summary>
/// The manifests, validation errors and warnings of one revision of a repository. A cluster's manifest is omitted if the cluster is the
/// <see cref="Finding.Subject"/> of an error. That cluster keeps its last known good configuration.
/// </summary>
/// <param name="Manifests">The cluster manifests, each combined with the resources that the cluster selects.</param>
public sealed record DesiredState(ImmutableArray<ClusterManifest> Manifests, ImmutableArray<Finding> Findings)
{
    /// <summary>The resources that clusters can select, such as monitors. Several clusters can select the same resource.</summary>
    public ImmutableArray<ClusterManifest> Resources { get; init; } = [];

    /// <summary>The estimated memory use of the manifests and findings.</summary>
    public long Bytes { get; init; }

    public ImmutableArray<string> Approvals { get; } = [.. Manifests.SelectMany(manifest => manifest.Approvals).Distinct()];

    /// <summary>
    /// Returns true if the cluster was definitely removed from Git. Returns false if any manifest cannot be identified, because that
    /// manifest might define the cluster. For example, a manifest cannot be identified if a syntax error precedes its name, or if its file
    /// exceeds a limit.
    /// </summary>
    public bool IsRemovedFromGit(ClusterKey cluster)
    {
        if (Manifests.Any(manifest => manifest.Key == cluster))
        {
            return false;
        }

        var errors = Findings.Where(finding => finding.Severity == FindingSeverity.Error);
        var mayHaveInvalidManifest = errors.Any(error => error.Subject is null || error.Subject == cluster);
        return !mayHaveInvalidManifest;
    }
}
