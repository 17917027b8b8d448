namespace GitOpsOperator.Preview;

/// <summary>Replays the changed rules and routes their alerts. Use one instance for each preview.</summary>
public sealed class PreviewEngine(Func<AlertDestination, IReadOnlyList<RouteChange>> findRoutes, PreviewLimits limits, TimeProvider time)
{
    private readonly QueryBudget _budget = new(limits, time);
    private TimeSpan _routingTime;
    private bool _hasPredictedRerouting;
    private bool _hasSkippedChecks;
    private string? _serverError;

    /// <summary>Receives the number of the current rule and the number of all rules.</summary>
    public Action<int, int>? ReportProgress { get; init; }

    /// <param name="inputNotes">The remarks about inputs that could not be read.</param>
    public async Task<AlertPreview> RunAsync(
        IReadOnlyList<RuleChange> changes,
        IReadOnlyList<string> inputNotes,
        CancellationToken cancellationToken
    )
    {
        var rulesByIsAffected = changes.SelectMany(ListServerRules).ToLookup(rule => rule.IsAffected);
        var affectedRules = rulesByIsAffected[true].ToList();
        var unaffectedRules = rulesByIsAffected[false];

        var rulePreviews = new List<RulePreview>();
        foreach (var (change, rulePair) in affectedRules)
        {
            ReportProgress?.Invoke(rulePreviews.Count + 1, affectedRules.Count);
            rulePreviews.Add(await PreviewRuleAsync(change, rulePair, cancellationToken));
        }

        var routeComparisons = new List<ReroutedAlert>();
        foreach (var (change, rulePair) in unaffectedRules.Where(rule => ChangesRouting(rule.Change)))
        {
            routeComparisons.AddRange(await CompareRoutesAsync(change, rulePair, cancellationToken));
        }

        // The diagnoses come last, so that they use only the budget that the counts have left.
        foreach (var (index, (change, rulePair)) in affectedRules.Index())
        {
            if (rulePreviews[index].After is { History.Firings: not null } outcome)
            {
                var diagnosedOutcome = await AddDiagnosisAsync(change, rulePair.Rule!, outcome, cancellationToken);
                rulePreviews[index] = rulePreviews[index] with { After = diagnosedOutcome };
            }
        }

        var recordingWarnings = await CollectRecordingWarningsAsync(changes, cancellationToken);
        return new([.. rulePreviews], [.. routeComparisons.Where(IsRerouted)], [.. ListNotes(inputNotes, routeComparisons)])
        {
            History = limits.History,
            ServerError = _serverError,
            RecordingWarnings = [.. recordingWarnings],
            HasSkippedChecks = _hasSkippedChecks,
        };
    }

    private static IEnumerable<ServerRule> ListServerRules(RuleChange change) =>
        change.Pairs.Select(rulePair => new ServerRule(change, rulePair));

    private List<string> ListNotes(IReadOnlyList<string> inputNotes, List<ReroutedAlert> routeComparisons)
    {
        var routingCaveats = routeComparisons.SelectMany(alert => alert.Before.Caveats.Concat(alert.After.Caveats));
        var notes = inputNotes.Union(routingCaveats).ToList();
        var keepsAllReceivers = routeComparisons.Count > 0 && !routeComparisons.Exists(IsRerouted);
        if (keepsAllReceivers && notes.Count == 0)
        {
            notes.Add("the existing alerting rules keep their receivers");
        }

        if (_hasSkippedChecks)
        {
            notes.Add("some checks of the changed rules did not finish, so a warning may be missing");
        }

        if (_hasPredictedRerouting)
        {
            notes.Add("some unchanged rules could not be replayed, so their receivers are predicted from their labels");
        }

        return notes;
    }

