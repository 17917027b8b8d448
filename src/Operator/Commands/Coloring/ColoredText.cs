using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands.Coloring;

/// <summary>Adds colors to the parts of a command's output that indicate a status.</summary>
internal static class ColoredText
{
    public static string Format(ClusterPhase phase, TerminalColors colors) => colors.Write(phase.ToString(), StateColor.ForPhase(phase));

    /// <summary>Colors the last line of a plan, which contains the verdict.</summary>
    public static string Format(PlanVerdict verdict, string text, TerminalColors colors)
    {
        var end = text.TrimEnd('\n').Length;
        var begin = text.LastIndexOf('\n', Math.Max(0, end - 1)) + 1;
        return text[..begin] + colors.Write(text[begin..end], ColorOf(verdict)) + text[end..];
    }

    /// <summary>Colors the first line of a drift report, which states whether the cluster has drifted.</summary>
    public static string ColorDrift(string text, bool differs, TerminalColors colors)
    {
        var end = text.IndexOf('\n', StringComparison.Ordinal);
        return colors.Write(text[..end], differs ? TextColor.Yellow : TextColor.Green) + text[end..];
    }

    /// <summary>Colors the word "error" or "warning" that follows the file location in a validation message.</summary>
    public static string Format(Finding finding, TerminalColors colors)
    {
        var line = finding.ToString();
        var (word, color) = finding.Severity == FindingSeverity.Error ? ("error", TextColor.Red) : ("warning", TextColor.Yellow);
        var at = LogLine.Sanitize($"{finding.Location}: ").Length;
        return line[..at] + colors.Write(word, color) + line[(at + word.Length)..];
    }

    private static TextColor ColorOf(PlanVerdict verdict) =>
        verdict switch
        {
            PlanVerdict.NothingToDo => TextColor.Green,
            PlanVerdict.Refused => TextColor.Red,
            _ => TextColor.Yellow,
        };
}
