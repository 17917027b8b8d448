using GitOpsOperator.Preview.Impact;

namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>Reads the series of some alerting rules, and evaluates the rules on them before and after a change.</summary>
internal sealed class SeriesTracing(
    TraceRequest request,
    ServerEvidence server,
    ScrapeImpact impact,
    RuleGraph rules,
    Func<AlertRule, string, string> restrictToTenant
)
{
    /// <summary>True if the server's series can differ from the stored ones after the change.</summary>
    public required bool ChangesSeries { get; init; }

    /// <summary>False for a server that may not scrape targets itself, such as Thanos Query.</summary>
    public required bool CanListTargets { get; init; }

    /// <summary>Null unless the server is upgraded to Prometheus 3.</summary>
    public UpgradeImpact? Upgrade { get; init; }

    public async Task RunAsync(List<RulePair> alerts, TraceResult result, CancellationToken cancellationToken)
    {
        var selectorsBefore = ListSelectors(alerts.Select(pair => pair.PreviousRule!), isAfterChange: false);
        var selectorsAfter = ListSelectors(alerts.Select(pair => pair.Rule!), isAfterChange: true);
        var selectors = selectorsBefore.Concat(selectorsAfter).ToList();
        var groupLabels = ListGroupLabels(selectors, alerts);
        var queries = selectors
            .Where(item => !rules.IsComputed(item.Selector.Metric))
            .Select(item => (item.Selector, restrictToTenant(item.Rule, item.Selector.Text)));
        var storedLabels = await new SeriesQuery(server, groupLabels).ReadAsync(queries, cancellationToken);
        var newSelectors = selectorsAfter
            .Select(item => item.Selector)
            .ExceptBy(selectorsBefore.Select(item => Identify(item.Selector)), Identify)
            .ToList();
        var targets = await ReadTargetsAndFiringAlertsAsync(needsIntervals: newSelectors.Count > 0, result, cancellationToken);
        var firedAlerts = request.RoutedRules.Count > 0 ? await server.ListFiredAlertsAsync(cancellationToken) : [];

        bool NeedsMoreSamples(Selector selector) =>
            !selectorsBefore.Exists(former =>
                former.Selector.Metric == selector.Metric && former.Selector.MaxInterval <= selector.MaxInterval
            );
        var series = new SeriesSnapshot(targets, impact, rules).Build(storedLabels, selectorsBefore.Select(item => item.Selector));
        series.ForEach(item => Upgrade?.NormalizeBounds(item));
        var before = new SeriesEvaluator(series, groupLabels, rules, isAfterChange: false);
        var after = new SeriesEvaluator(series, groupLabels, rules, isAfterChange: true)
        {
            NewSelectors = [.. newSelectors.Where(NeedsMoreSamples).Select(Identify)],
        };
        var atMerge = new SeriesEvaluator(series, groupLabels, rules, isAfterChange: true) { Past = before };
        var firedAlertsByName = firedAlerts.ToLookup(alert => alert.Find("alertname"));
        AlertLoss? Trace(RulePair pair)
        {
            try
            {
                var comparison = new DataComparison(pair, rules, before, after);
                result.Instances[pair] = ListInstances(pair, comparison, firedAlertsByName[pair.PreviousRule!.Name]);
                return new[] { comparison.FindLoss(ChangesSeries), comparison.FindMissingHistory(atMerge) }.MaxBy(loss => loss?.Kind);
            }
            catch (RelabelingException error)
            {
                return AlertLoss.MayNotFire(error.Message);
            }
        }

        foreach (var pair in alerts)
        {
            cancellationToken.ThrowIfCancellationRequested();
            result.Losses.AddRange(Trace(pair) is { } loss ? [loss with { Alert = pair.Title }] : []);
        }
    }

    private static (string, TimeSpan) Identify(Selector selector) => (selector.Text, selector.MaxInterval);

    private List<(AlertRule Rule, Selector Selector)> ListSelectors(IEnumerable<AlertRule> alerts, bool isAfterChange) =>
        [
            .. rules
                .AddInputs(alerts, isAfterChange)
                .SelectMany(rule => rules.Analyze(rule)?.Selectors ?? [], (rule, selector) => (rule, selector)),
        ];

    /// <summary>Returns null if labels are rewritten, because that can make any two series equal.</summary>
    private HashSet<string>? ListGroupLabels(List<(AlertRule Rule, Selector Selector)> selectors, List<RulePair> alerts)
    {
        if (impact.Targets.Exists(target => target.RewritesLabels))
        {
            return null;
        }

        var templates = alerts.SelectMany(pair => pair.PreviousRule!.LabelTemplates.Values.Concat(pair.Rule!.LabelTemplates.Values));
        var computedSelectors = selectors
            .Select(item => item.Selector)
            .Where(selector => selector.Metric is null || rules.IsComputed(selector.Metric));
        var isAnyRuleEdited = alerts.Exists(pair => pair.ChangesEvaluation) || request.Change.ChangedMetrics.Count > 0;
        return
        [
            .. request.RoutedLabels,
            .. templates.SelectMany(LabelTemplate.ListLabels),
            .. selectors.SelectMany(item =>
                isAnyRuleEdited
                    ? rules.Analyze(item.Rule)!.NamedLabels.Union(item.Rule.LabelTemplates.Keys)
                    : rules.Analyze(item.Rule)!.LinkedLabels
            ),
            .. computedSelectors.SelectMany(selector => selector.Matchers).Select(matcher => matcher.Label),
            .. impact.Targets.SelectMany(target => target.Target.Labels.KnownValues.Keys),
            .. impact.Targets.Select(target => target.Relabeling).Distinct().SelectMany(relabeling => relabeling.FilteredLabels),
            .. isAnyRuleEdited ? (string[])["job", "instance"] : ["job"],
        ];
    }

    /// <summary>The series of <c>up</c> have the labels of all targets, and are much smaller than the list of targets.</summary>
    private async Task<List<LiveTarget>> ReadTargetsAndFiringAlertsAsync(
        bool needsIntervals,
        TraceResult result,
        CancellationToken cancellationToken
    )
    {
        var samples = await server.QueryAsync($"up or {ServerEvidence.FiringAlerts}", cancellationToken);
        var labelsByIsAlert = samples.ToLookup(
            sample => sample.Labels.Find(Selector.NameLabel) == "ALERTS",
            sample => sample.Labels.Without([Selector.NameLabel, "alertstate"])
        );
        result.Firing.AddRange(labelsByIsAlert[true]);
        if (needsIntervals && CanListTargets)
        {
            await server.ListTargetsAsync("active", pools: null, cancellationToken);
        }

        var reportedTargets = labelsByIsAlert[false]
            .Select(labels => new LiveTarget(Pool: "", AlertLabels.None, labels, default, default, IsUp: true));
        var changedTargets = impact.Targets.Where(change => change.IsFormer || server.KnownTargets is null).Select(change => change.Target);
        return [.. changedTargets, .. server.KnownTargets ?? reportedTargets];
    }

    /// <summary>A rule without series is represented by the alerts that it has fired, or else by its own labels.</summary>
    private List<AlertInstance> ListInstances(RulePair pair, DataComparison comparison, IEnumerable<AlertLabels> firedAlerts)
    {
        var (oldRule, newRule) = (pair.PreviousRule!, pair.Rule!);
        var currentAlerts =
            from result in comparison.PairResults()
            let before = AddRuleLabels(oldRule, result.Before, request.Change.Before)
            select new AlertInstance(before, AddRuleLabels(newRule, result.After, request.Change.After), result.Cause);
        var formerAlerts = firedAlerts.Where(oldRule.MayHaveFired).Select(pair.ApplyLabelEdits).ToList();
        var alerts = comparison.IsDormant ? formerAlerts.Concat(formerAlerts.Count == 0 ? GuessAlerts(pair) : []) : currentAlerts;
        return
        [
            .. alerts.DistinctBy(alert => (alert.Before.ToKey(request.RoutedLabels), alert.After.ToKey(request.RoutedLabels), alert.Cause)),
        ];
    }

    /// <summary>An AlertmanagerConfig matches its own namespace, and an application's series usually have that of its rules.</summary>
    private static IEnumerable<AlertInstance> GuessAlerts(RulePair pair)
    {
        static AlertLabels Guess(AlertRule rule, string namespaceName) =>
            AlertLabels.From(rule.Labels.KnownValues).With("namespace", rule.Labels.Find("namespace") ?? namespaceName);

        return from namespaceName in (string[])["", pair.PreviousRule!.Resource?.Namespace ?? ""]
            select new AlertInstance(Guess(pair.PreviousRule!, namespaceName), Guess(pair.Rule!, namespaceName)) { IsIncomplete = true };
    }

    private static AlertLabels AddRuleLabels(AlertRule rule, Series series, AlertRuleSet ruleSet) =>
        rule
            .LabelTemplates.Aggregate(series.Labels, (labels, label) =>
                LabelTemplate.Expand(label.Value, series.Labels.KnownValues, ruleSet.ExternalLabels) is { } value
                    ? labels.With(label.Key, value)
                    : labels.WithUnknown(label.Key)
            )
            .With("alertname", rule.Name);
}
