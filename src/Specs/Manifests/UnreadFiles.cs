namespace GitOpsOperator.Specs.Manifests;

/// <summary>
/// The files of a Git revision that the operator could not fully read, and that may therefore contain unidentified manifests. Causes
/// include a wrong encoding, a Git LFS pointer and a misspelled kind. A resource that was previously defined in one of these files must not
/// be treated as removed.
/// </summary>
/// <param name="unread">The paths of these files and of unreadable folders. An empty path means the root folder.</param>
/// <param name="present">The paths of all files in the revision.</param>
/// <param name="skipped">
/// The paths in <c>unread</c> to which a missing manifest is unlikely to have been moved. An example is a symbolic link to a README.
/// </param>
public sealed class UnreadFiles(ImmutableSortedSet<string> unread, ImmutableHashSet<string> present, ImmutableHashSet<string> skipped)
    : IEquatable<UnreadFiles>
{
    public static readonly UnreadFiles None = new([], [], []);

    /// <summary>The value for a revision that is completely unreadable.</summary>
    public static readonly UnreadFiles All = new([""], [], []);

    public bool IsEmpty => unread.IsEmpty;

    /// <summary>Returns true if a missing manifest might be in one of the unread files.</summary>
    /// <param name="path">
    /// The file that last contained the manifest. Pass null if the file is unknown, or an empty string if the manifest did not come from a
    /// file.
    /// </param>
    /// <param name="previousPaths">The files that previously contained manifests of this kind.</param>
    public bool MayContain(string? path, IReadOnlySet<string> previousPaths)
    {
        if (IsEmpty || path is "")
        {
            return false;
        }

        if (path is null)
        {
            return true;
        }

        // If a commit both renames a file and makes it unreadable, the missing manifest is in an unread file with a new path.
        var hasNewUnreadFile = unread.Any(file => !previousPaths.Contains(file) && !skipped.Contains(file));
        var mayBeRenamed = !present.Contains(path) && hasNewUnreadFile;
        return IsUnread(path) || mayBeRenamed;
    }

    /// <summary>Returns the current manifests, plus the previous version of each manifest that is now invalid or unreadable.</summary>
    public ImmutableArray<T> KeepLastKnownGood<T>(
        ImmutableArray<T> currentManifests,
        ImmutableArray<T> previousManifests,
        IReadOnlyCollection<ClusterKey> invalidKeys
    )
        where T : ClusterManifest
    {
        if (IsEmpty && invalidKeys.Count == 0)
        {
            return currentManifests;
        }

        var currentKeys = currentManifests.Select(manifest => manifest.Key).ToHashSet();
        var previousPaths = previousManifests.Select(manifest => manifest.Location.Path).ToHashSet();
        var missingManifests = previousManifests.Where(manifest => !currentKeys.Contains(manifest.Key));
        var retainedManifests = missingManifests.Where(manifest =>
            invalidKeys.Contains(manifest.Key) || MayContain(manifest.Location.Path, previousPaths)
        );
        return [.. currentManifests.Concat(retainedManifests).OrderBy(manifest => manifest.Key)];
    }

    public static ImmutableArray<ClusterKey> ListInvalidOrRetainedKeys<T>(
        ImmutableArray<ClusterKey> invalidKeys,
        ImmutableArray<T> currentManifests,
        ImmutableArray<T> currentAndRetained
    )
        where T : ClusterManifest
    {
        var currentKeys = currentManifests.Select(manifest => manifest.Key);
        var retainedKeys = currentAndRetained.Select(manifest => manifest.Key).Except(currentKeys);
        return [.. invalidKeys.Union(retainedKeys).Order()];
    }

    public bool Equals(UnreadFiles? other) => other is not null && unread.SetEquals(other.Unread) && present.SetEquals(other.Present);

    public override bool Equals(object? obj) => Equals(obj as UnreadFiles);

    public override int GetHashCode() => unread.Count;

    private ImmutableSortedSet<string> Unread => unread;

    private ImmutableHashSet<string> Present => present;

    private bool IsUnread(string path) =>
        unread.Any(unreadPath =>
            unreadPath.Length == 0 || path == unreadPath || path.StartsWith($"{unreadPath}/", StringComparison.Ordinal)
        );
}
