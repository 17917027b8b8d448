using GitOpsOperator.Operator.Repositories.Evaluation;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Cli.Folders;

/// <summary>
/// Predicts whether the operator would reject the manifests in a local folder after they are committed. Also lists the checks that cannot
/// run locally.
/// </summary>
/// <param name="originsByCluster">The repository URL and file path that are recorded on each running cluster.</param>
internal sealed class FolderSyncCheck(RepositoryScopes scopes, IReadOnlyDictionary<ClusterKey, ClusterOrigin> originsByCluster)
{
    /// <param name="reports">The running operator's cluster reports. Empty if the operator does not respond.</param>
    /// <param name="knownOrigins">The origins of all existing clusters, including clusters that have no pods.</param>
    public RevisionOutcome PredictSyncOutcome(
        FolderManifests folder,
        IEnumerable<ClusterReportDto> reports,
        IEnumerable<KeyValuePair<ClusterKey, ClusterOrigin>> knownOrigins
    )
    {
        var conflicts = FindConflicts(folder, reports);
        var localPathsByCluster = new Dictionary<ClusterKey, string>();
        foreach (var (cluster, origin) in knownOrigins)
        {
            localPathsByCluster.Add(cluster, FindLocalPath(folder, origin) ?? "");
        }

        return RevisionEvaluation.Evaluate(folder.Revision with { Conflicts = conflicts, EntryPaths = localPathsByCluster });
    }

    /// <param name="maxChangedClusters">The maximum number of clusters that one commit may change, or 0 for no limit.</param>
    public IEnumerable<string> DescribeSkippedChecks(FolderManifests folder, int maxChangedClusters)
    {
        var mayExceedLimit = folder.Manifests.Length > maxChangedClusters || !folder.RemovedClusters.IsEmpty;
        var hasLimit = maxChangedClusters > 0;
        if (hasLimit && mayExceedLimit)
        {
            yield return $"the limit on the number of clusters that one commit may change ({maxChangedClusters}). "
                + "Use plan --revision to check this limit";
        }

        var uncheckedManifests = folder
            .Manifests.Where(sourcedManifest =>
                originsByCluster.ContainsKey(sourcedManifest.Cluster) && !IsOwnedByLocalRepository(folder.Location, sourcedManifest)
            )
            .ToList();
        if (uncheckedManifests.Count == 0)
        {
            yield break;
        }

        var reason = folder.Location switch
        {
            null => "The folder is not in a clone of a configured repository, so the check for removed manifests was also skipped",
            { IsGuessed: true } => "No Git remote matches a configured URL, so the repository was inferred from the cluster names",
            _ => "Another repository or configuration entry is the current owner. To transfer a cluster, first remove it from that owner",
        };
        var clusters = string.Join(", ", uncheckedManifests.Select(sourcedManifest => sourcedManifest.Cluster));
        yield return $"whether this repository may manage {clusters}. {reason}";
    }

    /// <summary>Returns the clusters that another repository still defines, each with the reason and the fix.</summary>
    private Dictionary<ClusterKey, string> FindConflicts(FolderManifests folder, IEnumerable<ClusterReportDto> reports)
    {
        if (folder.Location is not { IsGuessed: false } location)
        {
            return [];
        }

        // If the owner is another configuration entry for this Git repository, the same commit could remove the owner's manifest.
        var localRepositoryNames = location.Repositories.Select(repository => repository.Name).ToHashSet<string?>();
        var definitionsElsewhere = reports
            .Where(report => IsDefinedInGit(report) && !localRepositoryNames.Contains(report.Repository))
            .Select(report => (report.Cluster, report.Repository))
            .ToHashSet();
        var conflictsByCluster = new Dictionary<ClusterKey, string>();
        foreach (var cluster in folder.Manifests.Select(manifest => manifest.Cluster).Distinct())
        {
            if (FindOwnerRepositoryName(cluster) is { } ownerName && definitionsElsewhere.Contains((cluster.ToString(), ownerName)))
            {
                conflictsByCluster.Add(cluster, ClusterOwners.DescribeOwner(cluster, ownerName));
            }
        }

        return conflictsByCluster;
    }

    /// <summary>Other folders and repositories can have files with the same name, so the repository and the full path must match.</summary>
    private static string? FindLocalPath(FolderManifests folder, ClusterOrigin origin)
    {
        if (folder.Location is not { } location)
        {
            return null;
        }

        var localScopes = new RepositoryScopes(location.Repositories.Select(repository => repository.Scope));
        var isFromAnotherRepository = localScopes.FindOwningScope(origin) is null;
        if (isFromAnotherRepository)
        {
            return null;
        }

        var localPaths = folder.Manifests.Select(sourcedManifest => sourcedManifest.Manifest.Entry.Path);
        return localPaths.FirstOrDefault(path => location.ToRepositoryPath(path) == origin.Path);
    }

    private static bool IsDefinedInGit(ClusterReportDto cluster) =>
        cluster.Phase != nameof(ClusterPhase.Orphaned) && cluster.Blocked?.Rule != ReconcileBlockers.ManifestUnread.Id;

    private bool IsOwnedByLocalRepository(FolderLocation? location, SourcedManifest sourcedManifest) =>
        location is { IsGuessed: false }
        && location.FindRepository(sourcedManifest.Manifest.Entry.Path)?.Name == FindOwnerRepositoryName(sourcedManifest.Cluster);

    private string? FindOwnerRepositoryName(ClusterKey cluster) =>
        originsByCluster.TryGetValue(cluster, out var origin) ? scopes.FindOwningScope(origin, cluster)?.Name : null;
}
