using System.Collections.Immutable;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Sync.Files;

/// <summary>
/// A source of manifests that the operator skipped while reading a revision. It can be a Flux or Argo CD source, a remote Kustomize base or
/// a Helm chart.
/// </summary>
/// <param name="Owner">The Flux Kustomization, Argo CD Application or kustomization that refers to the source.</param>
/// <param name="Reference">The path, URL or chart name.</param>
public sealed record SkippedSource(string Owner, string Reference, Finding Warning);

/// <summary>
/// Records which sources provided a revision's manifests, so that the operator does not mistake an unreadable source for deleted manifests.
/// </summary>
/// <param name="ManifestCounts">
/// The number of manifests and manifest files that each Flux Kustomization, Argo CD Application or kustomization includes, directly or
/// indirectly.
/// </param>
public sealed record SourceSummary(ImmutableDictionary<string, int> ManifestCounts, ImmutableArray<SkippedSource> Skipped)
{
    public static readonly SourceSummary Empty = new(ImmutableDictionary<string, int>.Empty, []);

    /// <summary>
    /// Returns an error if manifests have disappeared because the operator now skips their source. This happens, for example, after a Flux
    /// source is pinned to a tag. Flux or Argo CD still applies those manifests. Treating the manifests as deleted would make the operator
    /// drop alerts and stop managing clusters.
    /// </summary>
    public Finding? FindLostSource(SourceSummary before)
    {
        var known = before.Skipped.Select(source => (source.Owner, source.Reference)).ToHashSet();
        var lost = Skipped.FirstOrDefault(source =>
            !known.Contains((source.Owner, source.Reference))
            && ManifestCounts.GetValueOrDefault(source.Owner) < before.ManifestCounts.GetValueOrDefault(source.Owner)
        );
        return lost is null
            ? null
            : lost.Warning with
            {
                Severity = FindingSeverity.Error,
                Message =
                    "this change makes the operator skip a source that used to provide manifests. Revert the change. If you meant to stop "
                    + $"managing those manifests, first remove them in a separate commit. Details: {lost.Warning.Message}",
            };
    }
}
