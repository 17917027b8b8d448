using System.Text.RegularExpressions;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>Parses Go and Prometheus durations, such as <c>500ms</c>, <c>60s</c>, <c>1h30m</c> and <c>15d</c>.</summary>
public static partial class KubernetesDuration
{
    /// <summary>Returns the duration in milliseconds, or null if the text is not a valid duration.</summary>
    public static decimal? Parse(string text) => text.Length <= 32 && Pattern().IsMatch(text) ? Duration.SumMilliseconds(text) : null;

    [GeneratedRegex(@"\A(?:0|(?:[0-9]{1,9}(?:\.[0-9]{1,9})?(?:ms|s|m|h|d|w|y))+)\z", RegexOptions.CultureInvariant)]
    private static partial Regex Pattern();
}
