namespace GitOpsOperator.Reconcile.Decisions.Approvals;

/// <summary>Words the instruction for giving an approval, as part of a sentence. A second annotation would be a duplicate key.</summary>
public static class ApprovalAdvice
{
    /// <param name="existingApprovals">The approvals that the manifest already has.</param>
    /// <param name="manifestPhrase">A phrase such as "the manifest in orders.yaml", or null if the message has named the manifest.</param>
    public static Remedy Describe(BlockerFix approval, ImmutableArray<string> existingApprovals, string? manifestPhrase = null)
    {
        if (existingApprovals.IsEmpty)
        {
            var destinationSuffix = manifestPhrase is null ? "" : $" to {manifestPhrase}";
            return $"add the annotation {approval}{destinationSuffix}";
        }

        var ownerSuffix = manifestPhrase is null ? "" : $" of {manifestPhrase}";
        return $"replace the approval annotation{ownerSuffix} with {approval} "
            + $"(if a present digest approves another part of this change, keep it, and add the new one after a comma)";
    }

    public static string Describe(string digest, ClusterManifest manifest, string? manifestPhrase = null) =>
        Describe(new BlockerFix.Approve(digest), manifest.Approvals, manifestPhrase).ToString();

    public static string DescribeForRepository(string digest) =>
        $"add the annotation {new BlockerFix.Approve(digest)} to any manifest in the repository, "
        + "or append its value to an existing approval after a comma";
}
