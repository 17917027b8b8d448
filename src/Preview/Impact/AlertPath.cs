namespace GitOpsOperator.Preview.Impact;

/// <summary>The relabeling rules and routes that the alerts of one server pass, either before or after a change.</summary>
internal sealed class AlertPath(IReadOnlyList<AlertPath.Hop> hops, ImmutableArray<string> caveats)
{
    public IReadOnlyList<Hop> Hops => hops;

    public IEnumerable<InhibitionRule> Inhibitions => hops.SelectMany(hop => hop.Routes?.Inhibitions ?? []);

    /// <summary>The labels that can decide whether and where an alert is delivered.</summary>
    public IEnumerable<string> Labels =>
        hops.SelectMany(hop => hop.Delivery.SourceLabels.Concat(hop.Routes?.Labels ?? []))
            .Concat(Inhibitions.SelectMany(rule => rule.Labels));

    public static AlertPath Create(RuleChange change, Func<AlertDestination, IReadOnlyList<RouteChange>> findRoutes, bool isAfterChange)
    {
        var ruleSet = isAfterChange ? change.After : change.Before;
        var hops =
            from delivery in ruleSet.Deliveries
            from routes in findRoutes(delivery.Destination)
            select new Hop(delivery, isAfterChange ? routes.After : routes.Before, routes.UnknownReason);
        return new([.. hops], ruleSet.Caveats);
    }

    public AlertRoute Route(AlertLabels labels) =>
        AlertRoute.Combine([.. caveats.Select(AlertRoute.CreateUnknown), .. hops.Select(hop => hop.Route(labels))]);

    /// <summary>The way to one Alertmanager.</summary>
    /// <param name="Routes">Null if the routes are unknown.</param>
    internal sealed record Hop(AlertDelivery Delivery, IAlertRoutes? Routes, string UnknownReason)
    {
        public AlertRoute Route(AlertLabels labels) =>
            Send(labels, out var error) switch
            {
                null when error is null => new(Receivers: []) { IsDropped = true },
                null => AlertRoute.CreateUnknown(Routes is null ? UnknownReason : $"receivers are unknown, because {error}"),
                var sentLabels => Routes?.Route(sentLabels) ?? AlertRoute.CreateUnknown(UnknownReason),
            };

        /// <summary>Returns the labels that Alertmanager receives, or null if the alert is dropped or the labels are unknown.</summary>
        public AlertLabels? Send(AlertLabels labels, out string? error)
        {
            error = null;
            try
            {
                return Delivery.Relabel(labels);
            }
            catch (RelabelingException failure)
            {
                error = failure.Message;
                return null;
            }
        }
    }
}
