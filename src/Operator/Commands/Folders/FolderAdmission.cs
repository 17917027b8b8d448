using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Operator.Commands;

/// <summary>
/// Predicts whether the operator would reject the manifests in a local folder after they are committed. Also lists the checks that cannot
/// run locally.
/// </summary>
/// <param name="origins">The repository URL and file path that are recorded on each running cluster.</param>
internal sealed class FolderAdmission(RepositoryScopes scopes, IReadOnlyDictionary<ClusterKey, ClusterOrigin> origins)
{
    /// <summary>Returns an error for each manifest whose cluster is still defined by another repository.</summary>
    /// <param name="reports">The running operator's cluster reports. Empty if the operator does not respond.</param>
    public ImmutableArray<Finding> FindOwnershipConflicts(FolderDocuments folder, IEnumerable<ClusterReportDto> reports)
    {
        if (folder.Location is not { IsGuessed: false } location)
        {
            return [];
        }

        var definedClusters = reports.Where(IsDefined).Select(cluster => (cluster.Cluster, cluster.Repository)).ToHashSet();
        return
        [
            .. from entry in folder.Documents
            let owner = FindOwner(entry.Cluster)
            where owner is not null && definedClusters.Contains((entry.Cluster.ToString(), owner))
            // Do not report a conflict if the owner is another configuration entry for this Git repository. When the user commits the
            // folder, that commit could also remove the owner's manifest and so resolve the conflict.
            where !location.Repositories.Any(repository => repository.Name == owner)
            select RepositoryValidationRules.CreateOwnershipConflict(entry.Document, ClusterOwners.DescribeOwner(entry.Cluster, owner)),
        ];
    }

    /// <param name="limit">The maximum number of clusters that one commit may change, or 0 for no limit.</param>
    public IEnumerable<string> ListNotChecked(FolderDocuments folder, int limit)
    {
        var mayExceedLimit = folder.Documents.Length > limit || !folder.RemovedClusters.IsEmpty;
        if (limit > 0 && mayExceedLimit)
        {
            yield return $"Not checked: the limit on the number of clusters that one commit may change ({limit}). "
                + "Use plan --revision to check this limit.";
        }

        var uncheckedEntries = folder
            .Documents.Where(entry => origins.ContainsKey(entry.Cluster) && !IsOwned(folder.Location, entry))
            .ToList();
        if (uncheckedEntries.Count == 0)
        {
            yield break;
        }

        var reason = folder.Location switch
        {
            null => "The folder is not in a clone of a configured repository, so the check for removed manifests was also skipped",
            { IsGuessed: true } => "No Git remote matches a configured URL, so the repository was inferred from the cluster names",
            _ => "Another repository or configuration entry is the current owner. To transfer a cluster, first remove it from that owner",
        };
        var clusters = string.Join(", ", uncheckedEntries.Select(entry => entry.Cluster));
        yield return $"Not checked: whether this repository may manage {clusters}. {reason}.";
    }

    private static bool IsDefined(ClusterReportDto cluster) =>
        cluster.Phase != nameof(ClusterPhase.Orphaned) && cluster.Blocked?.Rule != ReconcileBlockers.DocumentUnread.Id;

    private bool IsOwned(FolderLocation? location, SourcedDocument entry) =>
        location is { IsGuessed: false } && location.FindRepository(entry.Document.Entry.Path)?.Name == FindOwner(entry.Cluster);

    private string? FindOwner(ClusterKey cluster) =>
        origins.TryGetValue(cluster, out var origin) ? scopes.Find(origin, cluster)?.Name : null;
}
