namespace GitOpsOperator.Preview;

/// <summary>Reads the routes of managed clusters. Each cluster and each Service is read at most once.</summary>
internal sealed class ClusterRouters(IReadOnlyList<(PreviewedCluster Cluster, IAlertRouter Router)> routers)
{
    private readonly Dictionary<ClusterKey, RouteChange> _versions = [];
    private readonly Dictionary<AlertDestination, List<RouteChange>> _routersByDestination = [];

    public async Task<Dictionary<ClusterKey, RouteChange>> ReadChangedAsync(CancellationToken cancellationToken)
    {
        var changedClusters = new Dictionary<ClusterKey, RouteChange>();
        foreach (var (cluster, router) in routers.Where(entry => entry.Cluster.MayChange))
        {
            var versions = await ReadVersionsAsync(cluster, router, cancellationToken);
            if (versions.IsChanged)
            {
                changedClusters.Add(cluster.Key, versions);
            }
        }

        return changedClusters;
    }

    public async Task<List<RouteChange>> ReadForDestinationAsync(AlertDestination destination, CancellationToken cancellationToken)
    {
        if (_routersByDestination.TryGetValue(destination, out var cached))
        {
            return cached;
        }

        var destinationRouters = new List<RouteChange>();
        foreach (var (cluster, router) in routers)
        {
            if (await router.ReceivesAsync(cluster.Manifest, destination, cancellationToken))
            {
                destinationRouters.Add(await ReadVersionsAsync(cluster, router, cancellationToken));
            }
        }

        if (destinationRouters.Count == 0)
        {
            destinationRouters.Add(
                new(null, null, $"the receivers behind {destination} are unknown, because these manifests do not define them")
            );
        }

        _routersByDestination[destination] = destinationRouters;
        return destinationRouters;
    }

    private async Task<RouteChange> ReadVersionsAsync(PreviewedCluster cluster, IAlertRouter router, CancellationToken cancellationToken)
    {
        if (_versions.TryGetValue(cluster.Key, out var cached))
        {
            return cached;
        }

        var state = await router.ReadRoutesAsync(cluster.Manifest, cancellationToken);
        var before = cluster switch
        {
            { Former: null } => state.Active,
            { MayChange: false } => state.Proposed,
            _ => (await router.ReadRoutesAsync(cluster.Former, cancellationToken)).Proposed,
        };

        // If a manifest cannot be rendered, the cluster keeps its last known good configuration.
        return _versions[cluster.Key] = new(
            before ?? state.Active,
            state.Proposed ?? state.Active,
            $"the receivers of {cluster.Key} are unknown, because it has no valid configuration"
        );
    }
}
