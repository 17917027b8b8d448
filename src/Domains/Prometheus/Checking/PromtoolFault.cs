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
        new(text, Discovery().IsMatch(text) || (isOlder && Unknown().IsMatch(text)));

    /// <summary>As the YAML library and the parser of expressions say it.</summary>
    [GeneratedRegex("not found in type|unknown function", RegexOptions.CultureInvariant)]
    private static partial Regex Unknown();

    [GeneratedRegex("field [a-z_]+_sd_configs not found in type", RegexOptions.CultureInvariant)]
    private static partial Regex Discovery();
}
