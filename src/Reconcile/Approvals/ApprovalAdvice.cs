using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Reconcile.Approvals;

/// <summary>Words the instruction for giving an approval, as part of a sentence. A second annotation would be a duplicate key.</summary>
public static class ApprovalAdvice
{
    /// <param name="existing">The approvals that the manifest already has.</param>
    /// <param name="manifest">A phrase such as "the manifest in orders.yaml", or null if the message has named the manifest.</param>
    public static Remedy Describe(BlockerFix approval, ImmutableArray<string> existing, string? manifest = null)
    {
        if (existing.IsEmpty)
        {
            return $"add the annotation {approval}{(manifest is null ? "" : $" to {manifest}")}";
        }

        return $"replace the approval annotation{(manifest is null ? "" : $" of {manifest}")} with {approval} "
            + $"(keep the digests of unfinished changes, separated by commas)";
    }

    public static string Describe(string digest, ClusterManifest document, string? manifest = null) =>
        Describe(new BlockerFix.Approve(digest), document.Approvals, manifest).ToString();

    public static string DescribeForRepository(string digest) =>
        $"add the annotation {new BlockerFix.Approve(digest)} to any manifest in the repository, "
        + "or append its value to an existing approval after a comma";
}
