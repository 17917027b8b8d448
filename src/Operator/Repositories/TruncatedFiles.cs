using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>
/// Finds the clusters whose manifests were lost when a file was truncated. The check uses only the file's Git history, so a restarted
/// operator and a pull request review get the same result. Each instance covers one revision.
/// </summary>
/// <param name="readVersions">Returns the versions of a file, newest first.</param>
internal sealed class TruncatedFiles(ManifestReader reader, Func<string, IEnumerable<SourceFile>> readVersions)
{
    /// <summary>
    /// The maximum number of file versions to examine. Without a limit, the search would read the whole history of an append-only file.
    /// </summary>
    private const int MaxVersions = 20;

    private readonly Dictionary<string, ImmutableHashSet<ClusterKey>> _lostClustersByPath = [];
    private readonly Dictionary<string, bool> _endsAbruptlyByPath = [];

    /// <summary>
    /// Returns the clusters that were defined in the missing part of the file. The result is empty if the file is not truncated.
    /// </summary>
    /// <exception cref="IOException">The local Git mirror is damaged.</exception>
    public ImmutableHashSet<ClusterKey> FindLostClusters(string path)
    {
        if (!_lostClustersByPath.TryGetValue(path, out var clusters))
        {
            var truncation = FindTruncation(path);
            clusters = truncation is null
                ? []
                : [.. reader.ListClusters(truncation.CompleteVersion).Except(reader.ListClusters(truncation.CurrentVersion))];
            _lostClustersByPath[path] = clusters;
        }

        return clusters;
    }

    /// <summary>
    /// Returns true if the file's most recent commit truncated it. This check is for files that include other files, such as a list of Flux
    /// Kustomizations.
    /// </summary>
    /// <exception cref="IOException">The local Git mirror is damaged.</exception>
    public bool EndsAbruptly(string path)
    {
        if (!_endsAbruptlyByPath.TryGetValue(path, out var isAbrupt))
        {
            var versions = readVersions(path).Take(2).DistinctBy(version => version.BlobId).ToList();
            isAbrupt =
                versions is [var currentVersion, var previousVersion]
                && Truncation.EndsAbruptly(currentVersion.Content.Span, previousVersion.Content.Span);
            _endsAbruptlyByPath[path] = isAbrupt;
        }

        return isAbrupt;
    }

    /// <summary>
    /// Finds the last complete version of a truncated file. The search skips consecutive truncated versions, because a failing generator
    /// can truncate a file at a different position in each commit.
    /// </summary>
    private TruncatedFile? FindTruncation(string path)
    {
        using var versions = readVersions(path).Take(MaxVersions).GetEnumerator();
        if (!versions.MoveNext())
        {
            return null;
        }

        var currentVersion = versions.Current;
        var newerVersion = currentVersion;
        var completeVersion = currentVersion;
        while (versions.MoveNext())
        {
            var olderVersion = versions.Current;
            var hasGrown = newerVersion.Content.Span.StartsWith(olderVersion.Content.Span);
            if (!hasGrown && !Truncation.IsTruncated(newerVersion.Content.Span, olderVersion.Content.Span))
            {
                break;
            }

            var extendsComplete = olderVersion.Content.Span.StartsWith(completeVersion.Content.Span);
            if (extendsComplete && Truncation.IsTruncated(currentVersion.Content.Span, olderVersion.Content.Span))
            {
                completeVersion = olderVersion;
            }

            newerVersion = olderVersion;
        }

        return completeVersion == currentVersion ? null : new(currentVersion, completeVersion);
    }

    private sealed record TruncatedFile(SourceFile CurrentVersion, SourceFile CompleteVersion);
}
