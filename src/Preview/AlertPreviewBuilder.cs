namespace GitOpsOperator.Preview;

/// <summary>Previews a change of managed clusters. The builder reads only the clusters that the change can affect.</summary>
public sealed class AlertPreviewBuilder(
    IReadOnlyList<(PreviewedCluster Cluster, IAlertSource Source)> sources,
    IReadOnlyList<(PreviewedCluster Cluster, IAlertRouter Router)> routers,
    PreviewLimits limits,
    TimeProvider time
)
{
    private readonly ClusterRouters _routers = new(routers);

    public async Task<AlertPreview> BuildAsync(CancellationToken cancellationToken)
    {
        var changedRouters = await _routers.ReadChangedAsync(cancellationToken);
        var changes = new List<RuleChange>();
        var notes = new List<string>();
        foreach (var (cluster, source) in sources.Where(entry => entry.Cluster.MayChange || changedRouters.Count > 0))
        {
            if (await ReadChangeAsync(cluster, source, cancellationToken) is { } change)
            {
                changes.Add(change);
            }
            else
            {
                notes.Add($"the alerts of {cluster.Key} are not previewed, because its configuration cannot be rendered");
            }
        }

        var routes = new Dictionary<AlertDestination, List<RouteChange>>();
        foreach (var (destination, _) in changes.SelectMany(change => change.Before.Deliveries.Concat(change.After.Deliveries)))
        {
            routes[destination] = await _routers.ReadForDestinationAsync(destination, cancellationToken);
        }

        var usedRoutes = changes
            .Where(change => !change.After.Rules.IsEmpty)
            .SelectMany(change => change.After.Deliveries)
            .SelectMany(delivery => routes[delivery.Destination]);
        notes.AddRange(
            from router in changedRouters
            where !usedRoutes.Contains(router.Value)
            select $"the routes of {router.Key} change, but no alerting rule in these manifests sends alerts to it"
        );
        return await new PreviewEngine(destination => routes[destination], limits, time).RunAsync(changes, notes, cancellationToken);
    }

    private static async Task<RuleChange?> ReadChangeAsync(
        PreviewedCluster cluster,
        IAlertSource source,
        CancellationToken cancellationToken
    )
    {
        var state = await source.ReadRulesAsync(cluster.Manifest, cancellationToken);
        if (state.Proposed is not { } after)
        {
            return null;
        }

        var before = cluster switch
        {
            { Former: null } => state.Active,
            { MayChange: false } => after,
            _ => (await source.ReadRulesAsync(cluster.Former, cancellationToken)).Proposed ?? state.Active,
        };
        return new(cluster.Key, before, after, state.Replayer);
    }
}
