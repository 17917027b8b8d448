using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands;

/// <summary>A command's conclusion about a cluster, a repository or a manifest. Later values take precedence over earlier values.</summary>
internal enum Verdict
{
    /// <summary>The command checked the item and found no problem.</summary>
    Done,

    /// <summary>The item does not match Git yet, and the operator continues without a new commit.</summary>
    Waiting,

    Changes,

    /// <summary>The cluster's manifest was removed.</summary>
    Unmanaged,

    /// <summary>A validation error, a rule or a missing approval blocks the change.</summary>
    Blocked,

    /// <summary>The command could not read or check the item.</summary>
    Unknown,
}

/// <summary>Derives verdicts from plans, reviews and reports, and derives the exit code of every command from its verdicts.</summary>
internal static class Verdicts
{
    /// <summary>Blockers that only a new commit can resolve. Blockers that need an approval are checked separately.</summary>
    private static readonly BlockerRule[] EndedByCommit = [ReconcileBlockers.DocumentUnusable, AdmissionBlockers.TooManyChanged];

    /// <summary>Returns the exit code. A command succeeds only if it checked every requested item and found no problems.</summary>
    public static ExitCode ToExitCode(params IEnumerable<Verdict> verdicts) =>
        verdicts.DefaultIfEmpty().Max() switch
        {
            Verdict.Done => ExitCode.Success,
            Verdict.Waiting => ExitCode.Progressing,
            Verdict.Changes => ExitCode.Changes,
            Verdict.Unmanaged => ExitCode.Unmanaged,
            Verdict.Blocked => ExitCode.Blocked,
            _ => ExitCode.Error,
        };

    public static Verdict Of(Finding finding) => finding.Severity == FindingSeverity.Error ? Verdict.Blocked : Verdict.Done;

    /// <param name="needsCommit">True if an approval is missing or the cluster skips a selected resource.</param>
    public static Verdict Of(PlanVerdict plan, bool needsCommit) =>
        plan switch
        {
            // A newer operator can return a value that this CLI does not know.
            _ when !Enum.IsDefined(plan) => Verdict.Unknown,
            _ when needsCommit => Verdict.Blocked,
            PlanVerdict.Refused => Verdict.Blocked,
            PlanVerdict.Changes => Verdict.Changes,
            PlanVerdict.Waits => Verdict.Waiting,
            _ => Verdict.Done,
        };

    /// <summary>Returns the verdict on the merge as a whole. Each changed cluster also has its own verdict.</summary>
    public static Verdict Of(Review review) =>
        review.Verdict is ReviewVerdict.Invalid or ReviewVerdict.Refused or ReviewVerdict.NeedsApproval ? Verdict.Blocked : Verdict.Done;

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
