using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;
using ApostropheParser = GitOpsOperator.Specs.Yaml.ApostropheParser;
using YamlEvents = GitOpsOperator.Specs.Yaml.YamlEvents;

namespace GitOpsOperator.Specs.Configuration;

/// <summary>Reads configurations that users write in a program's own words, such as those in Secrets.</summary>
public static class ConfigParser
{
    /// <summary>A Secret holds 1 MiB; aliases could make far more of it.</summary>
    private const int MaxNodes = 200_000;
    private const int MaxLevels = 64;

    /// <summary>The stream and its document count as levels, too, and so does the innermost value.</summary>
    private const int LevelsAround = 3;

    /// <returns>Null for a text that says nothing.</returns>
    /// <exception cref="InvalidDataException">
    /// It cannot be read: the message says why and where, as what follows the name of the text, and nothing of what it holds.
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
            throw new InvalidDataException($"is not well-formed YAML (line {broken.Start.Line}, column {broken.Start.Column})");
        }
    }

    /// <summary>
    /// YamlDotNet calls itself for each level, also to compare keys that are no text, and a stack that is full ends the process.
    /// </summary>
    /// <exception cref="YamlException">It is not well-formed.</exception>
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

    private static InvalidDataException NoText() => new("has a key that is no text");

    private static InvalidDataException TooLarge() => new($"holds more than {MaxNodes} values or {MaxLevels} levels");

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
                // Without quotes it is written back without: the program then reads what the author wrote.
                return new ConfigScalar(
                    scalar.Value ?? "",
                    isText: scalar.Style is not ScalarStyle.Plain || scalar.Value is { Length: > 0 } text && !IsOneToken(text)
                );
            default:
                throw new InvalidDataException("holds an alias without an anchor");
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

        // The mapping's own keys win over inherited ones, and earlier mappings of a list over later ones.
        var merged = value is ConfigSequence list ? list.OfType<ConfigMapping>() : [.. new[] { value }.OfType<ConfigMapping>()];
        foreach (var (inherited, inheritedValue) in merged.SelectMany(one => one))
        {
            if (entries[inherited] is null)
            {
                entries.Add(inherited, inheritedValue);
            }
        }
    }

    /// <summary>Recognises the merge key. In quotes it is a key like any other.</summary>
    private static bool IsMerge(YamlNode key) => key is YamlScalarNode { Value: "<<", Style: ScalarStyle.Plain };

    /// <summary>
    /// Short and of plain letters, so that it means by itself what it meant where it stood: a number, a boolean, null, a word.
    /// </summary>
    private static bool IsOneToken(string text) =>
        text.Length < 32
        && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '+' or '~' or '_' or ':')
        && text[^1] != ':'
        && text is not "-";
}
