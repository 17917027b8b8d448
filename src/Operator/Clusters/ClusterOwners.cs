namespace GitOpsOperator.Operator.Clusters;

/// <summary>
/// A snapshot of which repository owns each cluster. A cluster belongs to the repository from which it was created, even while that
/// repository is unreadable. Another repository may take over the cluster only after the operator has confirmed that the owner no longer
/// defines the cluster.
/// </summary>
/// <param name="offeredToGit">The applied clusters whose objects permit a repository to take them over.</param>
/// <param name="origins">The repository URL and file path that are recorded on each cluster in Kubernetes.</param>
internal sealed class ClusterOwners(
    RepositoryScopes scopes,
    IReadOnlyDictionary<ClusterKey, string> repositoryByCluster,
    IReadOnlyDictionary<ClusterKey, ClusterOrigin> origins,
    ClusterReportStore reports,
    IReadOnlySet<ClusterKey> offeredToGit,
    Predicate<ClusterKey> isRunning
)
{
    /// <summary>Returns the source whose loop manages the cluster, or null if no loop runs.</summary>
    public string? FindManager(ClusterKey cluster) => repositoryByCluster.GetValueOrDefault(cluster);

    /// <summary>Returns the location that the cluster's objects record, or null if the cluster has no objects.</summary>
    public ClusterOrigin? FindOrigin(ClusterKey cluster) => origins.GetValueOrDefault(cluster);

    public static bool RequestsTakeover(ClusterManifest manifest) =>
        manifest.Annotations.GetValueOrDefault(AppliedSource.Annotation) == AppliedSource.Git;

    /// <summary>Returns null if the repository may own the cluster.</summary>
    /// <param name="requestsTakeover">True if the manifest claims the cluster of an applied object.</param>
    public OwnershipConflict? FindOwnershipConflict(ClusterKey cluster, string repository, bool requestsTakeover = false)
    {
        var manager = FindManager(cluster);
        if (manager is null ? FindOrigin(cluster)?.Repository == AppliedSource.Url : manager == AppliedSource.Name)
        {
            var isObjectMissing = manager is null && (!scopes.Contains(AppliedSource.Name) || reports.IsFullyListed(AppliedSource.Name));
            var mayTakeOver = requestsTakeover || offeredToGit.Contains(cluster) || (isObjectMissing && !isRunning(cluster));
            return mayTakeOver ? null : new(ConflictCause.Owned, AppliedSource.Name);
        }

        if (repositoryByCluster.TryGetValue(cluster, out var owningRepository))
        {
            return owningRepository == repository ? null : new OwnershipConflict(ConflictCause.Owned, owningRepository);
        }

        if (!origins.TryGetValue(cluster, out var origin))
        {
            return null;
        }

        if (scopes.FindOwningScope(origin, cluster) is not { } ownerScope)
        {
            return new OwnershipConflict(ConflictCause.UnknownOrigin, origin.Repository);
        }

        var mayOwn = ownerScope.Name == repository || reports.IsFullyListed(ownerScope.Name);
        return mayOwn ? null : new OwnershipConflict(ConflictCause.Owned, ownerScope.Name);
    }

    /// <summary>Returns true if the cluster has no objects in Kubernetes and no repository manages it.</summary>
    public bool IsNew(ClusterKey cluster) => !repositoryByCluster.ContainsKey(cluster) && !origins.ContainsKey(cluster);

    /// <summary>Returns the clusters that the repository is not allowed to define, each with the reason and the fix.</summary>
    public IReadOnlyDictionary<ClusterKey, string> FindClustersOwnedByOthers(IEnumerable<ClusterManifest> manifests, string repository)
    {
        Dictionary<ClusterKey, string> reasonsByCluster = [];
        foreach (var manifest in manifests)
        {
            if (FindOwnershipConflict(manifest.Key, repository, RequestsTakeover(manifest)) is { } conflict)
            {
                reasonsByCluster.Add(manifest.Key, conflict.Describe(manifest.Key, repository));
            }
        }

        return reasonsByCluster;
    }

    /// <summary>
    /// Returns true if the annotations that record the cluster's repository and manifest file are out of date. The annotations must name
    /// the current repository URL and a file in the folder that is configured for this repository. If a Kustomization or an Argo CD
    /// Application includes the manifest, the annotations must name the file of that Kustomization or Application.
    /// </summary>
    public bool HasOutdatedOrigin(ClusterManifest manifest, string repository, string url)
    {
        if (!origins.TryGetValue(manifest.Key, out var origin))
        {
            return false;
        }

        var hasEntryMoved = manifest.Origin is not null && origin.Path != manifest.Entry.Path;
        return origin.Repository != url || scopes.FindOwningScope(origin)?.Name != repository || hasEntryMoved;
    }

    public static string DescribeOwner(ClusterKey cluster, string owner) =>
        owner == AppliedSource.Name
            ? $"{cluster} belongs to an applied object. To move it to Git, annotate this manifest with {AppliedSource.Annotation}: Git"
            : $"{cluster} belongs to repository '{owner}'. To transfer the cluster, remove its manifest from '{owner}'. "
                + "The operator accepts the new manifest as soon as it detects the removal";
}
