using System.Text;
using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Reconcile.Plans.Text;

/// <summary>Renders plans for a terminal.</summary>
public static class PlanText
{
    /// <summary>Renders a plan, with the fault analysis reduced to its conclusion by default.</summary>
    /// <param name="verbose">Whether to include the details of the fault analysis, such as the numbers of states and faults.</param>
    public static string Render(PlanForecast plan, bool verbose = false)
    {
        var text = new StringBuilder();
        text.Append($"{plan.Cluster}  ({ToPrintable(FormatOrigin(plan))})\n");
        WriteList(text, "  ", plan.Change);
        WriteList(text, "  ! ", [.. plan.ChangeEffects.Select(effect => $"{effect}"), .. plan.Warnings]);
        WriteList(text, "  Note: ", plan.Notes);
        WriteList(text, "  Not checked: ", plan.NotChecked);
        WriteSteps(text, plan);
        DiffText.WriteText(text, plan.Diffs);
        WriteAssumptions(text, plan);
        WriteFaultAnalysis(text, plan, verbose);
        WriteBlocker(text, plan);
        return text.Append($"\n{FormatSummary(plan)}\n").ToString();
    }

    private static void WriteAssumptions(StringBuilder text, PlanForecast plan)
    {
        if (plan.Steps.Length > 0 && plan.Assumptions.Length > 0)
        {
            text.Append("\nAssumptions\n");
            WriteList(text, "  * ", plan.Assumptions);
        }
    }

    private static void WriteFaultAnalysis(StringBuilder text, PlanForecast plan, bool verbose)
    {
        if (plan.Faults is not { } faults)
        {
            return;
        }

        text.Append($"\nFault analysis\n  {faults.Verdict}.\n");
        if (verbose)
        {
            WriteList(text, "  * ", faults.Details);
        }
    }

    private static void WriteBlocker(StringBuilder text, PlanForecast plan)
    {
        if (plan.Stop is { } stop)
        {
            var (reasonLabel, remediationLabel) = GetStopLabels(plan);
            text.Append($"\n{reasonLabel} [{stop.Rule}]: {ToPrintable(stop.Reason)}.\n");
            text.Append($"  {remediationLabel}: {ToPrintable(stop.Remediation)}.\n");
        }
    }

    public static string FormatSummary(PlanForecast plan) =>
        plan switch
        {
            { Steps.Length: 0, Verdict: PlanVerdict.NothingToDo or PlanVerdict.Changes, ChangeEffects: [var effect, ..] } =>
                $"Plan: no steps, but {effect.Label}.",
            { Steps.Length: 0, Verdict: PlanVerdict.NothingToDo } => "No changes. The cluster matches the desired state.",
            { Steps.Length: 0, StopsAtExistingBlocker: true, UpdatesMetadata: true } => $"Plan: only bookkeeping{DescribeRemainder(plan)}.",
            { Steps.Length: 0, StopsAtExistingBlocker: true } => "No changes. An existing blocker remains.",
            { Steps.Length: 0, Verdict: PlanVerdict.Refused } => "Plan: refused. No changes will be made.",
            { Steps.Length: 0, Verdict: PlanVerdict.Suspended } => "Plan: suspended. No changes will be made until the cluster resumes.",
            { Steps.Length: 0, Verdict: PlanVerdict.ReportOnly } => "Plan: report only. The cluster has drift that will not be corrected.",
            { Verdict: PlanVerdict.Unknown } => "Plan: unknown. The steps could not be computed.",
            { Steps.Length: 0, Verdict: not PlanVerdict.Changes } => "Plan: waiting. No changes will be made yet.",
            { Summary: { Add: 0, Remove: 0, Replace: 0, Restart: 0 } } =>
                $"Plan: {FormatStepCount(plan.MajorSteps.Count())}, no {plan.Noun}s to add, remove or replace{DescribeRemainder(plan)}.",
            _ => $"Plan: {plan.Summary.Describe(plan.Noun)}{DescribeRemainder(plan)}.",
        };

