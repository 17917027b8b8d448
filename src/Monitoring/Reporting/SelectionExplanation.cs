namespace GitOpsOperator.Monitoring.Reporting;

/// <summary>Formats one line for each selectable resource. The line shows the resource's origin, whether it is selected, and why.</summary>
public static class SelectionExplanation
{
    public static ImmutableArray<string> FormatLines(RenderingOutcome outcome)
    {
        var lines = outcome.Selection.Select(FormatResourceLine).ToList();
        lines.AddRange(outcome.Notes.Select(note => $"! {note}"));
        if (outcome.Refusal is { } refusal)
        {
            lines.Add($"! rejected: {refusal}");
        }

        return [.. lines];
    }

    private static string FormatResourceLine(SelectedObject resource)
    {
        var (symbol, verdict) = resource.IsIncluded ? ("+", "selected") : ("-", "not selected");
        return $"{symbol} {resource.Name} ({resource.Location}): {verdict}: {resource.Reason}";
    }
}
