using System.Text.RegularExpressions;
using GitOpsOperator.TestKit;

namespace GitOpsOperator.Operator.Tests.Architecture;

/// <summary>Finds the dependencies between the namespaces of a project. A subfolder may share the namespace of its parent.</summary>
internal static partial class SourceFolders
{
    /// <summary>
    /// Maps each namespace to the namespaces that its files reference. References to the root namespace are omitted, because that namespace
    /// only wires the others together.
    /// </summary>
    /// <param name="project">The project's folder, relative to <c>src</c>.</param>
    public static Dictionary<string, IReadOnlySet<string>> Uses(string project, string rootNamespace)
    {
        var root = Path.Combine(Checkout.File("src"), project);
        var files = Directory
            .EnumerateFiles(root, "*", SearchOption.AllDirectories)
            .Where(file => Path.GetExtension(file) is ".cs" or ".razor")
            .Where(file => Path.GetRelativePath(root, file).Split(Path.DirectorySeparatorChar)[0] is not ("obj" or "bin"))
            .Select(file => (Path: file, Text: File.ReadAllText(file)))
            .Select(file => (Folder: FindDeclaredNamespace(file.Text) ?? GetFolder(root, file.Path, rootNamespace), file.Text))
            .ToList();
        Assert.True(files.Count > 10, $"only {files.Count} sources in {root}");
        var folders = files.Select(file => file.Folder).ToHashSet();
        return files
            .GroupBy(
                file => file.Folder,
                file => Named().Matches(file.Text).Select(match => GetNamespace(match.Value, folders, rootNamespace))
            )
            .ToDictionary(
                group => group.Key,
                IReadOnlySet<string> (group) =>
                    group.SelectMany(names => names).Where(used => used != group.Key && used != rootNamespace).ToHashSet()
            );
    }

    /// <returns>A path that starts and ends at the same folder, or null if there is no cycle.</returns>
    public static IReadOnlyList<string>? CycleIn(Dictionary<string, IReadOnlySet<string>> uses)
    {
        HashSet<string> done = [];
        return uses.Keys.Order(StringComparer.Ordinal).Select(start => Follow(start, [])).FirstOrDefault(cycle => cycle is not null);

        List<string>? Follow(string folder, List<string> path)
        {
            if (path.IndexOf(folder) is var at and >= 0)
            {
                return [.. path[at..], folder];
            }

            if (!done.Add(folder))
            {
                return null;
            }

            return uses.GetValueOrDefault(folder, new HashSet<string>())
                .Order(StringComparer.Ordinal)
                .Select(used => Follow(used, [.. path, folder]))
                .FirstOrDefault(cycle => cycle is not null);
        }
    }

    public static bool IsWithin(string name, string folder) => name == folder || name.StartsWith(folder + ".", StringComparison.Ordinal);

    /// <summary>Returns null for a file that declares no namespace, such as a Razor component.</summary>
    private static string? FindDeclaredNamespace(string text) =>
        text.Split('\n').FirstOrDefault(line => line.StartsWith("namespace ", StringComparison.Ordinal))?["namespace ".Length..^1];

    private static string GetFolder(string root, string file, string rootNamespace) =>
        Path.GetRelativePath(root, Path.GetDirectoryName(file)!) is var folder and not "."
            ? $"{rootNamespace}.{folder.Replace(Path.DirectorySeparatorChar, '.')}"
            : rootNamespace;

    /// <summary>Returns the namespace that contains a qualified name, which may be the name of a type.</summary>
    private static string GetNamespace(string name, HashSet<string> folders, string rootNamespace) =>
        folders.Where(folder => IsWithin(name, folder)).MaxBy(folder => folder.Length) ?? rootNamespace;

    /// <summary>
    /// Matches a qualified name in code or in any <c>using</c> directive, including aliases, static imports and Razor files.
    /// </summary>
    [GeneratedRegex(@"GitOpsOperator\.\w[\w.]*")]
    private static partial Regex Named();
}
