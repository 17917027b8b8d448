using System.Collections.Concurrent;
using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Git;

namespace GitOpsOperator.Operator.Clusters;

/// <summary>All that is followed, to tell of a live cluster to which of it that belongs.</summary>
internal sealed class RepositoryScopes(params IEnumerable<RepositoryScope> scopes)
{
    private readonly ImmutableArray<RepositoryScope> _scopes = [.. scopes];
    private readonly ConcurrentDictionary<string, ImmutableArray<RepositoryScope>> _byUrl = [];

    /// <summary>Returns the service account that manages a repository's clusters. Null for the operator's own.</summary>
    public string? ServiceAccountOf(string repository) => _scopes.FirstOrDefault(scope => scope.Name == repository)?.ServiceAccount;

    /// <summary>
    /// The innermost folder that holds the cluster's document, else any of its repository, as where the configured folder is another one
    /// now. Null where nothing of that repository is followed.
    /// </summary>
    /// <param name="cluster">An origin names no branch, so two branches are told apart by the namespaces that they allow.</param>
    public RepositoryScope? Find(ClusterOrigin origin, ClusterKey? cluster = null)
    {
        var ofRepository = _byUrl.GetOrAdd(origin.Repository, Following);
        return ofRepository.Where(scope => scope.Contains(origin.Path)).MaxBy(scope => (scope.Path.Length, Reaches(scope)))
            ?? ofRepository.FirstOrDefault();

        bool Reaches(RepositoryScope scope) => cluster is { } key && scope.Policy.Reaches(key.Namespace);
    }

    private ImmutableArray<RepositoryScope> Following(string url)
    {
        var identity = RepositoryUrl.IdentityOf(url);
        return [.. _scopes.Where(scope => scope.FormerUrls.Prepend(scope.Url).Any(own => RepositoryUrl.IdentityOf(own) == identity))];
    }
}
