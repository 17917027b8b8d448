using System.Text;
using static GitOpsOperator.Specs.MarkdownText;

namespace GitOpsOperator.Reconcile.Plans;

public static class StepTable
{
    public static void Write(StringBuilder text, ImmutableArray<PlannedStep> steps)
    {
        if (steps.IsEmpty)
        {
            return;
        }

        var figures = steps[0].Figures.Select(figure => figure.Name).ToArray();
        text.Append($"\n| # | | step | {string.Join(" | ", figures)} | clients | undo |\n");
        text.Append($"|--:|---|---|{string.Concat(figures.Select(_ => "---|"))}---|---|\n");
        var number = 0;
        foreach (var step in steps)
        {
            var cells = step.Figures.Select(figure =>
                figure.Before == figure.After ? $"{figure.Before}" : $"{figure.Before} → {figure.After}"
            );
            var undo = step.Rollback is { } rollback ? Escape(rollback) : "**no**";
            text.Append($"| {++number} | `{step.Symbol}` | {Escape(step.Sentence)} | {string.Join(" | ", cells)} ");
            text.Append($"| {Escape(step.ClientImpact)} | {undo} |\n");
        }
    }
}
