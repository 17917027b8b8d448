using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace GitOpsOperator.Specs.Yaml;

/// <summary>
/// The parsed tree of one YAML document. After a syntax error, the partial tree is kept, because it often contains the name of the cluster
/// that the document defines.
/// </summary>
public sealed class YamlDocument
{
    private const string StandardTags = "tag:yaml.org,2002:";

    private readonly string _path;
    private readonly string _text;
    private readonly int _lineOffset;
    private readonly ReadingLimits _limits;
    private readonly Func<YamlMapping, bool> _isForeign;
    private readonly bool _isManifest;
    private readonly YamlEvents _events;
    private readonly List<string> _fieldPath = [];
    private readonly Dictionary<string, Anchored> _anchors = new(StringComparer.Ordinal);
    private int _nodes;
    private int _deepest;
    private int _templateLine;
    private bool _hasAliases;
    private bool _hasNoBreakSpace;
    private bool _stopped;

    private YamlDocument(string path, DocumentSplitter.Part part, ReadingLimits limits, Func<YamlMapping, bool> isForeign, bool isManifest)
    {
        _path = path;
        _text = part.Text;
        _lineOffset = part.FirstLine - 1;
        _limits = limits;
        _isForeign = isForeign;
        _isManifest = isManifest;
        _events = new(part.Text);
    }

    /// <summary>The root node, or null if the document is empty.</summary>
    public YamlNode? Root { get; private set; }

    /// <summary>True if parsing stopped early because the document belongs to another tool.</summary>
    public bool IsForeign { get; private set; }

    /// <summary>True if the document was parsed to its end. False after a syntax error or an exceeded limit.</summary>
    public bool IsComplete { get; private set; }

    public FindingList Findings { get; } = new();

    private string Noun => _isManifest ? "manifest" : "file";

    /// <param name="isForeign">
    /// A callback that is called after each top-level entry. If the callback returns true, parsing stops, and the rest of the document is
    /// not validated.
    /// </param>
    public static YamlDocument Read(string path, DocumentSplitter.Part part, ReadingLimits limits, Func<YamlMapping, bool> isForeign)
    {
        var document = new YamlDocument(path, part, limits, isForeign, isManifest: true);
        document.ReadRoot();
        if (!document.IsForeign)
        {
            document.RefuseHiddenCharacter();
        }

        return document;
    }

    /// <summary>
    /// Reads the first document of a program's configuration file, which has fewer restrictions than a manifest. Standard tags, empty keys
    /// and invisible characters are accepted. Other tags and invalid merge keys are skipped with a warning.
    /// </summary>
    public static YamlDocument ReadConfiguration(string path, string text, ReadingLimits limits, int firstLine = 1)
    {
        var document = new YamlDocument(path, new(text, firstLine), limits, _ => false, isManifest: false);
        document.ReadRoot();
        return document;
    }

    public void ReplaceRoot(YamlNode root) => Root = root;

    private void ReportSyntaxError(YamlException exception)
    {
        // YamlDotNet reports a tab error at the start of the enclosing mapping, so search for the tab's real position.
        var tab = exception.Message.Contains("tab", StringComparison.Ordinal) ? YamlText.FindIndentingTab(_text) : null;
        var position = tab ?? exception.Start;
        if (MergeConflict.FindMarker(_text) is var (markerLine, conflict))
        {
            ReportError(ToLocation(markerLine, 1), conflict, ManifestRules.MergeConflict);
            return;
        }

        if (Template.FindBefore(_text, checked((int)position.Line)) is var (line, column, explanation))
        {
            ReportTemplateError(ToLocation(line, column), explanation);
            return;
        }

        if (NoBreakSpace.FindBefore(_text, checked((int)position.Line)) is { } noBreakSpace)
        {
            ReportError(
                ToLocation(noBreakSpace.Line, noBreakSpace.Column),
                $"invalid YAML: {NoBreakSpace.Explanation}",
                ManifestRules.BrokenYaml
            );
            return;
        }

        ReportError(
            ToLocation(position),
            $"invalid YAML: {DisplayText.Shorten(exception.Message.TrimEnd('.'), maxLength: 200)}. The rest of this {Noun} was not read",
            ManifestRules.BrokenYaml
        );
    }

