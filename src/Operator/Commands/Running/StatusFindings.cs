using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>The faults of documents as commands list them: with the name of their repository if the operator has several.</summary>
internal static class StatusFindings
{
    public static bool HasSeveralRepositories(OperatorStatusDto status) => status.Repositories is { Count: > 1 };

    /// <summary>Returns the findings in the documents of a repository.</summary>
    public static IEnumerable<string> ListFindings(OperatorStatusDto status, RepositoryStatusDto repository) =>
        (repository.Findings ?? []).Select(finding => Prefix(status, repository) + finding);

    /// <summary>Returns the parts that the clusters of a repository go on without, each once.</summary>
    public static List<string> ListLeftOut(
        OperatorStatusDto status,
        RepositoryStatusDto repository,
        IEnumerable<ClusterReportDto> clusters
    ) =>
        [
            .. clusters
                .Where(cluster => (cluster.Repository ?? repository.Name) == repository.Name)
                // Without documents every part is kept as it was, and the repository's error is the one reason.
                .Where(cluster => cluster.Blocked?.Rule != ReconcileBlockers.DocumentUnread.Id)
                .SelectMany(cluster => cluster.LeftOut ?? [])
                .Distinct()
                .Select(fault => Prefix(status, repository) + fault),
        ];

    private static string Prefix(OperatorStatusDto status, RepositoryStatusDto repository) =>
        HasSeveralRepositories(status) ? $"{repository.Name}: " : "";
}
