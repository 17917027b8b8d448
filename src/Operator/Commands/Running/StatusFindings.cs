using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>
/// Formats manifest errors and warnings for command output. Each line starts with the repository's name if the operator has several
/// repositories.
/// </summary>
internal static class StatusFindings
{
    public static bool HasSeveralRepositories(OperatorStatusDto status) => status.Repositories is { Count: > 1 };

    /// <summary>Returns the validation errors and warnings for a repository's manifests.</summary>
    public static IEnumerable<string> ListFindings(OperatorStatusDto status, RepositoryStatusDto repository) =>
        (repository.Findings ?? []).Select(finding => Prefix(status, repository) + finding);

    /// <summary>
    /// Returns the errors of the monitors, rules and other selected resources that the repository's clusters could not load. Duplicates are
    /// removed.
    /// </summary>
    public static List<string> ListLeftOut(
        OperatorStatusDto status,
        RepositoryStatusDto repository,
        IEnumerable<ClusterReportDto> clusters
    ) =>
        [
            .. clusters
                .Where(cluster => (cluster.Repository ?? repository.Name) == repository.Name)
                // Skip clusters whose repository is unreadable. Their selected resources keep their previous versions, so only the
                // repository's error is relevant.
                .Where(cluster => cluster.Blocked?.Rule != ReconcileBlockers.DocumentUnread.Id)
                .SelectMany(cluster => cluster.LeftOut ?? [])
                .Distinct()
                .Select(fault => Prefix(status, repository) + fault),
        ];

    private static string Prefix(OperatorStatusDto status, RepositoryStatusDto repository) =>
        HasSeveralRepositories(status) ? $"{repository.Name}: " : "";
}