    private void RefuseHiddenCharacter()
    {
        var hiddenIndex = YamlText.FindHiddenCharacter(_text);
        if (hiddenIndex < 0)
        {
            return;
        }

        var before = _text.AsSpan(0, hiddenIndex);
        var code = ((int)_text[hiddenIndex]).ToString("X4");
        Findings.AddError(
            ToLocation(before.Count('\n') + 1, hiddenIndex - before.LastIndexOf('\n')),
            "",
            $"the invisible character U+{code} affects parsing. Remove the character, or escape it as \"\\u{code}\"",
            ManifestRules.ControlCharacter
        );
    }

    /// <summary>Warns only about the first no-break space, because text copied from a web page has one on every line.</summary>
    private void WarnOfNoBreakSpace(Scalar scalar, SourceLocation location)
    {
        if (_isManifest && !_hasNoBreakSpace && scalar.Style == ScalarStyle.Plain && NoBreakSpace.IsMisread(scalar.Value))
        {
            _hasNoBreakSpace = true;
            Findings.Warn(location, "", NoBreakSpace.Explanation, ManifestRules.ControlCharacter);
        }
    }

    private void ReadRoot()
    {
        try
        {
            if (!_events.Begin())
            {
                return;
            }

            Root = ReadNode(depth: 0, node => Root = node);
            if (!_stopped)
            {
                _events.Finish();
                IsComplete = true;
            }
        }
        catch (YamlException exception)
        {
            ReportSyntaxError(exception);
        }
    }

    /// <param name="attach">Adds the node to its parent before the children are read, so that a syntax error leaves a partial tree.</param>
    private YamlNode ReadNode(int depth, Action<YamlNode> attach)
    {
        var current = _events.Current;
        var location = ToLocation(current.Start);
        if (!TryAddNodes(1, depth, location))
        {
            return new YamlRefused(location);
        }

        if (current is AnchorAlias alias)
        {
            _events.Advance();
            return ResolveAlias(alias.Value.Value, depth, location);
        }

        if (current is not NodeEvent { Anchor.IsEmpty: false } anchored)
        {
            return ReadContent(current, depth, location, attach);
        }

        // Treat the anchor as undefined until its node is fully parsed. Otherwise, a node that refers to itself would expand without limit.
        var name = anchored.Anchor.Value;
        _anchors.Remove(name);
        var nodesBefore = _nodes;
        var deepestBefore = _deepest;
        _deepest = depth;
        var node = ReadContent(current, depth, location, attach);
        _anchors[name] = new(node, _nodes - nodesBefore + 1, _deepest - depth);
        _deepest = Math.Max(deepestBefore, _deepest);
        return node;
    }

    private YamlNode ReadContent(ParsingEvent current, int depth, SourceLocation location, Action<YamlNode> attach)
    {
        var isRefused = false;
        if (current is NodeEvent { Tag.IsEmpty: false } node && !IsMergeKey(node))
        {
            ReportUnsupportedTag(node, location);
            // The operator cannot determine the value of a tagged node in a manifest.
            isRefused = _isManifest;
        }

        switch (current)
        {
            case Scalar scalar:
                _events.Advance();
                WarnOfNoBreakSpace(scalar, location);
                return isRefused
                    ? new YamlRefused(location)
                    : new YamlScalar(location, scalar.Value, scalar.Style == ScalarStyle.Plain)
                    {
                        IsLiteralBlock = scalar.Style == ScalarStyle.Literal,
                    };
            case SequenceStart:
                return ReadSequence(depth, location, attach);
            case MappingStart when Template.ExplainAt(_text, checked((int)current.Start.Index)) is { } explanation:
                ReportTemplateError(location, explanation);
                _events.SkipStructure();
                return new YamlRefused(location);
            case MappingStart:
                return ReadMapping(depth, location, attach);
            default:
                // YamlDotNet accepts some invalid input, such as ": a: b" or "x"*y, and then pairs the following keys and values
                // incorrectly.
                throw new SyntaxErrorException(current.Start, current.End, "a key, value or separator is missing before this position");
        }
    }

