using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Operator.Outputs.Reports;

/// <param name="Text">The matching entry of <see cref="RepositoryStatusDto.Findings"/>.</param>
internal sealed record RepositoryFindingDto(string Text, string Severity, string Path, int Line, int Column, string Message, string Rule)
{
    /// <summary>The cluster or resource that the finding is about, or null if it is unknown.</summary>
    public string? Subject { get; init; }

    public static RepositoryFindingDto FromFinding(Finding finding)
    {
        var severity = finding.Severity == FindingSeverity.Error ? "error" : "warning";
        var message = finding.Field.Length == 0 ? finding.Message : $"{finding.Field}: {finding.Message}";
        var (path, line, column) = finding.Location;
        return new(finding.ToString(), severity, LogLine.Sanitize(path ?? ""), line, column, LogLine.Sanitize(message), finding.Rule)
        {
            Subject = finding.Subject?.ToString(),
        };
    }

    public Finding ToFinding() =>
        new(
            Severity == "error" ? FindingSeverity.Error : FindingSeverity.Warning,
            new(Path, Line, Column),
            "",
            Message,
            Rule,
            ClusterKey.TryParse(Subject, out var subject) ? subject : null
        );
}
