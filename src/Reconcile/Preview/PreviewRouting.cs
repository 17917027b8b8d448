namespace GitOpsOperator.Reconcile.Preview;

/// <summary>Routes alerts as they are routed before and after a change. Each cluster and each Service is read at most once.</summary>
internal sealed class PreviewRouting(IReadOnlyList<(PreviewedCluster Cluster, IAlertRouter Router)> routers)
{
    private readonly Dictionary<ClusterKey, Versions> _versions = [];
    private readonly Dictionary<AlertDestination, List<Versions>> _routersByDestination = [];

    public async Task<IReadOnlyList<ClusterKey>> ListChangedAsync(CancellationToken cancellationToken)
    {
        var changedClusters = new List<ClusterKey>();
        foreach (var (cluster, router) in routers.Where(entry => entry.Cluster.MayChange))
        {
            var versions = await ReadVersionsAsync(cluster, router, cancellationToken);
            if (versions.After is not null && versions.After.Digest != versions.Before?.Digest)
            {
                changedClusters.Add(cluster.Key);
            }
        }

        return changedClusters;
    }

    /// <summary>Returns the clusters that get the alerts of the given rules.</summary>
    public async Task<IReadOnlyList<ClusterKey>> ListRoutersAsync(AlertRuleSet rules, CancellationToken cancellationToken)
    {
        var clusters = new List<ClusterKey>();
        foreach (var destination in rules.Destinations)
        {
            clusters.AddRange((await FindRoutersAsync(destination, cancellationToken)).Select(versions => versions.Cluster));
        }

        return clusters;
    }

    /// <exception cref="AlertRoutingException">The routes cannot be evaluated.</exception>
    public async Task<AlertRoute> RouteAsync(AlertRuleSet rules, AlertRule rule, bool isAfter, CancellationToken cancellationToken)
    {
        var routes = rules.Caveats.Select(AlertRoute.CreateUnknown).ToList();
        foreach (var destination in rules.Destinations)
        {
            var destinationRouters = await FindRoutersAsync(destination, cancellationToken);
            if (destinationRouters.Count == 0)
            {
                routes.Add(
                    AlertRoute.CreateUnknown($"the receivers behind {destination} are unknown, because these manifests do not define them")
                );
            }

            foreach (var (cluster, before, after) in destinationRouters)
            {
                var tree = isAfter ? after : before;
                routes.Add(
                    tree is not null
                        ? await tree.RouteAsync(rule.Labels, cancellationToken)
                        : AlertRoute.CreateUnknown($"the receivers of {cluster} are unknown, because it has no valid configuration")
                );
            }
        }

        return AlertRoute.Combine(routes);
    }

    private async Task<List<Versions>> FindRoutersAsync(AlertDestination destination, CancellationToken cancellationToken)
    {
        if (_routersByDestination.TryGetValue(destination, out var cached))
        {
            return cached;
        }

        var destinationRouters = new List<Versions>();
        foreach (var (cluster, router) in routers)
        {
            if (await router.ReceivesAsync(cluster.Document, destination, cancellationToken))
            {
                destinationRouters.Add(await ReadVersionsAsync(cluster, router, cancellationToken));
            }
        }

        return _routersByDestination[destination] = destinationRouters;
    }

    private async Task<Versions> ReadVersionsAsync(PreviewedCluster cluster, IAlertRouter router, CancellationToken cancellationToken)
    {
        if (_versions.TryGetValue(cluster.Key, out var cached))
        {
            return cached;
        }

        var state = await router.ReadRoutesAsync(cluster.Document, cancellationToken);
        var before = cluster switch
        {
            { Former: null } => state.Active,
            { MayChange: false } => state.Proposed,
            _ => (await router.ReadRoutesAsync(cluster.Former, cancellationToken)).Proposed,
        };

        // If a manifest cannot be rendered, the cluster keeps its last known good configuration.
        return _versions[cluster.Key] = new(cluster.Key, before ?? state.Active, state.Proposed ?? state.Active);
    }

    private sealed record Versions(ClusterKey Cluster, IAlertRoutes? Before, IAlertRoutes? After);
}
