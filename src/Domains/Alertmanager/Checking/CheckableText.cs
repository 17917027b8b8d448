using System.Text;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace GitOpsOperator.Domains.Alertmanager.Checking;

/// <summary>
/// Removes the template list from a configuration before amtool validates the configuration. The template files exist only in the
/// Alertmanager pod, but amtool would look for them in the operator's file system.
/// </summary>
internal static class CheckableText
{
    private const string TemplatesKey = "templates";

    /// <summary>The nesting depth of top-level keys, counting the YAML stream, the document and the root mapping.</summary>
    private const int TopLevel = 3;

    /// <returns>The configuration without templates, or null if the text cannot be parsed.</returns>
    public static string? RemoveTemplates(string text)
    {
        if (ParseOrNull(text) is not { } root)
        {
            return null;
        }

        if (root[TemplatesKey] is null)
        {
            return text;
        }

        // Replacing the template list with an empty list preserves the line numbers in amtool's errors. If the replacement breaks a YAML
        // alias, serialize the whole configuration again.
        var clearedText = ClearTemplateList(text);
        var isCleared = ParseOrNull(clearedText) is { } clearedRoot && clearedRoot[TemplatesKey] is null or ConfigSequence { Count: 0 };
        return isCleared ? clearedText : ConfigWriter.Write(root.Without(TemplatesKey));
    }

    private static ConfigMapping? ParseOrNull(string text)
    {
        try
        {
            return ConfigParser.Parse(text) as ConfigMapping;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>Replaces the value of <c>templates</c> with an empty list that occupies the same number of lines.</summary>
    private static string ClearTemplateList(string text)
    {
        var events = new YamlEvents(text);
        try
        {
            if (!TryAdvanceToTemplatesKey(events, out var isFlow))
            {
                return text;
            }

            events.Advance();
            var valueStart = checked((int)events.Start.Index);
            events.SkipStructure();
            var nextKeyStart = checked((int)events.Start.Index);
            return ReplaceWithEmptyList(text, valueStart, nextKeyStart, isFlow);
        }
        catch (YamlException)
        {
            return text;
        }
    }

    /// <param name="isFlow">True if the root mapping is written in flow style.</param>
    private static bool TryAdvanceToTemplatesKey(YamlEvents events, out bool isFlow)
    {
        isFlow = false;
        var nestingLevel = 0;
        var expectsKey = true;
        while (events.Advance())
        {
            nestingLevel += events.Current.NestingIncrease;
            if (nestingLevel != TopLevel)
            {
                continue;
            }

            switch (events.Current)
            {
                case MappingStart { Style: MappingStyle.Flow }:
                    isFlow = true;
                    break;
                case Scalar { Value: TemplatesKey } when expectsKey:
                    return true;
                case Scalar or AnchorAlias or SequenceEnd or MappingEnd:
                    expectsKey = !expectsKey;
                    break;
            }
        }

        return false;
    }

    /// <summary>The removed text reaches to the next key, so it includes the comma in flow style and the key's indentation.</summary>
    private static string ReplaceWithEmptyList(string text, int valueStart, int nextKeyStart, bool isFlow)
    {
        var emptyList = isFlow ? " []," : " []";
        var removedLineCount = text.AsSpan(valueStart, nextKeyStart - valueStart).Count('\n');
        var nextKeyIndentation = nextKeyStart - text.AsSpan(0, nextKeyStart).TrimEnd(' ').Length;
        return new StringBuilder(text, 0, valueStart, text.Length)
            .Append(emptyList)
            .Append('\n', removedLineCount)
            .Append(' ', nextKeyIndentation)
            .Append(text, nextKeyStart, text.Length - nextKeyStart)
            .ToString();
    }
}
