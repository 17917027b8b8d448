using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>Finds out whether a change makes a converged cluster skip a monitor, rule or AlertmanagerConfig.</summary>
internal static class SkippedResources
{
    /// <summary>The maximum number of skipped resources that the rollout record stores for one cluster.</summary>
    private const int MaxStored = 100;

    /// <summary>Returns the digests of the resources that a cluster skips, or null if they are unknown or too many to store.</summary>
    public static ImmutableArray<string>? ListDigests(ClusterReport? report)
    {
        if (report is null || report.LeftOut.Length > MaxStored)
        {
            return null;
        }

        var isObserved = report.Blocker?.Kind != ReconcileBlockers.PassFailed && report.Blocker?.Kind != ReconcileBlockers.DocumentUnread;
        return isObserved ? report.LeftOut.Select(ComputeDigest).ToImmutableArray() : null;
    }

    /// <summary>Returns whether a cluster skips a resource that the change edits, or that it did not skip before it started.</summary>
    /// <param name="before">The cluster's manifest in the base revision, or null if it has none.</param>
    public static bool AreCausedByChange(ClusterReport? report, RolloutEntry? entry, ClusterDocument? before, ClusterDocument wanted)
    {
        if (report is not { LeftOut: { IsEmpty: false } skipped })
        {
            return false;
        }

        if (entry is { Kind: EntryKind.Started, Skipped: { } earlier } && skipped.Select(ComputeDigest).Except(earlier).Any())
        {
            return true;
        }

        return before?.Key == wanted.Key && !SkippedByChange.FindEdited(FieldChange.Between(before.Fields, wanted.Fields), skipped).IsEmpty;
    }

    private static string ComputeDigest(SkippedResource resource) => ContentDigest.Compute([resource.Name ?? resource.Message])[..8];
}