    /// <summary>A typo in a recording rule silences every alert that reads its metric.</summary>
    private async Task<List<(string Metric, string Warning)>> CollectRecordingWarningsAsync(
        IReadOnlyList<RuleChange> changes,
        CancellationToken cancellationToken
    )
    {
        var warnings = new List<(string, string)>();
        foreach (var change in changes)
        {
            foreach (var recording in change.ListCheckableRecordings())
            {
                var history = await ReplayAsync(change, recording.Rule, change.After, cancellationToken);
                _hasSkippedChecks |= history is { Failure: not null, MissingMetrics: [] };
                if (history.Failure is { Kind: ReplayFailureKind.EvaluationError } failure)
                {
                    warnings.Add((recording.Metric, failure.Reason));
                }

                foreach (var missingMetric in history.MissingMetrics)
                {
                    warnings.Add((recording.Metric, $"no series match {missingMetric}. Check the spelling"));
                }
            }
        }

        return warnings;
    }

    private static bool IsRerouted(ReroutedAlert alert) =>
        !alert.Before.HasSameReceivers(alert.After) || alert.Before.ConditionsDigest != alert.After.ConditionsDigest;

    /// <summary>Prefers the alerts that really fired. The prediction from the rule's labels covers the alerts that did not.</summary>
    private async Task<IEnumerable<ReroutedAlert>> CompareRoutesAsync(
        RuleChange change,
        RulePair rulePair,
        CancellationToken cancellationToken
    )
    {
        async Task<ReroutedAlert> RouteBeforeAndAfterAsync(AlertLabels labelsBefore, AlertLabels labelsAfter)
        {
            var routeBefore = await RouteAsync(change.Before, labelsBefore, isAfter: false, cancellationToken);
            var routeAfter = await RouteAsync(change.After, labelsAfter, isAfter: true, cancellationToken);
            return new(change.Cluster, rulePair.Title, routeBefore, routeAfter);
        }

        var predictedAlert = await RouteBeforeAndAfterAsync(rulePair.PreviousRule!.Labels, rulePair.Rule!.Labels);
        if (!rulePair.Rule.Labels.HasUnknownLabels)
        {
            return [predictedAlert];
        }

        var history = await ReplayAsync(change, rulePair.Rule, change.After, cancellationToken);
        _hasPredictedRerouting |= history.Failure is not null;
        var alertsToReport = new List<ReroutedAlert>();
        foreach (var labels in history.Alerts)
        {
            var firedAlert = await RouteBeforeAndAfterAsync(labels, labels);
            var isDuplicate = alertsToReport.Exists(listedAlert => HaveSameReceivers(listedAlert, firedAlert));
            var isReroutedOrUncertain = IsRerouted(firedAlert) || !firedAlert.After.Caveats.IsEmpty;
            if (isReroutedOrUncertain && !isDuplicate)
            {
                alertsToReport.Add(firedAlert);
            }
        }

        return alertsToReport.Exists(IsRerouted) ? alertsToReport : [.. alertsToReport, predictedAlert];
    }

    private static bool HaveSameReceivers(ReroutedAlert first, ReroutedAlert second) =>
        first.Before.HasSameReceivers(second.Before) && first.After.HasSameReceivers(second.After);

    private bool ChangesRouting(RuleChange change) =>
        change.Before.DeliverySettings != change.After.DeliverySettings
        || change.After.Deliveries.SelectMany(delivery => findRoutes(delivery.Destination)).Any(routes => routes.IsChanged);

    private async Task<RulePreview> PreviewRuleAsync(RuleChange change, RulePair rulePair, CancellationToken cancellationToken)
    {
        var (title, newRule, oldRule) = rulePair;
        var outcomeAfter = newRule is null ? null : await ReplayAndRouteAsync(change, newRule, isAfter: true, cancellationToken);
        var outcomeBefore = oldRule is null ? null : await ReplayAndRouteAsync(change, oldRule, isAfter: false, cancellationToken);
        var changedFields = oldRule is null || newRule is null ? [] : RuleFieldChange.Compare(oldRule, newRule);
        return new(change.Cluster, title, outcomeBefore, outcomeAfter)
        {
            Name = (newRule ?? oldRule!).Name,
            Location = newRule?.Location,
            IsDependent = !rulePair.IsChanged,
            ChangedFields = [.. changedFields],
        };
    }

