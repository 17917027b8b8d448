using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>
/// Checks a pull request against the size limits before a trial merge. A merge in libgit2 walks entire trees without a limit. A malicious
/// pull request could nest a few small trees so that they expand to billions of entries.
/// </summary>
internal sealed class MergeCost(Repository repository, RepositoryLimits limits)
{
    private int _entries;

    /// <summary>Applies the size limits to the files and folders that differ between the pull request and its merge base.</summary>
    /// <returns>A sentence fragment that describes the exceeded limit, or null if the pull request is within the limits.</returns>
    public string? FindExceededLimit(Tree baseTree, Tree proposed) =>
        baseTree.Id == proposed.Id ? null : FindExceededLimit(baseTree, proposed, 0);

    private string? FindExceededLimit(Tree? baseTree, Tree proposed, int depth)
    {
        if (depth > limits.MaxTreeDepth)
        {
            return $"has folders nested more than {limits.MaxTreeDepth} levels deep";
        }

        foreach (var entry in proposed)
        {
            var before = baseTree?[entry.Name];
            if (before?.Target.Id == entry.Target.Id)
            {
                continue;
            }

            _entries++;
            if (_entries > limits.MaxTreeEntries)
            {
                return $"changes more than {limits.MaxTreeEntries} files and folders";
            }

            var excess = entry.TargetType switch
            {
                TreeEntryTargetType.Tree => FindExceededLimit(before?.Target as Tree, (Tree)entry.Target, depth + 1),
                TreeEntryTargetType.Blob when before is { TargetType: TreeEntryTargetType.Blob } => CheckFileSize(entry),
                _ => null,
            };
            if (excess is not null)
            {
                return excess;
            }
        }

        return null;
    }

    // A merge loads both versions of a changed file into memory to compare their lines.
    private string? CheckFileSize(TreeEntry entry) =>
        repository.ObjectDatabase.RetrieveObjectMetadata(entry.Target.Id) is { } metadata && metadata.Size > limits.MaxTotalBytes
            ? $"contains a modified file that is too large ({metadata.Size} bytes)"
            : null;
}
