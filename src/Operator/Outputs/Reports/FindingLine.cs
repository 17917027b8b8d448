using System.Globalization;
using System.Text.RegularExpressions;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Outputs.Reports;

/// <summary>Reads the entries of the <c>findings</c> fields, which the status API and the status branch store as lines of text.</summary>
internal static partial class FindingLine
{
    /// <summary>
    /// Reads a finding from the status, which uses the documented line format of <c>validate</c>. Only the fields around the message are
    /// interpreted. A line in any other format is a note, which becomes a warning without a location.
    /// </summary>
    public static Finding Parse(string line)
    {
        if (Format().Match(line) is not { Success: true, Groups: var parts })
        {
            return new(FindingSeverity.Warning, default, "", line, "");
        }

        var severity = Enum.Parse<FindingSeverity>(parts["severity"].Value, ignoreCase: true);
        return new(severity, new(parts["path"].Value, Number("line"), Number("column")), "", parts["message"].Value, parts["rule"].Value);

        int Number(string part) => int.Parse(parts[part].ValueSpan, CultureInfo.InvariantCulture);
    }

    public static bool IsNote(string line) => !Format().IsMatch(line);

    [GeneratedRegex(
        @"^(?<path>.*?):(?<line>[0-9]{1,9}):(?<column>[0-9]{1,9}): (?<severity>error|warning): "
            + @"(?<message>.*?)( \[(?<rule>[^\] ]*)\])?$",
        RegexOptions.Singleline
    )]
    private static partial Regex Format();
}
