using System.Globalization;

namespace GitOpsOperator.Reconcile.Plans;

/// <summary>Rounds durations, so that text that contains an estimate does not change with every measurement.</summary>
public static class ApproximateDuration
{
    private static readonly int[] Seconds = [10, 30, 60, 120, 300, 600, 1200, 1800, 3600, 7200, 14400, 28800, 86400, 172800, 604800];

    /// <returns>The total duration of the steps, such as <c>about 2 min</c>. Null if the duration of any step is unknown.</returns>
    public static string? Describe(IEnumerable<PlannedStep> steps)
    {
        var all = TimeSpan.Zero;
        foreach (var step in steps)
        {
            if (step.Takes is not { } takes)
            {
                return null;
            }

            all += takes;
        }

        var near = Seconds.MinBy(about => Math.Abs(Math.Log(about / Math.Max(1, all.TotalSeconds))));
        var (count, unit) = near switch
        {
            < 60 => (near, "s"),
            < 3600 => (near / 60, "min"),
            < 86400 => (near / 3600, "h"),
            _ => (near / 86400, "d"),
        };
        return string.Create(CultureInfo.InvariantCulture, $"about {count} {unit}");
    }
}
