using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.State;

/// <summary>A cluster as it is shown to users, including the validation errors and warnings for its manifest.</summary>
/// <param name="Repository">The name of the repository that defines or created the cluster.</param>
/// <param name="Links">The links to the repository's web pages, or null if they are unknown.</param>
public sealed record ReportedCluster(string Repository, ForgeLinks? Links, ClusterReport Report)
{
    /// <summary>True if the cluster has received a new desired state that <see cref="Report"/> does not reflect yet.</summary>
    public bool IsPending { get; init; }

    /// <summary>Returns all known clusters in no particular order, including clusters that exist only as an invalid manifest.</summary>
    internal static ImmutableArray<ReportedCluster> ListAll(OperatorState state)
    {
        var clusters = ImmutableArray.CreateBuilder<ReportedCluster>();
        foreach (var repository in state.Repositories.All)
        {
            var findings = repository
                .Report.Findings.Where(finding => finding.Subject is not null)
                .ToLookup(finding => finding.Subject!.Value);
            foreach (var (cluster, storedReport, isPending) in state.Clusters.TakeSnapshot(repository.Name))
            {
                var report =
                    storedReport
                    ?? ClusterReport.CreateUnobserved(cluster, repository.Report.Revision) with
                    {
                        Phase = ClusterPhase.Progressing,
                    };
                clusters.Add(new(repository.Name, repository.Links, report) { IsPending = isPending });
            }

            clusters.AddRange(
                findings
                    .Where(group => state.Clusters.Find(group.Key) is null && state.Clusters.FindRepository(group.Key) is null)
                    .Where(group => group.Any(finding => finding.Severity == FindingSeverity.Error) && !IsSelectedResource(group.Key))
                    .Select(group => new ReportedCluster(repository.Name, repository.Links, CreateRefusedReport(group.Key, [.. group])))
            );
        }

        return clusters.ToImmutable();
    }

    /// <summary>
    /// Returns a cluster, or null if it is unknown. If two repositories list the cluster, the repository that defines it takes precedence.
    /// </summary>
    internal static ReportedCluster? Find(OperatorState state, ClusterKey cluster)
    {
        var owner = state.Clusters.Find(cluster)?.Repository;
        return ListAll(state).FirstOrDefault(entry => entry.Report.Cluster == cluster && (owner is null || entry.Repository == owner));
    }

    /// <summary>
    /// Returns true if the key identifies a resource that clusters select, such as a monitor or rule. Errors in such a resource are
    /// reported on the clusters that select it.
    /// </summary>
    private static bool IsSelectedResource(ClusterKey key) =>
        Modules.AllKinds.Any(kind => !kind.DefinesCluster && kind.Domain == key.Domain);

    /// <summary>Builds the report of a cluster that was never created or observed because its manifest is invalid.</summary>
    private static ClusterReport CreateRefusedReport(ClusterKey cluster, ImmutableArray<Finding> findings)
    {
        var firstError = findings.First(finding => finding.Severity == FindingSeverity.Error);
        return new()
        {
            Cluster = cluster,
            Path = firstError.Location.Path,
            Desired = "unknown (manifest was refused)",
            Phase = ClusterPhase.Refused,
            Summary = ClusterReport.UnobservedSummary,
            Blocker = new(
                new(firstError.Rule),
                firstError.Field.Length == 0 ? firstError.Message : $"{firstError.Field}: {firstError.Message}",
                $"Correct {firstError.Location} in Git"
            ),
            Findings = [.. findings.Select(finding => finding.ToString())],
            FindingDetails = findings,
        };
    }
}
