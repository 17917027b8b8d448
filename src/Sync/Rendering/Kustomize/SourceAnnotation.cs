namespace GitOpsOperator.Sync.Rendering.Kustomize;

/// <summary>
/// Annotates manifests with the path of their source file before a Kustomize build, so that the output can be traced back to that file.
/// Kustomize's own <c>originAnnotations</c> option is not used, because the option copies every resource for every patch. With 20 patches,
/// the option makes a build seven times slower.
/// </summary>
internal static partial class SourceAnnotation
{
    private const string Key = "gitops-operator.dev/source-file";

    /// <summary>
    /// Inserts the source annotation by editing the text instead of rewriting the YAML. Kustomize therefore sees the rest of the file
    /// exactly as written.
    /// </summary>
    public static string Add(string text, string file, Func<string, bool> shouldAnnotate)
    {
        var output = new StringBuilder(text.Length);
        var position = 0;
        foreach (var part in DocumentSplitter.Split(text))
        {
            var start = text.IndexOf(part.Text, position, StringComparison.Ordinal);
            var documentText = shouldAnnotate(part.Text) ? AddToManifest(part.Text, file) : part.Text;
            output.Append(text, position, start - position).Append(documentText);
            position = start + part.Text.Length;
        }

        return output.Append(text, position, text.Length - position).ToString();
    }

    /// <returns>The source file, or an empty string if the manifest has no source annotation.</returns>
    public static string Read(YamlNode? manifest) => Uri.UnescapeDataString(manifest.GetText("metadata", "annotations", Key));

    /// <param name="source">
    /// The manifest as written in the repository. An empty <c>annotations</c> field is kept only if the source has that field.
    /// </param>
    public static YamlNode Remove(YamlNode builtNode, YamlMapping? source)
    {
        if (builtNode.Find("metadata", "annotations") is not YamlMapping builtAnnotations)
        {
            return builtNode;
        }

        var annotations = builtAnnotations.With(Key, null);
        var sourceHasEmptyAnnotations = source.Find("metadata", "annotations") is YamlMapping { Entries.Count: 0 };
        var annotationsToKeep = annotations.Entries.Count > 0 || sourceHasEmptyAnnotations ? annotations : null;

        var root = (YamlMapping)builtNode;
        var metadata = (YamlMapping)root["metadata"]!;
        return root.With("metadata", metadata.With("annotations", annotationsToKeep));
    }

    /// <summary>
    /// Adds the source annotation if the manifest's text can be edited safely. For example, editing is unsafe if the metadata has a YAML
    /// anchor. The source file of a manifest without the annotation is later found by the manifest's name.
    /// </summary>
    private static string AddToManifest(string text, string file)
    {
        var root = YamlTrees.ParseHeader(text);
        if (root.Find("metadata") is not YamlMapping metadata || root.GetText("kind").EndsWith("List", StringComparison.Ordinal))
        {
            return text;
        }

        var annotation = $"\"{Key}\": \"{Uri.EscapeDataString(file)}\"";
        return metadata["annotations"] is { } annotations
            ? PrependEntryIfSafe(text, annotations, annotation)
            : PrependEntryIfSafe(text, metadata, $"\"annotations\": {{{annotation}}}");
    }

    private static string PrependEntryIfSafe(string text, YamlNode node, string entry)
    {
        var isEditable = node is YamlMapping && node.Find(Key) is null && !SharedNodePattern().IsMatch(text);
        if (!isEditable || FindInsertionOffset(text, node) is not { } offset)
        {
            return text;
        }

        var isFlowMapping = text[offset] == '{';
        if (isFlowMapping)
        {
            return text.Insert(offset + 1, $"{entry}, ");
        }

        var indentation = new string(' ', node.Location.Column - 1);
        return text.Insert(offset, $"{entry}\n{indentation}");
    }

    /// <summary>Returns the offset of a flow mapping's brace or a block mapping's first key. Returns null for any other syntax.</summary>
    private static int? FindInsertionOffset(string text, YamlNode mapping)
    {
        if (FindLineStart(text, mapping.Location.Line) is not { } lineStart)
        {
            return null;
        }

        var offset = lineStart + mapping.Location.Column - 1;
        if (offset >= text.Length)
        {
            return null;
        }

        var isFirstOnLine = !text.AsSpan(lineStart, offset - lineStart).ContainsAnyExcept(' ');
        var startsKey = char.IsAsciiLetter(text[offset]) || text[offset] == '"';
        var startsBlockMapping = isFirstOnLine && startsKey;
        var startsFlowMapping = text[offset] == '{';
        return startsBlockMapping || startsFlowMapping ? offset : null;
    }

    private static int? FindLineStart(string text, int lineNumber)
    {
        var lineStart = 0;
        for (var line = 1; line < lineNumber; line++)
        {
            var lineEnd = text.IndexOf('\n', lineStart);
            if (lineEnd < 0)
            {
                return null;
            }

            lineStart = lineEnd + 1;
        }

        return lineStart;
    }

    /// <summary>
    /// Matches metadata or annotations that use a YAML alias. Adding the annotation there would also change the anchored node.
    /// </summary>
    [GeneratedRegex(@"(?:metadata|annotations|<<): *\*", RegexOptions.CultureInvariant)]
    private static partial Regex SharedNodePattern();
}
