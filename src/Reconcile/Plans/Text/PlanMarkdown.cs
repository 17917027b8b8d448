using System.Text;
using static GitOpsOperator.Specs.Text.MarkdownText;

namespace GitOpsOperator.Reconcile.Plans.Text;

/// <summary>
/// Renders plans for a pull request comment. All text from a manifest is escaped, because the author of the pull request controls it.
/// </summary>
public static class PlanMarkdown
{
    public static string Render(PlanForecast plan)
    {
        var text = new StringBuilder();
        text.Append($"### {Escape(plan.Cluster.ToString())}\n\n{Escape(PlanText.FormatOrigin(plan))}\n\n");
        WriteList(text, heading: "", plan.Change);
        WriteList(text, "\nEffects:\n", [.. plan.ChangeEffects.Select(effect => $"{effect}")]);
        WriteList(text, "\nWarnings:\n", plan.Warnings);
        WriteList(text, "\nNotes:\n", plan.Notes);
        WriteList(text, "\nNot checked:\n", plan.NotChecked);
        StepTable.Write(text, [.. plan.MajorSteps]);
        DiffText.WriteMarkdown(text, plan.Diffs);
        if (plan.Steps.Length > 0)
        {
            WriteList(text, "\nAssumptions:\n", plan.Assumptions);
        }

        if (plan.Faults is { } faults)
        {
            FaultMarkdown.Write(text, faults);
        }

        if (plan.Stop is { } stop)
        {
            var (reasonLabel, remediationLabel) = PlanText.GetStopLabels(plan);
            text.Append($"\n**{reasonLabel}** `{stop.Rule}`: {Escape(stop.Reason)}.\n{remediationLabel}: {Escape(stop.Remediation)}.\n");
        }

        return text.Append($"\n**{Escape(PlanText.FormatSummary(plan))}**\n").ToString();
    }

    private static void WriteList(StringBuilder text, string heading, ImmutableArray<string> lines)
    {
        if (!lines.IsEmpty)
        {
            text.Append(heading).AppendJoin("", lines.Select(line => $"- {Escape(line)}\n"));
        }
    }
}
