using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>
/// Parses YAML into nodes and uses the last value of a duplicate key. <see cref="YamlStream"/> is not used because it rejects duplicate
/// keys.
/// </summary>
internal sealed class YamlTree
{
    private readonly IParser _parser;
    private readonly Dictionary<AnchorName, YamlNode> _anchors = [];

    private YamlTree(IParser parser) => _parser = parser;

    /// <summary>Returns the root node of the first YAML document, or null if the text has no document.</summary>
    /// <exception cref="YamlException">The text is not valid YAML.</exception>
    public static YamlNode? Read(string text)
    {
        var parser = new Parser(new StringReader(text));
        parser.Consume<StreamStart>();
        return parser.TryConsume<DocumentStart>(out _) ? new YamlTree(parser).ReadNode() : null;
    }

    private YamlNode ReadNode()
    {
        if (_parser.TryConsume<AnchorAlias>(out var alias))
        {
            return _anchors.TryGetValue(alias.Value, out var named)
                ? named
                : throw new AnchorNotFoundException(alias.Start, alias.End, $"Anchor '{alias.Value}' is not defined before it is used");
        }

        var begin = _parser.Consume<NodeEvent>();
        YamlNode node = begin switch
        {
            SequenceStart => ReadSequence(),
            MappingStart => ReadMapping(),
            _ => ReadScalar((Scalar)begin),
        };
        if (!begin.Anchor.IsEmpty)
        {
            _anchors[begin.Anchor] = node;
        }

        return node;
    }

    private static YamlScalarNode ReadScalar(Scalar scalar)
    {
        // Store an unquoted empty value as null. Otherwise, it would be serialized as an empty string.
        var isNull = scalar is { Style: ScalarStyle.Plain, Value.Length: 0 };
        return new(isNull ? null : scalar.Value) { Style = scalar.Style, Tag = scalar.Tag };
    }

    private YamlSequenceNode ReadSequence()
    {
        var sequence = new YamlSequenceNode();
        while (!_parser.TryConsume<SequenceEnd>(out _))
        {
            sequence.Add(ReadNode());
        }

        return sequence;
    }

    private YamlMappingNode ReadMapping()
    {
        var mapping = new YamlMappingNode();
        while (!_parser.TryConsume<MappingEnd>(out _))
        {
            var key = ReadNode();
            mapping.Children[key] = ReadNode();
        }

        return mapping;
    }
}
