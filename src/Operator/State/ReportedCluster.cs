using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.State;

/// <summary>A cluster as it is shown to users, including the validation errors and warnings for its manifest.</summary>
/// <param name="Repository">The name of the repository that defines or created the cluster.</param>
/// <param name="Links">The links to the repository's web pages, or null if they are unknown.</param>
public sealed record ReportedCluster(string Repository, ForgeLinks? Links, ClusterReport Report)
{
    /// <summary>True if the cluster has received a new desired state that <see cref="Report"/> does not reflect yet.</summary>
    public bool IsPending { get; init; }

    /// <summary>The repository's current commit, or null if it has none.</summary>
    public string? RepositoryRevision { get; init; }

    /// <summary>The number of manual edits that were reverted within the last day. Only the web UI sets it.</summary>
    public int RevertedEditCount { get; init; }

    public bool HasInvalidManifest => Report.FindingDetails.Any(finding => finding.Severity == FindingSeverity.Error);

    /// <summary>Returns the commit in effect, and a newer one that is refused or not accepted yet. Each is null if there is none.</summary>
    public (string? Running, string? Newer) FindCommits() =>
        Report switch
        {
            _ when Repository == AppliedSource.Name => default,

            // An invalid manifest never reaches the cluster, so its report still names an earlier commit.
            _ when HasInvalidManifest => (Report.AcceptedRevision, RepositoryRevision),
            { Desired: ClusterReport.DeletedState, Refusal: null } => (Report.Revision, null),
            _ => (Report.AcceptedRevision, Report.AcceptedRevision == Report.Revision ? null : Report.Revision),
        };

    /// <summary>Returns all known clusters in no particular order, including clusters that exist only as an invalid manifest.</summary>
    internal static ImmutableArray<ReportedCluster> ListAll(OperatorState state)
    {
        var clusters = ImmutableArray.CreateBuilder<ReportedCluster>();
        foreach (var repository in state.Repositories.All)
        {
            foreach (var (cluster, storedReport, isPending) in state.Clusters.TakeSnapshot(repository.Name))
            {
                var report = storedReport ?? CreateProgressingReport(cluster, repository.Report.Revision);
                clusters.Add(Create(repository, report) with { IsPending = isPending });
            }

            clusters.AddRange(ListRefusedClusters(repository, state.Clusters));
        }

        return clusters.ToImmutable();
    }

    private static ReportedCluster Create(RepositorySnapshot repository, ClusterReport report) =>
        new(repository.Name, repository.Links, report) { RepositoryRevision = repository.Report.Revision };

    private static ClusterReport CreateProgressingReport(ClusterKey cluster, string? revision) =>
        ClusterReport.CreateUnobserved(cluster, revision) with
        {
            Phase = ClusterPhase.Progressing,
        };

    /// <summary>Returns the clusters that exist only as an invalid manifest.</summary>
    private static IEnumerable<ReportedCluster> ListRefusedClusters(RepositorySnapshot repository, ClusterReportStore reports)
    {
        var findingsBySubject = repository
            .Report.Findings.Where(finding => finding.Subject is not null)
            .ToLookup(finding => finding.Subject!.Value);
        foreach (var findings in findingsBySubject)
        {
            var subject = findings.Key;
            var isKnownCluster = reports.Find(subject) is not null || reports.FindRepository(subject) is not null;
            var hasError = findings.Any(finding => finding.Severity == FindingSeverity.Error);
            if (!isKnownCluster && hasError && !IsSelectedResource(subject))
            {
                yield return Create(repository, CreateRefusedReport(subject, [.. findings]));
            }
        }
    }

    /// <summary>
    /// Returns a cluster, or null if it is unknown. If two repositories list the cluster, the repository that defines it takes precedence.
    /// </summary>
    internal static ReportedCluster? Find(OperatorState state, ClusterKey cluster)
    {
        var owningRepository = state.Clusters.Find(cluster)?.Repository;
        var candidates = ListAll(state).Where(candidate => candidate.Report.Cluster == cluster);
        return owningRepository is null
            ? candidates.FirstOrDefault()
            : candidates.FirstOrDefault(candidate => candidate.Repository == owningRepository);
    }

    /// <summary>
    /// Returns true if the key identifies a resource that clusters select, such as a monitor or rule. Errors in such a resource are
    /// reported on the clusters that select it.
    /// </summary>
    internal static bool IsSelectedResource(ClusterKey key) =>
        Modules.AllKinds.Any(kind => !kind.DefinesCluster && kind.Domain == key.Domain);

    /// <summary>Builds the report of a cluster that was never created or observed because its manifest is invalid.</summary>
    private static ClusterReport CreateRefusedReport(ClusterKey cluster, ImmutableArray<Finding> findings)
    {
        var firstError = Finding.SelectMainError(findings);
        var reason = firstError.Field.Length == 0 ? firstError.Message : $"{firstError.Field}: {firstError.Message}";
        return new()
        {
            Cluster = cluster,
            Path = firstError.Location.Path,
            Desired = "unknown (manifest was refused)",
            Phase = ClusterPhase.Refused,
            Summary = ClusterReport.UnobservedSummary,
            Blocker = new(new(firstError.Rule), reason, $"Correct {firstError.Location}"),
            Findings = [.. findings.Select(finding => finding.ToString())],
            FindingDetails = findings,
        };
    }
}
