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
    private const int MaxPathsForLookup = 20;

    /// <summary>The cached results. Only the results of the last search are kept, so that deleted paths do not accumulate.</summary>
    private volatile ImmutableDictionary<ManifestFiles, CachedLastChange> _cachedChangeByManifest = ImmutableDictionary<
        ManifestFiles,
        CachedLastChange
    >.Empty;

    public ImmutableDictionary<ManifestFiles, string> FindForManifests(
        Repository repository,
        Commit start,
        IEnumerable<ManifestFiles> manifests
    )
    {
        var existingManifests = manifests
            .Distinct()
            .Where(manifest => manifest.Inputs is not null || start.Tree[manifest.Path] is not null)
            .ToList();
        var lastChangeByManifest = new HistoryWalk(repository, _cachedChangeByManifest).FindLastChanges(
            start,
            existingManifests,
            maxCommits
        );
        _cachedChangeByManifest = lastChangeByManifest.ToImmutableDictionary(
            change => change.Key,
            change => new CachedLastChange(WalkedFrom: start.Sha, ChangedBy: change.Value)
        );
        return lastChangeByManifest.ToImmutableDictionary();
    }

    /// <summary>Uses the cached results of <see cref="FindForManifests"/> but does not update the cache.</summary>
    /// <returns>The commit ID. Null if the file does not exist, or if no change is found within <c>maxCommits</c> commits.</returns>
    public string? FindForFile(Repository repository, Commit start, string path)
    {
        if (start.Tree[path] is null)
        {
            return null;
        }

        var manifest = new ManifestFiles(path);
        var lastChangeByManifest = new HistoryWalk(repository, _cachedChangeByManifest).FindLastChanges(start, [manifest], maxCommits);
        return lastChangeByManifest.GetValueOrDefault(manifest);
    }

    private static List<ManifestFiles> FindUnchangedManifests(
        Repository repository,
        Commit parent,
        Commit commit,
        List<ManifestFiles> manifests
    )
    {
        if (parent.Tree.Id == commit.Tree.Id)
        {
            return [.. manifests];
        }

        var inputSets = manifests.Select(manifest => manifest.Inputs).OfType<InputSet>().Distinct().ToList();
        var paths = manifests.Select(manifest => manifest.Path).Concat(inputSets.SelectMany(inputs => inputs.Paths));
        var pathCount = manifests.Count + inputSets.Sum(inputs => inputs.Paths.Length);
        var changedPaths =
            pathCount <= MaxPathsForLookup ? SelectChangedPaths(paths, parent, commit) : ListChangedPaths(repository, parent, commit);
        var changedInputSets = inputSets.Where(inputs => inputs.Paths.Any(changedPaths.Contains)).ToHashSet();

        bool HasChangedInputs(ManifestFiles manifest) => manifest.Inputs is not null && changedInputSets.Contains(manifest.Inputs);
        return manifests.FindAll(manifest => !changedPaths.Contains(manifest.Path) && !HasChangedInputs(manifest));
    }

    private static HashSet<string> SelectChangedPaths(IEnumerable<string> paths, Commit parent, Commit commit) =>
        [.. paths.Where(path => parent.Tree[path]?.Target.Id != commit.Tree[path]?.Target.Id)];

    /// <summary>Returns the paths that differ between two commits. The diff skips folders that are identical.</summary>
    private static HashSet<string> ListChangedPaths(Repository repository, Commit parent, Commit commit)
    {
        var options = new LibGit2Sharp.CompareOptions { Similarity = SimilarityOptions.None };
        using var changes = repository.Diff.Compare<TreeChanges>(parent.Tree, commit.Tree, options);
        return [.. changes.Select(change => change.Path)];
    }

    private sealed record CachedLastChange(string WalkedFrom, string ChangedBy);

    /// <summary>The state of one search. Each manifest waits at one queued commit until its last change is found.</summary>
    private sealed class HistoryWalk(Repository repository, ImmutableDictionary<ManifestFiles, CachedLastChange> cachedChangeByManifest)
    {
        private readonly Dictionary<ManifestFiles, string> _lastChangeByManifest = [];
        private readonly Dictionary<string, List<ManifestFiles>> _pendingManifestsByCommit = new(StringComparer.Ordinal);
        private readonly PriorityQueue<Commit, long> _commitQueue = new();

        public Dictionary<ManifestFiles, string> FindLastChanges(Commit start, List<ManifestFiles> manifests, int maxCommitCount)
        {
            EnqueueCommit(start, manifests, priority: 0);
            for (var visitedCount = 0; visitedCount < maxCommitCount && _commitQueue.Count > 0; visitedCount++)
            {
                var commit = _commitQueue.Dequeue();
                if (_pendingManifestsByCommit.Remove(commit.Sha, out var pendingManifests))
                {
                    var uncachedManifests = ResolveFromCache(commit, pendingManifests);
                    ResolveOrPassToParents(commit, uncachedManifests);
                }
            }

            return _lastChangeByManifest;
        }

        /// <returns>The manifests that have no cached result for the commit.</returns>
        private List<ManifestFiles> ResolveFromCache(Commit commit, List<ManifestFiles> manifests)
        {
            var uncachedManifests = new List<ManifestFiles>();
            foreach (var manifest in manifests)
            {
                if (cachedChangeByManifest.TryGetValue(manifest, out var cachedChange) && cachedChange.WalkedFrom == commit.Sha)
                {
                    _lastChangeByManifest[manifest] = cachedChange.ChangedBy;
                }
                else
                {
                    uncachedManifests.Add(manifest);
                }
            }

            return uncachedManifests;
        }

        private void ResolveOrPassToParents(Commit commit, List<ManifestFiles> manifests)
        {
            var changedManifests = manifests;
            foreach (var parent in commit.Parents)
            {
                if (changedManifests.Count == 0)
                {
                    break;
                }

                var unchangedManifests = FindUnchangedManifests(repository, parent, commit, changedManifests);
                if (unchangedManifests.Count > 0)
                {
                    changedManifests = [.. changedManifests.Except(unchangedManifests)];

                    // Visit the newest commit first, so that the common ancestor of several branches is examined only once.
                    var newestFirstPriority = -parent.Committer.When.ToUnixTimeSeconds();
                    EnqueueCommit(parent, unchangedManifests, newestFirstPriority);
                }
            }

            foreach (var manifest in changedManifests)
            {
                _lastChangeByManifest[manifest] = commit.Sha;
            }
        }

        private void EnqueueCommit(Commit commit, List<ManifestFiles> manifests, long priority)
        {
            if (_pendingManifestsByCommit.TryGetValue(commit.Sha, out var pendingManifests))
            {
                pendingManifests.AddRange(manifests);
            }
            else
            {
                _pendingManifestsByCommit.Add(commit.Sha, manifests);
            }

            _commitQueue.Enqueue(commit, priority);
        }
    }
}
