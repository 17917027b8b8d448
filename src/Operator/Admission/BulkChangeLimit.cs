using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Admission;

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
    /// <param name="changed">The manifests that would change the spec of an existing cluster.</param>
    /// <param name="left">The managed clusters that no longer have a manifest.</param>
    /// <param name="approvals">The digests from the approval annotations of all manifests in the revision.</param>
    public BulkRefusal? Check(
        IReadOnlyCollection<ClusterDocument> changed,
        IReadOnlyCollection<ClusterKey> left,
        IReadOnlyCollection<string> approvals
    )
    {
        if (limit == 0 || changed.Count + left.Count <= limit)
        {
            return null;
        }

        var digest = Digest(changed, left);
        if (approvals.Contains(digest))
        {
            return null;
        }

        return new(
            $"{Counted(changed.Count, left.Count)} at the same time, which exceeds the limit of {limit} (limits.clustersChangedAtOnce)",
            "The operator does not apply these changes without an approval. To approve them, "
                + $"add the annotation {ClusterDocument.ApprovalAnnotation}: \"{digest}\" to any manifest in the repository. "
                + "The approval is valid only for these exact changes"
        );
    }

    private static string Counted(int changed, int left)
    {
        if (left == 0)
        {
            return $"{changed} clusters would change";
        }

        return changed == 0
            ? $"{left} clusters were removed from Git"
            : $"{changed + left} clusters would be affected ({changed} changed, {left} removed from Git)";
    }

    private static string Digest(IEnumerable<ClusterDocument> changed, IEnumerable<ClusterKey> left) =>
        ContentDigest.Compute(
            changed
                .OrderBy(document => document.Key)
                .SelectMany(document =>
                    document.DesiredFields.SelectMany(field => new[] { field.Key, field.Value }).Prepend(document.Key.ToString())
                )
                .Concat(left.Order().SelectMany(cluster => new[] { "no longer defined", cluster.ToString() }))
        );
}

/// <summary>The reason why the bulk change limit rejected a commit, and the instructions for approving that commit.</summary>
internal sealed record BulkRefusal(string Reason, string Remediation)
{
    public override string ToString() => $"{Reason}. {Remediation}";
}
