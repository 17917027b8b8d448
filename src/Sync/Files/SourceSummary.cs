using System.Collections.Immutable;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Sync.Files;

/// <summary>A Flux or Argo CD source, remote base or chart that was skipped while a revision was read.</summary>
/// <param name="Owner">The Flux Kustomization, Application or kustomization that refers to the source.</param>
/// <param name="Reference">The path, URL or chart name.</param>
public sealed record SkippedSource(string Owner, string Reference, Finding Warning);

/// <summary>
/// Records the origin of a revision's manifests, so that the operator does not mistake an unreadable source for a deletion.
/// </summary>
/// <param name="ManifestCounts">The number of manifests and manifest files that each owner includes, directly or indirectly.</param>
public sealed record SourceSummary(ImmutableDictionary<string, int> ManifestCounts, ImmutableArray<SkippedSource> Skipped)
{
    public static readonly SourceSummary Empty = new(ImmutableDictionary<string, int>.Empty, []);

    /// <summary>
    /// Returns an error if manifests have disappeared because their source is now skipped, for example after it was pinned to a tag. Flux
    /// and Argo CD still apply those manifests, so removing them would drop alerts and release clusters.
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
                    "cannot read a source that used to provide manifests. Revert this change. To stop managing those manifests, first "
                    + $"remove them in a separate commit. Cause: {lost.Warning.Message}",
            };
    }
}
