using System.Text.RegularExpressions;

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
        var match = LineRegex().Match(line);
        if (!match.Success)
        {
            return new(FindingSeverity.Warning, Location: default, Field: "", Message: line, Rule: "");
        }

        var groups = match.Groups;
        var severity = Enum.Parse<FindingSeverity>(groups["severity"].Value, ignoreCase: true);
        var lineNumber = int.Parse(groups["line"].ValueSpan, CultureInfo.InvariantCulture);
        var column = int.Parse(groups["column"].ValueSpan, CultureInfo.InvariantCulture);
        return new(severity, new(groups["path"].Value, lineNumber, column), Field: "", groups["message"].Value, groups["rule"].Value);
    }

    public static bool IsNote(string line) => !LineRegex().IsMatch(line);

    [GeneratedRegex(
        @"^(?<path>.*?):(?<line>[0-9]{1,9}):(?<column>[0-9]{1,9}): (?<severity>error|warning): "
            + @"(?<message>.*?)( \[(?<rule>[^\] ]*)\])?$",
        RegexOptions.Singleline
    )]
    private static partial Regex LineRegex();
}
