namespace GitOpsOperator.Preview.Impact;

/// <summary>Checks that each existing alert is still loaded, keeps its data, and still reaches its receivers.</summary>
internal sealed class ImpactAnalysis(
    IReadOnlyList<RuleChange> changes,
    Func<AlertDestination, IReadOnlyList<RouteChange>> findRoutes,
    QueryBudget budget
)
{
    private readonly List<AlertLoss> _losses = [];
    private readonly List<(RulePair Pair, ReroutedAlert Route)> _routes = [];

    public async Task<Result> RunAsync(CancellationToken cancellationToken)
    {
        var unselected = ListUnselectedResources();
        var servers = new List<TracedServer>();
        foreach (var change in changes)
        {
            ReportUnloadedRules(change, unselected);
            servers.Add(await TraceAsync(change, unselected, cancellationToken));
        }

        var inhibitions = new InhibitionCheck(
            firing: servers.SelectMany(server => ListFiringAlerts(server).Select(alert => (server.Delivery, alert))),
            possible: servers.SelectMany(server =>
                server.Trace.Instances.Values.SelectMany(alerts => alerts).Select(alert => (server.Delivery, alert))
            )
        );
        foreach (var server in servers)
        {
            var heartbeats = new HeartbeatCheck(server.Change, server.Delivery, budget);
            foreach (var pair in server.Change.Pairs.Where(pair => pair.IsKept))
            {
                cancellationToken.ThrowIfCancellationRequested();
                await CompareDeliveriesAsync(server, pair, inhibitions, heartbeats, cancellationToken);
            }
        }

        var failures = servers.Select(server => server.Trace.Failure).OfType<ReplayFailure>();
        var renotified = servers.SelectMany(ListRenotifiedAlerts);
        return new([.. _losses.Distinct()], [.. renotified], _routes.ToLookup(item => item.Pair, item => item.Route), [.. failures]);
    }

    /// <summary>A resource that another server starts to select has moved.</summary>
    private HashSet<string> ListUnselectedResources()
    {
        var ruleSets = changes.Select(change => change.After).ToList();
        var movedResources = ruleSets.SelectMany(rules =>
            rules.Selection.Where(item => item.Value).Select(item => item.Key).Except(rules.LoadedResources)
        );
        return
        [
            .. ruleSets.SelectMany(rules => rules.Selection).Where(item => !item.Value).Select(item => item.Key).Except(movedResources),
        ];
    }

    private void ReportUnloadedRules(RuleChange change, HashSet<string> unselected)
    {
        foreach (var pair in change.Pairs.Where(pair => pair.Rule is null))
        {
            var name = pair.PreviousRule!.ResourceName;
            var loss = unselected.Contains(name)
                ? AlertLoss.CannotFire($"{name} is no longer selected")
                : AlertLoss.MayNotFire($"{name} moves to another server");
            Report(change, pair, change.After.Selection.GetValueOrDefault(name, true) ? [] : [loss]);
        }
    }

    private async Task<TracedServer> TraceAsync(RuleChange change, HashSet<string> unselected, CancellationToken cancellationToken)
    {
        var delivery = new DeliveryCheck(change, findRoutes);
        var routedRules = change
            .Pairs.Where(pair => pair.RestartsPendingPeriod || (pair.IsKept && delivery.MayReroute(pair) && delivery.NeedsSeries(pair)))
            .ToHashSet();
        foreach (var pair in change.Pairs.Where(pair => pair.IsKept && !routedRules.Contains(pair)))
        {
            // The series show which receivers get a broken message.
            var messageLosses = await delivery.CompareMessagesAsync(pair, alerts: null, cancellationToken);
            routedRules.UnionWith(messageLosses.Exists(loss => loss.Kind == AlertLossKind.Undecided) ? [pair] : []);
        }

        var request = new TraceRequest(change, routedRules, delivery.RoutedLabels, unselected)
        {
            NeedsFiringAlerts = change.Pairs.Any(pair => pair.IsKept && delivery.MayRelabel(pair)),
        };
        var trace = await change.Tracer.TraceAsync(request, budget, cancellationToken);
        _losses.AddRange(trace.Losses.Select(loss => loss with { Cluster = change.Cluster }));
        return new(change, delivery, routedRules, trace);
    }

    private async Task CompareDeliveriesAsync(
        TracedServer server,
        RulePair pair,
        InhibitionCheck inhibitions,
        HeartbeatCheck heartbeats,
        CancellationToken cancellationToken
    )
    {
        var (change, delivery, routedRules, trace) = server;
        var tracedAlerts = trace.Instances.GetValueOrDefault(pair);
        if (!delivery.MayReroute(pair))
        {
            tracedAlerts = tracedAlerts?.FindAll(alert =>
                alert.Cause is not null || alert.Before.ToKey(delivery.RoutedLabels) != alert.After.ToKey(delivery.RoutedLabels)
            );
        }

        List<AlertInstance> alerts = tracedAlerts ?? (delivery.MayReroute(pair) ? [new(pair.PreviousRule!.Labels, pair.Rule!.Labels)] : []);
        var (routes, losses) = delivery.Compare(pair, alerts, trace.Failure?.Reason);
        var distinctRoutes = routes.DistinctBy(route => (DeliveryCheck.Describe(route.Before), DeliveryCheck.Describe(route.After)));
        _routes.AddRange(distinctRoutes.Select(route => (pair, route)));
        if (losses.Count == 0 && tracedAlerts is not null)
        {
            var notifyingAlerts = tracedAlerts.Where(alert => !delivery.Before.Route(alert.Before).IsUndelivered);
            losses.AddRange(notifyingAlerts.Select(alert => inhibitions.FindLoss(delivery, alert)).OfType<AlertLoss>().Take(1));
        }

        var lacksSeries = trace.Instances.GetValueOrDefault(pair)?.Exists(alert => alert.IsIncomplete) == true;
        losses.AddRange(lacksSeries && delivery.FindRemovedLabel(pair) is { } removal ? [removal] : []);
        losses.AddRange(await heartbeats.FindLossesAsync(pair, routes, cancellationToken));
        losses.AddRange(await delivery.CompareMessagesAsync(pair, trace.Instances.GetValueOrDefault(pair), cancellationToken));
        var isDecided = losses.Exists(loss => loss.Kind != AlertLossKind.Undecided);
        losses.RemoveAll(loss => isDecided && loss.Kind == AlertLossKind.Undecided);
        if (
            pair.RestartsPendingPeriod
            && trace.Firing.Exists(alert => pair.PreviousRule!.MayHaveFired(alert) && !delivery.Before.Route(alert).IsUndelivered)
        )
        {
            losses.Add(AlertLoss.RestartPendingPeriod("a new name, label, group or file"));
        }

        if (TimingComparison.FindLateEvaluation(pair) is { } delay && !delivery.Before.Route(pair.PreviousRule!.Labels).IsUndelivered)
        {
            losses.Add(delay);
        }

        var lacksEvidence =
            trace.Failure is not null && routedRules.Contains(pair) && !delivery.Before.Route(pair.PreviousRule!.Labels).IsUndelivered;
        Report(change, pair, losses.Count == 0 && lacksEvidence ? [AlertLoss.MayNotNotify(trace.Failure!.Reason)] : losses);
    }

    /// <summary>Alertmanager identifies an alert by all its labels.</summary>
    private static IEnumerable<string> ListRenotifiedAlerts(TracedServer server) =>
        from pair in server.Change.Pairs
        where pair.IsKept
        let firingAlerts = server
            .Trace.Firing.Where(alert => pair.PreviousRule!.MayHaveFired(alert) && !server.Delivery.Before.Route(alert).IsUndelivered)
            .ToList()
        let relabeledSeries = (server.Trace.Instances.GetValueOrDefault(pair) ?? []).Where(alert => alert.Cause is not null)
        where
            firingAlerts.Count > 0
            && firingAlerts.Select(pair.ApplyLabelEdits).Concat(relabeledSeries).Any(server.Delivery.ChangesSentLabels)
        select pair.Title;

    /// <summary>A firing alert gets the labels that its rule sets after the change. The alert of a removed rule inhibits nothing.</summary>
    private static IEnumerable<AlertInstance> ListFiringAlerts(TracedServer server)
    {
        var pairsByName = server.Change.Pairs.Where(pair => pair.IsKept).ToLookup(pair => pair.PreviousRule!.Name);
        foreach (var alert in server.Trace.Firing)
        {
            if (pairsByName[alert.Find("alertname")!].FirstOrDefault(pair => pair.PreviousRule!.MayHaveFired(alert)) is { } pair)
            {
                yield return pair.ApplyLabelEdits(alert);
            }
        }
    }

    private void Report(RuleChange change, RulePair pair, List<AlertLoss> losses) =>
        _losses.AddRange(losses.Select(loss => loss with { Cluster = change.Cluster, Alert = pair.Title }));

    /// <param name="Routes">The distinct routes of each rule whose notifications were compared.</param>
    internal sealed record Result(
        ImmutableArray<AlertLoss> Losses,
        ImmutableArray<string> Renotified,
        ILookup<RulePair, ReroutedAlert> Routes,
        List<ReplayFailure> Failures
    );

    private sealed record TracedServer(RuleChange Change, DeliveryCheck Delivery, HashSet<RulePair> RoutedRules, TraceResult Trace);
}
