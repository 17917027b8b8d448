namespace GitOpsOperator.Preview;

/// <summary>Reads the routes of managed clusters. Each cluster is read at most once.</summary>
internal sealed class ClusterRouters(IReadOnlyList<(PreviewedCluster Cluster, IAlertRouter Router)> routers)
{
    private readonly Dictionary<ClusterKey, RouteChange> _routeChangesByCluster = [];

    public async Task<Dictionary<ClusterKey, RouteChange>> ReadChangedRoutesAsync(CancellationToken cancellationToken)
    {
        var changedRoutesByCluster = new Dictionary<ClusterKey, RouteChange>();
        foreach (var (cluster, router) in routers.Where(clusterAndRouter => clusterAndRouter.Cluster.MayChange))
        {
            var routeChange = await ReadRouteChangeAsync(cluster, router, cancellationToken);
            if (routeChange.IsChanged)
            {
                changedRoutesByCluster.Add(cluster.Key, routeChange);
            }
        }

        return changedRoutesByCluster;
    }

    public async Task<List<RouteChange>> ReadRoutesForDestinationAsync(AlertDestination destination, CancellationToken cancellationToken)
    {
        var routeChanges = new List<RouteChange>();
        foreach (var (cluster, router) in routers)
        {
            if (await router.ReceivesAsync(cluster.Manifest, destination, cancellationToken))
            {
                routeChanges.Add(await ReadRouteChangeAsync(cluster, router, cancellationToken));
            }
        }

        var unknownReason = $"the receivers behind {destination} are unknown, because these manifests do not define them";
        return routeChanges.Count > 0 ? routeChanges : [new(Before: null, After: null, unknownReason)];
    }

    private async Task<RouteChange> ReadRouteChangeAsync(PreviewedCluster cluster, IAlertRouter router, CancellationToken cancellationToken)
    {
        if (_routeChangesByCluster.TryGetValue(cluster.Key, out var cachedChange))
        {
            return cachedChange;
        }

        var (proposedRoutes, activeRoutes) = await router.ReadRoutesAsync(cluster.Manifest, cluster.Objects, cancellationToken);
        var previousRoutes = cluster switch
        {
            { PreviousManifest: null } => activeRoutes,
            { MayChange: false } => proposedRoutes,
            _ => (await router.ReadRoutesAsync(cluster.PreviousManifest, objects: null, cancellationToken)).Proposed,
        };

        // If a manifest cannot be rendered, the cluster keeps its last known good configuration.
        var routeChange = new RouteChange(
            Before: previousRoutes ?? activeRoutes,
            After: proposedRoutes ?? activeRoutes,
            UnknownReason: $"the receivers of {cluster.Key} are unknown, because it has no valid configuration"
        );
        _routeChangesByCluster[cluster.Key] = routeChange;
        return routeChange;
    }
}
