namespace GitOpsOperator.Reconcile.Plans;

/// <summary>Rounds durations, so that text that contains an estimate does not change with every measurement.</summary>
public static class ApproximateDuration
{
    private static readonly int[] Seconds = [10, 30, 60, 120, 300, 600, 1200, 1800, 3600, 7200, 14400, 28800, 86400, 172800, 604800];

    /// <returns>The total duration of the steps, such as <c>about 2 min</c>. Null if the duration of any step is unknown.</returns>
    public static string? Describe(IEnumerable<PlannedStep> steps)
    {
        var total = TimeSpan.Zero;
        foreach (var step in steps)
        {
            if (step.Duration is not { } duration)
            {
                return null;
            }

            total += duration;
        }

        double MeasureLogDistance(int candidate) => Math.Abs(Math.Log(candidate / Math.Max(1, total.TotalSeconds)));
        var seconds = Seconds.MinBy(MeasureLogDistance);
        var (count, unit) = seconds switch
        {
            < 60 => (seconds, "s"),
            < 3600 => (seconds / 60, "min"),
            < 86400 => (seconds / 3600, "h"),
            _ => (seconds / 86400, "d"),
        };
        return string.Create(CultureInfo.InvariantCulture, $"about {count} {unit}");
    }
}
