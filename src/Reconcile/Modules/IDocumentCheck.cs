using System.Collections.Immutable;
using System.CommandLine;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>
/// Runs a domain's external tool on manifests for the <c>validate</c> command. The tool finds errors that the manifest reader cannot
/// detect, and does not need a live cluster.
/// </summary>
public interface IDocumentCheck
{
    /// <summary>The domain-specific flags of <c>validate</c>.</summary>
    ImmutableArray<Option> Options { get; }

    /// <param name="parsed">The parsed command line, which contains the values of <see cref="Options"/>.</param>
    Task<DocumentCheckResult> CheckAsync(DesiredState state, ParseResult parsed, CancellationToken cancellationToken);
}

/// <param name="Unread">A sentence that names the skipped checks, the reason and the fix. Null if no check was skipped.</param>
public sealed record DocumentCheckResult(ImmutableArray<Finding> Findings, string? Unread);
