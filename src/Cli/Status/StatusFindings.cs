using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Cli.Status;

internal static class StatusFindings
{
    private const int MaxNotes = 5;

    public static bool HasSeveralRepositories(OperatorStatusDto status) => status.Repositories is { Count: > 1 };

    /// <param name="cluster">If not null, the findings about other clusters are omitted.</param>
    public static IEnumerable<string> FormatRepositoryFindings(
        OperatorStatusDto status,
        RepositoryStatusDto repository,
        FindingSeverity severity,
        ClusterKey? cluster = null
    ) =>
        repository
            .ListFindings()
            .Where(repositoryFinding => repositoryFinding.Finding.Severity == severity)
            .Where(repositoryFinding => cluster is null || (repositoryFinding.Finding.Subject ?? cluster) == cluster)
            .Select(repositoryFinding => FormatPrefix(status, repository) + repositoryFinding.Text);

    public static List<string> ListSkippedResourceErrors(
        OperatorStatusDto status,
        RepositoryStatusDto repository,
        IEnumerable<ClusterReportDto> clusters
    ) =>
        [
            .. clusters
                .Where(cluster => (cluster.Repository ?? repository.Name) == repository.Name)
                // Skip clusters whose repository is unreadable. Those clusters keep the previous versions of their monitors and rules, so
                // only the repository's error is relevant.
                .Where(cluster => cluster.Blocked?.Rule != ReconcileBlockers.ManifestUnread.Id)
                .SelectMany(cluster => cluster.LeftOut ?? [])
                .Distinct()
                .Select(error => FormatPrefix(status, repository) + error),
        ];

    /// <summary>Divides a cluster's findings by severity. A skipped resource counts as an error.</summary>
    /// <returns>
    /// The errors, the first few notes, and all remaining warnings. A note has no severity and may mean that alerts are not delivered, so
    /// it must not be reduced to a count.
    /// </returns>
    public static (List<string> Errors, List<string> Notes, List<string> Warnings) SplitBySeverity(ClusterReportDto cluster)
    {
        var findings = cluster.Findings ?? [];
        var errorLines = findings.Where(finding => cluster.FindSeverity(finding) == FindingSeverity.Error);
        var errors = errorLines.Concat(cluster.LeftOut ?? []).Distinct().ToList();
        bool IsError(string finding) => errors.Contains(finding) || errors.Contains(finding.TrimEnd('.'));

        var notesAndWarnings = findings.Where(finding => !IsError(finding)).ToList();
        var notes = notesAndWarnings.Where(finding => cluster.FindSeverity(finding) is null).Take(MaxNotes).ToList();
        var warnings = notesAndWarnings.Except(notes).ToList();
        return (errors, notes, warnings);
    }

    /// <param name="cluster">The cluster that the warnings belong to, or null for the warnings of all repositories.</param>
    public static string SummarizeWarnings(int count, ClusterKey? cluster)
    {
        var arguments = cluster is null ? "status" : $"status {cluster}";
        return $"{Plural.Format(count, "warning")}. For details, run: {ProgramName.Current} {arguments} --warnings";
    }

    private static string FormatPrefix(OperatorStatusDto status, RepositoryStatusDto repository) =>
        HasSeveralRepositories(status) ? $"{repository.Name}: " : "";
}
