namespace GitOpsOperator.Specs.Values;

/// <summary>Parses and formats durations such as <c>500ms</c>, <c>10s</c>, <c>5m</c>, <c>1h30m</c> and <c>90d</c>.</summary>
public static partial class Duration
{
    public static bool TryParse(string text, out TimeSpan duration)
    {
        var isValid = text.Length > 0 && DurationRegex().IsMatch(text);
        duration = isValid ? TimeSpan.FromMilliseconds((long)SumMilliseconds(text)) : TimeSpan.Zero;
        return isValid;
    }

    /// <summary>Each program has its own grammar for durations, so the caller must validate the text first.</summary>
    public static decimal SumMilliseconds(string text)
    {
        var totalMilliseconds = 0m;
        foreach (Match term in TermRegex().Matches(text))
        {
            var amount = decimal.Parse(term.Groups[1].ValueSpan, CultureInfo.InvariantCulture);
            var unit = term.Groups[2].Value;
            totalMilliseconds += amount * GetMillisecondsPerUnit(unit);
        }

        return totalMilliseconds;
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

    private static long GetMillisecondsPerUnit(string unit) =>
        unit switch
        {
            "ms" => 1,
            "s" => 1000,
            "m" => 60_000,
            "h" => 3_600_000,
            "d" => 86_400_000,
            "w" => 7 * 86_400_000L,
            _ => 365 * 86_400_000L,
        };

    [GeneratedRegex("([0-9.]+)([a-z]+)")]
    private static partial Regex TermRegex();

    [GeneratedRegex(@"\A(?:[0-9]{1,4}d)?(?:[0-9]{1,5}h)?(?:[0-9]{1,6}m)?(?:[0-9]{1,7}s)?(?:[0-9]{1,7}ms)?\z")]
    private static partial Regex DurationRegex();
}
