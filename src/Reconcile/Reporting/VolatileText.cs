using System.Text.RegularExpressions;

namespace GitOpsOperator.Reconcile.Reporting;

/// <summary>
/// Compares texts without the parts that change by themselves: times, durations, numbers of restarts, addresses of processes. The last log
/// lines of a crashing container differ each time, which is no news. Times in the operator's own sentences, such as that of the newest
/// backup, do count: they are written to the minute with their zone, as no log has them.
/// </summary>
public static partial class VolatileText
{
    public static bool EqualIgnoringVolatileParts(string? left, string? right) =>
        left == right || (left is not null && right is not null && Lasting(left) == Lasting(right));

    private static string Lasting(string text) =>
        Passing().Replace(text.Replace("ErrImagePull", "ImagePullBackOff", StringComparison.Ordinal), "…");

    [GeneratedRegex(
        """
              (?!\d{4}-\d\d-\d\d\ \d\d:\d\d\ [A-Z])\d{4}[-/]\d\d[-/]\d\d(?:[T\ ]\d\d:\d\d(?::\d\d)?(?:[.,]\d+)?)?(?:Z|[+-]\d\d:?\d\d)?
            | \b\d\d:\d\d:\d\d(?:[.,]\d+)?\b
            | \b1\d{9}(?:\.\d+)?\b
            | \b(?:\d+(?:\.\d+)?\ ?(?:ns|µs|us|ms|s|m|min|h))+\b
            | \b\d+(?=\ (?:times?|restarts?)\b)
            | \b[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}\b
            | \b0x[0-9a-f]+\b
            | (?<=\b(?:\d{1,3}\.){3}\d{1,3}):[3-6]\d{4}\b
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.CultureInvariant
    )]
    private static partial Regex Passing();
}
