using System.Text.Json.Nodes;
using GitOpsOperator.Preview;
using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Cli;

/// <summary>Prints the result of <c>preview</c>.</summary>
/// <param name="fileUrl">The URL that precedes a path in a link, or null for no links.</param>
internal sealed class PreviewResult(CheckoutComparison checkout, AlertPreview preview, PreviewSummary summary, string? fileUrl)
{
    /// <summary>These limits keep the output within the 65,536 characters of a pull request comment.</summary>
    private const int MaxPreviewLength = 35_000;
    private const int MaxItems = 20;
    private const int MaxItemLength = 500;

    /// <summary>An invalid file is never previewed, so its error is enough.</summary>
    private IEnumerable<(string Path, string Reason)> NotPreviewed => checkout.HasErrors ? [] : checkout.NotPreviewed;

    private IEnumerable<string> NotPreviewedLines => NotPreviewed.Select(entry => $"Not previewed: {entry.Path}: {entry.Reason}.");

    private bool ShowsPreview => !preview.IsEmpty && summary.Verdict != Verdict.Done && !checkout.IsOffline;

    public void Print(Terminal terminal, string format)
    {
        switch (format)
        {
            case "json":
                PrintJson(terminal);
                break;
            case "markdown":
                terminal.PrintText(WriteMarkdown());
                break;
            default:
                PrintText(terminal);
                return;
        }

        if (summary.Verdict == Verdict.Unknown)
        {
            terminal.Warn(summary.Text);
        }
    }

    private void PrintText(Terminal terminal)
    {
        terminal.Print(checkout.Findings.Select(finding => $"{finding}"));
        if (ShowsPreview)
        {
            terminal.PrintText(PreviewText.Write(preview));
        }

        terminal.Print(NotPreviewedLines.Append(summary.Text).Select(MarkdownText.ToPrintable));
    }

    private void PrintJson(Terminal terminal)
    {
        var withNotes = preview with { Notes = preview.Notes.AddRange(NotPreviewedLines.Select(line => line.TrimEnd('.'))) };
        var fields = PreviewJson.Write(withNotes)!.AsObject().Select(field => (field.Key, field.Value?.DeepClone()));
        var files = checkout
            .ListOutcomes()
            .Select(file => new JsonObject
            {
                ["path"] = file.Path,
                ["outcome"] = file.Outcome,
                ["reason"] = file.Reason,
            });
        terminal.PrintJson(
            ResultJson.Write(checkout.Findings, [("summary", summary.Text), ("files", new JsonArray([.. files])), .. fields])
        );
    }

    private string WriteMarkdown()
    {
        var findings = checkout.Findings.OrderByDescending(finding => finding.Severity).Select(FormatFinding);
        var skipped = NotPreviewed.Select(entry =>
            $"**Not previewed:** {Link(entry.Path, new(entry.Path, 1, 1))}: {Escape(entry.Reason)}."
        );
        var items = findings.Concat(skipped).ToList();
        if (items.Count > MaxItems)
        {
            items = [.. items.Take(MaxItems), $"Omitted lines: {items.Count - MaxItems}. The text output of the CLI has all of them."];
        }

        var details = ShowsPreview ? PreviewMarkdown.Write(preview, MaxPreviewLength, FindUrl) : "";
        return $"**{Escape(summary.Text)}**\n{string.Concat(items.Select(item => $"\n- {item}"))}\n{details}";
    }

    private string FormatFinding(Finding finding)
    {
        var parts = $"{finding}".Split(": ", 2);
        return $"{Link(parts[0], finding.Location)}: {Escape(parts[1])}";
    }

    private string Link(string text, SourceLocation location) => FindUrl(location) is { } url ? $"[{Escape(text)}]({url})" : Escape(text);

    private string? FindUrl(SourceLocation location)
    {
        if (fileUrl is null || !checkout.After.Files.ContainsKey(location.Path))
        {
            return null;
        }

        return $"{fileUrl.TrimEnd('/')}/{string.Join('/', location.Path.Split('/').Select(Uri.EscapeDataString))}#L{location.Line}";
    }

    private static string Escape(string text) => MarkdownText.Escape(text, MaxItemLength);
}
