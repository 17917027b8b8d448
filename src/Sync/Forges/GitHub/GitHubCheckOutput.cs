namespace GitOpsOperator.Sync.Forges.GitHub;

/// <summary>Text from manifests never appears in a field that GitHub renders as Markdown.</summary>
internal sealed record GitHubCheckOutput(string Title, string Summary, ImmutableArray<GitHubAnnotation> Annotations)
{
    public const int MaxAnnotations = 200;

    private const int MaxMessageLength = 500;
    private const int MaxTitleLength = 140;

    /// <summary>Returns an annotation for each finding, with errors first. GitHub displays annotation messages as plain text.</summary>
    public static ImmutableArray<GitHubAnnotation> CreateAnnotations(ImmutableArray<Finding> findings) =>
        [.. findings.OrderByDescending(finding => finding.Severity).Take(MaxAnnotations).Select(CreateAnnotation)];

    public static GitHubCheckOutput Create(CommitStatus status, ImmutableArray<GitHubAnnotation> annotations) =>
        new(DisplayText.EscapeAndShorten(status.TruncateDescription(MaxTitleLength), MaxTitleLength), Summarize(status), annotations);

    private static GitHubAnnotation CreateAnnotation(Finding finding)
    {
        var (path, line, _) = finding.Location;
        var level = finding.Severity == FindingSeverity.Error ? "failure" : "warning";
        var message = finding.Field.Length > 0 ? $"{finding.Field}: {finding.Message}" : finding.Message;
        return new(path, line, line, level, $"{DisplayText.EscapeAndShorten(message, MaxMessageLength)} [{finding.Rule}]");
    }

    private static string Summarize(CommitStatus status)
    {
        var errorCount = status.Findings.Count(finding => finding.Severity == FindingSeverity.Error);
        var commentLink = status.Url is { } url ? $" See the operator's [comment]({url}) for details." : "";
        var summary = $"Errors: {errorCount}, warnings: {status.Findings.Length - errorCount}.{commentLink}";
        var omittedCount = status.Findings.Length - MaxAnnotations;
        if (omittedCount <= 0)
        {
            return summary;
        }

        return $"{summary}\n\nShowing {MaxAnnotations} annotations ({omittedCount} omitted). "
            + "Run `gitops-operator validate` for the full list.";
    }
}

internal sealed record GitHubAnnotation(string Path, int StartLine, int EndLine, string AnnotationLevel, string Message);
