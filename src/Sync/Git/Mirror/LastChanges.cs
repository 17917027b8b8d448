using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>
/// Finds the commit that last changed a manifest's files, like <c>git log -1 -- PATH…</c>. The search walks back through the history for as
/// long as a parent commit has identical files. One search handles all manifests. Results are cached, so each poll examines only new
/// commits.
/// </summary>
internal sealed class LastChanges(int maxCommits)
{
    /// <summary>For this many paths or fewer, looking up each path is cheaper than a diff of two trees.</summary>
    private const int FewPaths = 20;

    /// <summary>The cached results. Only the results of the last search are kept, so that deleted paths do not accumulate.</summary>
    private volatile ImmutableDictionary<ManifestFiles, CachedLastChange> _cache = ImmutableDictionary<
        ManifestFiles,
        CachedLastChange
    >.Empty;

    public ImmutableDictionary<ManifestFiles, string> Find(Repository repository, Commit start, IEnumerable<ManifestFiles> manifests)
    {
        var existing = manifests.Distinct().Where(files => files.Inputs is not null || start.Tree[files.Path] is not null).ToList();
        var lastChanges = WalkHistory(repository, start, existing, _cache);
        _cache = lastChanges.ToImmutableDictionary(entry => entry.Key, entry => new CachedLastChange(start.Sha, entry.Value));
        return lastChanges.ToImmutableDictionary();
    }

    /// <summary>Uses the cached results of <see cref="Find"/> but does not update the cache.</summary>
    /// <returns>The commit ID. Null if the file does not exist, or if no change is found within <c>maxCommits</c> commits.</returns>
    public string? FindForFile(Repository repository, Commit start, string path) =>
        start.Tree[path] is null ? null : WalkHistory(repository, start, [new(path)], _cache).GetValueOrDefault(new ManifestFiles(path));

    private Dictionary<ManifestFiles, string> WalkHistory(
        Repository repository,
        Commit start,
        List<ManifestFiles> manifests,
        ImmutableDictionary<ManifestFiles, CachedLastChange> cache
    )
    {
        var lastChanges = new Dictionary<ManifestFiles, string>();
        var pendingByCommit = new Dictionary<string, List<ManifestFiles>>(StringComparer.Ordinal) { [start.Sha] = manifests };
        var queue = new PriorityQueue<Commit, long>();
        queue.Enqueue(start, 0);
        for (var visited = 0; visited < maxCommits && queue.TryDequeue(out var commit, out _); visited++)
        {
            if (!pendingByCommit.Remove(commit.Sha, out var unresolved))
            {
                continue;
            }

            unresolved.RemoveAll(files => TryUseCached(files, commit.Sha));
            var changedHere = PassUnchangedToParents(commit, unresolved);
            changedHere.ForEach(files => lastChanges[files] = commit.Sha);
        }

        return lastChanges;

        List<ManifestFiles> PassUnchangedToParents(Commit commit, List<ManifestFiles> unresolved)
        {
            foreach (var parent in commit.Parents.TakeWhile(_ => unresolved.Count > 0))
            {
                var unchanged = parent.Tree.Id == commit.Tree.Id ? [.. unresolved] : FindUnchanged(repository, parent, commit, unresolved);
                if (unchanged.Count == 0)
                {
                    continue;
                }

                unresolved = [.. unresolved.Except(unchanged)];
                if (!pendingByCommit.TryAdd(parent.Sha, unchanged))
                {
                    pendingByCommit[parent.Sha].AddRange(unchanged);
                }

                // Visit the newest commit first, so that the common ancestor of several branches is examined only once.
                queue.Enqueue(parent, -parent.Committer.When.ToUnixTimeSeconds());
            }

            return unresolved;
        }

        bool TryUseCached(ManifestFiles files, string commit)
        {
            if (!cache.TryGetValue(files, out var entry) || entry.WalkedFrom != commit)
            {
                return false;
            }

            lastChanges[files] = entry.ChangedBy;
            return true;
        }
    }

    private static List<ManifestFiles> FindUnchanged(Repository repository, Commit parent, Commit commit, List<ManifestFiles> manifests)
    {
        var inputSets = manifests.Select(files => files.Inputs).OfType<InputSet>().Distinct().ToList();
        var paths = manifests.Select(files => files.Path).Concat(inputSets.SelectMany(inputs => inputs.Paths));
        var pathCount = manifests.Count + inputSets.Sum(inputs => inputs.Paths.Length);
        var changedPaths = pathCount <= FewPaths ? paths.Where(Differs).ToHashSet() : ListChangedPaths(repository, parent, commit);
        var changedSets = inputSets.Where(inputs => inputs.Paths.Any(changedPaths.Contains)).ToHashSet();
        return manifests.FindAll(files => !changedPaths.Contains(files.Path) && !HasChangedInputs(files));

        bool HasChangedInputs(ManifestFiles files) => files.Inputs is not null && changedSets.Contains(files.Inputs);
        bool Differs(string path) => parent.Tree[path]?.Target.Id != commit.Tree[path]?.Target.Id;
    }

    /// <summary>Returns the paths that differ between two commits. The diff skips folders that are identical.</summary>
    private static HashSet<string> ListChangedPaths(Repository repository, Commit parent, Commit commit)
    {
        var options = new LibGit2Sharp.CompareOptions { Similarity = SimilarityOptions.None };
        using var changes = repository.Diff.Compare<TreeChanges>(parent.Tree, commit.Tree, options);
        return [.. changes.Select(change => change.Path)];
    }

    private sealed record CachedLastChange(string WalkedFrom, string ChangedBy);
}
