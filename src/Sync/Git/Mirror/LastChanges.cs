using System.Collections.Immutable;
using GitOpsOperator.Specs;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>
/// Finds the commit that last changed a manifest's files, like <c>git log -1 -- PATH…</c>. The walk follows the parent in which the files
/// are identical, until there is no such parent. One walk handles all manifests and stops at the starting commit of the previous walk, so a
/// poll examines only new commits.
/// </summary>
internal sealed class LastChanges(int maxCommits)
{
    /// <summary>Up to this number of paths, separate lookups are cheaper than a diff of two trees.</summary>
    private const int FewPaths = 20;

    /// <summary>The results of the last walk only, so that deleted paths do not accumulate.</summary>
    private volatile ImmutableDictionary<ManifestFiles, CachedLastChange> _known = ImmutableDictionary<
        ManifestFiles,
        CachedLastChange
    >.Empty;

    public ImmutableDictionary<ManifestFiles, string> Find(Repository repository, Commit start, IEnumerable<ManifestFiles> manifests)
    {
        var existing = manifests.Distinct().Where(files => files.Inputs is not null || start.Tree[files.Path] is not null).ToList();
        var found = Walk(repository, start, existing, _known);
        _known = found.ToImmutableDictionary(entry => entry.Key, entry => new CachedLastChange(start.Sha, entry.Value));
        return found.ToImmutableDictionary();
    }

    /// <summary>Looks up one file. It uses the results of <see cref="Find"/> but does not replace them.</summary>
    /// <returns>Null if the file does not exist, or its last change is beyond the history limit.</returns>
    public string? FindOne(Repository repository, Commit start, string path) =>
        start.Tree[path] is null ? null : Walk(repository, start, [new(path)], _known).GetValueOrDefault(new ManifestFiles(path));

    private Dictionary<ManifestFiles, string> Walk(
        Repository repository,
        Commit start,
        List<ManifestFiles> manifests,
        ImmutableDictionary<ManifestFiles, CachedLastChange> known
    )
    {
        var found = new Dictionary<ManifestFiles, string>();
        var waiting = new Dictionary<string, List<ManifestFiles>>(StringComparer.Ordinal) { [start.Sha] = manifests };
        var order = new PriorityQueue<Commit, long>();
        order.Enqueue(start, 0);
        for (var visited = 0; visited < maxCommits && order.TryDequeue(out var commit, out _); visited++)
        {
            if (!waiting.Remove(commit.Sha, out var open))
            {
                continue;
            }

            open.RemoveAll(files => TakeKnown(files, commit.Sha));
            foreach (var parent in commit.Parents.TakeWhile(_ => open.Count > 0))
            {
                var unchanged = parent.Tree.Id == commit.Tree.Id ? [.. open] : FindUnchanged(repository, parent, commit, open);
                if (unchanged.Count == 0)
                {
                    continue;
                }

                open = [.. open.Except(unchanged)];
                if (!waiting.TryAdd(parent.Sha, unchanged))
                {
                    waiting[parent.Sha].AddRange(unchanged);
                }

                // Visit the newest commit first, so that walks along different branches are combined again at their common ancestor.
                order.Enqueue(parent, -parent.Committer.When.ToUnixTimeSeconds());
            }

            open.ForEach(files => found[files] = commit.Sha);
        }

        return found;

        bool TakeKnown(ManifestFiles files, string commit)
        {
            if (!known.TryGetValue(files, out var earlier) || earlier.WalkedFrom != commit)
            {
                return false;
            }

            found[files] = earlier.ChangedBy;
            return true;
        }
    }

    private static List<ManifestFiles> FindUnchanged(Repository repository, Commit parent, Commit commit, List<ManifestFiles> manifests)
    {
        var inputSets = manifests.Select(files => files.Inputs).OfType<InputSet>().Distinct().ToList();
        var changed =
            manifests.Count + inputSets.Sum(inputs => inputs.Paths.Length) <= FewPaths
                ? manifests.Select(files => files.Path).Concat(inputSets.SelectMany(inputs => inputs.Paths)).Where(Differs).ToHashSet()
                : Diff(repository, parent, commit);
        var changedSets = inputSets.Where(inputs => inputs.Paths.Any(changed.Contains)).ToHashSet();
        return manifests.FindAll(files => !changed.Contains(files.Path) && (files.Inputs is null || !changedSets.Contains(files.Inputs)));

        bool Differs(string path) => parent.Tree[path]?.Target.Id != commit.Tree[path]?.Target.Id;
    }

    /// <summary>A diff of two trees only descends into the folders that differ.</summary>
    private static HashSet<string> Diff(Repository repository, Commit parent, Commit commit)
    {
        using var changes = repository.Diff.Compare<TreeChanges>(
            parent.Tree,
            commit.Tree,
            new CompareOptions { Similarity = SimilarityOptions.None }
        );
        return [.. changes.Select(change => change.Path)];
    }

    private sealed record CachedLastChange(string WalkedFrom, string ChangedBy);
}
