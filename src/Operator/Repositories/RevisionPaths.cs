using System.Collections.Immutable;
using GitOpsOperator.Sync.Files;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>Answers which role a file has in a revision, in order to decide whether a cluster's disappearance is intended.</summary>
internal sealed class RevisionPaths(RevisionFiles.Read read)
{
    private readonly ILookup<string, string> _byEntry = read.Files.ToLookup(file => file.EntryPath, file => file.Path);
    private readonly ImmutableHashSet<string> _entries = read.Entries;
    private readonly HashSet<string> _used = [.. read.Files.Select(file => file.Path), .. read.Inputs];

    private readonly HashSet<string> _whole =
    [
        .. read.Files.Where(file => file.Rendering is not { IsBuilt: true }).Select(file => file.Path).Except(read.Entries),
    ];

    /// <summary>
    /// Returns true if all manifests of the file were read. That is not known of a built file, because a patch can delete a manifest.
    /// </summary>
    public bool IsReadWhole(string file) => _whole.Contains(file);

    /// <summary>Returns the files of the revision that can contain a manifest that was last seen in a file.</summary>
    /// <param name="searchesIncluded">
    /// True to add the files that the file includes. After a restart, the operator knows only the entry in a cluster's annotation.
    /// </param>
    public IReadOnlyCollection<string> FindSources(string file, bool searchesIncluded)
    {
        if (searchesIncluded && _entries.Contains(file))
        {
            return _byEntry[file].ToHashSet();
        }

        return _used.Contains(file) ? [file] : [];
    }
}
