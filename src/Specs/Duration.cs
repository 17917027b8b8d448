using System.Text.RegularExpressions;

namespace GitOpsOperator.Specs;

/// <summary>Parses and formats durations such as <c>500ms</c>, <c>10s</c>, <c>5m</c>, <c>1h30m</c> and <c>90d</c>.</summary>
public static partial class Duration
{
    public static bool TryParse(string text, out TimeSpan duration)
    {
        duration = TimeSpan.Zero;
        var match = DurationRegex().Match(text);
        if (!match.Success || text.Length == 0)
        {
            return false;
        }

        duration =
            ParseUnit("d", TimeSpan.FromDays(1))
            + ParseUnit("h", TimeSpan.FromHours(1))
            + ParseUnit("m", TimeSpan.FromMinutes(1))
            + ParseUnit("s", TimeSpan.FromSeconds(1))
            + ParseUnit("ms", TimeSpan.FromMilliseconds(1));
        return true;

        TimeSpan ParseUnit(string unit, TimeSpan size) =>
            match.Groups[unit] is { Success: true } group ? size * int.Parse(group.ValueSpan, CultureInfo.InvariantCulture) : TimeSpan.Zero;
    }

    /// <summary>
    /// Formats a duration in the largest unit that produces a whole number, such as <c>90m</c> for 1.5 hours. The smallest unit is
    /// milliseconds.
    /// </summary>
    public static string Format(TimeSpan duration)
    {
        if (duration.TotalMilliseconds % 1000 != 0)
        {
            return string.Create(CultureInfo.InvariantCulture, $"{duration.TotalMilliseconds:0}ms");
        }

        if (duration == TimeSpan.Zero || duration.TotalSeconds % 60 != 0)
        {
            return string.Create(CultureInfo.InvariantCulture, $"{duration.TotalSeconds:0}s");
        }

        return duration.TotalMinutes % 60 != 0
            ? string.Create(CultureInfo.InvariantCulture, $"{duration.TotalMinutes:0}m")
            : string.Create(CultureInfo.InvariantCulture, $"{duration.TotalHours:0}h");
    }

    [GeneratedRegex(
        @"\A(?:(?<d>[0-9]{1,4})d)?(?:(?<h>[0-9]{1,5})h)?(?:(?<m>[0-9]{1,6})m)?(?:(?<s>[0-9]{1,7})s)?(?:(?<ms>[0-9]{1,7})ms)?\z"
    )]
    private static partial Regex DurationRegex();
}
