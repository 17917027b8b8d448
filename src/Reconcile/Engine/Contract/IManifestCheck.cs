using System.CommandLine;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Reconcile.Engine.Contract;

/// <summary>
/// An additional check of the <c>validate</c> command, such as a promtool run. The check does not need a live cluster. If the check returns
/// an existing warning as an error, the error replaces the warning.
/// </summary>
public interface IManifestCheck
{
    ImmutableArray<Option> Options { get; }

    /// <param name="files">The files that were read, including the manifests of other tools.</param>
    Task<ManifestCheckResult> CheckAsync(
        DesiredState state,
        IReadOnlyCollection<SourceFile> files,
        ParseResult parseResult,
        CancellationToken cancellationToken
    );
}

/// <param name="SkippedChecks">A line for each skipped check, with the reason and the fix.</param>
public sealed record ManifestCheckResult(ImmutableArray<Finding> Findings, ImmutableArray<string> SkippedChecks)
{
    /// <summary>Advice that counts neither as an error nor as a warning.</summary>
    public ImmutableArray<string> Notes { get; init; } = [];
}
