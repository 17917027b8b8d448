using System.Collections.Immutable;
using GitOpsOperator.Operator.Outputs.Answers;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands;

/// <summary>What <c>plan</c> or <c>diff</c> prints of clusters, and what it could not find out.</summary>
internal sealed record ClusterAnswers(IReadOnlyCollection<CommandAnswer> Answers, ImmutableArray<Finding> Findings)
{
    /// <summary>The commits that the answers are about, a line for each repository.</summary>
    public ImmutableArray<string> Commits { get; init; } = [];

    /// <summary>What was not read or compared, each with the reason.</summary>
    public ImmutableArray<string> Unknown { get; init; } = [];

    /// <summary>Repositories and clusters that are not as the newest commit says yet, each with the reason.</summary>
    public ImmutableArray<string> Waiting { get; init; } = [];

    /// <summary>Documents with a fault that clusters go on without.</summary>
    public ImmutableArray<string> LeftOut { get; init; } = [];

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
        foreach (var line in Commits.Concat(Unknown).Concat(Waiting).Concat(LeftOut).Concat(Findings.Select(finding => finding.ToString())))
        {
            await Console.Error.WriteLineAsync(line);
        }
    }
}
