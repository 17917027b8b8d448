namespace GitOpsOperator.Sync.Rendering.Inputs;

/// <summary>Skips the sources that a ResourceSet or a Helm template generates, and claims the folders that they may apply.</summary>
internal static partial class TemplatedSources
{
    public const string HelmKind = "Helm template";

    /// <summary>Returns a manifest in the shape of a ResourceSet, or null if the template generates no source.</summary>
    public static YamlMapping? WrapHelmTemplateAsManifest(string path, DocumentSplitter.Part part)
    {
        if (!SourceKindPattern().IsMatch(part.Text))
        {
            return null;
        }

        var location = new SourceLocation(path, part.FirstLine, 1);
        var metadata = YamlTrees.ToMapping(location, ("name", YamlTrees.ToScalar(location, TreePath.GetName(path))));
        var spec = YamlTrees.ToMapping(location, ("resourcesTemplate", YamlTrees.ToScalar(location, part.Text)));
        return YamlTrees.ToMapping(location, ("kind", YamlTrees.ToScalar(location, HelmKind)), ("metadata", metadata), ("spec", spec));
    }

    public static void ClaimFoldersAndSkipSources(YamlMapping manifest, SourceMatcher matcher)
    {
        var template = manifest.GetText("spec", "resourcesTemplate");
        var templatePaths = PathFieldPattern().Matches(template).Select(match => match.Groups["path"].Value.Trim().Trim('"', '\''));
        var resourcePaths = manifest.GetItems("spec", "resources").Select(resource => resource.GetText("spec", "path"));
        var paths = templatePaths.Concat(resourcePaths).Where(path => path.Length > 0);
        foreach (var path in paths.DefaultIfEmpty(""))
        {
            matcher.ClaimPath(path);
            matcher.SkipSource(manifest, path, $"the operator does not evaluate this kind of template. {SourceMatcher.Workaround}");
        }
    }

    [GeneratedRegex("^kind: *(?:Application|Kustomization)", RegexOptions.CultureInvariant | RegexOptions.Multiline)]
    private static partial Regex SourceKindPattern();

    [GeneratedRegex("^[ -]*path:(?<path>[^#\n]+)", RegexOptions.CultureInvariant | RegexOptions.Multiline)]
    private static partial Regex PathFieldPattern();
}
