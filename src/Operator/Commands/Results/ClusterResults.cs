using System.Collections.Immutable;
using GitOpsOperator.Operator.Outputs.Answers;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands;

/// <summary>The per-cluster results of <c>plan</c> or <c>diff</c>, together with the items that the command could not evaluate.</summary>
internal sealed record ClusterResults(IReadOnlyCollection<CommandResponse> Answers, ImmutableArray<Finding> Findings)
{
    /// <summary>The commits that the results are based on, with one line for each repository.</summary>
    public ImmutableArray<string> Commits { get; init; } = [];

    /// <summary>Warnings that affect all results, such as an outdated checkout. They do not change the exit code.</summary>
    public ImmutableArray<string> Warnings { get; init; } = [];

    /// <summary>The repositories and clusters that could not be read or compared, each with the reason.</summary>
    public ImmutableArray<string> Unknown { get; init; } = [];

    /// <summary>The repositories and clusters that do not match the newest commit yet, each with the reason.</summary>
    public ImmutableArray<string> Waiting { get; init; } = [];

    /// <summary>The manifests that were rejected or excluded from clusters because of an error.</summary>
    public ImmutableArray<string> LeftOut { get; init; } = [];

    /// <summary>
    /// The checks that the command had to skip, each with the reason. The operator does perform these checks. Skipped checks do not change
    /// the exit code.
    /// </summary>
    public ImmutableArray<string> NotChecked { get; init; } = [];

    /// <summary>
    /// The last line of the output, which summarizes problems that are missing from the per-cluster results. Null if there are no such
    /// problems.
    /// </summary>
    public string? Caveat
    {
        get
        {
            var errors = Findings.Count(finding => finding.Severity == FindingSeverity.Error);
            var isAnyCalm = Answers.Any(answer => answer.Verdict == PlanVerdict.NothingToDo);
            (int Count, string Noun, string Words)[] faults =
            [
                (errors, "error", "in the manifests"),
                (isAnyCalm ? Answers.Count(answer => answer.NeedsCommit) : 0, "cluster", "waiting for a new commit"),
                (LeftOut.Length, "manifest", "rejected or skipped"),
                (Waiting.Length, "item", "not yet in sync with Git"),
                (Unknown.Length, "item", "not checked"),
            ];
            var said = faults
                .Where(fault => fault.Count > 0)
                .Select(fault => $"{ReviewMessages.Count(fault.Count, fault.Noun)} {fault.Words}")
                .ToList();
            return said.Count == 0 ? null : $"Problems found: {string.Join(", ", said)}.";
        }
    }

    public ExitCode Code =>
        ExitRule.Worst([
            ExitRule.CodeFor(Findings),
            .. Answers.Select(ExitRule.CodeFor),
            Unknown.IsEmpty ? ExitCode.Success : ExitCode.Error,
            LeftOut.IsEmpty ? ExitCode.Success : ExitCode.Blocked,
            Waiting.IsEmpty ? ExitCode.Success : ExitCode.Progressing,
        ]);

    /// <summary>Prints the commits, skipped checks and problems to standard error.</summary>
    public async Task PrintAsync()
    {
        string[] lines = [.. Commits, .. NotChecked, .. Unknown, .. Waiting, .. LeftOut, .. Findings.Select(finding => finding.ToString())];
        foreach (var line in lines)
        {
            await Console.Error.WriteLineAsync(line);
        }
    }
}
