using System.Collections.Immutable;
using GitOpsOperator.Operator.Outputs.Answers;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands;

/// <summary>
/// The rule by which every command chooses its exit code, as docs/cli.md has it: success only if everything that the command was asked
/// about was read, compared and is in order.
/// </summary>
internal static class ExitRule
{
    /// <summary>What a command ends with if several codes apply: the first of these.</summary>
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

    public static ExitCode CodeFor(CommandAnswer answer) =>
        answer switch
        {
            { IsUnmanaged: true } => ExitCode.Unmanaged,
            { NeedsCommit: true } or { Verdict: PlanVerdict.Refused } => ExitCode.Blocked,
            { Verdict: PlanVerdict.Changes } => ExitCode.Changes,
            { Verdict: PlanVerdict.Waits } => ExitCode.Progressing,
            _ => ExitCode.Success,
        };

    /// <summary>Returns whether a cluster is as git says. One that may not be changed is not known to be.</summary>
    public static ExitCode CodeFor(ClusterReport report) =>
        report.Phase switch
        {
            ClusterPhase.Converged when report.LeftOut.IsEmpty => ExitCode.Success,
            ClusterPhase.Progressing => ExitCode.Progressing,
            _ => ExitCode.Blocked,
        };
}
