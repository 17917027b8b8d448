using System.Text.RegularExpressions;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Yaml;
using GitOpsOperator.Sync.Rendering.Inputs;

namespace GitOpsOperator.Sync.Rendering.Kustomize;

/// <summary>
/// Converts Kustomize's error output to a finding. Kustomize reports no file position, so this class infers the most likely position.
/// </summary>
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
        text = IncludeChain().Replace(text.Replace(buildFolder, ".", StringComparison.Ordinal), "").Trim();
        return Redaction.Printable(text.Length <= MaxLength ? text : $"{text[..(MaxLength / 3)]} … {text[^(MaxLength * 2 / 3)..]}");
    }

    public static BuildException Locate(SourceTree tree, Kustomization root, string error)
    {
        var location = FindSyntaxError(tree, root, error) ?? FindPatch(tree, root, error) ?? FindResource(tree, root, error);
        var hint =
            Mentions(error, "replace operation does not apply") && Mentions(error, "missing key")
                ? ". Unlike the official releases, Debian's Kustomize cannot replace a missing key. Use op: add"
                : "";
        return new(location ?? root.Fields.Location, $"kustomize build failed: {error}{hint}");
    }

    private static SourceLocation? FindSyntaxError(SourceTree tree, Kustomization root, string error) =>
        (
            from file in root.Inputs
            where Mentions(error, TreePath.Name(file)) && root.All.Any(one => one.StagedFiles.ContainsValue(file))
            from part in DocumentSplitter.Split(tree.ReadText(file))
            from finding in YamlTrees.Parse(tree.Show(file), part).Findings.Take(null, 1)
            where finding.Severity == FindingSeverity.Error
            select (SourceLocation?)finding.Location
        ).FirstOrDefault();

    private static SourceLocation? FindPatch(SourceTree tree, Kustomization root, string error)
    {
        return root
            .All.SelectMany(one => Patch.ReadAll(tree, one))
            .FirstOrDefault(patch =>
                IsNamed(patch.Content) || patch.Content.Items().Exists(operation => Mentions(error, operation.Text("path")))
            )
            ?.Content.Location;

        bool IsNamed(YamlNode patch) =>
            Mentions(error, "patch") && Mentions(error, patch.Text("kind")) && Mentions(error, $"/{patch.Text("metadata", "name")}.");
    }

    private static SourceLocation? FindResource(SourceTree tree, Kustomization root, string error) =>
        root.All.SelectMany(one => one.Resources).Where(file => Mentions(error, $"/{TreePath.Name(file)}")).Distinct().ToList()
            is [var only]
            ? tree.StartOf(only)
            : null;

    private static bool Mentions(string error, string text) => text.Length > 0 && error.Contains(text, StringComparison.Ordinal);

    [GeneratedRegex(
        @"\A\s*[Ee]rror: |accumulating resources: |accumulation err='accumulating resources from '[^']*': [^:]*must resolve to a file': "
            + @"|recursed accumulation of path '[^']*': ",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex IncludeChain();
}
