using System.Collections.Immutable;
using System.CommandLine;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>
/// Checks manifests with an external tool, such as promtool, for the <c>validate</c> command. The tool finds errors that the operator's own
/// validation cannot detect. The check does not need a live cluster.
/// </summary>
public interface IDocumentCheck
{
    /// <summary>The flags that this check adds to the <c>validate</c> command.</summary>
    ImmutableArray<Option> Options { get; }

    /// <param name="parsed">The parsed command line, which contains the values of <see cref="Options"/>.</param>
    Task<DocumentCheckResult> CheckAsync(DesiredState state, ParseResult parsed, CancellationToken cancellationToken);
}

/// <param name="Unread">A sentence that names the skipped checks, the reason and the fix. Null if no check was skipped.</param>
public sealed record DocumentCheckResult(ImmutableArray<Finding> Findings, string? Unread);
