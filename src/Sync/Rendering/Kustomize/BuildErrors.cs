using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Yaml;
using GitOpsOperator.Sync.Rendering.Inputs;

namespace GitOpsOperator.Sync.Rendering.Kustomize;

/// <summary>Kustomize reports no file position, so this class infers the most likely position.</summary>
internal static partial class BuildErrors
{
    private const int MaxLength = 450;

    /// <summary>
    /// Shortens a Kustomize error by removing deprecation notices, the path of the temporary folder and the chain of parent kustomizations.
    /// If the message is still too long, the middle is removed, because Kustomize prints the cause last.
    /// </summary>
    /// <param name="keepsRoot">True to show absolute paths.</param>
    public static string Shorten(string errors, string buildFolder, bool keepsRoot)
    {
        var lines = errors.Split('\n').Where(line => !line.StartsWith("# Warning", StringComparison.Ordinal));
        var text = string.Join(' ', lines).Replace($"{buildFolder}/", keepsRoot ? "/" : "", StringComparison.Ordinal);
        text = IncludeChainPattern().Replace(text.Replace(buildFolder, ".", StringComparison.Ordinal), "").Trim();
        return Redaction.Sanitize(text.Length <= MaxLength ? text : $"{text[..(MaxLength / 3)]} … {text[^(MaxLength * 2 / 3)..]}");
    }

    public static BuildException CreateException(SourceTree tree, Kustomization root, string error)
    {
        var location =
            FindSyntaxError(tree, root, error) ?? LocateMentionedPatch(tree, root, error) ?? LocateMentionedResource(tree, root, error);
        var hint =
            Mentions(error, "replace operation does not apply") && Mentions(error, "missing key")
                ? ". Unlike the official releases, Debian's Kustomize cannot replace a missing key. Use op: add"
                : "";
        return new(location ?? root.Fields.Location, $"kustomize build failed: {error}{hint}");
    }

    private static SourceLocation? FindSyntaxError(SourceTree tree, Kustomization root, string error) =>
        (
            from file in root.Inputs
            where Mentions(error, TreePath.GetName(file)) && root.All.Any(kustomization => kustomization.StagedFiles.ContainsValue(file))
            from part in DocumentSplitter.Split(tree.ReadText(file))
            from finding in YamlTrees.Parse(tree.ToDisplay(file), part).Findings.ListFindings(null, 1)
            where finding.Severity == FindingSeverity.Error
            select (SourceLocation?)finding.Location
        ).FirstOrDefault();

    private static SourceLocation? LocateMentionedPatch(SourceTree tree, Kustomization root, string error)
    {
        var patches = root.All.SelectMany(kustomization => Patch.ReadAll(tree, kustomization)).Select(patch => patch.Content);
        return patches.FirstOrDefault(patch => IsNamed(patch) || HasMentionedOperation(patch))?.Location;

        bool HasMentionedOperation(YamlNode patch) => patch.GetItems().Exists(operation => Mentions(error, operation.GetText("path")));
        bool IsNamed(YamlNode patch) =>
            Mentions(error, "patch") && Mentions(error, patch.GetText("kind")) && Mentions(error, $"/{patch.GetText("metadata", "name")}.");
    }

    private static SourceLocation? LocateMentionedResource(SourceTree tree, Kustomization root, string error)
    {
        var resources = root.All.SelectMany(kustomization => kustomization.Resources);
        var mentionedFiles = resources.Where(file => Mentions(error, $"/{TreePath.GetName(file)}")).Distinct().ToList();
        return mentionedFiles is [var resource] ? tree.GetStart(resource) : null;
    }

    private static bool Mentions(string error, string text) => text.Length > 0 && error.Contains(text, StringComparison.Ordinal);

    [GeneratedRegex(
        @"\A\s*[Ee]rror: |accumulating resources: |accumulation err='accumulating resources from '[^']*': [^:]*must resolve to a file': "
            + @"|recursed accumulation of path '[^']*': ",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex IncludeChainPattern();
}
