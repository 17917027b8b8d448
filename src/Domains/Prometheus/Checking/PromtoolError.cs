using System.Globalization;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Prometheus.Checking;

/// <summary>An error that promtool reported for a file.</summary>
/// <param name="Text">promtool's message, on one line.</param>
/// <param name="IsUnknown">
/// True if the error does not prove that the file is invalid. For example, Prometheus may be newer than promtool, or may be built with more
/// service discoveries. promtool then fails to recognize fields or functions that Prometheus supports.
/// </param>
public sealed partial record PromtoolError(string Text, bool IsUnknown = false)
{
    internal static PromtoolError Parse(string text, bool isOlder) =>
        new(RenderedRulePosition().Replace(text, ""), Discovery().IsMatch(text) || (isOlder && Unknown().IsMatch(text)));

    /// <summary>
    /// The group name and zero-based index of the rule that the message identifies, or null if the message identifies no rule.
    /// </summary>
    public (string Group, int Index)? Rule =>
        NamedRule().Match(Text) is { Success: true } named
            ? (Escaped().Replace(named.Groups[1].Value, "$1"), int.Parse(named.Groups[2].Value, CultureInfo.InvariantCulture) - 1)
            : null;

    /// <summary>Matches a position in the rendered rule file. That position does not correspond to the user's manifest.</summary>
    [GeneratedRegex("""the file: (?:[0-9]+:[0-9]+: )*(?=group ")""", RegexOptions.CultureInvariant)]
    private static partial Regex RenderedRulePosition();

    [GeneratedRegex("""^group "((?:[^"\\]|\\.)*)", rule ([0-9]{1,9}),""", RegexOptions.CultureInvariant)]
    private static partial Regex NamedRule();

    [GeneratedRegex(@"\\(.)", RegexOptions.CultureInvariant)]
    private static partial Regex Escaped();

    /// <summary>Matches the messages of the YAML library and the PromQL parser for unknown fields and functions.</summary>
    [GeneratedRegex("not found in type|unknown function", RegexOptions.CultureInvariant)]
    private static partial Regex Unknown();

    [GeneratedRegex("field [a-z_]+_sd_configs not found in type", RegexOptions.CultureInvariant)]
    private static partial Regex Discovery();
}