    private async Task<RuleOutcome> ReplayAndRouteAsync(
        RuleChange change,
        AlertRule rule,
        bool isAfter,
        CancellationToken cancellationToken
    )
    {
        var ruleSet = isAfter ? change.After : change.Before;
        var changedInputMetric = isAfter ? change.FindChangedInput(rule) : null;
        var history = changedInputMetric is null
            ? await ReplayAsync(change, rule, ruleSet, cancellationToken)
            : CreateHistoryForChangedInput(change, rule, changedInputMetric);
        var predictedRoute = await RouteAsync(ruleSet, rule.Labels, isAfter, cancellationToken);
        List<AlertRoute> routes = history.Alerts.IsEmpty ? [predictedRoute] : [];
        foreach (var labels in history.Alerts)
        {
            routes.Add(await RouteAsync(ruleSet, labels, isAfter, cancellationToken));
        }

        // The label values end here, so no output can contain them.
        var historyWithoutLabels = history with
        {
            Alerts = [],
        };
        var combinedRoute = AlertRoute.Combine(routes) with { LosesAlerts = routes.Exists(route => route.IsUndelivered) };
        return new(historyWithoutLabels, combinedRoute, predictedRoute);
    }

    private static RuleHistory CreateHistoryForChangedInput(RuleChange change, AlertRule rule, string changedMetric)
    {
        var reason = $"this change affects the recording rule {changedMetric}, so the stored samples do not apply";
        var warnings = change.ListRemovedInputs(rule).Select(input => $"no rule records {input} after this change. Update the alert");
        return RuleHistory.CreateUnknown(reason) with { Warnings = [.. warnings] };
    }

    private async Task<RuleHistory> ReplayAsync(RuleChange change, AlertRule rule, AlertRuleSet rules, CancellationToken cancellationToken)
    {
        var history = await change.Replayer.ReplayAsync(rule, rules, _budget, cancellationToken);
        RecordServerError(history.Failure);
        return history;
    }

    private async Task<RuleOutcome> AddDiagnosisAsync(
        RuleChange change,
        AlertRule rule,
        RuleOutcome outcome,
        CancellationToken cancellationToken
    )
    {
        var (warnings, notes, failure) = await change.Replayer.DiagnoseAsync(rule, outcome.HasFired, _budget, cancellationToken);
        RecordServerError(failure);
        _hasSkippedChecks |= failure is not null;
        var history = outcome.History;
        return outcome with
        {
            History = history with { Warnings = [.. history.Warnings.Union(warnings)], Notes = [.. history.Notes.Union(notes)] },
        };
    }

    private void RecordServerError(ReplayFailure? failure)
    {
        if (failure is { Kind: ReplayFailureKind.ServerError })
        {
            _serverError ??= failure.Reason;
        }
    }

    private async Task<AlertRoute> RouteAsync(AlertRuleSet rules, AlertLabels labels, bool isAfter, CancellationToken cancellationToken)
    {
        if (_routingTime >= limits.Timeout)
        {
            return AlertRoute.CreateUnknown(
                $"some receivers are unknown, because the preview reached its time limit ({limits.Settings.Timeout})"
            );
        }

        var startedAt = time.GetTimestamp();
        var alertRoutes = rules.Caveats.Select(AlertRoute.CreateUnknown).ToList();
        try
        {
            foreach (var delivery in rules.Deliveries)
            {
                foreach (var routeChange in findRoutes(delivery.Destination))
                {
                    var routingTree = isAfter ? routeChange.After : routeChange.Before;
                    var alertRoute = routingTree is null
                        ? AlertRoute.CreateUnknown(routeChange.UnknownReason)
                        : await delivery.RouteAsync(labels, routingTree, cancellationToken);
                    alertRoutes.Add(alertRoute);
                }
            }
        }
        catch (AlertRoutingException failure)
        {
            alertRoutes.Add(failure.ToRoute());
        }

        _routingTime += time.GetElapsedTime(startedAt);
        return AlertRoute.Combine(alertRoutes);
    }

    /// <summary>Both versions of an alerting rule, together with the change of the server that evaluates the rule.</summary>
    private sealed record ServerRule(RuleChange Change, RulePair Pair)
    {
        /// <summary>True if the rule or one of the recording rules that it reads has changed.</summary>
        public bool IsAffected => Pair.IsChanged || Change.FindChangedInput(Pair.Rule!) is not null;
    }
}
