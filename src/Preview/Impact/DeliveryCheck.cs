namespace GitOpsOperator.Preview.Impact;

/// <summary>Compares where the alerts of one server go before and after a change.</summary>
internal sealed class DeliveryCheck
{
    private readonly RuleChange _change;
    private readonly bool _changesSettings;
    private readonly bool _changesRoutes;
    private readonly List<InhibitionRule> _newInhibitions;

    public DeliveryCheck(RuleChange change, Func<AlertDestination, IReadOnlyList<RouteChange>> findRoutes)
    {
        _change = change;
        Before = AlertPath.Create(change, findRoutes, isAfterChange: false);
        After = AlertPath.Create(change, findRoutes, isAfterChange: true);
        _changesSettings = change.Before.DeliverySettings != change.After.DeliverySettings;
        _changesRoutes = change.After.Deliveries.SelectMany(delivery => findRoutes(delivery.Destination)).Any(routes => routes.IsChanged);
        _newInhibitions = [.. After.Inhibitions.ExceptBy(Before.Inhibitions.Select(rule => rule.Key), rule => rule.Key)];
        RoutedLabels = [.. Before.Labels.Union(After.Labels)];
    }

    public AlertPath Before { get; }

    public AlertPath After { get; }

    public List<string> RoutedLabels { get; }

    public bool MayReroute(RulePair pair) => _changesRoutes || MayRelabel(pair);

    public bool MayRelabel(RulePair pair) => _changesSettings || pair.ChangesLabels;

    public bool ChangesSentLabels(AlertInstance alert) =>
        Before
            .Hops.Select(hop => hop.Send(alert.Before, out _)?.ToKey())
            .Except(After.Hops.Select(hop => hop.Send(alert.After, out _)?.ToKey()))
            .Any();

    public bool IsWidened(InhibitionRule rule) => _newInhibitions.Contains(rule) && Before.Inhibitions.Any(rule.Widens);

    /// <summary>Returns true if the rule's own labels cannot show the effect of the change on the rule's notifications.</summary>
    public bool NeedsSeries(RulePair pair)
    {
        var (before, after) = (pair.PreviousRule!.Labels, pair.Rule!.Labels);
        var changesInhibitionLabels = ListSentLabels(Before, before, After.Inhibitions) != ListSentLabels(After, after, After.Inhibitions);
        var inhibitions = changesInhibitionLabels ? After.Inhibitions : _newInhibitions;
        if (After.Hops.Any(hop => hop.Send(after, out _) is { } sent && inhibitions.Any(rule => rule.MayInvolve(sent))))
        {
            return true;
        }

        // A rule's labels assume that no series overrides an external label, so those labels are also tried as unknown.
        var externalNames = _change.Before.ExternalLabels.Keys.Union(_change.After.ExternalLabels.Keys).Intersect(RoutedLabels).ToList();
        AlertLabels Widen(AlertLabels labels) =>
            externalNames.Except(labels.KnownValues.Keys).Aggregate(labels, (widened, name) => widened.WithUnknown(name));
        return new[] { (before, after), (Widen(before), Widen(after)) }.Any(labels =>
            DependsOnSeries(Before.Route(labels.Item1), After.Route(labels.Item2), pair)
        );
    }

