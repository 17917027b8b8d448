using System.Text.RegularExpressions;

namespace GitOpsOperator.Reconcile.Status.Text;

/// <summary>
/// Compares messages while ignoring volatile details, such as timestamps, durations, restart counts and memory addresses. For example, the
/// last log lines of a crashing container differ on every restart but describe the same problem. Timestamps that the operator itself
/// writes, such as the time of the newest backup, do count as differences. The comparison recognizes these timestamps by their minute
/// precision and their time zone name.
/// </summary>
public static partial class VolatileText
{
    public static bool EqualIgnoringVolatileParts(string? left, string? right)
    {
        if (left == right)
        {
            return true;
        }

        return left is not null && right is not null && MaskVolatileParts(left) == MaskVolatileParts(right);
    }

    private static string MaskVolatileParts(string text) =>
        VolatilePartRegex().Replace(text.Replace("ErrImagePull", "ImagePullBackOff", StringComparison.Ordinal), "…");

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
    private static partial Regex VolatilePartRegex();
}
