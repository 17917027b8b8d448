using GitOpsOperator.Specs.Charts;
using GitOpsOperator.Specs.Checkouts;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Cli.Folders;

/// <summary>Reads two folders with the output of a tool such as Helmfile or Jsonnet as two versions of one release.</summary>
internal static class RenderedFolders
{
    private const int MaxLength = 16 << 20;

    /// <returns>The release, or an error for each document that cannot be parsed.</returns>
    /// <exception cref="IOException">A folder cannot be read, or both are empty.</exception>
    public static (ReleaseChange? Release, List<Finding> Errors) Read(string baseFolder, string folder)
    {
        var oldFiles = ReadFiles(baseFolder);
        var newFiles = ReadFiles(folder);
        List<Finding> errors = [.. oldFiles.Concat(newFiles).SelectMany(ListErrors)];
        if (errors.Count > 0)
        {
            return (null, errors);
        }

        if (oldFiles.Concat(newFiles).SelectMany(file => file.Documents).Sum(document => document.AliasedLength) > MaxLength)
        {
            throw new IOException("the folders are too large after their YAML aliases are expanded. Compare smaller folders");
        }

        var release = new ReleaseChange("Rendered output", Name: "", Namespace: "default", new(folder, Line: 1, Column: 1))
        {
            Chart = "folder",
            Before = new(baseFolder, [.. oldFiles.SelectMany(file => ListObjects(file, baseFolder))]),
            After = new(folder, [.. newFiles.SelectMany(file => ListObjects(file, folder))]),
        };
        if (release is { Before.Objects: [], After.Objects: [] })
        {
            throw new IOException($"cannot find any manifest in {baseFolder} or {folder}. Render YAML or JSON files into both folders");
        }

        return (release, errors);
    }

    private static List<CheckoutFile> ReadFiles(string folder)
    {
        if (!Directory.Exists(folder))
        {
            throw new DirectoryNotFoundException($"{folder}: no such directory. With --base-folder, specify two folders");
        }

        var paths = Directory
            .EnumerateFiles(folder, "*", new EnumerationOptions { RecurseSubdirectories = true, IgnoreInaccessible = false })
            .Where(path => ManifestReader.IsDocumentFile(path) || ManifestReader.IsJsonFile(path));
        return [.. paths.Order(StringComparer.Ordinal).Select(ReadFile)];
    }

    private static CheckoutFile ReadFile(string path) =>
        new FileInfo(path).Length is > MaxLength and var length
            ? throw new IOException($"{path}: the file is too large ({length} bytes). The limit is {MaxLength} bytes. Split the file")
            : new(path, File.ReadAllText(path));

    /// <summary>Charts often repeat a key. The parser's own message is not used, because it can quote a Secret.</summary>
    private static IEnumerable<Finding> ListErrors(CheckoutFile file) =>
        from error in file.SyntaxErrors
        where error.Rule != ManifestRules.DuplicateKey.Id
        let exceedsLimit = error.Rule == ManifestRules.TooDeep.Id || error.Rule == ManifestRules.TooManyNodes.Id
        select error with
        {
            Field = "",
            Message = exceedsLimit ? error.Message : "cannot parse this file as YAML or JSON. Check the command that rendered it",
        };

    /// <summary>A file without manifests can be a plain rule file or an Alertmanager configuration, so it is read as data.</summary>
    private static List<ChartObject> ListObjects(CheckoutFile file, string folder)
    {
        var objects = file.Roots.SelectMany(FindManifests).SelectMany(root => ChartObject.ListInDocument(root, "default")).ToList();
        if (objects.Count > 0 || !file.Roots.Any())
        {
            return objects;
        }

        var plainFile = new JsonObject
        {
            ["kind"] = "File",
            ["metadata"] = new JsonObject { ["name"] = Path.GetRelativePath(folder, file.Path) },
            ["data"] = new JsonObject { ["content"] = file.Text },
        };
        return [new(Namespace: ".", SpecNode.Parse(plainFile.ToJsonString()))];
    }

    /// <summary>Jsonnet can nest its manifests in lists and mappings.</summary>
    private static IEnumerable<YamlNode> FindManifests(YamlNode node) =>
        node switch
        {
            YamlMapping mapping when mapping["kind"] is YamlScalar && mapping["apiVersion"] is YamlScalar => [mapping],
            YamlMapping mapping => mapping.Entries.SelectMany(entry => FindManifests(entry.Value)),
            YamlSequence list => list.Items.SelectMany(FindManifests),
            _ => [],
        };
}
