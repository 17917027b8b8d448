using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands;

/// <summary>Derives verdicts from findings, plans and reports.</summary>
internal static class Verdicts
{
    /// <summary>Blockers that only a new commit can resolve. Blockers that need an approval are checked separately.</summary>
    private static readonly BlockerRule[] EndedByCommit = [ReconcileBlockers.DocumentUnusable, AdmissionBlockers.TooManyChanged];

    public static Verdict Of(Finding finding) => finding.Severity == FindingSeverity.Error ? Verdict.Blocked : Verdict.Done;

    /// <param name="needsCommit">True if an approval is missing or the cluster skips a selected resource.</param>
    public static Verdict Of(PlanVerdict plan, bool needsCommit) =>
        plan switch
        {
            // A newer operator can return a value that this CLI does not know.
            _ when plan == PlanVerdict.Unknown || !Enum.IsDefined(plan) => Verdict.Unknown,
            _ when needsCommit => Verdict.Blocked,
            PlanVerdict.Refused => Verdict.Blocked,
            PlanVerdict.Changes or PlanVerdict.ReportOnly => Verdict.Changes,
            PlanVerdict.Waits => Verdict.Waiting,
            _ => Verdict.Done,
        };

    /// <summary>
    /// Returns the verdict of a command that has stopped waiting for a cluster. If the operator is not allowed to change the cluster, the
    /// cluster might not match Git and therefore counts as blocked.
    /// </summary>
    public static Verdict AfterWaiting(ClusterReport report) =>
        report.Phase switch
        {
            ClusterPhase.Converged when report.LeftOut.IsEmpty => Verdict.Done,
            ClusterPhase.Progressing => Verdict.Waiting,
            _ => Verdict.Blocked,
        };

    /// <summary>Returns true if waiting cannot clear a blocker, because the blocker requires a new commit.</summary>
    public static bool NeedsCommit(Blocker? blocker) =>
        blocker is not null && (blocker.NeedsApproval() || EndedByCommit.Contains(blocker.Kind));
}
