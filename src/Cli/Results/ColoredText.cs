namespace GitOpsOperator.Cli.Results;

internal static class ColoredText
{
    public static TextColor GetColor(ClusterReport report) =>
        report.Phase switch
        {
            _ when report.Outage is not null || report.Degradation is not null => TextColor.Red,
            ClusterPhase.Converged => TextColor.Green,
            ClusterPhase.Blocked or ClusterPhase.Refused => TextColor.Red,
            _ => TextColor.Yellow,
        };

    public static TextColor GetColor(Verdict verdict) =>
        verdict switch
        {
            Verdict.Done => TextColor.Green,
            Verdict.Blocked or Verdict.Unknown => TextColor.Red,
            _ => TextColor.Yellow,
        };

    public static string FormatPhase(ClusterReport report, TerminalColors colors) => colors.Colorize(report.PhaseText, GetColor(report));

    /// <summary>Colors the word "error" or "warning" that follows the file location in a validation message.</summary>
    public static string Format(Finding finding, TerminalColors colors)
    {
        var line = finding.ToString();
        var (severity, color) = finding.Severity == FindingSeverity.Error ? ("error", TextColor.Red) : ("warning", TextColor.Yellow);
        var severityStart = LogLine.Sanitize($"{finding.Location}: ").Length;
        var severityEnd = severityStart + severity.Length;
        return line[..severityStart] + colors.Colorize(severity, color) + line[severityEnd..];
    }
}
