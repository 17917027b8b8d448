using System.Text;
using GitOpsOperator.Specs.Configuration;
using GitOpsOperator.Specs.Yaml;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace GitOpsOperator.Domains.Alertmanager.Checking;

/// <summary>
/// Removes the template list from a configuration before amtool validates the configuration. The template files exist only in the
/// Alertmanager pod, but amtool would look for them in the operator's file system.
/// </summary>
internal static class CheckableText
{
    private const string Templates = "templates";

    /// <summary>The nesting depth of top-level keys, counting the YAML stream, the document and the root mapping.</summary>
    private const int TopLevel = 3;

    /// <returns>The configuration without templates, or null if the text cannot be parsed.</returns>
    public static string? Create(string text)
    {
        if (TryParse(text) is not { } root)
        {
            return null;
        }

        if (root[Templates] is null)
        {
            return text;
        }

        // Replacing the template list with an empty list preserves the line numbers in amtool's errors. If the replacement breaks a YAML
        // alias, serialize the whole configuration again.
        var clearedText = ClearTemplates(text);
        var isCleared = TryParse(clearedText) is { } clearedRoot && clearedRoot[Templates] is null or ConfigSequence { Count: 0 };
        return isCleared ? clearedText : ConfigWriter.Write(root.Without(Templates));
    }

    private static ConfigMapping? TryParse(string text)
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
    private static string ClearTemplates(string text)
    {
        var events = new YamlEvents(text);
        var level = 0;
        var isKey = true;
        var isFlow = false;
        try
        {
            while (events.Advance())
            {
                level += events.Current.NestingIncrease;
                isFlow |= level == TopLevel && events.Current is MappingStart { Style: MappingStyle.Flow };
                var endsTopLevelNode = level == TopLevel && events.Current is Scalar or AnchorAlias or SequenceEnd or MappingEnd;
                if (!endsTopLevelNode)
                {
                    continue;
                }

                if (isKey && events.Current is Scalar { Value: Templates })
                {
                    events.Advance();
                    var start = checked((int)events.Current.Start.Index);
                    events.SkipStructure();
                    var end = checked((int)events.Current.Start.Index);

                    // The removed text reaches to the next key, so it includes the comma in flow style and the key's indentation.
                    return new StringBuilder(text, 0, start, text.Length)
                        .Append(isFlow ? " []," : " []")
                        .Append('\n', text.AsSpan(start, end - start).Count('\n'))
                        .Append(' ', end - text.AsSpan(0, end).TrimEnd(' ').Length)
                        .Append(text, end, text.Length - end)
                        .ToString();
                }

                isKey = !isKey;
            }
        }
        catch (YamlException)
        {
            return text;
        }

        return text;
    }
}
