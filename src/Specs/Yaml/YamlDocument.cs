using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace GitOpsOperator.Specs.Yaml;

/// <summary>
/// The parsed tree of one YAML document. After a syntax error, the partial tree is kept, because it often contains the name of the cluster
/// that the document defines.
/// </summary>
public sealed partial class YamlDocument
{
    private const string StandardTags = "tag:yaml.org,2002:";

    /// <summary>An expanded value is held twice, in UTF-16.</summary>
    private const int BytesPerCharacter = 4;

    private readonly string _path;
    private readonly string _text;
    private readonly int _lineOffset;
    private readonly ReadingLimits _limits;
    private readonly Func<YamlMapping, bool> _isForeign;
    private readonly bool _isManifest;
    private readonly YamlEvents _events;
    private readonly List<string> _fieldPath = [];
    private readonly Dictionary<string, Anchored> _anchorsByName = new(StringComparer.Ordinal);
    private int _nodeCount;
    private long _scalarLength;
    private int _maxDepthReached;
    private int _templateLine;
    private bool _hasAliases;
    private bool _hasWarnedOfNoBreakSpace;
    private bool _isStopped;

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

    /// <summary>The number of characters that aliases repeat.</summary>
    public long AliasedLength { get; private set; }

    public FindingList Findings { get; } = new();

    private Predicate<string>? IsSelectedKind { get; init; }

    private string Noun => _isManifest ? "manifest" : "file";

