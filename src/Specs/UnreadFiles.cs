using System.Collections.Immutable;

namespace GitOpsOperator.Specs;

/// <summary>
/// Files of a revision whose documents cannot all be told apart: of another encoding, a pointer of Git LFS, a misspelt kind. What was in
/// one of them before may still be meant.
/// </summary>
/// <param name="unread">Paths of such files, and of folders that were not read; the root's is empty.</param>
/// <param name="present">Paths of all files of the revision.</param>
/// <param name="skipped">Those of the unread that count only for what was at or below them, such as a linked README.</param>
public sealed class UnreadFiles(ImmutableSortedSet<string> unread, ImmutableHashSet<string> present, ImmutableHashSet<string> skipped)
    : IEquatable<UnreadFiles>
{
    public static readonly UnreadFiles None = new([], [], []);

    /// <summary>Nothing could be read.</summary>
    public static readonly UnreadFiles All = new([""], [], []);

    public bool IsEmpty => unread.IsEmpty;

    /// <summary>Returns whether a document that is missing now may be in one of them.</summary>
    /// <param name="path">The file that it was in; null where nobody knows, empty where it was in none.</param>
    /// <param name="before">The files that such documents were in.</param>
    public bool MayContain(string? path, IReadOnlySet<string> before)
    {
        if (IsEmpty || path is "")
        {
            return false;
        }

        // A file that was renamed and damaged at once is one that nobody knows yet.
        var isAnyNew = unread.Any(file => !before.Contains(file) && !skipped.Contains(file));
        return path is null || IsUnread(path) || (!present.Contains(path) && isAnyNew);
    }

    /// <summary>Adds documents to those of now, as they last were, whose own cannot be read any more.</summary>
    /// <param name="broken">Documents that have an error.</param>
    public ImmutableArray<T> Keep<T>(ImmutableArray<T> now, ImmutableArray<T> before, IReadOnlyCollection<ClusterKey> broken)
        where T : ClusterDocument
    {
        if (IsEmpty && broken.Count == 0)
        {
            return now;
        }

        var there = now.Select(one => one.Key).ToHashSet();
        var files = before.Select(one => one.Location.Path).ToHashSet();
        var kept = before.Where(one => !there.Contains(one.Key) && (broken.Contains(one.Key) || MayContain(one.Location.Path, files)));
        return [.. now.Concat(kept).OrderBy(one => one.Key)];
    }

    /// <summary>Returns the documents that cannot be used, with those that <see cref="Keep"/> has added.</summary>
    public static ImmutableArray<ClusterKey> AddKept<T>(ImmutableArray<ClusterKey> broken, ImmutableArray<T> now, ImmutableArray<T> kept)
        where T : ClusterDocument => [.. broken.Union(kept.Select(one => one.Key).Except(now.Select(one => one.Key))).Order()];

    public bool Equals(UnreadFiles? other) => other is not null && unread.SetEquals(other.Unread) && present.SetEquals(other.Present);

    public override bool Equals(object? obj) => Equals(obj as UnreadFiles);

    public override int GetHashCode() => unread.Count;

    private ImmutableSortedSet<string> Unread => unread;

    private ImmutableHashSet<string> Present => present;

    private bool IsUnread(string path) =>
        unread.Any(one => one.Length == 0 || path == one || path.StartsWith($"{one}/", StringComparison.Ordinal));
}
