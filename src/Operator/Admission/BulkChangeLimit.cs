using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Admission;

/// <summary>
/// A commit that changes many clusters, or leaves many out, may be a slip: a search and replace, a template's default, a folder that went.
/// Then none of them follows it until a person says that it is meant. New clusters, and what the commit does not change, are no part of it.
/// </summary>
/// <param name="limit">Clusters that one commit may change; 0: any number.</param>
internal sealed class BulkChangeLimit(int limit)
{
    public static readonly Rule Rule = new(
        "too-many-clusters-changed",
        "One commit changes more clusters than the operator's configuration lets pass without an approval."
    );

    /// <summary>Why these changes may not be applied together; null where they may.</summary>
    /// <param name="changed">Documents that say another spec than what is in force.</param>
    /// <param name="left">Clusters that are managed and that no document defines any more.</param>
    /// <param name="approvals">Digests that any document of the revision approves.</param>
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
            $"{Counted(changed.Count, left.Count)} at once, more than {limit}",
            "(limits.clustersChangedAtOnce); none of them follows. If that is meant, "
                + $"put the annotation {ClusterDocument.ApprovalAnnotation}: \"{digest}\" on one document of the repository; "
                + "it is for just these changes"
        );
    }

    private static string Counted(int changed, int left)
    {
        if (left == 0)
        {
            return $"{changed} clusters are changed";
        }

        return changed == 0 ? $"{left} clusters are no longer defined" : $"{changed} clusters are changed and {left} no longer defined";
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

/// <summary>Why changes may not be applied together, and what would let them.</summary>
internal sealed record BulkRefusal(string Reason, string Remediation)
{
    public override string ToString() => $"{Reason} {Remediation}";
}
