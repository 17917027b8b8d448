using GitOpsOperator.Monitoring.Live;

namespace GitOpsOperator.Monitoring.Reporting;

/// <summary>Formats one line for each selectable resource. The line shows the resource's origin, whether it is selected, and why.</summary>
public static class SelectionExplanation
{
    public static ImmutableArray<string> FormatLines(RenderingOutcome outcome) =>
        [
            .. outcome.Selection.Select(item =>
                $"{(item.IsIncluded ? "+" : "-")} {item.Name} ({item.Location}): "
                + $"{(item.IsIncluded ? "selected" : "not selected")}: {item.Reason}"
            ),
            .. outcome.Notes.Select(note => $"! {note}"),
            .. outcome.Refusal is { } refusal ? new[] { $"! rejected: {refusal}" } : [],
        ];
}
