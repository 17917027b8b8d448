using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Cli.Results;

internal static class Verdicts
{
    /// <summary>Blockers that only a new commit can resolve. Blockers that need an approval are checked separately.</summary>
    private static readonly BlockerRule[] ResolvedByCommit = [ReconcileBlockers.ManifestUnusable, ChangeControlBlockers.TooManyChanged];

    /// <summary>Returns the verdict that takes precedence, or <see cref="Verdict.Done"/> if there is none.</summary>
    public static Verdict Combine(params IEnumerable<Verdict> verdicts) => verdicts.DefaultIfEmpty().Max();

    public static Verdict From(Finding finding) => finding.Severity == FindingSeverity.Error ? Verdict.Blocked : Verdict.Done;

    /// <summary>
    /// Returns the verdict of a command that has stopped waiting for a cluster. If the operator is not allowed to change the cluster, the
    /// cluster might not match Git and therefore counts as blocked.
    /// </summary>
    public static Verdict FromFinalReport(ClusterReport report) =>
        report switch
        {
            _ when FindRejectionReason(report) is not null => Verdict.Blocked,
            { Phase: ClusterPhase.Progressing } => Verdict.Waiting,
            { Phase: ClusterPhase.Converged, Skipped.IsEmpty: true } => Verdict.Done,
            _ => Verdict.Blocked,
        };

    /// <summary>Returns the reason why the newest manifest was rejected or deferred. The cluster may still use an older one.</summary>
    public static string? FindRejectionReason(ClusterReport report) =>
        report.Conditions.FirstOrDefault(condition => condition is { Type: "Accepted", Status: false })?.Message;

    /// <summary>Returns true if waiting cannot clear a blocker, because the blocker requires a new commit.</summary>
    public static bool NeedsCommit(Blocker? blocker)
    {
        // The approval of a restart check is optional, because the check may pass later.
        if (blocker is null || blocker.Kind == ReconcileBlockers.ReplacementCannotStart)
        {
            return false;
        }

        return blocker.NeedsApproval() || ResolvedByCommit.Contains(blocker.Kind);
    }
}