    /// <param name="isForeign">
    /// A callback that is called after each top-level entry. If the callback returns true, parsing stops, and the rest of the document is
    /// not validated.
    /// </param>
    /// <param name="isSelectedKind">Returns true for the kinds of selected resources, whose values never reach a pod template.</param>
    public static YamlDocument Read(
        string path,
        DocumentSplitter.Part part,
        ReadingLimits limits,
        Func<YamlMapping, bool> isForeign,
        Predicate<string>? isSelectedKind = null
    )
    {
        var document = new YamlDocument(path, part, limits, isForeign, isManifest: true) { IsSelectedKind = isSelectedKind };
        document.ReadRoot();
        if (!document.IsForeign)
        {
            document.ReportHiddenCharacter();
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

    public static YamlDocument FromRoot(YamlNode root) =>
        new(root.Location.Path, new("", root.Location.Line), new(), _ => false, isManifest: true) { Root = root, IsComplete = true };

    public void ReplaceRoot(YamlNode root) => Root = root;

    private void ReportSyntaxError(YamlException exception)
    {
        // YamlDotNet reports a tab error at the start of the enclosing mapping, so search for the tab's real position.
        var tabPosition = exception.Message.Contains("tab", StringComparison.Ordinal) ? YamlText.FindIndentingTab(_text) : null;
        var errorPosition = tabPosition ?? exception.Start;
        if (MergeConflict.FindMarker(_text) is var (markerLine, conflictMessage))
        {
            ReportError(ToLocation(markerLine, 1), conflictMessage, ManifestRules.MergeConflict);
            return;
        }

        if (Template.FindNearSyntaxError(_text, checked((int)errorPosition.Line)) is var (line, column, explanation))
        {
            ReportTemplateErrorOncePerLine(ToLocation(line, column), explanation);
            return;
        }

        if (NoBreakSpace.FindNearSyntaxError(_text, checked((int)errorPosition.Line)) is { } noBreakSpace)
        {
            ReportError(
                ToLocation(noBreakSpace.Line, noBreakSpace.Column),
                $"invalid YAML: {NoBreakSpace.Explanation}",
                ManifestRules.BrokenYaml
            );
            return;
        }

        ReportError(
            ToLocation(errorPosition),
            $"invalid YAML: {DisplayText.EscapeAndShorten(exception.Message.TrimEnd('.'), maxLength: 200)}. "
                + $"The rest of this {Noun} was not read",
            ManifestRules.BrokenYaml
        );
    }

    private void ReportHiddenCharacter()
    {
        var hiddenIndex = YamlText.FindHiddenCharacter(_text);
        if (hiddenIndex < 0)
        {
            return;
        }

        var precedingText = _text.AsSpan(0, hiddenIndex);
        var line = precedingText.Count('\n') + 1;
        var column = hiddenIndex - precedingText.LastIndexOf('\n');
        var code = ((int)_text[hiddenIndex]).ToString("X4");
        Findings.AddError(
            ToLocation(line, column),
            "",
            $"the invisible character U+{code} affects parsing. Remove the character, or escape it as \"\\u{code}\"",
            ManifestRules.ControlCharacter
        );
    }

    /// <summary>Warns only about the first no-break space, because text copied from a web page has one on every line.</summary>
    private void WarnOfFirstNoBreakSpace(Scalar scalar, SourceLocation location)
    {
        if (_isManifest && !_hasWarnedOfNoBreakSpace && scalar.Style == ScalarStyle.Plain && NoBreakSpace.IsMisread(scalar.Value))
        {
            _hasWarnedOfNoBreakSpace = true;
            Findings.Warn(location, "", NoBreakSpace.Explanation, ManifestRules.ControlCharacter);
        }
    }

    private void ReadRoot()
    {
        try
        {
            if (!_events.TryAdvanceToRootNode())
            {
                return;
            }

            Root = ReadNode(depth: 0, node => Root = node);
            if (!_isStopped)
            {
                _events.SkipRemainingEvents();
                IsComplete = true;
            }
        }
        catch (YamlException exception)
        {
            ReportSyntaxError(exception);
        }
    }

    /// <param name="attachToParent">
    /// Adds the node to its parent before the children are read, so that a syntax error leaves a partial tree.
    /// </param>
    private YamlNode ReadNode(int depth, Action<YamlNode> attachToParent)
    {
        var currentEvent = _events.Current;
        var location = ToLocation(_events.Start);
        if (!TryCountNodesWithinLimits(nodeCount: 1, depth, location))
        {
            return new YamlRefused(location);
        }

        if (currentEvent is AnchorAlias alias)
        {
            _events.Advance();
            return ResolveAlias(alias.Value.Value, depth, location);
        }

        return currentEvent is NodeEvent { Anchor.IsEmpty: false } anchoredEvent
            ? ReadAnchoredNode(anchoredEvent, depth, location, attachToParent)
            : ReadContent(currentEvent, depth, location, attachToParent);
    }

    private YamlNode ReadAnchoredNode(NodeEvent anchoredEvent, int depth, SourceLocation location, Action<YamlNode> attachToParent)
    {
        // Treat the anchor as undefined until its node is fully parsed. Otherwise, a node that refers to itself would expand without limit.
        var anchorName = anchoredEvent.Anchor.Value;
        _anchorsByName.Remove(anchorName);
        var previousNodeCount = _nodeCount;
        var previousLength = _scalarLength + AliasedLength;
        var previousMaxDepth = _maxDepthReached;
        _maxDepthReached = depth;
        var node = ReadContent(anchoredEvent, depth, location, attachToParent);
        _anchorsByName[anchorName] = new(
            node,
            NodeCount: _nodeCount - previousNodeCount + 1,
            Height: _maxDepthReached - depth,
            Length: _scalarLength + AliasedLength - previousLength
        );
        _maxDepthReached = Math.Max(previousMaxDepth, _maxDepthReached);
        return node;
    }

    private YamlNode ReadContent(ParsingEvent currentEvent, int depth, SourceLocation location, Action<YamlNode> attachToParent)
    {
        var hasTag = currentEvent is NodeEvent { Tag.IsEmpty: false } node && !IsMergeKey(node);
        if (hasTag)
        {
            ReportUnsupportedTag((NodeEvent)currentEvent, location);
        }

        // The operator cannot determine the value of a tagged node in a manifest.
        var isRefused = _isManifest && hasTag;

        switch (currentEvent)
        {
            case Scalar scalar:
                var start = checked((int)_events.Start.Index);
                _scalarLength += scalar.Value.Length;
                _events.Advance();
                WarnOfFirstNoBreakSpace(scalar, location);
                return isRefused ? new YamlRefused(location) : CreateScalarNode(scalar, location, start);
            case SequenceStart:
                return ReadSequence(depth, location, attachToParent);
            case MappingStart when Template.ExplainExpressionAt(_text, checked((int)_events.Start.Index)) is { } explanation:
                ReportTemplateErrorOncePerLine(location, explanation);
                _events.SkipStructure();
                return new YamlRefused(location);
            case MappingStart:
                return ReadMapping(depth, location, attachToParent);
            default:
                // YamlDotNet accepts some invalid input, such as ": a: b" or "x"*y, and then pairs the following keys and values
                // incorrectly.
                throw new SyntaxErrorException(_events.Start, _events.Start, "a key, value or separator is missing before this position");
        }
    }

    private YamlScalar CreateScalarNode(Scalar scalar, SourceLocation location, int start)
    {
        var isBlock = scalar.Style is ScalarStyle.Literal or ScalarStyle.Folded;
        var lacksLineBreak = isBlock && scalar.Value is [.., not '\n'] && !StripHeader().IsMatch(_text, start);
        var text = lacksLineBreak ? CompleteLastLineOrWarn(scalar.Value, location) : scalar.Value;
        return new(location, text, plain: scalar.Style == ScalarStyle.Plain) { IsLiteralBlock = scalar.Style == ScalarStyle.Literal };
    }

    /// <summary>
    /// kubectl adds a missing line break to the end of a file, and a block scalar keeps it. Selected resources only reach reloaded
    /// configuration, so they follow kubectl. In other kinds, the line break could change a pod template and restart pods.
    /// </summary>
    private string CompleteLastLineOrWarn(string text, SourceLocation location)
    {
        var kind = ((Root as YamlMapping)?["kind"] as YamlScalar)?.Text;
        if (kind is not null && IsSelectedKind?.Invoke(kind) == true)
        {
            return $"{text}\n";
        }

        if (_isManifest && kind is not null)
        {
            const string Message =
                "the file has no final line break. kubectl adds one to this value, but the operator does not. "
                + "Use |- or >- to keep the value, or end the file with a line break";
            Findings.Warn(location, FormatFieldPath(), Message, ManifestRules.AmbiguousValue);
        }

        return text;
    }

    /// <summary>Matches the start of a block scalar that drops its final line break, such as <c>|-</c>.</summary>
    [GeneratedRegex(@"\G[^|>]*[|>][1-9]?-")]
    private static partial Regex StripHeader();

    /// <summary>Counts the expanded size against the limits. Nine lines of aliases can expand to a billion values.</summary>
    private YamlNode ResolveAlias(string name, int depth, SourceLocation location)
    {
        _hasAliases = true;
        if (!_anchorsByName.TryGetValue(name, out var anchor))
        {
            ReportError(
                location,
                $"the alias *{DisplayText.EscapeAndShorten(name)} has no matching anchor "
                    + $"&{DisplayText.EscapeAndShorten(name)} earlier in this {Noun}. "
                    + "Replace the alias with its value",
                ManifestRules.YamlAlias
            );
            return new YamlRefused(location);
        }

        AliasedLength += anchor.Length;
        return TryCountNodesWithinLimits(anchor.NodeCount - 1, depth + anchor.Height, location) ? anchor.Node : new YamlRefused(location);
    }

    private bool TryCountNodesWithinLimits(int nodeCount, int depth, SourceLocation location)
    {
        _nodeCount += nodeCount;
        _maxDepthReached = Math.Max(_maxDepthReached, depth);
        if (_nodeCount > _limits.NodesPerDocument)
        {
            StopWithError(
                location,
                $"the {Noun} has more than {_limits.NodesPerDocument} keys and values. Split the {Noun}",
                ManifestRules.TooManyNodes
            );
        }
        else if (AliasedLength * BytesPerCharacter > _limits.MemoryPerDocument)
        {
            var message =
                $"the {Noun} needs more than {_limits.MemoryPerDocument >> 20} MiB after its YAML aliases are expanded. Split the {Noun}";
            StopWithError(location, message, ManifestRules.TooManyNodes);
        }
        else if (depth > _limits.Depth)
        {
            StopWithError(location, $"the {Noun} exceeds the nesting limit of {_limits.Depth} levels", ManifestRules.TooDeep);
        }

        return !_isStopped;
    }

    /// <summary>Some tools write <c>!!merge &lt;&lt;</c>, which is equivalent to <c>&lt;&lt;</c>.</summary>
    private static bool IsMergeKey(NodeEvent node) =>
        node is Scalar { Value: "<<", Style: ScalarStyle.Plain } && node.Tag == $"{StandardTags}merge";

    private void ReportUnsupportedTag(NodeEvent node, SourceLocation location)
    {
        var tag = node.Tag.IsNonSpecific ? "!" : node.Tag.Value.Replace(StandardTags, "!!", StringComparison.Ordinal);
        var isStandardTag = tag is "!" or "!!str" or "!!int" or "!!float" or "!!bool" or "!!map" or "!!seq";
        if (_isManifest || !isStandardTag)
        {
            ReportErrorOrConfigWarning(
                location,
                $"unsupported YAML tag {DisplayText.EscapeAndShorten(tag)}. Remove the tag",
                ManifestRules.YamlTag
            );
        }
    }

    private YamlSequence ReadSequence(int depth, SourceLocation location, Action<YamlNode> attachToParent)
    {
        var sequence = new YamlSequence(location);
        attachToParent(sequence);
        _events.Advance();
        while (!_isStopped && _events.Current is not SequenceEnd)
        {
            // The node limit applies separately to each item of a Kubernetes list. If the list uses aliases, all items share one limit, so
            // that the aliases cannot expand too far.
            var isKubernetesList = depth == 1 && _fieldPath is ["items"];
            var hasNodeLimitPerItem = isKubernetesList && !_hasAliases;
            if (hasNodeLimitPerItem)
            {
                _nodeCount = 0;
            }

            _fieldPath.Add($"[{sequence.Items.Count}]");
            sequence.Items.Add(ReadNode(depth + 1, _ => { }));
            PopFieldUnlessStopped();
        }

        if (!_isStopped)
        {
            _events.Advance();
        }

        return sequence;
    }

    private YamlMapping ReadMapping(int depth, SourceLocation location, Action<YamlNode> attachToParent)
    {
        var mapping = new YamlMapping(location);
        var locationsByKey = new Dictionary<string, SourceLocation>(StringComparer.Ordinal);
        attachToParent(mapping);
        _events.Advance();
        while (!_isStopped && _events.Current is not MappingEnd)
        {
            var key = ReadNode(depth + 1, _ => { });
            if (!_isStopped)
            {
                ReadEntry(mapping, locationsByKey, key, depth);
            }

            if (depth == 0 && _isForeign(mapping))
            {
                IsForeign = true;
                _isStopped = true;
            }
        }

        if (!_isStopped)
        {
            ExpandMergeKey(mapping, locationsByKey);
            mapping.IsComplete = true;
            _events.Advance();
        }

        return mapping;
    }

    /// <summary>
    /// Expands the merge key <c>&lt;&lt;</c> as Kustomize does (https://yaml.org/type/merge.html). The mapping's own keys override merged
    /// keys. If several mappings are merged, the first one in the list takes precedence.
    /// </summary>
    private void ExpandMergeKey(YamlMapping mapping, Dictionary<string, SourceLocation> locationsByKey)
    {
        if (mapping.Entries.Find(entry => entry.Key is { Text: "<<", Plain: true }) is not { } mergeEntry)
        {
            return;
        }

        var earlierKeys = mapping.Entries.TakeWhile(entry => entry != mergeEntry).Select(entry => entry.Key.Text).ToHashSet();
        mapping.Entries.Remove(mergeEntry);
        var sources = mergeEntry.Value is YamlSequence sequence ? sequence.Items : [mergeEntry.Value];
        foreach (var source in sources)
        {
            if (source is YamlMapping sourceMapping)
            {
                if (_isManifest && sourceMapping.Entries.Find(entry => earlierKeys.Contains(entry.Key.Text)) is { } conflict)
                {
                    var message =
                        $"kubectl uses the merged value of {DisplayText.Quote(conflict.Key.Text)}, but the operator and "
                        + "Kustomize use the earlier value. Move << to the start of the mapping";
                    Findings.Warn(mergeEntry.Key.Location, FormatFieldPath(), message, ManifestRules.AmbiguousValue);
                }

                AddMissingEntries(mapping, sourceMapping, locationsByKey);
                mapping.DuplicateKeys.UnionWith(sourceMapping.DuplicateKeys);
            }
            else if (source is not YamlRefused)
            {
                ReportErrorOrConfigWarning(
                    source.Location,
                    $"invalid value for the merge key <<: expected a mapping, but found {source.Description}",
                    ManifestRules.YamlAlias
                );
            }
        }
    }

    private static void AddMissingEntries(YamlMapping target, YamlMapping source, Dictionary<string, SourceLocation> locationsByKey)
    {
        foreach (var entry in source.Entries)
        {
            var isNewKey = locationsByKey.TryAdd(entry.Key.Text, entry.Key.Location);
            if (isNewKey)
            {
                target.Entries.Add(entry);
            }
        }
    }

    private void ReadEntry(YamlMapping mapping, Dictionary<string, SourceLocation> locationsByKey, YamlNode key, int depth)
    {
        if (key is not YamlRefused && AsValidKey(key) is null)
        {
            ReportError(key.Location, $"invalid key: expected a non-empty string, but found {key.Description}", ManifestRules.YamlKey);
        }

        var isValueAttached = false;
        void AttachValue(YamlNode valueNode)
        {
            isValueAttached = true;
            AddEntryOrReportDuplicate(mapping, locationsByKey, key, valueNode);
        }

        var keyText = (key as YamlScalar)?.Text ?? "?";
        _fieldPath.Add(FindingList.JoinPath(path: "", keyText));
        var value = ReadNode(depth + 1, AttachValue);
        if (!isValueAttached)
        {
            AttachValue(value);
        }

        PopFieldUnlessStopped();
    }

    private void AddEntryOrReportDuplicate(
        YamlMapping mapping,
        Dictionary<string, SourceLocation> locationsByKey,
        YamlNode keyNode,
        YamlNode value
    )
    {
        if (AsValidKey(keyNode) is not { } key)
        {
            return;
        }

        if (locationsByKey.TryGetValue(key.Text, out var firstLocation))
        {
            mapping.DuplicateKeys.Add(key.Text);
            ReportError(
                key.Location,
                $"duplicate key {DisplayText.Quote(key.Text)}, first defined on line {firstLocation.Line}. Remove one of the two entries",
                ManifestRules.DuplicateKey
            );
            if (!_isManifest)
            {
                // Helm accepts duplicate keys and keeps the last, and real charts render them.
                mapping.Entries[mapping.Entries.FindIndex(entry => entry.Key.Text == key.Text)] = new(key, value);
            }

            return;
        }

        locationsByKey.Add(key.Text, key.Location);
        mapping.Entries.Add(new(key, value));
    }

    private YamlScalar? AsValidKey(YamlNode key)
    {
        var isForbiddenEmptyKey = _isManifest && key is YamlScalar { Text: "" };
        return isForbiddenEmptyKey ? null : key as YamlScalar;
    }

    private void PopFieldUnlessStopped()
    {
        if (!_isStopped)
        {
            _fieldPath.RemoveAt(_fieldPath.Count - 1);
        }
    }

    private void StopWithError(SourceLocation location, string message, Rule rule)
    {
        _isStopped = true;
        ReportError(location, message, rule);
    }

    private void ReportError(SourceLocation location, string message, Rule rule) =>
        Findings.AddError(location, FormatFieldPath(), message, rule);

    /// <summary>Reports an error in a manifest, and a warning in a configuration file.</summary>
    private void ReportErrorOrConfigWarning(SourceLocation location, string message, Rule rule) =>
        Findings.Add(_isManifest ? FindingSeverity.Error : FindingSeverity.Warning, location, FormatFieldPath(), message, rule);

    private string FormatFieldPath() => string.Concat(_fieldPath.Select((name, index) => index == 0 || name[0] == '[' ? name : $".{name}"));

    /// <summary>Reports at most one template error for a line, because a template expression can cause several parser errors.</summary>
    private void ReportTemplateErrorOncePerLine(SourceLocation location, string explanation)
    {
        if (_templateLine != location.Line)
        {
            _templateLine = location.Line;
            ReportError(location, explanation, ManifestRules.Template);
        }
    }

    private SourceLocation ToLocation(Mark mark) => ToLocation(checked((int)mark.Line), checked((int)mark.Column));

    private SourceLocation ToLocation(int line, int column) => new(_path, line + _lineOffset, column);

    /// <param name="NodeCount">The number of keys and values in the subtree, including its root.</param>
    /// <param name="Height">The number of levels below the node.</param>
    /// <param name="Length">The number of characters in the subtree's keys and values.</param>
    private sealed record Anchored(YamlNode Node, int NodeCount, int Height, long Length);
}
