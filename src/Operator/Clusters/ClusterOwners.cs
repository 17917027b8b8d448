using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Clusters;

/// <summary>
/// Which repository each cluster belongs to, as it is at one moment. A cluster belongs to the repository that it was made from, also while
/// that cannot be read; another one may have it when the first has said for certain that it does not define it any more.
/// </summary>
/// <param name="managed">By the name of its repository.</param>
/// <param name="made">What is there.</param>
internal sealed class ClusterOwners(
    RepositoryScopes scopes,
    IReadOnlyDictionary<ClusterKey, string> managed,
    IReadOnlyDictionary<ClusterKey, ClusterOrigin> made,
    ClusterReportStore known
)
{
    /// <summary>Why the repository may not have the cluster, for its people; null where it may.</summary>
    /// <param name="repository">By its name.</param>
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
            null =>
                $"{cluster} was made from {origin.Repository}, which this operator does not follow; if that is where this repository was "
                    + $"before, or the cluster is to be taken over, add the URL to formerUrls of '{repository}' in the configuration",
            var owner when owner.Name == repository || known.IsCertain(owner.Name) => null,
            var owner => BelongsTo(cluster, owner.Name),
        };
    }

    /// <summary>Neither is there anything of the cluster, nor has a repository defined it.</summary>
    public bool IsNew(ClusterKey cluster) => !managed.ContainsKey(cluster) && !made.ContainsKey(cluster);

    /// <summary>Those that are not the repository's to define, each with why and what to do about it.</summary>
    /// <param name="repository">By its name.</param>
    public IReadOnlyDictionary<ClusterKey, string> OfOthers(IEnumerable<ClusterKey> clusters, string repository) =>
        clusters
            .Select(cluster => (Cluster: cluster, WhyNot: FindOwnershipConflict(cluster, repository)))
            .Where(asked => asked.WhyNot is not null)
            .ToDictionary(asked => asked.Cluster, asked => asked.WhyNot!);

    /// <summary>
    /// Returns true if the cluster's annotations must be updated. They name another URL or another entry's folder, or they do not name the
    /// kustomization, Flux Kustomization or Application that now includes the manifest.
    /// </summary>
    /// <param name="repository">By its name.</param>
    public bool IsMadeElsewhere(ClusterDocument document, string repository, string url) =>
        made.TryGetValue(document.Key, out var origin)
        && (
            origin.Repository != url
            || scopes.Find(origin)?.Name != repository
            || (document.Origin is not null && origin.Path != document.Entry.Path)
        );

    /// <summary>Says who owns a cluster, and how it is handed over.</summary>
    public static string BelongsTo(ClusterKey cluster, string owner) =>
        $"{cluster} belongs to the repository '{owner}'; to hand it over, remove its document there, and this one is taken as soon as "
        + $"'{owner}' has been read without it";
}
