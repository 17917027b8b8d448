using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Sync.Rendering.Kustomize;

/// <summary>Reads the <c>secretGenerator</c> of a kustomization that the operator does not build.</summary>
internal static class GeneratedSecrets
{
    private const string KeepsName = "disableNameSuffixHash";

    /// <summary>Omits each Secret whose name gets a hash, because a manifest outside the build cannot refer to it.</summary>
    public static IEnumerable<(Prerequisite Secret, Kustomization Layer)> Read(SourceTree tree, Kustomization root) =>
        from layer in root.All.Where(layer => layer.SettingsError is null)
        from generator in layer.Fields.GetItems("secretGenerator")
        group (Layer: layer, Generator: generator) by (
            Namespace: generator.GetText("namespace"),
            Name: generator.GetText("name")
        ) into parts
        where parts.Any(part => part.Generator.IsTrue("options", KeepsName) || part.Layer.Fields.IsTrue("generatorOptions", KeepsName))
        let data = parts.SelectMany(part => ReadData(tree, part.Layer, part.Generator)).DistinctBy(entry => entry.Key).ToDictionary()
        select (Prerequisite.FromGenerator(parts.Key.Namespace, parts.Key.Name, data), parts.First().Layer);

    private static IEnumerable<KeyValuePair<string, string?>> ReadData(SourceTree tree, Kustomization layer, YamlNode generator)
    {
        string? ReadFile(string path) =>
            layer.StagedFiles.GetValueOrDefault(TreePath.Join(layer.Folder, path) ?? "") is { } file
            && tree.Find(file)?.Size <= tree.Limits.MaxFileBytes
                ? tree.ReadText(file)
                : null;
        static string Unquote(string text) => text is ['"', .., '"'] or ['\'', .., '\''] ? text[1..^1] : text;
        static IEnumerable<KeyValuePair<string, string?>> Parse(IEnumerable<string> entries, Func<string, string?> readValue) =>
            from parts in entries.Select(entry => entry.Split('=', 2))
            where parts.Length == 2
            select KeyValuePair.Create(parts[0], readValue(parts[1]));
        IEnumerable<string> List(string field) => generator.GetItems(field).Select(item => item.GetText());

        var lines = List("envs").SelectMany(path => (ReadFile(path) ?? "").Split('\n')).Select(line => line.TrimStart().TrimEnd('\r'));
        return Parse(lines, value => value).Concat(Parse(List("literals"), Unquote)).Concat(Parse(List("files"), ReadFile));
    }
}
