namespace GitOpsOperator.Reconcile.Preview;

/// <summary>Computes the preview of one change. The builder reads only the clusters that the change can affect.</summary>
public sealed class AlertPreviewBuilder(
    IReadOnlyList<(PreviewedCluster Cluster, IAlertSource Source)> sources,
    IReadOnlyList<(PreviewedCluster Cluster, IAlertRouter Router)> routers,
    PreviewLimits limits,
    TimeProvider time
)
{
    private readonly PreviewRouting _routing = new(routers);
    private readonly List<string> _notes = [];

    public async Task<AlertPreview> BuildAsync(CancellationToken cancellationToken)
    {
        var changedRouters = await _routing.ListChangedAsync(cancellationToken);
        var comparisons = new List<Comparison>();
        foreach (var (cluster, source) in sources.Where(entry => entry.Cluster.MayChange || changedRouters.Count > 0))
        {
            if (await CompareRulesAsync(cluster, source, cancellationToken) is { } comparison)
            {
                comparisons.Add(comparison);
            }
        }

        using var deadline = new CancellationTokenSource(limits.Timeout, time);
        var changedRules = new List<(Comparison Comparison, RulePair Pair, AlertRoute Route)>();
        foreach (var comparison in comparisons)
        {
            foreach (var pair in comparison.Pairs.Where(pair => pair.IsChanged))
            {
                changedRules.Add((comparison, pair, await RouteOrUnknownAsync(comparison.After, pair.Rule, deadline, cancellationToken)));
            }
        }

        var rerouted = await CompareRoutesAndAddNotesAsync(comparisons, changedRouters, deadline, cancellationToken);
        var budget = new QueryBudget(limits, time);
        var rules = ImmutableArray.CreateBuilder<RulePreview>();
        foreach (var (comparison, (title, rule, formerRule), route) in changedRules)
        {
            var series = await comparison.Counter.CountAsync(rule, formerRule, comparison.RecordedMetrics, budget, cancellationToken);
            rules.Add(new(comparison.Cluster, title, IsNew: formerRule is null, series, route) { Location = rule.Location });
        }

        return new(rules.ToImmutable(), rerouted, [.. _notes]);
    }

    private async Task<Comparison?> CompareRulesAsync(PreviewedCluster cluster, IAlertSource source, CancellationToken cancellationToken)
    {
        var state = await source.ReadRulesAsync(cluster.Document, cancellationToken);
        if (state.Proposed is not { } after)
        {
            _notes.Add($"the alerts of {cluster.Key} are not previewed, because its configuration cannot be rendered");
            return null;
        }

        var before = cluster switch
        {
            { Former: null } => state.Active,
            { MayChange: false } => after,
            _ => (await source.ReadRulesAsync(cluster.Former, cancellationToken)).Proposed ?? state.Active,
        };
        var comparison = new Comparison(cluster.Key, before, after, state.Counter);
        var pairedRules = comparison.Pairs.Select(pair => pair.Former).ToHashSet<AlertRule?>(ReferenceEqualityComparer.Instance);
        var removedRules = before.Rules.Where(rule => !pairedRules.Contains(rule)).Select(rule => rule.Name).Distinct().ToList();
        if (removedRules.Count > 0)
        {
            _notes.Add($"the change removes these alerting rules from {cluster.Key}: {string.Join(", ", removedRules)}");
        }

        return comparison;
    }

    private async Task<AlertRoute> RouteOrUnknownAsync(
        AlertRuleSet rules,
        AlertRule rule,
        CancellationTokenSource deadline,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await RouteAsync(rules, rule, isAfter: true, deadline, cancellationToken);
        }
        catch (AlertRoutingException failure)
        {
            return AlertRoute.CreateUnknown($"receivers are unknown, because {failure.Message}");
        }
    }

    private async Task<ImmutableArray<ReroutedAlert>> CompareRoutesAndAddNotesAsync(
        List<Comparison> comparisons,
        IReadOnlyList<ClusterKey> changedRouters,
        CancellationTokenSource deadline,
        CancellationToken cancellationToken
    )
    {
        var rerouted = ImmutableArray.CreateBuilder<ReroutedAlert>();
        var unusedRouters = changedRouters.ToHashSet();
        var comparedCount = 0;
        try
        {
            foreach (var comparison in comparisons)
            {
                var usedRouters = await _routing.ListRoutersAsync(comparison.After, cancellationToken);
                if (!comparison.After.Rules.IsEmpty)
                {
                    unusedRouters.ExceptWith(usedRouters);
                }

                var usesChangedRouter = usedRouters.Intersect(changedRouters).Any();
                if (!usesChangedRouter && comparison.Before.DeliverySettings == comparison.After.DeliverySettings)
                {
                    continue;
                }

                foreach (var (title, rule, formerRule) in comparison.Pairs.Where(pair => !pair.IsChanged))
                {
                    var before = await RouteAsync(comparison.Before, formerRule!, isAfter: false, deadline, cancellationToken);
                    var after = await RouteAsync(comparison.After, rule, isAfter: true, deadline, cancellationToken);
                    comparedCount++;
                    _notes.AddRange(after.Caveats.Except(_notes).ToList());
                    if (!before.HasSameReceivers(after) || before.Conditions != after.Conditions)
                    {
                        rerouted.Add(new(comparison.Cluster, title, before, after));
                    }
                }
            }
        }
        catch (AlertRoutingException failure)
        {
            _notes.Add($"the receivers of some existing alerts were not compared, because {failure.Message}");
            return rerouted.ToImmutable();
        }

        foreach (var router in unusedRouters.Order())
        {
            _notes.Add($"the routes of {router} change, but no alerting rule in these manifests sends alerts to it");
        }

        if (comparedCount > 0 && rerouted.Count == 0 && _notes.Count == 0)
        {
            _notes.Add("the existing alerting rules keep their receivers");
        }

        return rerouted.ToImmutable();
    }

    /// <exception cref="AlertRoutingException">The routes cannot be evaluated, or the deadline has expired.</exception>
    private async Task<AlertRoute> RouteAsync(
        AlertRuleSet rules,
        AlertRule rule,
        bool isAfter,
        CancellationTokenSource deadline,
        CancellationToken cancellationToken
    )
    {
        using var linkedSource = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            return await _routing.RouteAsync(rules, rule, isAfter, linkedSource.Token);
        }
        catch (OperationCanceledException) when (deadline.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new AlertRoutingException("the preview reached its time limit (alertPreview.timeout)");
        }
    }

    private sealed record Comparison(ClusterKey Cluster, AlertRuleSet Before, AlertRuleSet After, ISeriesCounter Counter)
    {
        public IReadOnlyList<RulePair> Pairs { get; } = RuleComparison.PairRules(Before, After);

        /// <summary>The metrics whose recording rules are new or changed.</summary>
        public HashSet<string> RecordedMetrics { get; } =
        [.. After.Recordings.Except(Before.Recordings).Select(recording => recording.Metric)];
    }
}
