using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Clusters;

/// <summary>
/// A snapshot of which repository owns each cluster. A cluster belongs to the repository from which it was created, even while that
/// repository is unreadable. Another repository may take over the cluster only after the operator has confirmed that the owner no longer
/// defines the cluster.
/// </summary>
/// <param name="managed">The name of the owning repository for each managed cluster.</param>
/// <param name="made">The repository URL and file path that are recorded on each cluster in Kubernetes.</param>
internal sealed class ClusterOwners(
    RepositoryScopes scopes,
    IReadOnlyDictionary<ClusterKey, string> managed,
    IReadOnlyDictionary<ClusterKey, ClusterOrigin> made,
    ClusterReportStore known
)
{
    /// <summary>
    /// Returns a user-facing reason why the repository is not allowed to own the cluster, or null if there is no conflict.
    /// </summary>
    /// <param name="repository">The name of the repository.</param>
    public string? FindOwnershipConflict(ClusterKey cluster, string repository)
    {
        if (managed.TryGetValue(cluster, out var manager))
        {
            return manager == repository ? null : BelongsTo(cluster, manager);
        }

        if (!made.TryGetValue(cluster, out var origin))
        {
            return null;
        }

        return scopes.Find(origin, cluster) switch
        {
            null => $"{cluster} was created from {origin.Repository}, which is not one of this operator's repositories. "
                + "If the repository has moved, or if you want to take over the cluster, "
                + $"add that URL to formerUrls under repository '{repository}' in the operator's configuration",
            var owner when owner.Name == repository || known.IsCertain(owner.Name) => null,
            var owner => BelongsTo(cluster, owner.Name),
        };
    }

    /// <summary>Returns true if the cluster has no objects in Kubernetes and no repository manages it.</summary>
    public bool IsNew(ClusterKey cluster) => !managed.ContainsKey(cluster) && !made.ContainsKey(cluster);

    /// <summary>Returns the clusters that the repository is not allowed to define, each with the reason and the fix.</summary>
    /// <param name="repository">The name of the repository.</param>
    public IReadOnlyDictionary<ClusterKey, string> FindOwnedByOthers(IEnumerable<ClusterKey> clusters, string repository) =>
        clusters
            .Select(cluster => (Cluster: cluster, WhyNot: FindOwnershipConflict(cluster, repository)))
            .Where(asked => asked.WhyNot is not null)
            .ToDictionary(asked => asked.Cluster, asked => asked.WhyNot!);

    /// <summary>
    /// Returns true if the annotations that record the cluster's repository and manifest file are out of date. The annotations must name
    /// the current repository URL and a file in the folder that is configured for this repository. If a Kustomization or an Argo CD
    /// Application includes the manifest, the annotations must name the file of that Kustomization or Application.
    /// </summary>
    /// <param name="repository">The name of the repository.</param>
    public bool IsMadeElsewhere(ClusterDocument document, string repository, string url) =>
        made.TryGetValue(document.Key, out var origin)
        && (
            origin.Repository != url
            || scopes.Find(origin)?.Name != repository
            || (document.Origin is not null && origin.Path != document.Entry.Path)
        );

    /// <summary>Returns a message that names the owner of a cluster and explains how to transfer ownership.</summary>
    public static string BelongsTo(ClusterKey cluster, string owner) =>
        $"{cluster} belongs to repository '{owner}'. To transfer the cluster, remove its manifest from '{owner}'. "
        + "The operator accepts the new manifest as soon as it detects the removal";
}
