using System.Text;
using static GitOpsOperator.Specs.Text.MarkdownText;

namespace GitOpsOperator.Reconcile.Plans.Text;

/// <summary>Renders the result of a fault simulation as a visible conclusion, followed by collapsed details.</summary>
public static class FaultMarkdown
{
    public static void Write(StringBuilder text, FaultCheck faults)
    {
        text.Append($"\n**Fault analysis:** {Escape(faults.Verdict)}.\n\n<details><summary>Simulation details</summary>\n\n");
        foreach (var detail in faults.Details)
        {
            text.Append($"- {Escape(detail)}.\n");
        }

        text.Append("\n</details>\n");
    }
}
