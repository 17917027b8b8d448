using System.Collections.Concurrent;
using GitOpsOperator.Sync.Git;

namespace GitOpsOperator.Operator.Clusters;

internal sealed class RepositoryScopes(params IEnumerable<RepositoryScope> scopes)
{
    private readonly ImmutableArray<RepositoryScope> _scopes = [.. scopes];
    private readonly ConcurrentDictionary<string, ImmutableArray<RepositoryScope>> _scopesByUrl = [];

    public bool Contains(string name) => _scopes.Any(scope => scope.Name == name);

    /// <summary>Returns the service account that manages a repository's clusters. Null means the operator's own account.</summary>
    public string? FindServiceAccount(string repository) => _scopes.FirstOrDefault(scope => scope.Name == repository)?.ServiceAccount;

    /// <summary>
    /// Returns the configured repository whose folder contains the cluster's manifest. If folders are nested, the innermost folder wins. If
    /// no folder matches, for example after <c>path</c> was changed, returns the first repository with a matching URL. Returns null if no
    /// URL matches.
    /// </summary>
    /// <param name="cluster">
    /// The cluster's key. A cluster does not record its Git branch. If several branches of one repository are configured, the entry that
    /// allows the cluster's namespace wins.
    /// </param>
    public RepositoryScope? FindOwningScope(ClusterOrigin origin, ClusterKey? cluster = null)
    {
        var scopesWithUrl = _scopesByUrl.GetOrAdd(origin.Repository, ListByUrl);
        var containingScopes = scopesWithUrl.Where(scope => scope.Contains(origin.Path));
        var innermostScope = containingScopes.MaxBy(scope => (scope.Path.Length, AllowsCluster(scope, cluster)));
        return innermostScope ?? scopesWithUrl.FirstOrDefault();
    }

    private static bool AllowsCluster(RepositoryScope scope, ClusterKey? cluster) =>
        cluster is { } key && scope.Policy.AllowsNamespace(key.Namespace);

    private ImmutableArray<RepositoryScope> ListByUrl(string url)
    {
        var identity = RepositoryUrl.GetIdentity(url);
        bool IsSameRepository(string otherUrl) => RepositoryUrl.GetIdentity(otherUrl) == identity;
        return [.. _scopes.Where(scope => IsSameRepository(scope.Url) || scope.FormerUrls.Any(IsSameRepository))];
    }
}