    /// <summary>Counts the expanded size against the limits. Nine lines of aliases can expand to a billion values.</summary>
    private YamlNode ResolveAlias(string name, int depth, SourceLocation location)
    {
        _hasAliases = true;
        if (!_anchors.TryGetValue(name, out var anchored))
        {
            ReportError(
                location,
                $"the alias *{DisplayText.Shorten(name)} has no matching anchor &{DisplayText.Shorten(name)} earlier in this {Noun}. "
                    + "Replace the alias with its value",
                ManifestRules.YamlAlias
            );
            return new YamlRefused(location);
        }

        return TryAddNodes(anchored.Nodes - 1, depth + anchored.Height, location) ? anchored.Node : new YamlRefused(location);
    }

    private bool TryAddNodes(int nodes, int depth, SourceLocation location)
    {
        _nodes += nodes;
        _deepest = Math.Max(_deepest, depth);
        if (_nodes > _limits.NodesPerDocument)
        {
            StopWithError(
                location,
                $"the {Noun} has more than {_limits.NodesPerDocument} keys and values. Split the {Noun}",
                ManifestRules.TooManyNodes
            );
        }
        else if (depth > _limits.Depth)
        {
            StopWithError(location, $"the {Noun} exceeds the nesting limit of {_limits.Depth} levels", ManifestRules.TooDeep);
        }

        return !_stopped;
    }

    /// <summary>Some tools write <c>!!merge &lt;&lt;</c>, which is equivalent to <c>&lt;&lt;</c>.</summary>
    private static bool IsMergeKey(NodeEvent node) =>
        node is Scalar { Value: "<<", Style: ScalarStyle.Plain } && node.Tag == $"{StandardTags}merge";

    private void ReportUnsupportedTag(NodeEvent node, SourceLocation location)
    {
        var tag = node.Tag.IsNonSpecific ? "!" : node.Tag.Value.Replace(StandardTags, "!!", StringComparison.Ordinal);
        if (_isManifest || tag is not ("!" or "!!str" or "!!int" or "!!float" or "!!bool" or "!!map" or "!!seq"))
        {
            Reject(location, $"unsupported YAML tag {DisplayText.Shorten(tag)}. Remove the tag", ManifestRules.YamlTag);
        }
    }

    private YamlSequence ReadSequence(int depth, SourceLocation location, Action<YamlNode> attach)
    {
        var sequence = new YamlSequence(location);
        attach(sequence);
        _events.Advance();
        while (!_stopped && _events.Current is not SequenceEnd)
        {
            // The node limit applies separately to each item of a Kubernetes list. If the list uses aliases, all items share one limit, so
            // that the aliases cannot expand too far.
            var isKubernetesList = depth == 1 && _fieldPath is ["items"];
            if (isKubernetesList && !_hasAliases)
            {
                _nodes = 0;
            }

            _fieldPath.Add($"[{sequence.Items.Count}]");
            sequence.Items.Add(ReadNode(depth + 1, _ => { }));
            PopField();
        }

        if (!_stopped)
        {
            _events.Advance();
        }

        return sequence;
    }

    private YamlMapping ReadMapping(int depth, SourceLocation location, Action<YamlNode> attach)
    {
        var mapping = new YamlMapping(location);
        var seenKeys = new Dictionary<string, SourceLocation>(StringComparer.Ordinal);
        attach(mapping);
        _events.Advance();
        while (!_stopped && _events.Current is not MappingEnd)
        {
            var key = ReadNode(depth + 1, _ => { });
            if (!_stopped)
            {
                ReadEntry(mapping, seenKeys, key, depth);
            }

            if (depth == 0 && _isForeign(mapping))
            {
                IsForeign = true;
                _stopped = true;
            }
        }

        if (!_stopped)
        {
            ExpandMergeKey(mapping, seenKeys);
            mapping.IsComplete = true;
            _events.Advance();
        }

        return mapping;
    }

