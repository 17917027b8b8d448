namespace GitOpsOperator.Distribution.Tests.Architecture;

/// <summary>Finds the dependencies between the folders of a project. A subfolder usually counts as a part of its parent.</summary>
internal static partial class SourceFolders
{
    /// <summary>The subfolders of these folders are layers of their own.</summary>
    private static readonly string[] LayeredFolders =
    [
        "Sync",
        "Reconcile.Members",
        "Monitoring.Live",
        "Domains.Valkey.Live",
        "Domains.Valkey.Steps",
        "Operator.Outputs",
    ];

    /// <summary>Each group is one feature, and counts as its first folder.</summary>
    private static readonly string[][] Groups =
    [
        ["Specs", "Specs.Findings", "Specs.Manifests", "Specs.Text", "Specs.Values"],
        ["Cli", "Cli.Folders", "Cli.Offline", "Cli.Parsing", "Cli.Planning", "Cli.Results", "Cli.Syncing"],
        ["Cli.Client", "Cli.Control", "Cli.Status"],
        ["Domains.Etcd.Rendering", "Domains.Etcd.Drifts"],
    ];

    /// <summary>
    /// Maps each folder's namespace to the namespaces that its files reference. References to the root namespace are omitted, because that
    /// namespace only wires the others together.
    /// </summary>
    /// <param name="project">The project's folder, relative to <c>src</c>.</param>
    public static Dictionary<string, IReadOnlySet<string>> Uses(string project, string rootNamespace)
    {
        var root = Path.Combine(Checkout.File("src"), project);
        var files = Directory
            .EnumerateFiles(root, "*", SearchOption.AllDirectories)
            .Where(file => Path.GetExtension(file) is ".cs" or ".razor")
            .Where(file => Path.GetRelativePath(root, file).Split(Path.DirectorySeparatorChar)[0] is not ("obj" or "bin"))
            .Select(file => (Folder: GetFolder(root, file, rootNamespace), Text: File.ReadAllText(file)))
            .ToList();
        Assert.True(files.Count > 10, $"only {files.Count} sources in {root}");
        var folders = files.Select(file => file.Folder).ToHashSet();

        // A file does not name a global import, so only the names of its types show the dependency.
        var projectFile = File.ReadAllText(Directory.GetFiles(root, "*.csproj").Single());
        var globalFoldersByType = files
            .Where(file => projectFile.Contains($"<Using Include=\"{file.Folder}\"", StringComparison.Ordinal))
            .SelectMany(file => Declaration().Matches(file.Text).Select(match => (Type: match.Groups[1].Value, file.Folder)))
            .ToLookup(declared => declared.Type, declared => declared.Folder);
        var references =
            from file in files
            let namedFolders = Named().Matches(file.Text).Select(match => GetNamespace(match.Value, folders, rootNamespace))
            let globalFolders = TypeUse().Matches(file.Text).SelectMany(match => globalFoldersByType[match.Value])
            from used in namedFolders.Concat(globalFolders.Where(folder => !IsWithin(file.Folder, folder))).Append(rootNamespace)
            group GetFeature(used, rootNamespace) by GetFeature(file.Folder, rootNamespace);
        return references.ToDictionary(
            group => group.Key,
            IReadOnlySet<string> (group) => group.Except([group.Key, rootNamespace]).ToHashSet()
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

    private static string GetFeature(string folder, string rootNamespace)
    {
        const string Prefix = "GitOpsOperator.";
        var isLayer = LayeredFolders.Any(parent => IsWithin(folder, Prefix + parent));
        var feature = isLayer ? folder : string.Join('.', folder.Split('.').Take(rootNamespace.Split('.').Length + 1));
        return Groups.FirstOrDefault(group => group.Contains(feature[Prefix.Length..])) is [var first, ..] ? Prefix + first : feature;
    }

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

    [GeneratedRegex(@"^(?:public|internal) [a-z ]*(?:class|record|struct|interface|enum) ([A-Z]\w*)", RegexOptions.Multiline)]
    private static partial Regex Declaration();

    /// <summary>Matches a name outside comments and strings, unless it is the name of a member or a parameter.</summary>
    [GeneratedRegex(@"(?<![\w.])(?<!(?://|"")[^\n]*)[A-Z]\w+(?=\??[ >]+[a-zA-Z_]|\.[A-Z])|(?<=new )\w+")]
    private static partial Regex TypeUse();
}
