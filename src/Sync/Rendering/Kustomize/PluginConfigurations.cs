namespace GitOpsOperator.Sync.Rendering.Kustomize;

/// <summary>Reads the configurations that a kustomization lists under <c>generators</c> and <c>transformers</c>.</summary>
internal static class PluginConfigurations
{
    private static readonly string[] FileKeys = ["path", "paths", "files", "envs", "env", "targetFilePath"];

    /// <summary>
    /// The fields that are allowed in a kustomization that provides plugin configurations. Any other field could change a configuration
    /// after the operator has validated it.
    /// </summary>
    private static readonly string[] FolderFields = ["apiVersion", "kind", "resources", "bases"];

    /// <param name="folderKustomization">The kustomization that the entry refers to, or null if the entry is a file or inline YAML.</param>
    /// <param name="locateFile">Returns the repository path of the file that an entry refers to.</param>
    public static List<YamlMapping> Read(
        SourceTree tree,
        YamlNode entry,
        Kustomization? folderKustomization,
        Func<YamlNode, string> locateFile
    )
    {
        if (ReferenceResolver.IsInline(entry))
        {
            var parts = DocumentSplitter.Split(entry.GetText()).Select(part => part with { FirstLine = entry.Location.Line });
            return [.. parts.SelectMany(part => YamlTrees.ListManifests(YamlTrees.Parse(entry.Location.Path, part).Root))];
        }

        var folderFields = folderKustomization?.All.SelectMany(kustomization => kustomization.Fields.Entries);
        if (folderFields?.FirstOrDefault(field => !FolderFields.Contains(field.Key.Text)) is { } forbiddenField)
        {
            throw new BuildException(
                forbiddenField.Key.Location,
                "cannot build: the kustomization in a generator or transformer folder can only list resources. "
                    + "Remove this field, and make the change directly in the listed files",
                forbiddenField.Key.Text
            );
        }

        var files = folderKustomization?.All.SelectMany(kustomization => kustomization.Resources) ?? [locateFile(entry)];
        return [.. files.SelectMany(file => YamlTrees.ParseManifests(tree.ToDisplay(file), tree.ReadText(file), _ => true))];
    }

    public static bool IsBuiltIn(YamlMapping plugin) =>
        plugin.GetText("apiVersion") == "builtin"
        && plugin.GetText("kind") != "HelmChartInflationGenerator"
        && !plugin
            .GetEntries("metadata", "annotations")
            .Exists(annotation => annotation.Key.Text.EndsWith("/function", StringComparison.Ordinal));

    public static IEnumerable<YamlNode> FindFiles(YamlMapping plugin)
    {
        var pluginAndReplacements = plugin.GetItems("replacements").OfType<YamlMapping>().Prepend(plugin);
        var fields = pluginAndReplacements.SelectMany(mapping => KustomizationFile.NormalizeKeys(mapping, FileKeys).Entries);
        return fields.Where(field => FileKeys.Contains(field.Key.Text)).SelectMany(ListReferencedFiles);
    }

    private static IEnumerable<YamlNode> ListReferencedFiles(YamlEntry field)
    {
        var references = field.Value is YamlSequence list ? list.Items : [field.Value];
        foreach (var reference in references.Where(node => node.GetText().Length > 0 && !ReferenceResolver.IsInline(node)))
        {
            var mayHaveKeyPrefix = field.Key.Text == "files";
            var path = mayHaveKeyPrefix ? reference.GetText().Split('=', 2)[^1] : reference.GetText();
            yield return YamlTrees.ToScalar(reference.Location, path);
        }
    }
}
