using System.Diagnostics.CodeAnalysis;

namespace GitOpsOperator.Monitoring.Spec;

/// <summary>
/// Parses Prometheus sizes such as <c>512MB</c>, <c>10GiB</c> and <c>1GiB512MiB</c>. All units are powers of 1024, so MB and MiB are equal.
/// </summary>
public static partial class PrometheusSize
{
    /// <param name="bytes">The size in bytes, at most 2⁶³ − 1.</param>
    public static bool TryParse([NotNullWhen(true)] string? text, out long bytes)
    {
        bytes = 0;
        var match = SizeRegex().Match(text ?? "");
        if (text is null || !match.Success)
        {
            return false;
        }

        var totalBytes = 0m;
        foreach (var (numberCapture, unitCapture) in match.Groups["number"].Captures.Zip(match.Groups["unit"].Captures))
        {
            var unitBytes = GetUnitBytes(unitCapture.Value[0]);
            var number = decimal.Parse(numberCapture.ValueSpan, CultureInfo.InvariantCulture);
            if (number > long.MaxValue / unitBytes)
            {
                return false;
            }

            totalBytes += number * unitBytes;
        }

        if (totalBytes > long.MaxValue)
        {
            return false;
        }

        bytes = (long)totalBytes;
        return true;
    }

    /// <summary>Converts a size that the manifest schema has accepted: a bare <c>0</c>, or one number of any length with a unit.</summary>
    public static long ParseValidated(string text)
    {
        var numberText = text.TrimEnd('B', 'i', 'K', 'M', 'G', 'T', 'P', 'E');
        var unit = text.Length > numberText.Length ? text[numberText.Length] : 'B';
        return (long)(double.Parse(numberText, CultureInfo.InvariantCulture) * GetUnitBytes(unit));
    }

    private static long GetUnitBytes(char unit) => 1L << (10 * "BKMGTPE".IndexOf(unit, StringComparison.Ordinal));

    [GeneratedRegex(
        @"\A(?:(?<number>[0-9]{1,15}(?:\.[0-9]{1,9})?|\.[0-9]{1,9})(?<unit>[KMGTPE]i?B|B))+\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture
    )]
    private static partial Regex SizeRegex();
}
