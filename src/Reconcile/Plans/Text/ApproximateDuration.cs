namespace GitOpsOperator.Reconcile.Plans.Text;

/// <summary>Rounds durations, so that text that contains an estimate does not change with every measurement.</summary>
public static class ApproximateDuration
{
    private static readonly int[] RoundDurationsInSeconds =
    [
        10,
        30,
        60,
        120,
        300,
        600,
        1200,
        1800,
        3600,
        7200,
        14400,
        28800,
        86400,
        172800,
        604800,
    ];

    /// <returns>The total duration of the steps, such as <c>about 2 min</c>. Null if the duration of any step is unknown.</returns>
    public static string? DescribeTotal(IEnumerable<PlannedStep> steps)
    {
        var totalDuration = TimeSpan.Zero;
        foreach (var step in steps)
        {
            if (step.Duration is not { } duration)
            {
                return null;
            }

            totalDuration += duration;
        }

        return $"about {FormatInLargestUnit(FindNearestRoundSeconds(totalDuration))}";
    }

    /// <summary>Returns the round value that differs from the duration by the smallest factor.</summary>
    private static int FindNearestRoundSeconds(TimeSpan duration)
    {
        var exactSeconds = Math.Max(1, duration.TotalSeconds);
        return RoundDurationsInSeconds.MinBy(roundSeconds => Math.Abs(Math.Log(roundSeconds / exactSeconds)));
    }

    private static string FormatInLargestUnit(long seconds)
    {
        var (count, unit) = seconds switch
        {
            < TimeSpan.SecondsPerMinute => (seconds, "s"),
            < TimeSpan.SecondsPerHour => (seconds / TimeSpan.SecondsPerMinute, "min"),
            < TimeSpan.SecondsPerDay => (seconds / TimeSpan.SecondsPerHour, "h"),
            _ => (seconds / TimeSpan.SecondsPerDay, "d"),
        };
        return string.Create(CultureInfo.InvariantCulture, $"{count} {unit}");
    }
}
