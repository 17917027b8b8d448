using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Sync.Rendering.Inputs;

/// <summary>Skips the sources that a ResourceSet or a Helm template generates, and claims the folders that they may apply.</summary>
internal static partial class TemplatedSources
{
    public const string HelmKind = "Helm template";

    /// <summary>Returns a manifest in the shape of a ResourceSet, or null if the template generates no source.</summary>
    public static YamlMapping? FromHelm(string path, DocumentSplitter.Part part)
    {
        var location = new SourceLocation(path, part.FirstLine, 1);
        return SourceKindPattern().IsMatch(part.Text)
            ? Wrap("kind", HelmKind)
                .With("metadata", Wrap("name", TreePath.GetName(path)))
                .With("spec", Wrap("resourcesTemplate", part.Text))
            : null;

        YamlMapping Wrap(string key, string text) => YamlTrees.ToMapping(location, (key, YamlTrees.ToScalar(location, text)));
    }

    public static void Skip(YamlMapping manifest, SourceMatcher matcher)
    {
        var paths = PathFieldPattern()
            .Matches(manifest.GetText("spec", "resourcesTemplate"))
            .Select(match => match.Groups["path"].Value.Trim().Trim('"', '\''))
            .Concat(manifest.GetItems("spec", "resources").Select(resource => resource.GetText("spec", "path")))
            .Where(path => path.Length > 0);
        foreach (var path in paths.DefaultIfEmpty(""))
        {
            matcher.Claim(path);
            matcher.Skip(manifest, path, $"the operator does not evaluate this kind of template. {SourceMatcher.Workaround}");
        }
    }

    [GeneratedRegex("^kind: *(?:Application|Kustomization)", RegexOptions.CultureInvariant | RegexOptions.Multiline)]
    private static partial Regex SourceKindPattern();

    [GeneratedRegex("^[ -]*path:(?<path>[^#\n]+)", RegexOptions.CultureInvariant | RegexOptions.Multiline)]
    private static partial Regex PathFieldPattern();
}
