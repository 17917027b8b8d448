using GitOpsOperator.Reconcile.Decisions.Approvals;

namespace GitOpsOperator.Reconcile.Status.Health;

/// <summary>
/// The approval that lets a change continue although it makes a health check fail. The approval applies to one cluster, and expires with
/// the next edit of the cluster's spec or selected resources.
/// </summary>
public static class HealthApproval
{
    public static bool IsApproved(ClusterManifest manifest) =>
        !manifest.Approvals.IsEmpty && manifest.Approvals.Contains(ComputeDigest(manifest));

    public static string ComputeDigest(ClusterManifest manifest) =>
        ContentDigest.Compute(["health", $"{manifest.Key}", .. manifest.DesiredFields.Select(field => $"{field.Key}={field.Value}")]);

    /// <summary>Returns the instructions for ending a check's failure and for giving the approval, without a trailing period.</summary>
    public static string DescribeRemediation(ClusterManifest manifest, HealthCheck? check = null)
    {
        var hintPrefix = check?.RecoveryHint is { } hint ? $"{hint}. " : "";
        var approvalAdvice = ApprovalAdvice.Describe(ComputeDigest(manifest), manifest, $"the manifest of {manifest.Key}");
        return $"{hintPrefix}If the problem is expected, {approvalAdvice}";
    }
}
