using GitOpsOperator.Reconcile.Status.History;
using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Operator.Outputs.StatusBranch;

/// <summary>Names the most important event of a status commit.</summary>
internal static class StatusSubject
{
    public const string SyncFailure = "status: cannot sync the repository";

    /// <summary>The ID of the rule that blocks the later waves of every rollout, which is routine.</summary>
    private const string WaveWaitRule = "wave-not-begun";

    /// <param name="reports">The reports that the commit changes.</param>
    /// <param name="findPrevious">Returns the last written report of a cluster, or null if no report was written.</param>
    public static string Format(
        IReadOnlyCollection<ClusterReport> reports,
        Func<ClusterKey, ClusterReport?> findPrevious,
        bool hasNewSyncError
    )
    {
        if (reports.Count == 0)
        {
            return hasNewSyncError ? SyncFailure : "status: repository";
        }

        var (report, change) = reports
            .Order(ReportOrder.BySeverity)
            .Select(candidate => (Report: candidate, Change: FindChangeDemotingWaveWait(findPrevious(candidate.Cluster), candidate)))
            .MaxBy(candidate => candidate.Change.Importance);
        if (hasNewSyncError && change.Importance < ChangeImportance.Failure)
        {
            return SyncFailure;
        }

        // A long subject is truncated, so a problem precedes the summary.
        var summary = report.Summary + DriftFiles.FormatSubjectSuffix(report);
        var isProblem = change.Importance >= ChangeImportance.Warning;
        string?[] subjectParts = isProblem ? [change.Text, summary] : [summary, change.Text];
        var otherClustersSuffix = reports.Count > 1 ? $" (and {Plural.Format(reports.Count - 1, "other cluster")})" : "";
        return $"status({report.Cluster}): {string.Join("; ", subjectParts.OfType<string>())}{otherClustersSuffix}";
    }

    private static ReportChange FindChangeDemotingWaveWait(ClusterReport? previousReport, ClusterReport report)
    {
        var change = ReportChange.FindMostImportant(previousReport, report);
        var waitsForWave = change.Importance == ChangeImportance.Blocker && report.Blocker!.Rule == WaveWaitRule;
        return waitsForWave ? change with { Importance = ChangeImportance.None } : change;
    }
}
