using System.Text;
using GitOpsOperator.Specs.Configuration;
using GitOpsOperator.Specs.Yaml;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace GitOpsOperator.Domains.Alertmanager.Checking;

/// <summary>
/// A configuration as amtool is given it: without templates. Their files are in Alertmanager's pod. Here amtool would open files of the
/// operator that have the same path.
/// </summary>
internal static class CheckableText
{
    private const string Templates = "templates";

    /// <summary>The levels of the stream, its document and the top mapping.</summary>
    private const int TopLevel = 3;

    /// <returns>Null where it cannot be told which templates it has.</returns>
    public static string? Create(string text)
    {
        if (Read(text) is not { } root)
        {
            return null;
        }

        if (root[Templates] is null)
        {
            return text;
        }

        // Lines keep their numbers, which amtool names in its errors. An alias may need what was emptied, and then all is written anew.
        var emptied = Empty(text);
        return Read(emptied) is { } rest && rest[Templates] is null or ConfigSequence { Count: 0 }
            ? emptied
            : ConfigWriter.Write(root.Without(Templates));
    }

    private static ConfigMapping? Read(string text)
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

    /// <summary>Replaces the value by an empty list, with as many lines.</summary>
    private static string Empty(string text)
    {
        var events = new YamlEvents(text);
        var level = 0;
        var isKey = true;
        try
        {
            while (events.Advance())
            {
                level += events.Current.NestingIncrease;
                if (level != TopLevel || events.Current is not (Scalar or AnchorAlias or SequenceEnd or MappingEnd))
                {
                    continue;
                }

                if (isKey && events.Current is Scalar { Value: Templates })
                {
                    events.Advance();
                    var start = checked((int)events.Current.Start.Index);
                    events.SkipStructure();
                    var end = checked((int)events.Current.Start.Index);
                    return new StringBuilder(text, 0, start, text.Length)
                        .Append(" []")
                        .Append('\n', text.AsSpan(start, end - start).Count('\n'))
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
