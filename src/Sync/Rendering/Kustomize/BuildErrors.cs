namespace GitOpsOperator.Sync.Rendering.Kustomize;

/// <summary>Shortens Kustomize's errors and infers their most likely file position, because Kustomize reports none.</summary>
internal static partial class BuildErrors
{
    private const int MaxLength = 450;

    /// <summary>
    /// Shortens a Kustomize error by removing deprecation notices, the path of the temporary folder and the chain of parent kustomizations.
    /// If the message is still too long, the middle is removed, because Kustomize prints the cause last.
    /// </summary>
    /// <param name="showsAbsolutePaths">True to show absolute paths.</param>
    public static string ToDisplayMessage(string errors, string buildFolder, bool showsAbsolutePaths)
    {
        var lines = errors.Split('\n').Where(line => !line.StartsWith("# Warning", StringComparison.Ordinal));
        var displayedRoot = showsAbsolutePaths ? "/" : "";
        var message = string.Join(' ', lines).Replace($"{buildFolder}/", displayedRoot, StringComparison.Ordinal);
        message = message.Replace(buildFolder, ".", StringComparison.Ordinal);
        message = IncludeChainPattern().Replace(message, "").Trim();
        if (message.Length > MaxLength)
        {
            const int HeadLength = MaxLength / 3;
            const int TailLength = MaxLength - HeadLength;
            message = $"{message[..HeadLength]} … {message[^TailLength..]}";
        }

        return Redaction.Sanitize(message);
    }

    public static BuildException CreateException(SourceTree tree, Kustomization root, string error)
    {
        var location = LocateSyntaxError(tree, root, error)
            ?? LocateMentionedPatch(tree, root, error)
            ?? LocateMentionedResource(tree, root, error);
        return new(location ?? root.Fields.Location, Explain(error));
    }

    public static string Explain(string error) =>
        Mentions(error, "replace operation does not apply") && Mentions(error, "missing key")
            ? $"kustomize build failed: {error}. Unlike the official releases, Debian's Kustomize cannot replace a missing key. Use op: add"
            : $"kustomize build failed: {error}";

    private static SourceLocation? LocateSyntaxError(SourceTree tree, Kustomization root, string error)
    {
        bool IsStaged(string file) => root.All.Any(kustomization => kustomization.StagedFiles.ContainsValue(file));

        var mentionedFiles = root.Inputs.Where(file => Mentions(error, TreePath.GetName(file)) && IsStaged(file));
        foreach (var file in mentionedFiles)
        {
            var documents = DocumentSplitter.Split(tree.ReadText(file)).Select(part => YamlTrees.Parse(tree.ToDisplay(file), part));
            var findings = documents.SelectMany(document => document.Findings.ListFindings(null, 1));
            if (findings.FirstOrDefault(finding => finding.Severity == FindingSeverity.Error) is { } syntaxError)
            {
                return syntaxError.Location;
            }
        }

        return null;
    }

    private static SourceLocation? LocateMentionedPatch(SourceTree tree, Kustomization root, string error)
    {
        var patches = root.All.SelectMany(kustomization => Patch.ReadAll(tree, kustomization)).Select(patch => patch.Content);
        return patches.FirstOrDefault(patch => MentionsPatchTarget(error, patch) || MentionsPatchOperation(error, patch))?.Location;
    }

    private static bool MentionsPatchTarget(string error, YamlNode patch) =>
        Mentions(error, "patch") && Mentions(error, patch.GetText("kind")) && Mentions(error, $"/{patch.GetText("metadata", "name")}.");

    private static bool MentionsPatchOperation(string error, YamlNode patch) =>
        patch.GetItems().Exists(operation => Mentions(error, operation.GetText("path")));

    private static SourceLocation? LocateMentionedResource(SourceTree tree, Kustomization root, string error)
    {
        var resources = root.All.SelectMany(kustomization => kustomization.Resources);
        var mentionedFiles = resources.Where(file => Mentions(error, $"/{TreePath.GetName(file)}")).Distinct().ToList();
        return mentionedFiles is [var resource] ? tree.GetStartLocation(resource) : null;
    }

    private static bool Mentions(string error, string text) => text.Length > 0 && error.Contains(text, StringComparison.Ordinal);

    [GeneratedRegex(
        @"\A\s*[Ee]rror: |accumulating resources: |accumulation err='accumulating resources from '[^']*': [^:]*must resolve to a file': "
            + @"|recursed accumulation of path '[^']*': ",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex IncludeChainPattern();
}
