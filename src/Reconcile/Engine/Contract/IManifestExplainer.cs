using System.CommandLine;

namespace GitOpsOperator.Reconcile.Engine.Contract;

/// <summary>Explains a cluster's manifests offline for the <c>explain KIND/NAME PATH</c> command.</summary>
public interface IManifestExplainer
{
    ImmutableArray<Option> Options { get; }

    Task<ManifestExplanation> ExplainAsync(ClusterManifest manifest, ParseResult parseResult, CancellationToken cancellationToken);
}

/// <param name="Text">The explanation, without a trailing newline.</param>
/// <param name="IsUsable">Whether the manifests produce a usable configuration.</param>
public sealed record ManifestExplanation(string Text, bool IsUsable);