    internal static string FormatStepCount(int majorStepCount) =>
        majorStepCount > 0 ? Plural.Format(majorStepCount, "step") : "only bookkeeping";

    /// <summary>Returns the manifest's location and commit. The result is not sanitized.</summary>
    internal static string FormatOrigin(PlanForecast plan) => $"{plan.Source} at {ShortenCommit(plan.Commit)}".TrimStart();

    /// <summary>Returns the labels for the reason and the remediation of <see cref="PlanForecast.Stop"/>.</summary>
    internal static StopLabels GetStopLabels(PlanForecast plan) =>
        plan.Verdict switch
        {
            PlanVerdict.Refused => new("Refused", "Remediation"),
            PlanVerdict.Suspended => new("Suspended", "To resume"),
            PlanVerdict.ReportOnly => new("Not corrected", "To correct the drift"),
            PlanVerdict.Unknown => new("Unknown", "Remediation"),
            _ => new("Waiting", "Remediation"),
        };

    /// <summary>Sanitizes untrusted text, such as names and server responses, while preserving its line breaks.</summary>
    private static string ToPrintable(string text) => string.Join('\n', text.Split('\n').Select(MarkdownText.ToPrintable));

    private static string DescribeRemainder(PlanForecast plan) =>
        plan.Verdict switch
        {
            _ when plan.StopsAtExistingBlocker => ". An existing blocker remains",
            PlanVerdict.Refused => ". The rest of the change is refused",
            PlanVerdict.Waits => ". The rest of the change must wait",
            PlanVerdict.Suspended => ". All other changes are suspended",
            PlanVerdict.ReportOnly => ". The remaining drift will not be corrected",
            _ => "",
        };

    private static void WriteList(StringBuilder text, string prefix, ImmutableArray<string> lines) =>
        text.AppendJoin("", lines.Select(line => $"{prefix}{ToPrintable(line)}\n"));

    private static void WriteSteps(StringBuilder text, PlanForecast plan)
    {
        var majorSteps = plan.MajorSteps.ToArray();
        if (majorSteps.Length > 0)
        {
            text.Append('\n');
        }

        foreach (var (index, step) in majorSteps.Index())
        {
            WriteStep(text, step, stepNumber: index + 1);
        }

        var minorStepCount = plan.Steps.Length - majorSteps.Length;
        if (minorStepCount > 0)
        {
            var prefix = majorSteps.Length > 0 ? "  and" : "~";
            text.Append($"  {prefix} {Plural.Format(minorStepCount, "bookkeeping step")}\n");
        }
    }

    private static void WriteStep(StringBuilder text, PlannedStep step, int stepNumber)
    {
        text.Append($"  {step.Symbol} {stepNumber, 2}. {ToPrintable(step.Sentence)}\n");
        text.Append($"        {FormatFigures(step.Figures)}\n");
        if (step.ClientImpact.Length > 0)
        {
            text.Append($"        clients: {ToPrintable(step.ClientImpact)}\n");
        }

        if (!step.Reversible)
        {
            text.Append("        cannot be undone\n");
        }
    }

    private static string FormatFigures(ImmutableArray<PlanFigure> figures)
    {
        // If the step changes any figure, such as the quorum size, show all figures before and after the step. Users can therefore also
        // see which figures are unaffected.
        var showsBoth = figures.Any(figure => figure.Before != figure.After);
        return string.Join(", ", figures.Select(figure => $"{figure.Name} {figure.Format("->", showsBoth)}"));
    }

    /// <summary>
    /// Shortens a commit hash to eight characters. If the text contains a space, it is a description rather than a hash and is returned in
    /// full.
    /// </summary>
    public static string ShortenCommit(string commit)
    {
        const int ShortHashLength = 8;
        var isLongHash = commit.Length > ShortHashLength && !commit.Contains(' ', StringComparison.Ordinal);
        return isLongHash ? commit[..ShortHashLength] : commit;
    }

    internal readonly record struct StopLabels(string ReasonLabel, string RemediationLabel);
}
