namespace GitOpsOperator.Reconcile.Status.Text;

/// <summary>Formats ages as <c>kubectl get</c> does.</summary>
public static class AgeText
{
    /// <summary>
    /// Formats an age with one or two units, such as <c>42s</c>, <c>5m12s</c>, <c>3h20m</c> or <c>12d</c>. Clock skew can produce a
    /// negative age, which is shown as zero.
    /// </summary>
    public static string Format(TimeSpan age) =>
        age switch
        {
            { TotalSeconds: < 1 } => "0s",
            { TotalMinutes: < 2 } => $"{(int)age.TotalSeconds}s",
            { TotalMinutes: < 10 } when age.Seconds > 0 => $"{age.Minutes}m{age.Seconds}s",
            { TotalHours: < 2 } => $"{(int)age.TotalMinutes}m",
            { TotalHours: < 10 } when age.Minutes > 0 => $"{age.Hours}h{age.Minutes}m",
            { TotalDays: < 2 } => $"{(int)age.TotalHours}h",
            _ => $"{(int)age.TotalDays}d",
        };

    public static string FormatSince(DateTimeOffset? since, DateTimeOffset now) => since is { } start ? Format(now - start) : "";
}
