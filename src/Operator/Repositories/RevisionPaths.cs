using GitOpsOperator.Sync.Files;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>Classifies the files of a revision, so that the operator can decide whether a cluster was removed intentionally.</summary>
internal sealed class RevisionPaths(RevisionFiles.Read content)
{
    private readonly ILookup<string, string> _pathsByEntryPath = content.Files.ToLookup(file => file.EntryPath, file => file.Path);
    private readonly ImmutableHashSet<string> _entryPaths = content.Entries;
    private readonly HashSet<string> _usedPaths = [.. content.Files.Select(file => file.Path), .. content.Inputs];

    private readonly HashSet<string> _fullyReadPaths =
    [
        .. content.Files.Where(file => file.Rendering is not { IsBuilt: true }).Select(file => file.Path).Except(content.Entries),
    ];

    /// <summary>
    /// Returns true if all manifests in the file were read. Returns false if the file is part of a Kustomize build, because a patch can
    /// delete a manifest from the build.
    /// </summary>
    public bool IsFullyRead(string file) => _fullyReadPaths.Contains(file);

    /// <param name="searchesIncluded">
    /// True to also return the files that the given file includes. After a restart, the operator knows only the file in the cluster's
    /// annotation. That file is the top-level file, such as a kustomization.
    /// </param>
    public IReadOnlyCollection<string> FindSources(string file, bool searchesIncluded)
    {
        if (searchesIncluded && _entryPaths.Contains(file))
        {
            return _pathsByEntryPath[file].ToHashSet();
        }

        return _usedPaths.Contains(file) ? [file] : [];
    }
}