    /// <param name="failure">The reason why the alerts' labels are only predicted, or null.</param>
    public (List<ReroutedAlert> Routes, List<AlertLoss> Losses) Compare(RulePair pair, List<AlertInstance> alerts, string? failure)
    {
        var routes = alerts.ConvertAll(alert => new ReroutedAlert(
            _change.Cluster,
            pair.Title,
            Before.Route(alert.Before),
            After.Route(alert.After)
        ));
        var stillNotifies = routes.Exists(route => !route.After.IsUndelivered);
        List<AlertLoss> losses = FindSettingLoss(alerts, routes) is { } settingLoss ? [settingLoss] : [];
        foreach (var (alert, route) in alerts.Zip(routes))
        {
            var cause = alert.Cause ?? DescribeCause(pair);
            var routeLosses = ReceiverComparison.Compare(route.Before, route.After, cause).ToList();
            if (route.Before.ConditionalReceivers.Length + route.After.ConditionalReceivers.Length > 0 && !route.After.IsUndelivered)
            {
                // A receiver that the alert may reach in either version proves neither a loss nor its absence.
                var isAtStake = routeLosses.Count > 0 || route.Before.ConditionsDigest != route.After.ConditionsDigest;
                routeLosses = [.. ReceiverComparison.Compare(route.Before with { ConditionalReceivers = [] }, route.After, cause)];
                var reason = failure ?? "the routes read a label that a template computes";
                losses.AddRange(isAtStake && routeLosses.Count == 0 && !route.Before.IsUndelivered ? [AlertLoss.MayNotNotify(reason)] : []);
            }

            losses.AddRange(routeLosses.Select(loss => loss.Kind == AlertLossKind.Outage && stillNotifies ? ToPartialLoss(loss) : loss));
            losses.AddRange(TimingComparison.FindDelays(route.Before, route.After));
            losses.AddRange(FindUnverifiableChange(alert, route, cause) is { } change ? [AlertLoss.MayNotNotify(change)] : []);
        }

        return (routes, losses);
    }

    /// <summary>For a rule without series, only the expression shows which labels its alerts would have.</summary>
    public AlertLoss? FindRemovedLabel(RulePair pair)
    {
        var (before, after) = (pair.PreviousRule!.Labels, pair.Rule!.Labels);
        return
            RoutedLabels.Find(name => before.IsUnknown(name) && after.Find(name) == "") is { } label && !Before.Route(before).IsUndelivered
            ? AlertLoss.MayNotNotify($"the alert loses the label \"{label}\", which the routes read")
            : null;
    }

    /// <summary>Renders the messages of one alert for each combination of receivers.</summary>
    /// <param name="alerts">Null if only the rule's own labels are known.</param>
    public async Task<List<AlertLoss>> CompareMessagesAsync(RulePair pair, List<AlertInstance>? alerts, CancellationToken cancellationToken)
    {
        List<AlertLoss> losses =
            pair.IsChanged && !After.Route(pair.Rule!.Labels).IsUndelivered ? [.. RuleTemplateCheck.FindLosses(pair)] : [];
        var candidates = MayReroute(pair) || pair.IsChanged ? alerts ?? [new(pair.PreviousRule!.Labels, pair.Rule!.Labels)] : [];
        foreach (var alert in candidates.DistinctBy(candidate => Describe(After.Route(candidate.After))))
        {
            foreach (var hop in After.Hops)
            {
                var formerHop = Before.Hops.FirstOrDefault(candidate => candidate.Delivery.Destination == hop.Delivery.Destination);
                if (
                    (formerHop?.Routes, formerHop?.Send(alert.Before, out _), hop.Routes, hop.Send(alert.After, out _)) is
                    ({ } oldRoutes, { } oldLabels, { } newRoutes, { } newLabels)
                )
                {
                    var (oldAlert, newAlert) = (new SentAlert(pair.PreviousRule!, oldLabels), new SentAlert(pair.Rule!, newLabels));
                    losses.AddRange(await newRoutes.CompareMessagesAsync(oldRoutes, oldAlert, newAlert, cancellationToken));
                }
            }
        }

        return losses;
    }

    /// <summary>Finds the server settings that harm an alert whatever its route is.</summary>
    private AlertLoss? FindSettingLoss(List<AlertInstance> alerts, List<ReroutedAlert> routes)
    {
        if (!_changesSettings || routes.TrueForAll(route => route.Before.IsUndelivered))
        {
            return null;
        }

        if (Before.Hops.Any(hop => hop.Routes is not null) && After.Hops is [var newHop, ..] && After.Hops.All(hop => hop.Routes is null))
        {
            return new(AlertLossKind.AtRisk, "would no longer reach known routes", newHop.UnknownReason);
        }

        // Alertmanager merges the alerts of replicas only if their labels are equal.
        var replicaLabel = _change
            .After.ExternalLabels.Except(_change.Before.ExternalLabels)
            .Where(label => label.Value.Contains("POD_NAME", StringComparison.Ordinal))
            .Select(label => label.Key)
            .FirstOrDefault(name => After.Hops.Any(hop => hop.Send(alerts[0].After, out _)?.IsUnknown(name) == true));
        var cause = $"the external label \"{replicaLabel}\" differs between replicas. Set replicaExternalLabelName instead";
        return replicaLabel is null ? null : new(AlertLossKind.AtRisk, "would notify once for each replica", cause);
    }

