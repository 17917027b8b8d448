namespace GitOpsOperator.Reconcile.Reporting;

/// <summary>The progress of a change, counted in steps. Bookkeeping steps are excluded.</summary>
/// <param name="Total">
/// The number of completed steps plus the number of remaining steps. The total increases if the change needs more steps than planned.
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

        var doneCount = 0;
        if (previousReport is { Phase: ClusterPhase.Progressing, Progress: { } previousProgress })
        {
            var newlyDoneCount = Math.Max(0, previousReport.Remaining.Length - report.Remaining.Length);
            doneCount = previousProgress.Done + newlyDoneCount;
        }
        return new(doneCount, doneCount + report.Remaining.Length);
    }
}
