using LibGit2Sharp;

namespace GitOpsOperator.Sync.Rendering;

/// <summary>Tests whether a path is excluded by the ignore files in its parent folders. The ignore files are loaded on demand.</summary>
/// <param name="gitFolder">
/// The folder of an arbitrary Git repository. A repository is needed only because libgit2 stores ignore patterns in a repository handle.
/// </param>
internal sealed class IgnoreRules(SourceTree tree, string gitFolder, string fileName) : IDisposable
{
    private readonly HashSet<string> _loadedFolders = new(StringComparer.Ordinal);
    private Repository? _handle;
    private IgnoreFiles? _patterns;

    public bool IsIgnored(string path, bool isFolder)
    {
        foreach (var folder in TreePath.ListFromRoot(TreePath.GetParent(path)))
        {
            LoadIgnoreFileOnce(folder);
        }

        return path.Length > 0 && _patterns is { HasPatterns: true } && _patterns.IsIgnored(path, isFolder);
    }

    public void Dispose() => _handle?.Dispose();

    private void LoadIgnoreFileOnce(string folder)
    {
        if (!_loadedFolders.Add(folder))
        {
            return;
        }

        var file = TreePath.GetChild(folder, fileName);
        if (tree.Find(file) is { Kind: SourceEntryKind.File, Size: <= IgnoreFiles.MaxBytes })
        {
            _handle ??= new(gitFolder);
            _patterns ??= new(_handle);
            _patterns.AddPatterns(folder, tree.ReadBytes(file));
        }
    }
}
