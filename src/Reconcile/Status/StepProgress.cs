namespace GitOpsOperator.Reconcile.Status;

/// <summary>The progress of a change, counted in steps. Bookkeeping steps are excluded.</summary>
/// <param name="Total">
/// The number of planned steps. A few unplanned steps, such as leadership transfers, delay the count instead of changing the total.
/// </param>
public sealed record StepProgress(int Done, int Total)
{
    public override string ToString() => $"step {Done + 1} of {Total}";

    /// <returns>Null if no change is in progress or the report lists no remaining steps.</returns>
    internal static StepProgress? Compute(ClusterReport? previousReport, ClusterReport report)
    {
        if (report.Phase != ClusterPhase.Progressing || report.Remaining.IsEmpty)
        {
            return null;
        }

        if (FindSameChange(previousReport, report) is { } progress)
        {
            return report.Remaining.Length <= progress.Total
                ? progress with
                {
                    Done = Math.Max(progress.Done, progress.Total - report.Remaining.Length),
                }
                : progress with
                {
                    Total = progress.Done + report.Remaining.Length,
                };
        }

        // A commit that arrives during a change continues its count.
        var doneCount = previousReport?.Progress is { } previousProgress
            ? previousProgress.Done + Math.Max(0, previousReport.Remaining.Length - report.Remaining.Length)
            : 0;
        return new(doneCount, doneCount + report.Remaining.Length);
    }

    /// <summary>Returns the progress that the previous report has reached in the same unfinished change, or null.</summary>
    internal static StepProgress? FindSameChange(ClusterReport? previousReport, ClusterReport report)
    {
        var isFinished = report.IsAtRest || report.Blocker is { RefusesManifest: true };
        return isFinished || previousReport?.Revision != report.Revision
            ? null
            : previousReport?.Progress ?? previousReport?.InterruptedProgress;
    }
}
