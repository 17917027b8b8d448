using System.Diagnostics.CodeAnalysis;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Prometheus.Spec;

/// <summary>
/// Parses Prometheus durations such as <c>15d</c>, <c>1h30m</c> and <c>500ms</c>. Units must appear in descending order, at most once each.
/// </summary>
public static partial class PrometheusDuration
{
    public static bool TryParse([NotNullWhen(true)] string? text, out TimeSpan duration)
    {
        duration = default;
        if (text is null or "" || !Pattern().IsMatch(text))
        {
            return false;
        }

        var milliseconds = Duration.SumMilliseconds(text);
        // Prometheus stores a duration as a 64-bit count of nanoseconds.
        const long NanosecondsPerMillisecond = 1_000_000;
        if (milliseconds > long.MaxValue / NanosecondsPerMillisecond)
        {
            return false;
        }

        duration = TimeSpan.FromMilliseconds((long)milliseconds);
        return true;
    }

    /// <summary>Returns false if either duration is invalid.</summary>
    internal static bool IsLonger(string? left, string? right) =>
        TryParse(left, out var leftDuration) && TryParse(right, out var rightDuration) && leftDuration > rightDuration;

    [GeneratedRegex(
        @"\A(?:0|(?:[0-9]{1,9}y)?(?:[0-9]{1,9}w)?(?:[0-9]{1,9}d)?"
            + @"(?:[0-9]{1,9}h)?(?:[0-9]{1,9}m)?(?:[0-9]{1,12}s)?(?:[0-9]{1,15}ms)?)\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture
    )]
    private static partial Regex Pattern();
}
