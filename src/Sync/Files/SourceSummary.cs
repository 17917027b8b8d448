using System.Collections.Immutable;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Sync.Files;

/// <summary>A Flux or Argo CD source, a remote base or a chart that a reading has left out.</summary>
/// <param name="Owner">Identifies the Flux Kustomization, Application or kustomization that refers to it.</param>
/// <param name="Reference">The path, URL or chart name.</param>
public sealed record SkippedSource(string Owner, string Reference, Finding Warning);

/// <summary>Records where a reading's manifests come from, so that a source that can no longer be read does not count as deleted.</summary>
/// <param name="ManifestCounts">The number of manifests and manifest files that each owner includes, directly or through others.</param>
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