    /// <summary>
    /// Expands the merge key <c>&lt;&lt;</c> as kubectl does (https://yaml.org/type/merge.html). The mapping's own keys override merged
    /// keys. If several mappings are merged, the first one in the list takes precedence.
    /// </summary>
    private void ExpandMergeKey(YamlMapping mapping, Dictionary<string, SourceLocation> seenKeys)
    {
        if (mapping.Entries.Find(entry => entry.Key is { Text: "<<", Plain: true }) is not { } merge)
        {
            return;
        }

        mapping.Entries.Remove(merge);
        var sources = merge.Value is YamlSequence sequence ? sequence.Items : [merge.Value];
        foreach (var source in sources)
        {
            if (source is YamlMapping sourceMapping)
            {
                mapping.Entries.AddRange(sourceMapping.Entries.Where(entry => seenKeys.TryAdd(entry.Key.Text, entry.Key.Location)));
                mapping.DuplicateKeys.UnionWith(sourceMapping.DuplicateKeys);
            }
            else if (source is not YamlRefused)
            {
                Reject(
                    source.Location,
                    $"invalid value for the merge key <<: expected a mapping, but found {source.Description}",
                    ManifestRules.YamlAlias
                );
            }
        }
    }

    private void ReadEntry(YamlMapping mapping, Dictionary<string, SourceLocation> seenKeys, YamlNode key, int depth)
    {
        if (key is not YamlRefused && AsKey(key) is null)
        {
            ReportError(key.Location, $"invalid key: expected a non-empty string, but found {key.Description}", ManifestRules.YamlKey);
        }

        var attached = false;
        _fieldPath.Add(FindingList.JoinPath("", (key as YamlScalar)?.Text ?? "?"));
        var value = ReadNode(depth + 1, Attach);
        if (!attached)
        {
            Attach(value);
        }

        PopField();

        void Attach(YamlNode node)
        {
            attached = true;
            if (AsKey(key) is not { } name)
            {
                return;
            }

            if (seenKeys.TryGetValue(name.Text, out var first))
            {
                mapping.DuplicateKeys.Add(name.Text);
                ReportError(
                    key.Location,
                    $"duplicate key {DisplayText.Quote(name.Text)}, first defined on line {first.Line}. Remove one of the two entries",
                    ManifestRules.DuplicateKey
                );
            }
            else
            {
                seenKeys.Add(name.Text, name.Location);
                mapping.Entries.Add(new(name, node));
            }
        }
    }

    private YamlScalar? AsKey(YamlNode key) => key is YamlScalar name && (name.Text.Length > 0 || !_isManifest) ? name : null;

    private void PopField()
    {
        if (!_stopped)
        {
            _fieldPath.RemoveAt(_fieldPath.Count - 1);
        }
    }

    private void StopWithError(SourceLocation location, string message, Rule rule)
    {
        _stopped = true;
        ReportError(location, message, rule);
    }

    private void ReportError(SourceLocation location, string message, Rule rule) =>
        Findings.AddError(location, FormatField(), message, rule);

    /// <summary>Reports an error in a manifest, and a warning in a configuration file.</summary>
    private void Reject(SourceLocation location, string message, Rule rule) =>
        Findings.Add(_isManifest ? FindingSeverity.Error : FindingSeverity.Warning, location, FormatField(), message, rule);

    private string FormatField() => string.Concat(_fieldPath.Select((name, index) => index == 0 || name[0] == '[' ? name : $".{name}"));

    /// <summary>Reports at most one template error for a line, because a template expression can cause several parser errors.</summary>
    private void ReportTemplateError(SourceLocation location, string explanation)
    {
        if (_templateLine != location.Line)
        {
            _templateLine = location.Line;
            ReportError(location, explanation, ManifestRules.Template);
        }
    }

    private SourceLocation ToLocation(Mark mark) => ToLocation(checked((int)mark.Line), checked((int)mark.Column));

    private SourceLocation ToLocation(int line, int column) => new(_path, line + _lineOffset, column);

    /// <param name="Nodes">The number of keys and values in the subtree, including its root.</param>
    /// <param name="Height">The number of levels below the node.</param>
    private sealed record Anchored(YamlNode Node, int Nodes, int Height);
}
