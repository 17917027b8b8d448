namespace GitOpsOperator.Preview.Impact;

/// <summary>Finds the alerts that other alerts inhibit after a change, but not before it.</summary>
/// <param name="firing">The alerts that fire now, on any server.</param>
/// <param name="possible">The alerts that can fire, on any server.</param>
internal sealed class InhibitionCheck(
    IEnumerable<(DeliveryCheck Server, AlertInstance Alert)> firing,
    IEnumerable<(DeliveryCheck Server, AlertInstance Alert)> possible
)
{
    private readonly Dictionary<(InhibitionRule, bool IsAfter), ILookup<string, Source>> _sourcesByRule = [];

    public AlertLoss? FindLoss(DeliveryCheck server, AlertInstance alert)
    {
        var formerSources = ListSources(server, alert, isAfterChange: false).ToList();
        var sources = ListSources(server, alert, isAfterChange: true).OrderByDescending(candidate => candidate.IsFiring);
        var formerNames = formerSources.Select(former => former.Labels.Find("alertname")).ToHashSet();
        var source = sources.FirstOrDefault(candidate => candidate.IsFiring || !formerNames.Contains(candidate.Labels.Find("alertname")));
        if (source is null || formerSources.Exists(former => former.IsFiring))
        {
            return null;
        }

        var name = source.Labels.Find("alertname");
        var comparedLabels = PreviewMessages.FormatLabels([.. source.Rule.Equal], maxNames: 3);
        var cause = source switch
        {
            { Rule.Equal.Count: 0 } => $"an inhibition rule has no \"equal\", so any {name} suppresses them",
            _ when source.Rule.LacksComparedLabels(source.Labels) =>
                $"an inhibition rule compares the {comparedLabels}, which these alerts and {name} lack",
            { IsFiring: true } => $"{name} fires now and matches an inhibition rule",
            _ => $"an inhibition rule compares fewer labels with {name}",
        };
        return new(AlertLossKind.AtRisk, "would be inhibited", cause);
    }

    private IEnumerable<Source> ListSources(DeliveryCheck server, AlertInstance alert, bool isAfterChange) =>
        from sent in Send(server, alert, isAfterChange)
        from rule in sent.Routes.Inhibitions
        where rule.IsTarget(sent.Labels)
        from source in GetSources(rule, sent.Routes, isAfterChange)[sent.Labels.ToKey(rule.Equal)]
        where rule.Inhibits(source.Labels, sent.Labels)
        select source;

    /// <summary>An alert that does not fire counts only if it would inhibit unrelated alerts. The rest is the rule's purpose.</summary>
    private ILookup<string, Source> GetSources(InhibitionRule rule, IAlertRoutes routes, bool isAfterChange)
    {
        IEnumerable<Source> List(IEnumerable<(DeliveryCheck Server, AlertInstance Alert)> alerts, bool isFiring) =>
            from alert in alerts
            from sent in Send(alert.Server, alert.Alert, isAfterChange)
            where
                sent.Routes == routes
                && rule.IsSource(sent.Labels)
                && (isFiring || rule.LacksComparedLabels(sent.Labels) || (isAfterChange && alert.Server.IsWidened(rule)))
            select new Source(rule, sent.Labels, isFiring);

        if (!_sourcesByRule.TryGetValue((rule, isAfterChange), out var sources))
        {
            sources = List(firing, isFiring: true)
                .Concat(List(possible.Where(item => !item.Alert.IsIncomplete || rule.Equal.Count == 0), isFiring: false))
                .DistinctBy(item => item.Labels.ToKey(rule.Labels.Append("alertname")))
                .ToLookup(item => item.Labels.ToKey(rule.Equal));
            _sourcesByRule[(rule, isAfterChange)] = sources;
        }

        return sources;
    }

    private static IEnumerable<(IAlertRoutes Routes, AlertLabels Labels)> Send(DeliveryCheck server, AlertInstance alert, bool isAfter) =>
        from hop in (isAfter ? server.After : server.Before).Hops
        where hop.Routes is { Inhibitions.Count: > 0 }
        let labels = hop.Send(isAfter ? alert.After : alert.Before, out _)
        where labels is not null
        select (hop.Routes, labels);

    private sealed record Source(InhibitionRule Rule, AlertLabels Labels, bool IsFiring);
}
