using System.Collections.Immutable;
using GitOpsOperator.Operator.Outputs.Answers;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands;

/// <summary>What <c>plan</c> or <c>diff</c> prints of clusters, and what it could not find out.</summary>
internal sealed record ClusterAnswers(IReadOnlyCollection<CommandAnswer> Answers, ImmutableArray<Finding> Findings)
{
    /// <summary>The commits that the answers are about, a line for each repository.</summary>
    public ImmutableArray<string> Commits { get; init; } = [];

    /// <summary>Reasons to distrust all answers, such as an outdated checkout. They do not change the exit code.</summary>
    public ImmutableArray<string> Warnings { get; init; } = [];

    /// <summary>What was not read or compared, each with the reason.</summary>
    public ImmutableArray<string> Unknown { get; init; } = [];

    /// <summary>Repositories and clusters that are not as the newest commit says yet, each with the reason.</summary>
    public ImmutableArray<string> Waiting { get; init; } = [];

    /// <summary>Documents with a fault that clusters go on without.</summary>
    public ImmutableArray<string> LeftOut { get; init; } = [];

    /// <summary>Checks that the operator makes and the command could not, each with the reason. They do not change the code.</summary>
    public ImmutableArray<string> NotChecked { get; init; } = [];

    /// <summary>The last line of the output if the answers alone would read as if all were in order. Null otherwise.</summary>
    public string? Caveat
    {
        get
        {
            var errors = Findings.Count(finding => finding.Severity == FindingSeverity.Error);
            var isAnyCalm = Answers.Any(answer => answer.Verdict == PlanVerdict.NothingToDo);
            (int Count, string Noun, string Words)[] faults =
            [
                (errors, "error", "in the documents"),
                (isAnyCalm ? Answers.Count(answer => answer.NeedsCommit) : 0, "cluster", "in need of another commit"),
                (LeftOut.Length, "document", "refused or left out"),
                (Waiting.Length, "item", "not as git says yet"),
                (Unknown.Length, "item", "not looked at"),
            ];
            var said = faults
                .Where(fault => fault.Count > 0)
                .Select(fault => $"{ReviewMessages.Count(fault.Count, fault.Noun)} {fault.Words}")
                .ToList();
            return said.Count == 0 ? null : $"Not in order: {string.Join(", ", said)}.";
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

    /// <summary>Prints to standard error what the answers themselves do not say.</summary>
    public async Task PrintAsync()
    {
        string[] lines = [.. Commits, .. NotChecked, .. Unknown, .. Waiting, .. LeftOut, .. Findings.Select(finding => finding.ToString())];
        foreach (var line in lines)
        {
            await Console.Error.WriteLineAsync(line);
        }
    }
}
