using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Rendering.Inputs;

namespace GitOpsOperator.Sync.Rendering;

/// <summary>Collects the text of the changed files, and of the unchanged files that can hold configuration.</summary>
internal sealed class CheckoutTexts(SourceTree tree, IgnoreRules ignored, IReadOnlySet<string> changedPaths)
{
    private static readonly HashSet<string> ConfigurationExtensions = new(
        ".yaml .yml .json .rules .rule .j2 .jinja .erb .tpl .tmpl .template .gotmpl .tftpl .tf .jsonnet .libsonnet .cue".Split(' '),
        StringComparer.OrdinalIgnoreCase
    );

    private readonly HashSet<string> _visited = [];
    private readonly Dictionary<string, string?> _texts = [];

    /// <returns>The texts by path. A text is null for a submodule, a symbolic link, and a binary or oversized configuration.</returns>
    public Dictionary<string, string?> Read(IEnumerable<string> paths)
    {
        foreach (var path in paths)
        {
            Visit(path, tree.Find(path));
        }

        return _texts;
    }

    private void Visit(string path, SourceEntry? entry)
    {
        if (entry is null || !_visited.Add(path) || ignored.IsIgnored(path, entry.Kind == SourceEntryKind.Folder))
        {
            return;
        }

        switch (entry.Kind)
        {
            case SourceEntryKind.File:
                AddFile(path, entry);
                break;
            case SourceEntryKind.Folder when !changedPaths.Contains(path) || entry.Entries.Any():
                entry.Entries.ToList().ForEach(child => Visit(TreePath.GetChild(path, child.Name), child));
                break;
            case SourceEntryKind.SymbolicLink when tree.Resolve("", path, []) is (PathKind.File or PathKind.Folder, var target):
                AddUnreadable(path);
                Visit(target, tree.Find(target));
                break;
            default:
                // A submodule that is not checked out is an empty folder.
                AddUnreadable(path);
                break;
        }
    }

    private void AddFile(string path, SourceEntry entry)
    {
        var isConfiguration = ConfigurationExtensions.Contains(Path.GetExtension(path));
        var isSpecifiedPath = _visited.Count == 1;
        if (!isConfiguration && !isSpecifiedPath && !changedPaths.Contains(path))
        {
            return;
        }

        var text = entry.Size <= RepositoryLimits.MaxInspectedFileBytes ? tree.Decode(entry.Read().Content) : null;
        if (text?.Contains('\0') == false)
        {
            _texts[path] = text;
        }
        else if (isConfiguration)
        {
            AddUnreadable(path);
        }
    }

    private void AddUnreadable(string path)
    {
        if (changedPaths.Contains(path))
        {
            _texts[path] = null;
        }
    }
}
