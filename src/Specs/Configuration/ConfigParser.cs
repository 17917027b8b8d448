using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;
using ApostropheParser = GitOpsOperator.Specs.Yaml.ApostropheParser;
using YamlEvents = GitOpsOperator.Specs.Yaml.YamlEvents;

namespace GitOpsOperator.Specs.Configuration;

/// <summary>
/// Parses YAML that users write in the native format of a program such as Alertmanager, for example a configuration in a Secret.
/// </summary>
public static class ConfigParser
{
    /// <summary>
    /// The maximum number of YAML nodes. A Secret holds at most 1 MiB, but YAML aliases can expand to a much larger tree.
    /// </summary>
    private const int MaxNodes = 200_000;
    private const int MaxLevels = 64;

    /// <summary>
    /// The number of nesting levels that are neither mappings nor lists. These levels are the YAML stream, the document and the innermost
    /// value.
    /// </summary>
    private const int LevelsAround = 3;

    /// <returns>The root node, or null if the text contains no YAML document.</returns>
    /// <exception cref="InvalidDataException">
    /// The text is invalid. The message reports the cause and location, and never quotes the content. The message has no subject ("is not
    /// valid YAML"), so the caller must prepend the name of the configuration.
    /// </exception>
    public static ConfigNode? Parse(string text)
    {
        try
        {
            EnsureShallow(text);
            var stream = new YamlStream();
            stream.Load(new ApostropheParser(text));
            var nodes = 0;
            return stream.Documents.Count == 0 ? null : Convert(stream.Documents[0].RootNode, ref nodes, 0);
        }
        catch (YamlException broken)
        {
            throw new InvalidDataException($"is not valid YAML (line {broken.Start.Line}, column {broken.Start.Column})");
        }
    }

    /// <summary>
    /// Rejects deep nesting and non-scalar keys. YamlDotNet handles both recursively, and a stack overflow would terminate the process.
    /// </summary>
    /// <exception cref="YamlException">The text is not well-formed YAML.</exception>
    private static void EnsureShallow(string text)
    {
        var events = new YamlEvents(text);
        var open = new Stack<(bool IsMapping, bool AtKey)>();
        var texts = new HashSet<string>();
        while (events.Advance())
        {
            var current = events.Current;
            if (current.NestingIncrease < 0)
            {
                open.Pop();
                continue;
            }

            if (current is NodeEvent { Anchor.IsEmpty: false } anchored)
            {
                _ = anchored is Scalar ? texts.Add(anchored.Anchor.Value) : texts.Remove(anchored.Anchor.Value);
            }

            if (open.TryPop(out var around))
            {
                if (around.AtKey && !(current is Scalar || (current is AnchorAlias alias && texts.Contains(alias.Value.Value))))
                {
                    throw NoText();
                }

                open.Push((around.IsMapping, around.IsMapping && !around.AtKey));
            }

            if (current.NestingIncrease > 0)
            {
                open.Push((current is MappingStart, current is MappingStart));
            }

            if (open.Count > MaxLevels + LevelsAround)
            {
                throw TooLarge();
            }
        }
    }

    private static InvalidDataException NoText() => new("has a key that is not a string");

    private static InvalidDataException TooLarge() => new($"has more than {MaxNodes} values or more than {MaxLevels} levels of nesting");

    private static ConfigNode Convert(YamlNode node, ref int nodes, int level)
    {
        if (++nodes > MaxNodes || level > MaxLevels)
        {
            throw TooLarge();
        }

        switch (node)
        {
            case YamlMappingNode mapping:
                var entries = new ConfigMapping();
                foreach (var (key, value) in mapping.Children.OrderBy(entry => IsMerge(entry.Key)))
                {
                    Add(entries, key, Convert(value, ref nodes, level + 1));
                }

                return entries;
            case YamlSequenceNode sequence:
                var items = new ConfigSequence();
                foreach (var item in sequence.Children)
                {
                    items.Add(Convert(item, ref nodes, level + 1));
                }

                return items;
            case YamlScalarNode scalar:
                // Unquoted scalars remain unquoted in the output, so that Prometheus or Alertmanager infers the type that the author
                // intended.
                return new ConfigScalar(
                    scalar.Value ?? "",
                    isText: scalar.Style is not ScalarStyle.Plain || scalar.Value is { Length: > 0 } text && !IsOneToken(text)
                );
            default:
                throw new InvalidDataException("has a YAML alias without a matching anchor");
        }
    }

    private static void Add(ConfigMapping entries, YamlNode key, ConfigNode value)
    {
        if (key is not YamlScalarNode { Value: { } name })
        {
            throw NoText();
        }

        if (!IsMerge(key))
        {
            entries.Add(name, value);
            return;
        }

        // The mapping's own keys override merged keys. If several mappings are merged, the first one in the list takes precedence.
        var merged = value is ConfigSequence list ? list.OfType<ConfigMapping>() : [.. new[] { value }.OfType<ConfigMapping>()];
        foreach (var (inherited, inheritedValue) in merged.SelectMany(one => one))
        {
            if (entries[inherited] is null)
            {
                entries.Add(inherited, inheritedValue);
            }
        }
    }

    /// <summary>Returns whether the key is YAML's merge key. A quoted <c>&lt;&lt;</c> is an ordinary key.</summary>
    private static bool IsMerge(YamlNode key) => key is YamlScalarNode { Value: "<<", Style: ScalarStyle.Plain };

    /// <summary>
    /// Returns whether the text is a short, simple token, such as a number, a boolean, null or a word. These tokens have the same meaning
    /// in any YAML context.
    /// </summary>
    private static bool IsOneToken(string text) =>
        text.Length < 32
        && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '+' or '~' or '_' or ':')
        && text[^1] != ':'
        && text is not "-";
}
