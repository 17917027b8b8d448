namespace GitOpsOperator.Sync.Files;

/// <summary>
/// A source of manifests that the operator skipped while reading a revision. It can be a Flux or Argo CD source, a remote Kustomize base or
/// a Helm chart.
/// </summary>
/// <param name="Owner">The Flux Kustomization, Argo CD Application or kustomization that refers to the source.</param>
/// <param name="Reference">The path, URL or chart name.</param>
public sealed record SkippedSource(string Owner, string Reference, Finding Warning)
{
    /// <summary>True for a chart from a Helm repository, which cannot apply the files of this repository.</summary>
    public bool IsExternal { get; init; }
}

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

    /// <summary>For each file with manifests, the number of sources that read it.</summary>
    public ImmutableDictionary<string, int> ReaderCounts { get; init; } = ImmutableDictionary<string, int>.Empty;

    /// <summary>The files with manifests that are read without any source.</summary>
    public ImmutableHashSet<string> PlainFiles { get; init; } = [];

    /// <summary>The warning for each file that is omitted because its folder belongs to a source.</summary>
    public ImmutableDictionary<string, Finding> ClaimedFiles { get; init; } = ImmutableDictionary<string, Finding>.Empty;

    /// <summary>
    /// Returns an error if manifests have disappeared because the operator now skips their source. This happens, for example, after a Flux
    /// source is pinned to a tag. Flux or Argo CD still applies those manifests. Treating the manifests as deleted would make the operator
    /// drop alerts and stop managing clusters.
    /// </summary>
    /// <param name="isOmitted">Returns true if a file exists, but the operator does not read it.</param>
    public Finding? FindLostSourceError(SourceSummary previousSummary, Func<string, bool> isOmitted)
    {
        var warning = FindNewlySkippedProvider(previousSummary, isOmitted)?.Warning ?? FindNewClaimWarning(previousSummary);
        if (warning is null)
        {
            return null;
        }

        return warning with
        {
            Severity = FindingSeverity.Error,
            Message =
                "this change makes the operator skip a source that used to provide manifests. Revert the change. If you meant to stop "
                + $"managing those manifests, first remove them in a separate commit. Details: {warning.Message}",
        };
    }

    private SkippedSource? FindNewlySkippedProvider(SourceSummary previousSummary, Func<string, bool> isOmitted)
    {
        var previouslySkippedKeys = previousSummary.Skipped.Select(source => (source.Owner, source.Reference)).ToHashSet();
        var newlySkippedSources = Skipped.RemoveAll(source => previouslySkippedKeys.Contains((source.Owner, source.Reference)));
        foreach (var source in newlySkippedSources)
        {
            if (ManifestCounts.GetValueOrDefault(source.Owner) < previousSummary.ManifestCounts.GetValueOrDefault(source.Owner))
            {
                return source;
            }
        }

        // A skipped source with a new name may have replaced the source that read a file.
        var localSource = newlySkippedSources.FirstOrDefault(source => !source.IsExternal);
        return localSource is not null && HasLostFile(previousSummary, isOmitted) ? localSource : null;
    }

    private bool HasLostFile(SourceSummary previousSummary, Func<string, bool> isOmitted) =>
        previousSummary.PlainFiles.Any(isOmitted)
        || previousSummary.ReaderCounts.Any(file => HasLostReader(file.Key, file.Value, isOmitted));

    private bool HasLostReader(string file, int previousReaderCount, Func<string, bool> isOmitted)
    {
        if (ReaderCounts.TryGetValue(file, out var readerCount))
        {
            return readerCount < previousReaderCount;
        }

        return PlainFiles.Contains(file) || isOmitted(file);
    }

    /// <summary>Finds a plain file that a source now claims, or a file that may have moved into a skipped source.</summary>
    private Finding? FindNewClaimWarning(SourceSummary previousSummary)
    {
        var previousFiles = previousSummary.PlainFiles.Union(previousSummary.ReaderCounts.Keys);
        var missingFiles = previousFiles.Except([.. PlainFiles, .. ReaderCounts.Keys, .. ClaimedFiles.Keys]);
        var skipsLocalSource = Skipped.Any(source => !source.IsExternal);
        var movedFileNames = skipsLocalSource ? missingFiles.Select(Path.GetFileName).ToHashSet() : [];
        var newlyClaimedFiles = ClaimedFiles.RemoveRange(previousSummary.ClaimedFiles.Keys);
        foreach (var (file, warning) in newlyClaimedFiles.OrderBy(claim => claim.Key, StringComparer.Ordinal))
        {
            if (previousSummary.PlainFiles.Contains(file) || movedFileNames.Contains(Path.GetFileName(file)))
            {
                return warning;
            }
        }

        return null;
    }
}
