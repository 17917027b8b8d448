using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Decisions.Approvals;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>
/// Finds out whether a change makes a converged cluster skip a monitor, rule or AlertmanagerConfig. Only the resources in the repository
/// count, because no commit can correct a resource that exists only in Kubernetes.
/// </summary>
internal static class SkippedResources
{
    /// <summary>The maximum number of skipped resources that the rollout record stores for one cluster.</summary>
    private const int MaxStored = 100;

    /// <summary>Returns the digests of the resources that a cluster skips, or null if they are unknown or too many to store.</summary>
    public static ImmutableArray<string>? ListDigests(ClusterReport? report, ManifestDigest? desired)
    {
        if (report is null || desired is null)
        {
            return null;
        }

        var digests = ListNames(report, desired).Select(ComputeDigest).ToImmutableArray();
        var isObserved = report.Blocker?.Kind != ReconcileBlockers.PassFailed && report.Blocker?.Kind != ReconcileBlockers.ManifestUnread;
        return isObserved && digests.Length <= MaxStored ? digests : null;
    }

    /// <summary>Returns the name of a skipped resource that the change edits, or that the cluster did not skip before it started.</summary>
    /// <param name="baseManifest">The cluster's manifest in the base revision, or null if it has none.</param>
    public static string? FindResourceSkippedByChange(
        ClusterReport? report,
        RolloutEntry? entry,
        ClusterManifest? baseManifest,
        ClusterManifest desired
    )
    {
        if (report is null || report.Skipped.IsEmpty)
        {
            return null;
        }

        if (entry is { Kind: EntryKind.Started, Skipped: { } previouslySkippedDigests })
        {
            var skippedNames = ListNames(report, ManifestDigest.FromManifest(desired));
            if (skippedNames.FirstOrDefault(name => !previouslySkippedDigests.Contains(ComputeDigest(name))) is { } newlySkippedName)
            {
                return newlySkippedName;
            }
        }

        if (baseManifest is null || baseManifest.Key != desired.Key)
        {
            return null;
        }

        var fieldChanges = FieldChange.Compare(baseManifest.Fields, desired.Fields);
        return SkippedByChange.FindEditedResources(fieldChanges, report.Skipped).FirstOrDefault()?.Name;
    }

    private static IEnumerable<string> ListNames(ClusterReport report, ManifestDigest desired) =>
        report.Skipped.Select(resource => resource.Name).OfType<string>().Where(desired.HasResource);

    private static string ComputeDigest(string name) => ContentDigest.Compute([name])[..8];
}
