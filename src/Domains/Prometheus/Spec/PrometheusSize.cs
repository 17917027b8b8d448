using System.Diagnostics.CodeAnalysis;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>
/// Parses Prometheus sizes such as <c>512MB</c>, <c>10GiB</c> and <c>1GiB512MiB</c>. All units are powers of 1024, so MB and MiB are equal.
/// </summary>
public static partial class PrometheusSize
{
    private const string Units = "BKMGTPE";

    /// <param name="bytes">The size in bytes, at most 2⁶³ − 1.</param>
    public static bool TryParse([NotNullWhen(true)] string? text, out long bytes)
    {
        bytes = 0;
        if (text is null || Pattern().Match(text) is not { Success: true } match)
        {
            return false;
        }

        var total = 0m;
        for (var part = 0; part < match.Groups["number"].Captures.Count; part++)
        {
            var power = Units.IndexOf(match.Groups["unit"].Captures[part].Value[0], StringComparison.Ordinal);
            var number = decimal.Parse(match.Groups["number"].Captures[part].ValueSpan, CultureInfo.InvariantCulture);
            if (number > long.MaxValue / (1L << (10 * power)))
            {
                return false;
            }

            total += number * (1L << (10 * power));
        }

        if (total > long.MaxValue)
        {
            return false;
        }

        bytes = (long)total;
        return true;
    }

    [GeneratedRegex(
        @"\A(?:(?<number>[0-9]{1,15}(?:\.[0-9]{1,9})?|\.[0-9]{1,9})(?<unit>[KMGTPE]i?B|B))+\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Pattern();
}
