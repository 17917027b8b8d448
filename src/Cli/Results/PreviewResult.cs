using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Preview;
using GitOpsOperator.Specs.Charts;
using GitOpsOperator.Specs.Checkouts;

namespace GitOpsOperator.Cli.Results;

/// <summary>Prints the result of <c>preview</c>.</summary>
/// <param name="fileUrl">The URL that precedes a path in a link, or null for no links.</param>
internal sealed class PreviewResult(
    RenderedChange checkout,
    CheckoutReport report,
    AlertPreview preview,
    PreviewSummary summary,
    bool isOffline,
    string? fileUrl
)
{
    /// <summary>These limits keep the output within the 65,536 characters of a pull request comment.</summary>
    private const int MaxPreviewLength = 35_000;
    private const int MaxItems = 20;
    private const int MaxItemLength = 500;

    /// <summary>An invalid file is never previewed, so its error is enough.</summary>
    private IEnumerable<IGrouping<string, string>> NotPreviewedPathsByReason =>
        report.HasErrors ? [] : report.NotPreviewed.GroupBy(file => file.Reason, file => file.Path);

    private IEnumerable<string> NotPreviewedLines =>
        NotPreviewedPathsByReason.Select(paths => $"Not previewed: {AlertingText.FormatList([.. paths])}: {paths.Key}.");

    private IEnumerable<ReleaseChange> RenderedReleases => checkout.Releases.Where(release => release.IsRendered());

    private bool ShowsPreview => !preview.IsEmpty && summary.Verdict != Verdict.Done && !isOffline;

    public Verdict Print(Terminal terminal, string format)
    {
        switch (format)
        {
            case "json":
                PrintJson(terminal);
                WarnIfIncomplete(terminal);
                break;
            case "markdown":
                terminal.PrintText(FormatMarkdown());
                WarnIfIncomplete(terminal);
                break;
            default:
                PrintText(terminal);
                break;
        }

        return summary.Verdict;
    }

    private void WarnIfIncomplete(Terminal terminal)
    {
        if (summary.Verdict == Verdict.Unknown)
        {
            terminal.Warn(summary.Text);
        }
    }

    private void PrintText(Terminal terminal)
    {
        foreach (var release in RenderedReleases)
        {
            var remarks = ReleaseText.ListRemarks(release).Select(remark => $"  {remark}");
            terminal.Print(remarks.Prepend($"{release.Source}: {release.DescribeVersions()}").Select(MarkdownText.ToPrintable));
        }

        terminal.Print(report.Findings.Select(finding => $"{finding}"));
        if (ShowsPreview)
        {
            terminal.PrintText(PreviewText.Write(preview));
        }

        terminal.Print(NotPreviewedLines.Append(summary.Text).Select(MarkdownText.ToPrintable));
    }

    private void PrintJson(Terminal terminal)
    {
        var previewWithNotes = preview with { Notes = preview.Notes.AddRange(NotPreviewedLines.Select(line => line.TrimEnd('.'))) };
        var fields = PreviewJson.Write(previewWithNotes)!.AsObject().Select(field => (field.Key, field.Value?.DeepClone()));
        var unconsumedPaths = checkout.UnconsumedPaths.ToHashSet();
        var paths = checkout.ChangedPaths.Union([
            .. checkout.GitChanges,
            .. report.IgnoredPaths,
            .. report.NotPreviewed.Select(file => file.Path),
        ]);
        var files =
            from path in paths.Order(StringComparer.Ordinal)
            let file = DecideOutcome(path, isConsumed: !unconsumedPaths.Contains(path) && !checkout.IsReadByUnrenderedRelease(path))
            select new JsonObject
            {
                ["path"] = path,
                ["outcome"] = file.Outcome,
                ["reason"] = file.Reason,
            };
        var releases = new JsonArray([.. checkout.Releases.Select(ReleaseText.ToJson)]);
        terminal.PrintJson(
            ResultJson.Write(
                report.Findings,
                [("summary", summary.Text), ("files", new JsonArray([.. files])), ("releases", releases), .. fields]
            )
        );
    }

    private (string Outcome, string? Reason) DecideOutcome(string path, bool isConsumed)
    {
        if (report.Findings.Find(finding => finding.Severity == FindingSeverity.Error && finding.Location.Path == path) is { } error)
        {
            return ("invalid", error.Message);
        }

        if (report.NotPreviewed.FindAll(file => file.Path == path) is [_, ..] skippedChanges)
        {
            return ("notPreviewed", string.Join("; ", skippedChanges.Select(file => file.Reason)));
        }

        if (isConsumed || checkout.ListVersions(path).Any(report.HasComparedNodes))
        {
            return isOffline || report.HasErrors ? ("notPreviewed", "the file was only validated") : ("replayed", null);
        }

        var reason = checkout.ListVersions(path).Any() ? null : "the file was not opened, because the previewed path does not use it";
        return (report.IgnoredPaths.Contains(path) ? "ignored" : "unrelated", reason);
    }

    private string FormatMarkdown()
    {
        var findingLines = report.Findings.OrderByDescending(finding => finding.Severity).Select(FormatFinding);
        var notPreviewedLines = NotPreviewedPathsByReason.Select(paths =>
            $"**Not previewed:** {AlertingText.FormatList([.. paths.Select(FormatFileLink)])}: {EscapeReason(paths.Key)}."
        );
        var lines = findingLines.Concat(notPreviewedLines).Concat(FormatReleases()).ToList();
        if (lines.Count > MaxItems)
        {
            lines = [.. lines.Take(MaxItems), $"Omitted lines: {lines.Count - MaxItems}. The text output of the CLI has all of them."];
        }

        var bulletList = string.Concat(lines.Select(line => $"\n- {line}"));
        var details = ShowsPreview ? PreviewMarkdown.Render(preview, MaxPreviewLength, FindRuleUrl) : "";
        var marker = summary.IsQuiet ? "\n<!-- needs no review -->\n" : "";
        return $"**{Escape(summary.Text)}**\n{bulletList}\n{details}{marker}";
    }

    /// <summary>The versions of all releases come first, so that the remarks about one release cannot hide another release.</summary>
    private IEnumerable<string> FormatReleases() =>
        RenderedReleases
            .Select(release => $"{FormatLink(release.Source, release.Location)}: {Escape(release.DescribeVersions())}")
            .Concat(RenderedReleases.SelectMany(ReleaseText.ListRemarks).Distinct().Select(Escape));

    private string FormatFileLink(string path)
    {
        var release = checkout.Releases.Where(release => release.Location.Path == path).MinBy(release => release.IsRendered());
        return FormatLink(path, release?.Location ?? new(path, Line: 1, Column: 1));
    }

    private string FormatFinding(Finding finding)
    {
        var parts = $"{finding}".Split(": ", count: 2);
        var locationText = parts[0];
        var description = parts[1];
        return $"{FormatLink(locationText, finding.Location)}: {Escape(description)}";
    }

    private string FormatLink(string text, SourceLocation location) =>
        FindUrl(location) is { } url ? $"[{Escape(text)}]({url})" : Escape(text);

    /// <summary>All rules of a release have its location, to which the list of releases already links.</summary>
    private string? FindRuleUrl(SourceLocation location) => checkout.IsRendered(location) ? null : FindUrl(location);

    private string? FindUrl(SourceLocation location)
    {
        var isExistingRelease = checkout.Releases.Any(release => release.Location == location && release.After?.Version != "");
        var exists = isExistingRelease || checkout.After.Files.ContainsKey(location.Path);
        if (fileUrl is null || !exists)
        {
            return null;
        }

        var escapedPath = string.Join('/', location.Path.Split('/').Select(Uri.EscapeDataString));
        return $"{fileUrl.TrimEnd('/')}/{escapedPath}#L{location.Line}";
    }

    /// <summary>One reason can list the locations of many releases.</summary>
    private static string EscapeReason(string text) => MarkdownText.Escape(text, 2 * MaxItemLength);

    private static string Escape(string text) => MarkdownText.Escape(text, MaxItemLength);
}
