using GitOpsOperator.Reconcile.Decisions.Approvals;

namespace GitOpsOperator.Operator.ChangeControl;

/// <summary>
/// Requires an approval for a commit that changes or removes the manifests of many clusters. A large change may be a mistake, such as a
/// broad search and replace, a changed template default or a deleted folder. New and unchanged clusters are neither counted nor blocked.
/// </summary>
/// <param name="limit">The maximum number of clusters that one commit may change, or 0 for no limit.</param>
internal sealed class BulkChangeLimit(int limit)
{
    public static readonly Rule Rule = new(
        "too-many-clusters-changed",
        "The commit needs an approval, because it changes more clusters than the configured limit allows."
    );

    /// <summary>
    /// Checks a commit against the limit. Returns the reason for rejecting the commit, or null if the commit is within the limit or is
    /// approved.
    /// </summary>
    /// <param name="changedManifests">The manifests that would change the spec of an existing cluster.</param>
    /// <param name="removedClusters">The managed clusters that no longer have a manifest.</param>
    /// <param name="approvals">The digests from the approval annotations of all manifests in the revision.</param>
    /// <param name="mayHaveExisted">
    /// A cluster that was never created is no removal. The digest still covers it, so that the digest depends on Git alone.
    /// </param>
    public BulkRefusal? FindRefusal(
        IReadOnlyCollection<ClusterManifest> changedManifests,
        IReadOnlyCollection<ClusterKey> removedClusters,
        IReadOnlyCollection<string> approvals,
        Func<ClusterKey, bool> mayHaveExisted
    )
    {
        var removedCount = removedClusters.Count(mayHaveExisted);
        if (limit == 0 || changedManifests.Count + removedCount <= limit)
        {
            return null;
        }

        var digest = ComputeDigest(changedManifests, removedClusters);
        if (approvals.Contains(digest))
        {
            return null;
        }

        return new(
            $"{DescribeCounts(changedManifests.Count, removedCount)} at the same time, "
                + $"which exceeds the limit of {limit} (limits.clustersChangedAtOnce)",
            "The operator does not apply these changes without an approval. To approve them, "
                + $"{ApprovalAdvice.DescribeForRepository(digest)}. "
                + "The approval is valid only for these exact changes"
        );
    }

    private static string DescribeCounts(int changedCount, int removedCount)
    {
        if (removedCount == 0)
        {
            return $"{changedCount} clusters would change";
        }

        return changedCount == 0
            ? $"{removedCount} clusters were removed from Git"
            : $"{changedCount + removedCount} clusters would be affected ({changedCount} changed, {removedCount} removed from Git)";
    }

    private static string ComputeDigest(IEnumerable<ClusterManifest> changedManifests, IEnumerable<ClusterKey> removedClusters)
    {
        var changes = changedManifests.OrderBy(manifest => manifest.Key).SelectMany(ListKeyAndFields);
        var removals = removedClusters.Order().SelectMany(cluster => new[] { "no longer defined", cluster.ToString() });
        return ContentDigest.Compute(changes.Concat(removals));
    }

    private static IEnumerable<string> ListKeyAndFields(ClusterManifest manifest) =>
        manifest.DesiredFields.SelectMany(field => new[] { field.Key, field.Value }).Prepend(manifest.Key.ToString());
}

internal sealed record BulkRefusal(string Reason, string Remediation)
{
    public override string ToString() => $"{Reason}. {Remediation}";
}
