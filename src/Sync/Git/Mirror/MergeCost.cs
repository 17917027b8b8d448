using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>
/// Checks a pull request against the size limits before a trial merge. A merge in libgit2 walks entire trees without a limit. A malicious
/// pull request could nest a few small trees so that they expand to billions of entries.
/// </summary>
internal sealed class MergeCost(Repository repository, RepositoryLimits limits)
{
    private int _changedEntryCount;

    /// <summary>Applies the size limits to the files and folders that differ between the pull request and its merge base.</summary>
    /// <returns>A sentence fragment that describes the exceeded limit, or null if the pull request is within the limits.</returns>
    public string? FindExceededLimit(Tree baseTree, Tree proposed) =>
        baseTree.Id == proposed.Id ? null : FindExceededLimit(baseTree, proposed, depth: 0);

    private string? FindExceededLimit(Tree? baseTree, Tree proposedTree, int depth)
    {
        if (depth > limits.MaxTreeDepth)
        {
            return $"has folders nested more than {limits.MaxTreeDepth} levels deep";
        }

        foreach (var proposedEntry in proposedTree)
        {
            var baseEntry = baseTree?[proposedEntry.Name];
            var isChanged = baseEntry?.Target.Id != proposedEntry.Target.Id;
            if (isChanged && CountChangeAgainstLimits(baseEntry, proposedEntry, depth) is { } exceededLimit)
            {
                return exceededLimit;
            }
        }

        return null;
    }

    /// <returns>A sentence fragment that describes the exceeded limit, or null if the change is within the limits.</returns>
    private string? CountChangeAgainstLimits(TreeEntry? baseEntry, TreeEntry proposedEntry, int depth)
    {
        _changedEntryCount++;
        if (_changedEntryCount > limits.MaxTreeEntries)
        {
            return $"changes more than {limits.MaxTreeEntries} files and folders";
        }

        return proposedEntry.TargetType switch
        {
            TreeEntryTargetType.Tree => FindExceededLimit(baseEntry?.Target as Tree, (Tree)proposedEntry.Target, depth + 1),
            TreeEntryTargetType.Blob when baseEntry is { TargetType: TreeEntryTargetType.Blob } => FindFileSizeError(proposedEntry),
            _ => null,
        };
    }

    // A merge loads both versions of a changed file into memory to compare their lines.
    private string? FindFileSizeError(TreeEntry entry) =>
        repository.ObjectDatabase.RetrieveObjectMetadata(entry.Target.Id) is { } metadata && metadata.Size > limits.MaxTotalBytes
            ? $"contains a modified file that is too large ({metadata.Size} bytes)"
            : null;
}
