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

    private readonly Dictionary<string, ImmutableHashSet<ClusterKey>> _lostClusters = [];
    private readonly Dictionary<string, bool> _endsAbruptly = [];

    /// <summary>
    /// Returns the clusters that were defined in the missing part of the file. The result is empty if the file is not truncated.
    /// </summary>
    /// <exception cref="IOException">The local Git mirror is damaged.</exception>
    public ImmutableHashSet<ClusterKey> FindLostClusters(string path)
    {
        if (!_lostClusters.TryGetValue(path, out var clusters))
        {
            clusters = FindTruncation(path) is var (current, complete)
                ? [.. reader.ListClusters(complete).Except(reader.ListClusters(current))]
                : [];
            _lostClusters[path] = clusters;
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
        if (!_endsAbruptly.TryGetValue(path, out var isAbrupt))
        {
            var versions = readVersions(path).Take(2).DistinctBy(version => version.BlobId).ToList();
            isAbrupt = versions is [var current, var previous] && Truncation.EndsAbruptly(current.Content.Span, previous.Content.Span);
            _endsAbruptly[path] = isAbrupt;
        }

        return isAbrupt;
    }

    /// <summary>
    /// Finds the last complete version of a truncated file. The search skips consecutive truncated versions, because a failing generator
    /// can truncate a file at a different position in each commit.
    /// </summary>
    private (SourceFile Current, SourceFile Complete)? FindTruncation(string path)
    {
        using var versions = readVersions(path).Take(MaxVersions).GetEnumerator();
        if (!versions.MoveNext())
        {
            return null;
        }

        var current = versions.Current;
        var newer = current;
        var completeVersion = current;
        while (versions.MoveNext())
        {
            var older = versions.Current;
            var hasGrown = newer.Content.Span.StartsWith(older.Content.Span);
            if (!hasGrown && !Truncation.IsTruncated(newer.Content.Span, older.Content.Span))
            {
                break;
            }

            var extendsComplete = older.Content.Span.StartsWith(completeVersion.Content.Span);
            if (extendsComplete && Truncation.IsTruncated(current.Content.Span, older.Content.Span))
            {
                completeVersion = older;
            }

            newer = older;
        }

        return completeVersion == current ? null : (current, completeVersion);
    }
}
