namespace GitOpsOperator.Sync.Rendering.Kustomize;

/// <summary>One strategic merge patch or JSON patch of a kustomization.</summary>
/// <param name="Field">The name of the kustomization field that lists the patch.</param>
/// <param name="Entry">The list entry that refers to the patch. If a file contains several patches, they share one entry.</param>
internal sealed record Patch(string Field, YamlNode Entry, string Text, YamlNode Content)
{
    /// <summary>The fields that list patches, in the order in which Kustomize applies them.</summary>
    public static readonly string[] Fields = ["patchesStrategicMerge", "patches", "patchesJson6902"];

    public YamlNode? Target => Entry.Find("target");

    public static List<Patch> ReadAll(SourceTree tree, Kustomization kustomization) =>
        [
            .. Fields.SelectMany(field =>
                kustomization.Fields.GetItems(field).SelectMany(entry => ReadPatchesOfEntry(tree, kustomization, field, entry))
            ),
        ];

    /// <summary>
    /// Returns true if the patch may apply to a manifest. Label and annotation selectors are not evaluated, because the result is used only
    /// to choose the line that a finding points to.
    /// </summary>
    /// <param name="sourceName">The manifest's name as written in its source file.</param>
    /// <param name="builtName">The manifest's name after Kustomize has added all prefixes and suffixes.</param>
    public bool MayApplyTo(string kind, string sourceName, string builtName)
    {
        if (Target is null)
        {
            return Content.GetText("kind") == kind && IsNameDuringBuild(Content.GetText("metadata", "name"), sourceName, builtName);
        }

        if (!MatchesPattern(Target.GetText("kind"), kind))
        {
            return false;
        }

        var targetName = Target.GetText("name");
        return IsNameDuringBuild(targetName, sourceName, builtName) || MatchesPattern(targetName, sourceName);
    }

    private static bool IsNameDuringBuild(string name, string sourceName, string builtName)
    {
        var hasSomeAffixes = name.Contains(sourceName, StringComparison.Ordinal) && builtName.Contains(name, StringComparison.Ordinal);
        return name == sourceName || hasSomeAffixes;
    }

    /// <summary>
    /// Returns the values that the patch sets, as partial manifests. For a JSON patch, list indexes are represented as mapping keys.
    /// </summary>
    public IEnumerable<YamlNode> ToLayers() => Content is YamlSequence operations ? ToOperationLayers(operations) : [Content];

    private static IEnumerable<YamlNode> ToOperationLayers(YamlSequence operations)
    {
        foreach (var operation in operations.Items.OfType<YamlMapping>())
        {
            if (operation.GetText("op") is "add" or "replace" && operation["value"] is { } value)
            {
                var pathSegments = operation.GetText("path").Split('/').Skip(1).Take(MaxPathLength);
                yield return pathSegments.Reverse().Aggregate(value, NestUnderKey);
            }
        }
    }

    private const int MaxPathLength = 64;

    private static YamlNode NestUnderKey(YamlNode value, string pointerSegment)
    {
        var unescapedKey = pointerSegment.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal);
        return YamlTrees.ToMapping(value.Location, (unescapedKey, value));
    }

    private static IEnumerable<Patch> ReadPatchesOfEntry(SourceTree tree, Kustomization kustomization, string field, YamlNode entry)
    {
        var inlinePatch = ReferenceResolver.IsInline(entry) ? entry : entry.Find("patch");
        if (inlinePatch is not null)
        {
            // The content of a block scalar starts on the line after its indicator.
            var inlineText = inlinePatch.GetText();
            var lineOffset = inlineText.Contains('\n') ? 1 : 0;
            return ParsePatches(field, entry, inlinePatch.Location.Path, inlineText, inlinePatch.Location.Line + lineOffset);
        }

        var reference = entry is YamlScalar ? entry.GetText() : entry.GetText("path");
        var stagedPath = TreePath.Join(kustomization.Folder, reference) ?? "";
        if (kustomization.StagedFiles.TryGetValue(stagedPath, out var file))
        {
            return ParsePatches(field, entry, tree.ToDisplay(file), tree.RetainText(file), firstLine: 1);
        }

        return [];
    }

    private static IEnumerable<Patch> ParsePatches(string field, YamlNode entry, string path, string text, int firstLine)
    {
        foreach (var part in DocumentSplitter.Split(text))
        {
            var root = YamlTrees.Parse(path, part with { FirstLine = part.FirstLine + firstLine - 1 }).Root;
            if (root.NullIfYamlNull() is { } content)
            {
                yield return new Patch(field, entry, part.Text, content);
            }
        }
    }

    private static bool MatchesPattern(string pattern, string text)
    {
        if (pattern.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '-'))
        {
            return pattern.Length == 0 || pattern == text;
        }

        try
        {
            return Regex.IsMatch(text, $"\\A(?:{pattern})\\z", RegexOptions.CultureInvariant, TimeSpan.FromMilliseconds(50));
        }
        catch (Exception error) when (error is ArgumentException or RegexMatchTimeoutException)
        {
            // Kustomize accepted the regular expression, but .NET cannot evaluate it, because .NET and Go use different syntax. Assume that
            // the patch may apply.
            return true;
        }
    }
}