    private static AlertLoss ToPartialLoss(AlertLoss loss) =>
        new(AlertLossKind.AtRisk, "would no longer notify any receiver for some series", loss.Cause);

    /// <summary>The preview sends no alert, so it cannot try a new connection, or other labels on routes that it does not know.</summary>
    private string? FindUnverifiableChange(AlertInstance alert, ReroutedAlert route, string cause)
    {
        foreach (var hop in route.Before.IsUndelivered || route.After.IsUndelivered ? [] : Before.Hops)
        {
            var destination = hop.Delivery.Destination;
            var successors = After.Hops.Where(candidate => candidate.Delivery.Destination == destination).ToList();
            var successor = successors.Find(candidate => candidate.Delivery.Connection == hop.Delivery.Connection);
            if (successor is null && (successors.Count > 0 || hop.Routes is null))
            {
                return $"the connection to {destination} changes";
            }

            var sentBefore = hop.Send(alert.Before, out var error);
            var sentAfter = successor?.Send(alert.After, out _);
            var losesLabel = sentBefore?.KnownValues.Any(label => sentAfter?.Find(label.Key) != label.Value) ?? error is not null;
            var gainsLabel = _changesSettings && sentAfter?.KnownValues.Count > sentBefore?.KnownValues.Count;
            if ((losesLabel || gainsLabel) && (hop.Routes is null || error is not null))
            {
                return $"{cause}, and {hop.Route(alert.Before).Caveats[0]}";
            }
        }

        return _change.Before.Caveats.Except(_change.After.Caveats).FirstOrDefault();
    }

    private string DescribeCause(RulePair pair) =>
        pair switch
        {
            _ when pair.ChangesLabels => "the rule's name or labels change",
            _ when _changesRoutes => "the routes change",
            _ when _changesSettings => "the server's external labels, alert relabeling or destinations change",
            _ => "the labels of the series change",
        };

    private bool DependsOnSeries(AlertRoute before, AlertRoute after, RulePair pair)
    {
        var isConditional = !before.ConditionalReceivers.IsEmpty || !after.ConditionalReceivers.IsEmpty;
        var isSame = before.ConditionsDigest == after.ConditionsDigest && before.PossibleReceivers.SequenceEqual(after.PossibleReceivers);
        var relabelsUnknownLabels = (_changesSettings || !isSame || pair.ChangesLabels) && HasUnknownSourceLabel(pair.Rule!.Labels);
        var hasUnknownRelabeling = Before
            .Hops.Concat(After.Hops)
            .Any(hop => hop.Send(pair.Rule!.Labels, out var error) is null && error is not null);
        var mayBeLate = TimingComparison.FindDelays(before, after).Any(loss => loss.Kind == AlertLossKind.Undecided);
        return (isConditional && !isSame) || mayBeLate || relabelsUnknownLabels || hasUnknownRelabeling;
    }

    private bool HasUnknownSourceLabel(AlertLabels labels) =>
        Before.Hops.Concat(After.Hops).SelectMany(hop => hop.Delivery.SourceLabels).Any(labels.IsUnknown);

    private static string ListSentLabels(AlertPath path, AlertLabels labels, IEnumerable<InhibitionRule> inhibitions) =>
        string.Join('\n', path.Hops.Select(hop => hop.Send(labels, out _)?.ToKey(inhibitions.SelectMany(rule => rule.Labels))));

    public static string Describe(AlertRoute route) => PreviewMessages.DescribeRoute(route, maxNames: int.MaxValue);
}
