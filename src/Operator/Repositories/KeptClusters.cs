using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>Finds the clusters that keep their last accepted manifest because the newest manifest cannot be used.</summary>
internal static class KeptClusters
{
    /// <summary>Returns each cluster that has an error, with the blocker to show in its status.</summary>
    public static Dictionary<ClusterKey, Blocker> CreateBlockersFromErrors(
        ImmutableArray<Finding> findings,
        Func<ClusterKey, bool> wasAccepted
    ) =>
        findings
            .Where(finding => finding is { Severity: FindingSeverity.Error, Subject: not null })
            .GroupBy(finding => finding.Subject!.Value)
            .ToDictionary(errors => errors.Key, errors => CreateBlocker(Finding.SelectMainError(errors), wasAccepted(errors.Key)));

    private static Blocker CreateBlocker(Finding error, bool wasAccepted)
    {
        if (error.Rule == BulkChangeLimit.Rule.Id)
        {
            return new(ChangeControlBlockers.TooManyChanged, error.Message, "Add the approval annotation in Git, or revert the changes")
            {
                RefusesManifest = true,
            };
        }

        var fieldPrefix = error.Field.Length == 0 ? "" : $"{error.Field}: ";
        var reason = $"the latest manifest is invalid: {error.Location}: {fieldPrefix}{error.Message}";
        var fix = wasAccepted
            ? $"{DescribeFix(error)}. The last accepted manifest remains in effect for now"
            : "Correct the manifest in Git";
        return new(ReconcileBlockers.ManifestUnusable, reason, fix) { RefusesManifest = true };
    }

    private static string DescribeFix(Finding error) =>
        error.Rule == ManifestRules.NamespaceNotAllowed.Id
            ? "Allow the namespace again in the operator's configuration. Do not change the manifest's namespace, "
                + "because that would create a new, empty cluster"
            : "Correct the manifest in Git";
}
