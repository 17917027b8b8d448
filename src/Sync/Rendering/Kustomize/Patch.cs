using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Yaml;
using GitOpsOperator.Sync.Rendering.Inputs;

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
        [.. Fields.SelectMany(field => kustomization.Fields.GetItems(field).SelectMany(entry => Read(tree, kustomization, field, entry)))];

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
            return Content.GetText("kind") == kind && IsSameName(Content.GetText("metadata", "name"));
        }

        return MatchesPattern(Target.GetText("kind"), kind)
            && (IsSameName(Target.GetText("name")) || MatchesPattern(Target.GetText("name"), sourceName));

        bool IsSameName(string name) =>
            name == sourceName
            || (name.Contains(sourceName, StringComparison.Ordinal) && builtName.Contains(name, StringComparison.Ordinal));
    }

    /// <summary>
    /// Returns the values that the patch sets, as partial manifests. For a JSON patch, list indexes are represented as mapping keys.
    /// </summary>
    public IEnumerable<YamlNode> ToLayers() => Content is YamlSequence operations ? ToOperationLayers(operations) : [Content];

    private static IEnumerable<YamlNode> ToOperationLayers(YamlSequence operations) =>
        from operation in operations.Items
        let value = (operation as YamlMapping)?["value"]
        where operation.GetText("op") is "add" or "replace" && value is not null
        select operation.GetText("path").Split('/').Skip(1).Take(MaxPathLength).Reverse().Aggregate(value, Nest);

    private const int MaxPathLength = 64;

    private static YamlNode Nest(YamlNode value, string key) =>
        YamlTrees.ToMapping(
            value.Location,
            (key.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal), value)
        );

    private static IEnumerable<Patch> Read(SourceTree tree, Kustomization kustomization, string field, YamlNode entry)
    {
        var inline = ReferenceResolver.IsInline(entry) ? entry : entry.Find("patch");
        var stagedPath = TreePath.Join(kustomization.Folder, entry is YamlScalar ? entry.GetText() : entry.GetText("path"));
        if (inline is null && kustomization.StagedFiles.TryGetValue(stagedPath ?? "", out var file))
        {
            return Parse(tree.ToDisplay(file), tree.RetainText(file), firstLine: 1);
        }

        // The content of a block scalar starts on the line after its indicator.
        var text = inline.GetText();
        var lineOffset = text.Contains('\n') ? 1 : 0;
        return inline is null ? [] : Parse(inline.Location.Path, text, inline.Location.Line + lineOffset);

        IEnumerable<Patch> Parse(string path, string text, int firstLine) =>
            from part in DocumentSplitter.Split(text)
            let content = YamlTrees.Parse(path, part with { FirstLine = part.FirstLine + firstLine - 1 }).Root
            where content.Find() is not null
            select new Patch(field, entry, part.Text, content);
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
