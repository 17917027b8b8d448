using System.Text;
using GitOpsOperator.Reconcile.Reviews.Text;
using GitOpsOperator.Specs.Findings;
using static GitOpsOperator.Specs.Text.MarkdownText;

namespace GitOpsOperator.Reconcile.Reviews;

/// <summary>A changed Helm release, as a review lists it. Its effect on a cluster is part of that cluster's review.</summary>
/// <param name="Summary">The chart's versions, or the reason why the release was not planned.</param>
public sealed record ReleaseReview(string Source, SourceLocation Location, string Summary)
{
    private const int MaxNotes = 20;
    private const int MaxSummaryLength = 1000;
    private const int MaxNoteLength = 300;

    public required bool IsPlanned { get; init; }

    /// <summary>False if the release alone is no reason to comment, because the repository has not enabled its chart.</summary>
    public bool IsEnabled { get; init; }

    /// <inheritdoc cref="Specs.Charts.ReleaseChange.TemporaryFailure"/>
    public string? TemporaryFailure { get; init; }

    /// <summary>The effects that neither a plan nor a backtest can predict, as sentences without periods.</summary>
    public ImmutableArray<string> Notes { get; init; } = [];

    public bool NeedsComment => IsEnabled && (!IsPlanned || !Notes.IsEmpty);

    public override string ToString() => string.Join("\n  ", Notes.Prepend($"{Source}: {Summary}").Select(line => ToPrintable($"{line}.")));

    internal static void WriteMarkdown(StringBuilder text, ImmutableArray<ReleaseReview> releases, ReviewLinks links, int maxLength)
    {
        if (releases.IsEmpty)
        {
            return;
        }

        text.Append("\n**Helm releases**\n\n");
        var items = releases.OrderBy(release => release.IsPlanned).Select(release => release.RenderItem(links));
        var omittedCount = releases.Length - text.AppendWhileFits(maxLength, items);
        text.Append(omittedCount > 0 ? $"- and {omittedCount} more\n" : "");
        if (releases.Any(release => release.IsPlanned))
        {
            text.Append("\nCharts are rendered without hooks, CRDs and schema validation.\n");
        }
    }

    private string RenderItem(ReviewLinks links)
    {
        var name = links.GetFileUrl(Location) is { } url ? $"[{Escape(Source)}]({url})" : Escape(Source);
        var notes = Notes.Length > MaxNotes ? [.. Notes.Take(MaxNotes), $"and {Notes.Length - MaxNotes} more"] : Notes;
        return $"- {name}: {Escape(Summary, MaxSummaryLength)}.\n"
            + string.Concat(notes.Select(note => $"  - {Escape(note, MaxNoteLength)}.\n"));
    }
}
