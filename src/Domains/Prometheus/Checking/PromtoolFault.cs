using System.Globalization;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Prometheus.Checking;

/// <summary>What promtool has against a file.</summary>
/// <param name="Text">In its words, on one line.</param>
/// <param name="IsUnknown">
/// It names something that it does not know, and the Prometheus that gets the file may: that is newer, or was built with more kinds of
/// discovery. So it is no fault, as far as anybody can say.
/// </param>
public sealed partial record PromtoolFault(string Text, bool IsUnknown = false)
{
    internal static PromtoolFault Parse(string text, bool isOlder) =>
        new(PlaceOfRule().Replace(text, ""), Discovery().IsMatch(text) || (isOlder && Unknown().IsMatch(text)));

    /// <summary>The rule that it names: the name of its group, and its index there from 0. Null if it names none.</summary>
    public (string Group, int Index)? Rule =>
        NamedRule().Match(Text) is { Success: true } named
            ? (Escaped().Replace(named.Groups[1].Value, "$1"), int.Parse(named.Groups[2].Value, CultureInfo.InvariantCulture) - 1)
            : null;

    /// <summary>A line of the rendered file, which no author has.</summary>
    [GeneratedRegex("""the file: (?:[0-9]+:[0-9]+: )*(?=group ")""", RegexOptions.CultureInvariant)]
    private static partial Regex PlaceOfRule();

    [GeneratedRegex("""^group "((?:[^"\\]|\\.)*)", rule ([0-9]{1,9}),""", RegexOptions.CultureInvariant)]
    private static partial Regex NamedRule();

    [GeneratedRegex(@"\\(.)", RegexOptions.CultureInvariant)]
    private static partial Regex Escaped();

    /// <summary>As the YAML library and the parser of expressions say it.</summary>
    [GeneratedRegex("not found in type|unknown function", RegexOptions.CultureInvariant)]
    private static partial Regex Unknown();

    [GeneratedRegex("field [a-z_]+_sd_configs not found in type", RegexOptions.CultureInvariant)]
    private static partial Regex Discovery();
}
