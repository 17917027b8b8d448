using GitOpsOperator.Specs.Yaml;
using GitOpsOperator.Sync.Rendering.Inputs;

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

    /// <param name="folder">The kustomization that the entry refers to, or null if the entry is a file or inline YAML.</param>
    /// <param name="locateFile">Returns the repository path of the file that an entry refers to.</param>
    public static List<YamlMapping> Read(SourceTree tree, YamlNode entry, Kustomization? folder, Func<YamlNode, string> locateFile)
    {
        if (ReferenceResolver.IsInline(entry))
        {
            return
            [
                .. from part in DocumentSplitter.Split(entry.GetText())
                from plugin in YamlTrees.Flatten(YamlTrees.Parse(entry.Location.Path, part with { FirstLine = entry.Location.Line }).Root)
                select plugin,
            ];
        }

        var folderFields = folder?.All.SelectMany(kustomization => kustomization.Fields.Entries);
        if (folderFields?.FirstOrDefault(field => !FolderFields.Contains(field.Key.Text)) is { } edit)
        {
            throw new BuildException(
                edit.Key.Location,
                "cannot build: the kustomization in a generator or transformer folder can only list resources. "
                    + "Remove this field, and make the change directly in the listed files",
                edit.Key.Text
            );
        }

        var files = folder?.All.SelectMany(kustomization => kustomization.Resources) ?? [locateFile(entry)];
        return [.. files.SelectMany(file => YamlTrees.ParseManifests(tree.ToDisplay(file), tree.ReadText(file), _ => true))];
    }

    public static bool IsBuiltIn(YamlMapping plugin) =>
        plugin.GetText("apiVersion") == "builtin"
        && plugin.GetText("kind") != "HelmChartInflationGenerator"
        && !plugin
            .GetEntries("metadata", "annotations")
            .Exists(annotation => annotation.Key.Text.EndsWith("/function", StringComparison.Ordinal));

    public static IEnumerable<YamlNode> FindFiles(YamlMapping plugin) =>
        from owner in plugin.GetItems("replacements").OfType<YamlMapping>().Prepend(plugin)
        from field in KustomizationFile.NormalizeKeys(owner, FileKeys).Entries
        where FileKeys.Contains(field.Key.Text)
        from value in field.Value is YamlSequence list ? list.Items : [field.Value]
        where value.GetText().Length > 0 && !ReferenceResolver.IsInline(value)
        select YamlTrees.ToScalar(value.Location, field.Key.Text == "files" ? value.GetText().Split('=', 2)[^1] : value.GetText());
}
