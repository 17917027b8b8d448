namespace GitOpsOperator.Monitoring.Preview;

/// <summary>Decides whether a path or a text that cannot be evaluated plausibly concerns monitoring.</summary>
internal static partial class MonitoringWords
{
    /// <summary>Comments do not count.</summary>
    public static bool AreIn(string text) => text.Split('\n').Any(line => WordRegex().IsMatch(line.Split('#')[0]));

    public static bool AreIn(FileValue value) => AreIn($"{value.Field} {value.Text}");

    [GeneratedRegex("prometheus|alert|monitor|observab|scrape|job_name|exporter|thanos|mimir|victoria|kube-state", RegexOptions.IgnoreCase)]
    private static partial Regex WordRegex();
}
