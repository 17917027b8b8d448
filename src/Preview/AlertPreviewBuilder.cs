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
        var changedRoutesByCluster = await _routers.ReadChangedRoutesAsync(cancellationToken);
        var (ruleChanges, skippedClusterNotes) = await ReadRuleChangesAsync(
            haveRoutesChanged: changedRoutesByCluster.Count > 0,
            cancellationToken
        );
        var routesByDestination = await ReadRoutesByDestinationAsync(ruleChanges, cancellationToken);
        var usedRoutes = ruleChanges
            .Where(change => !change.After.Rules.IsEmpty)
            .SelectMany(change => change.After.Deliveries)
            .SelectMany(delivery => routesByDestination[delivery.Destination]);
        var unusedRoutes = changedRoutesByCluster.ExceptBy(usedRoutes, routes => routes.Value).ToList();
        List<string> notes =
        [
            .. skippedClusterNotes,
            .. unusedRoutes.Select(routes =>
                $"the routes of {routes.Key} change, but no alerting rule in these manifests sends alerts to it"
            ),
        ];

        var engine = new PreviewEngine(destination => routesByDestination[destination], limits, time);
        var preview = await engine.RunAsync(ruleChanges, notes, cancellationToken);
        var foreignLosses = unusedRoutes.SelectMany(routes => ReceiverComparison.CompareForUnknownAlerts(routes.Key, routes.Value));
        var remoteAlerts = new RemoteAlerts(sources);
        var losses = new List<AlertLoss>();
        foreach (var loss in preview.Losses)
        {
            losses.AddRange(await remoteAlerts.FollowAsync(loss, cancellationToken));
        }

        return preview with
        {
            Losses = [.. losses.Distinct(), .. foreignLosses],
            Failure = preview.Failure ?? skippedClusterNotes.FirstOrDefault(),
        };
    }

    private async Task<(List<RuleChange> Changes, List<string> SkippedClusterNotes)> ReadRuleChangesAsync(
        bool haveRoutesChanged,
        CancellationToken cancellationToken
    )
    {
        var ruleChanges = new List<RuleChange>();
        var skippedClusterNotes = new List<string>();
        foreach (var (cluster, source) in sources.Where(source => source.Cluster.MayChange || haveRoutesChanged))
        {
            if (await ReadRuleChangeAsync(cluster, source, cancellationToken) is { } change)
            {
                ruleChanges.Add(change);
            }
            else
            {
                skippedClusterNotes.Add($"the alerts of {cluster.Key} are not previewed, because its configuration cannot be rendered");
            }
        }

        return (ruleChanges, skippedClusterNotes);
    }

    private async Task<Dictionary<AlertDestination, List<RouteChange>>> ReadRoutesByDestinationAsync(
        List<RuleChange> ruleChanges,
        CancellationToken cancellationToken
    )
    {
        var routesByDestination = new Dictionary<AlertDestination, List<RouteChange>>();
        var deliveries = ruleChanges.SelectMany(change => change.Before.Deliveries.Concat(change.After.Deliveries));
        foreach (var destination in deliveries.Select(delivery => delivery.Destination).Distinct())
        {
            routesByDestination[destination] = await _routers.ReadRoutesForDestinationAsync(destination, cancellationToken);
        }

        return routesByDestination;
    }

    private static async Task<RuleChange?> ReadRuleChangeAsync(
        PreviewedCluster cluster,
        IAlertSource source,
        CancellationToken cancellationToken
    )
    {
        var state = await source.ReadRulesAsync(cluster.Manifest, cluster.Objects, cancellationToken);
        var (proposedRules, activeRules, replayer, tracer) = state;
        if (proposedRules is null)
        {
            return null;
        }

        var previousRules = cluster switch
        {
            _ when state.KeepsActiveRules => proposedRules,
            { PreviousManifest: null } => null,
            { MayChange: false } => proposedRules,
            _ => (await source.ReadRulesAsync(cluster.PreviousManifest, objects: null, cancellationToken)).Proposed,
        };
        var rulesAfter = proposedRules with { ExpectsNewSeries = tracer.AddsTargets };
        return new(cluster.Key, before: previousRules ?? activeRules.Value, rulesAfter, replayer, tracer);
    }
}
