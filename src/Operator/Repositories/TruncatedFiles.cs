using System.Collections.Immutable;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>
/// Finds the clusters whose manifests were lost when a file was truncated. The check uses only the file's Git history, so a restarted
/// operator and a pull request review get the same result. Each instance covers one revision.
/// </summary>
/// <param name="readVersions">Returns the versions of a file, newest first.</param>
internal sealed class TruncatedFiles(DocumentReader reader, Func<string, IEnumerable<SourceFile>> readVersions)
{
    /// <summary>
    /// The maximum number of file versions to examine. Without a limit, the search would read the whole history of an append-only file.
    /// </summary>
    private const int MaxVersions = 20;

    private readonly Dictionary<string, ImmutableHashSet<ClusterKey>> _lost = [];
    private readonly Dictionary<string, bool> _abrupt = [];

    /// <summary>
    /// Returns the clusters that were defined in the missing part of the file. The result is empty if the file is not truncated.
    /// </summary>
    /// <exception cref="IOException">The local Git mirror is damaged.</exception>
    public ImmutableHashSet<ClusterKey> FindLostClusters(string path)
    {
        if (!_lost.TryGetValue(path, out var lost))
        {
            _lost[path] = lost = FindCut(path) is var (current, complete)
                ? [.. reader.ListClusters(complete).Except(reader.ListClusters(current))]
                : [];
        }

        return lost;
    }

    /// <summary>
    /// Returns true if the file's most recent commit truncated it. This check is for files that include other files, such as a list of Flux
    /// Kustomizations.
    /// </summary>
    /// <exception cref="IOException">The local Git mirror is damaged.</exception>
    public bool EndsAbruptly(string path)
    {
        if (!_abrupt.TryGetValue(path, out var isAbrupt))
        {
            _abrupt[path] = isAbrupt =
                readVersions(path).Take(2).DistinctBy(version => version.BlobId).ToList() is [var current, var previous]
                && Truncation.EndsAbruptly(current.Content.Span, previous.Content.Span);
        }

        return isAbrupt;
    }

    /// <summary>
    /// Finds the last complete version of a truncated file. The search skips consecutive truncated versions, because a failing generator
    /// can truncate a file at a different position in each commit.
    /// </summary>
    private (SourceFile Current, SourceFile Complete)? FindCut(string path)
    {
        using var versions = readVersions(path).Take(MaxVersions).GetEnumerator();
        if (!versions.MoveNext())
        {
            return null;
        }

        var current = versions.Current;
        var newer = current;
        var longest = current;
        while (versions.MoveNext())
        {
            var older = versions.Current;
            var hasGrown = newer.Content.Span.StartsWith(older.Content.Span);
            if (!hasGrown && !Truncation.IsCutOff(newer.Content.Span, older.Content.Span))
            {
                break;
            }

            if (older.Content.Span.StartsWith(longest.Content.Span) && Truncation.IsCutOff(current.Content.Span, older.Content.Span))
            {
                longest = older;
            }

            newer = older;
        }

        return longest == current ? null : (current, longest);
    }
}
