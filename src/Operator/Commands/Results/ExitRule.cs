using System.Collections.Immutable;
using GitOpsOperator.Operator.Outputs.Answers;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands;

/// <summary>
/// Chooses the exit code for all commands. A command succeeds only if it read and compared every requested item and found no problems.
/// </summary>
internal static class ExitRule
{
    /// <summary>The exit codes in order of precedence. If several codes apply, the command returns the code that is listed first.</summary>
    private static readonly ImmutableArray<ExitCode> ByWeight =
    [
        ExitCode.Error,
        ExitCode.Blocked,
        ExitCode.Unmanaged,
        ExitCode.Changes,
        ExitCode.Progressing,
    ];

    public static ExitCode Worst(params IEnumerable<ExitCode> codes)
    {
        var all = codes.ToHashSet();
        return all.Overlaps(ByWeight) ? ByWeight.First(all.Contains) : ExitCode.Success;
    }

    public static ExitCode CodeFor(IEnumerable<Finding> findings) =>
        findings.Any(finding => finding.Severity == FindingSeverity.Error) ? ExitCode.Blocked : ExitCode.Success;

    public static ExitCode CodeFor(CommandResponse answer) =>
        answer switch
        {
            { IsUnmanaged: true } => ExitCode.Unmanaged,
            { Verdict: PlanVerdict.Unknown } => ExitCode.Error,
            { NeedsCommit: true } or { Verdict: PlanVerdict.Refused } => ExitCode.Blocked,
            { Verdict: PlanVerdict.Changes or PlanVerdict.ReportOnly } => ExitCode.Changes,
            { Verdict: PlanVerdict.Waits } => ExitCode.Progressing,
            _ => ExitCode.Success,
        };

    /// <summary>
    /// Returns the exit code for a cluster's report. If the operator is not allowed to change the cluster, the cluster might not match Git
    /// and therefore counts as blocked.
    /// </summary>
    public static ExitCode CodeFor(ClusterReport report) =>
        report.Phase switch
        {
            ClusterPhase.Converged when report.LeftOut.IsEmpty => ExitCode.Success,
            ClusterPhase.Progressing => ExitCode.Progressing,
            _ => ExitCode.Blocked,
        };
}
