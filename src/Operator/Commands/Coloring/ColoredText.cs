using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands.Coloring;

/// <summary>What commands print for people, with colours where it says how things are.</summary>
internal static class ColoredText
{
    public static string Format(ClusterPhase phase, TerminalColors colors) => colors.Write(phase.ToString(), StateColor.ForPhase(phase));

    /// <summary>A plan, whose last line says what comes of it.</summary>
    public static string Format(PlanVerdict verdict, string text, TerminalColors colors)
    {
        var end = text.TrimEnd('\n').Length;
        var begin = text.LastIndexOf('\n', Math.Max(0, end - 1)) + 1;
        return text[..begin] + colors.Write(text[begin..end], ColorOf(verdict)) + text[end..];
    }

    /// <summary>What differs of a cluster; the first line says whether anything does.</summary>
    public static string OfDrift(string text, bool differs, TerminalColors colors)
    {
        var end = text.IndexOf('\n', StringComparison.Ordinal);
        return colors.Write(text[..end], differs ? TextColor.Yellow : TextColor.Green) + text[end..];
    }

    /// <summary>A finding, which says after its place how grave it is.</summary>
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
