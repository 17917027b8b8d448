using System.Collections.Immutable;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>
/// Finds for paths the commit that last changed them, as <c>git log -1</c> does: back in history along the parent that has the
/// same content, until no parent has. All paths go back together, and a walk stops where an earlier one began, so that the
/// cost of a poll is its new commits.
/// </summary>
internal sealed class LastChanges(int maxCommits)
{
    /// <summary>Up to here it is cheaper to look each up than to compare all that two commits have.</summary>
    private const int FewPaths = 20;

    private readonly Lock _lock = new();

    /// <summary>The results by path: a revision already walked from, the content there, and what was found.</summary>
    private ImmutableDictionary<string, CachedLastChange> _known = ImmutableDictionary<string, CachedLastChange>.Empty;

    public ImmutableDictionary<string, string> Find(Repository repository, Commit start, IEnumerable<string> paths)
    {
        ImmutableDictionary<string, CachedLastChange> known;
        lock (_lock)
        {
            known = _known;
        }

        var content = paths
            .Distinct(StringComparer.Ordinal)
            .Select(path => (Path: path, Id: start.Tree[path]?.Target.Id))
            .Where(entry => entry.Id is not null)
            .ToDictionary(entry => entry.Path, entry => entry.Id!, StringComparer.Ordinal);
        var found = Walk(repository, start, content, known);
        lock (_lock)
        {
            // Only what is asked for now is kept: paths that are gone do not pile up.
            _known = found.ToImmutableDictionary(
                entry => entry.Key,
                entry => new CachedLastChange(start.Sha, content[entry.Key].Sha, entry.Value)
            );
        }

        return found.ToImmutableDictionary();
    }

    /// <summary>Looks up one path. It uses the results of <see cref="Find"/> but does not replace them.</summary>
    /// <returns>Null if the path does not exist, or its last change is beyond the history limit.</returns>
    public string? FindOne(Repository repository, Commit start, string path)
    {
        ImmutableDictionary<string, CachedLastChange> known;
        lock (_lock)
        {
            known = _known;
        }

        return start.Tree[path]?.Target.Id is { } id ? Walk(repository, start, new() { [path] = id }, known).GetValueOrDefault(path) : null;
    }

    private Dictionary<string, string> Walk(
        Repository repository,
        Commit start,
        Dictionary<string, ObjectId> content,
        ImmutableDictionary<string, CachedLastChange> known
    )
    {
        var found = new Dictionary<string, string>(StringComparer.Ordinal);
        var waiting = new Dictionary<string, List<string>>(StringComparer.Ordinal) { [start.Sha] = [.. content.Keys] };
        var order = new PriorityQueue<Commit, long>();
        order.Enqueue(start, 0);
        for (var visited = 0; visited < maxCommits && order.TryDequeue(out var commit, out _); visited++)
        {
            if (!waiting.Remove(commit.Sha, out var paths))
            {
                continue;
            }

            paths.RemoveAll(path => Settled(path, commit.Sha));
            foreach (var parent in commit.Parents)
            {
                if (paths.Count == 0)
                {
                    break;
                }

                var same = parent.Tree.Id == commit.Tree.Id ? [.. paths] : Same(repository, parent, commit, paths, content);
                if (same.Count == 0)
                {
                    continue;
                }

                paths = [.. paths.Except(same, StringComparer.Ordinal)];
                if (waiting.TryGetValue(parent.Sha, out var already))
                {
                    already.AddRange(same);
                }
                else
                {
                    waiting[parent.Sha] = same;
                }

                // Newest first, so that paths which took different branches meet again at the fork.
                order.Enqueue(parent, -parent.Committer.When.ToUnixTimeSeconds());
            }

            foreach (var path in paths)
            {
                found[path] = commit.Sha;
            }
        }

        return found;

        bool Settled(string path, string commit)
        {
            if (!known.TryGetValue(path, out var earlier) || earlier.WalkedFrom != commit || earlier.BlobId != content[path].Sha)
            {
                return false;
            }

            found[path] = earlier.ChangedBy;
            return true;
        }
    }

    /// <summary>Paths that have the same content in both.</summary>
    private static List<string> Same(
        Repository repository,
        Commit parent,
        Commit commit,
        List<string> paths,
        Dictionary<string, ObjectId> content
    )
    {
        if (paths.Count <= FewPaths)
        {
            return [.. paths.Where(path => parent.Tree[path]?.Target.Id == content[path])];
        }

        // A comparison of trees looks only into folders that differ.
        using var changes = repository.Diff.Compare<TreeChanges>(
            parent.Tree,
            commit.Tree,
            new CompareOptions { Similarity = SimilarityOptions.None }
        );
        var changed = changes.Select(change => change.Path).ToHashSet(StringComparer.Ordinal);
        return [.. paths.Where(path => !changed.Contains(path))];
    }

    private sealed record CachedLastChange(string WalkedFrom, string BlobId, string ChangedBy);
}
