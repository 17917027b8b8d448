using System.Text;
using static GitOpsOperator.Specs.Text.MarkdownText;

namespace GitOpsOperator.Reconcile.Plans.Text;

public static class StepTable
{
    public static void Write(StringBuilder text, ImmutableArray<PlannedStep> steps)
    {
        if (steps.IsEmpty)
        {
            return;
        }

        var figureNames = steps[0].Figures.Select(figure => figure.Name).ToArray();
        var figureSeparators = string.Concat(Enumerable.Repeat("---|", figureNames.Length));
        text.Append($"\n| # | | step | {string.Join(" | ", figureNames)} | clients | undo |\n");
        text.Append($"|--:|---|---|{figureSeparators}---|---|\n");
        foreach (var (index, step) in steps.Index())
        {
            var figureCells = string.Join(" | ", step.Figures.Select(figure => Escape(figure.Format("→"))));
            var undoCell = step.Rollback is { } rollback ? Escape(rollback) : "**no**";
            text.Append($"| {index + 1} | `{step.Symbol}` | {Escape(step.Sentence)} | {figureCells} ");
            text.Append($"| {Escape(step.ClientImpact)} | {undoCell} |\n");
        }
    }
}
