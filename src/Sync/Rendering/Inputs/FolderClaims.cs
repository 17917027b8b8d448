using System.IO.Enumeration;

namespace GitOpsOperator.Sync.Rendering.Inputs;

/// <summary>
/// Collects the folders that belong to Flux or Argo CD sources. Their manifests must not be read directly, because they would lack the
/// source's namespace, patches and exclusions.
/// </summary>
/// <param name="rootFolder">The repository's configured folder.</param>
internal sealed partial class FolderClaims(SourceTree tree, string rootFolder)
{
    /// <summary>An expression that stands for any text in a path.</summary>
    public const string Wildcard = "{{}}";

    /// <summary>For each folder, the paths in which the operator still follows Flux and Argo CD manifests.</summary>
    private readonly Dictionary<string, HashSet<string>> _visiblePathsByFolder = [];

    private readonly HashSet<string> _patterns = [];

    public int Count => _visiblePathsByFolder.Count + _patterns.Count;

    /// <summary>The file through which the operator reached the source that adds claims. A claim must not hide its own origin.</summary>
    public string Origin { get; set; } = "";

    public static bool IsTemplated(string text) => ExpressionPattern().IsMatch(text);

    /// <param name="path">A folder or file. It may contain template expressions.</param>
    /// <param name="isFollowed">False if the source is skipped, so that the operator cannot tell which files it includes.</param>
    public void ClaimPath(string path, bool isFollowed = false)
    {
        if (IsTemplated(path))
        {
            _patterns.Add(ExpressionPattern().Replace(path, "*"));
        }
        else
        {
            ClaimLiteralPath(path, isFollowed);
        }
    }

    private void ClaimLiteralPath(string path, bool isFollowed)
    {
        var (targetKind, targetPath) = tree.Resolve("", path, []);
        var exists = targetKind is PathKind.Folder or PathKind.File;
        if (!exists || !TreePath.IsWithin(targetPath, rootFolder))
        {
            return;
        }

        _visiblePathsByFolder.TryAdd(targetPath, []);
        if (TreePath.Join(tree.DisplayRoot, Origin) is { } originFile && TreePath.IsWithin(originFile, targetPath))
        {
            var visiblePath = isFollowed ? originFile : targetPath;
            _visiblePathsByFolder[targetPath].Add(visiblePath);
        }
    }

    public bool Covers(string file)
    {
        bool IsClaimedByName(string path) => _visiblePathsByFolder.ContainsKey(path);
        bool IsClaimedByPattern(string path) => path != file && path != rootFolder && MatchesPattern(path);

        var hasClaims = Count > 0;
        return hasClaims && TreePath.ListFromRoot(file).Any(path => IsClaimedByName(path) || IsClaimedByPattern(path));
    }

    /// <summary>Returns true if the operator must also ignore the Flux and Argo CD manifests in the file.</summary>
    public bool Hides(string file) =>
        Count > 0
        && TreePath
            .ListFromRoot(file)
            .Any(path => _visiblePathsByFolder.TryGetValue(path, out var visiblePaths) && !visiblePaths.Overlaps([file, path]));

    private bool MatchesPattern(string folder) =>
        TreePath.IsWithin(folder, rootFolder)
        && _patterns.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, folder, ignoreCase: false));

    /// <summary>Matches the expressions of Helm, ApplicationSets, ResourceSets and Flux variables.</summary>
    [GeneratedRegex(@"\{\{.{0,200}?\}\}|<<.{0,200}?>>|\$\{.{0,200}?\}", RegexOptions.CultureInvariant)]
    private static partial Regex ExpressionPattern();
}
