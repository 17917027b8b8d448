namespace GitOpsOperator.Specs.Configuration;

/// <summary>
/// Writes a configuration as block-style YAML with two-space indentation. Strings are double-quoted only if they could be misread. Equal
/// trees produce identical bytes, so a digest of the output detects changes.
/// </summary>
public static partial class ConfigWriter
{
    /// <summary>YAML parsers reject a longer key unless it starts with the explicit key indicator <c>?</c>.</summary>
    private const int MaxImplicitKeyLength = 1024;

    public static string Write(ConfigMapping configuration)
    {
        var output = new StringBuilder();
        WriteMapping(output, configuration, indent: 0, startsOnCurrentLine: false);
        return output.ToString();
    }

    private static void WriteMapping(StringBuilder output, ConfigMapping mapping, int indent, bool startsOnCurrentLine)
    {
        foreach (var (index, (key, value)) in mapping.Index())
        {
            var continuesLine = startsOnCurrentLine && index == 0;
            if (!continuesLine)
            {
                output.Append(' ', indent);
            }

            output.Append(FormatKey(key, indent)).Append(':');
            WriteValue(output, value, indent);
        }
    }

    private static string FormatKey(string key, int indent)
    {
        var scalar = FormatScalar(key);
        return scalar.Length <= MaxImplicitKeyLength ? scalar : $"? {scalar}\n{new string(' ', indent)}";
    }

    /// <summary>Writes the value that follows <c>key:</c>. List items have the same indentation as their key.</summary>
    private static void WriteValue(StringBuilder output, ConfigNode value, int indent)
    {
        switch (value)
        {
            case ConfigMapping { Count: > 0 } mapping:
                output.Append('\n');
                WriteMapping(output, mapping, indent + 2, startsOnCurrentLine: false);
                break;
            case ConfigSequence { Count: > 0 } sequence:
                output.Append('\n');
                WriteSequence(output, sequence, indent, startsOnCurrentLine: false);
                break;
            default:
                output.Append(' ').Append(FormatInline(value)).Append('\n');
                break;
        }
    }

    private static void WriteSequence(StringBuilder output, ConfigSequence sequence, int indent, bool startsOnCurrentLine)
    {
        foreach (var (index, item) in sequence.Index())
        {
            var continuesLine = startsOnCurrentLine && index == 0;
            if (!continuesLine)
            {
                output.Append(' ', indent);
            }

            output.Append("- ");
            switch (item)
            {
                case ConfigMapping { Count: > 0 } mapping:
                    WriteMapping(output, mapping, indent + 2, startsOnCurrentLine: true);
                    break;
                case ConfigSequence { Count: > 0 } nestedSequence:
                    WriteSequence(output, nestedSequence, indent + 2, startsOnCurrentLine: true);
                    break;
                default:
                    output.Append(FormatInline(item)).Append('\n');
                    break;
            }
        }
    }

    private static string FormatInline(ConfigNode value) =>
        value switch
        {
            ConfigScalar { IsText: true } scalar => FormatScalar(scalar.Text),
            ConfigScalar scalar => scalar.Text,
            ConfigMapping => "{}",
            _ => "[]",
        };

    private static string FormatScalar(string text) => CanOmitQuotes(text) ? text : Quote(text);

    private static bool CanOmitQuotes(string text) =>
        PlainRegex().IsMatch(text)
        && !text.Contains(": ", StringComparison.Ordinal)
        && !text.Contains(" #", StringComparison.Ordinal)
        && text[^1] is not (':' or ' ')
        && !NonStringRegex().IsMatch(text);

    private static string Quote(string text)
    {
        var quoted = new StringBuilder("\"");
        foreach (var character in text)
        {
            quoted.Append(
                character switch
                {
                    '"' => "\\\"",
                    '\\' => "\\\\",
                    '\n' => "\\n",
                    '\r' => "\\r",
                    '\t' => "\\t",
                    < ' ' or (>= '\u007f' and < '\u00a0') or '\u2028' or '\u2029' or '\ufeff' => $"\\u{(int)character:X4}",
                    _ => character.ToString(),
                }
            );
        }

        return quoted.Append('"').ToString();
    }

    /// <summary>Matches printable ASCII text that does not start with a YAML indicator character.</summary>
    [GeneratedRegex(@"\A[A-Za-z0-9_./$(+\\;^~<=-][\x20-\x7e]*\z", RegexOptions.CultureInvariant)]
    private static partial Regex PlainRegex();

    /// <summary>
    /// Matches text that YAML 1.1 or 1.2 could read as null, a boolean, a number, a timestamp or an operator. The pattern is deliberately
    /// broad, because unnecessary quotes are harmless.
    /// </summary>
    [GeneratedRegex(
        @"\A(?:~|null|Null|NULL|[yYnN]|yes|Yes|YES|no|No|NO|on|On|ON|off|Off|OFF|true|True|TRUE|false|False|FALSE"
            + @"|[-=<]|<<|---.*|-\s.*|\.{3}.*|[-+]?\.(?:inf|Inf|INF)|\.(?:nan|NaN|NAN)"
            + @"|[-+]?[.0-9][0-9_.:eExXoObBa-fA-F+-]*(?:[Tt ][0-9:.Zz+ -]*)?)\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex NonStringRegex();
}
