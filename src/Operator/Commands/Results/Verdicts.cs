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

    /// <summary>Returns the verdict that takes precedence, or <see cref="Verdict.Done"/> if there is none.</summary>
    public static Verdict Combine(params IEnumerable<Verdict> verdicts) => verdicts.DefaultIfEmpty().Max();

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
    /// Returns the verdict of a command that has stopped waiting for a cluster. Drift that remains in <c>report</c> mode is not a failure,
    /// but a member that the operator does not replace in that mode is. Any other blocker means that the cluster might not match Git.
    /// </summary>
    public static Verdict AfterWaiting(ClusterReport report) =>
        report switch
        {
            _ when FindRejection(report) is not null => Verdict.Blocked,
            { Phase: ClusterPhase.Progressing } => Verdict.Waiting,
            { Phase: ClusterPhase.Converged, LeftOut.IsEmpty: true } => Verdict.Done,
            { IsAtRest: true, LeftOut.IsEmpty: true } when report.Members.All(member => member.Healthy) => Verdict.Done,
            _ => Verdict.Blocked,
        };

    /// <summary>Checks the plan of a cluster that keeps its drift. The <c>report-only</c> blocker hides a change that is on hold.</summary>
    public static bool IsOnlyDrift(PlanVerdict? plan) => plan is PlanVerdict.ReportOnly or PlanVerdict.NothingToDo;

    /// <summary>Returns the reason why the newest manifest was rejected. The cluster may be applying or running an older one.</summary>
    public static string? FindRejection(ClusterReport report) =>
        report.Conditions.FirstOrDefault(condition => condition is { Type: "Accepted", Status: false })?.Message;

    /// <summary>Returns true if waiting cannot clear a blocker, because the blocker requires a new commit.</summary>
    public static bool NeedsCommit(Blocker? blocker) =>
        blocker is not null && (blocker.NeedsApproval() || EndedByCommit.Contains(blocker.Kind));
}
