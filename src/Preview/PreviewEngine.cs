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
        var pairsByChange = changes
            .SelectMany(change => change.Pairs, (change, pair) => (Change: change, Pair: pair))
            .ToLookup(entry => entry.Pair.IsChanged || entry.Change.FindChangedInput(entry.Pair.Rule!) is not null);
        var rules = new List<RulePreview>();
        foreach (var (change, pair) in pairsByChange[true])
        {
            ReportProgress?.Invoke(rules.Count + 1, pairsByChange[true].Count());
            rules.Add(await PreviewRuleAsync(change, pair, cancellationToken));
        }

        var compared = new List<ReroutedAlert>();
        foreach (var (change, pair) in pairsByChange[false].Where(entry => ChangesRouting(entry.Change)))
        {
            compared.AddRange(await CompareRoutesAsync(change, pair, cancellationToken));
        }

        // The diagnoses come last, so that they use only the budget that the counts have left.
        foreach (var (index, (change, pair)) in pairsByChange[true].Index())
        {
            if (rules[index].After is { History.Firings: not null } outcome)
            {
                rules[index] = rules[index] with { After = await DiagnoseAsync(change, pair.Rule!, outcome, cancellationToken) };
            }
        }

        var recordingWarnings = await CheckRecordingsAsync(changes, cancellationToken);
        var rerouted = compared.FindAll(IsRerouted);
        var notes = inputNotes.Union(compared.SelectMany(alert => alert.Before.Caveats.Concat(alert.After.Caveats))).ToList();
        if (compared.Count > 0 && rerouted.Count == 0 && notes.Count == 0)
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

        return new([.. rules], [.. rerouted], [.. notes])
        {
            History = limits.History,
            ServerError = _serverError,
            RecordingWarnings = [.. recordingWarnings],
            HasSkippedChecks = _hasSkippedChecks,
        };
    }

    /// <summary>A typo in a recording rule silences every alert that reads its metric.</summary>
    private async Task<List<(string Metric, string Warning)>> CheckRecordingsAsync(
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

                warnings.AddRange(
                    history.MissingMetrics.Select(metric => (recording.Metric, $"no series match {metric}. Check the spelling"))
                );
            }
        }

        return warnings;
    }

    private static bool IsRerouted(ReroutedAlert alert) =>
        !alert.Before.HasSameReceivers(alert.After) || alert.Before.Conditions != alert.After.Conditions;

    /// <summary>Prefers the alerts that really fired. The prediction from the rule's labels covers the alerts that did not.</summary>
    private async Task<IEnumerable<ReroutedAlert>> CompareRoutesAsync(RuleChange change, RulePair pair, CancellationToken cancellationToken)
    {
        var prediction = await CompareAsync(pair.Former!.Labels, pair.Rule!.Labels);
        if (!pair.Rule.Labels.HasUnknownLabels)
        {
            return [prediction];
        }

        var history = await ReplayAsync(change, pair.Rule, change.After, cancellationToken);
        _hasPredictedRerouting |= history.Failure is not null;
        var differences = new List<ReroutedAlert>();
        foreach (var labels in history.Alerts)
        {
            var alert = await CompareAsync(labels, labels);
            var isListed = differences.Exists(other =>
                other.Before.HasSameReceivers(alert.Before) && other.After.HasSameReceivers(alert.After)
            );
            if (!isListed && (IsRerouted(alert) || !alert.After.Caveats.IsEmpty))
            {
                differences.Add(alert);
            }
        }

        return differences.Exists(IsRerouted) ? differences : [.. differences, prediction];

        async Task<ReroutedAlert> CompareAsync(AlertLabels before, AlertLabels after) =>
            new(
                change.Cluster,
                pair.Title,
                await RouteAsync(change.Before, before, isAfter: false, cancellationToken),
                await RouteAsync(change.After, after, isAfter: true, cancellationToken)
            );
    }

    private bool ChangesRouting(RuleChange change) =>
        change.Before.DeliverySettings != change.After.DeliverySettings
        || change.After.Deliveries.SelectMany(delivery => findRoutes(delivery.Destination)).Any(routes => routes.IsChanged);

    private async Task<RulePreview> PreviewRuleAsync(RuleChange change, RulePair pair, CancellationToken cancellationToken)
    {
        var after = pair.Rule is null ? null : await ReplayAndRouteAsync(change, pair.Rule, isAfter: true, cancellationToken);
        var before = pair.Former is null ? null : await ReplayAndRouteAsync(change, pair.Former, isAfter: false, cancellationToken);
        return new(change.Cluster, pair.Title, before, after)
        {
            Name = (pair.Rule ?? pair.Former!).Name,
            Location = pair.Rule?.Location,
            IsDependent = !pair.IsChanged,
            ChangedFields = pair is { Former: { } former, Rule: { } rule } ? [.. RuleFieldChange.Compare(former, rule)] : [],
        };
    }

    private async Task<RuleOutcome> ReplayAndRouteAsync(
        RuleChange change,
        AlertRule rule,
        bool isAfter,
        CancellationToken cancellationToken
    )
    {
        var rules = isAfter ? change.After : change.Before;
        var history =
            isAfter && change.FindChangedInput(rule) is { } metric
                ? RuleHistory.CreateUnknown($"this change affects the recording rule {metric}, so the stored samples do not apply") with
                {
                    Warnings =
                    [
                        .. change.ListRemovedInputs(rule).Select(input => $"no rule records {input} after this change. Update the alert"),
                    ],
                }
                : await ReplayAsync(change, rule, rules, cancellationToken);
        var prediction = await RouteAsync(rules, rule.Labels, isAfter, cancellationToken);
        List<AlertRoute> routes = history.Alerts.IsEmpty ? [prediction] : [];
        foreach (var labels in history.Alerts)
        {
            routes.Add(await RouteAsync(rules, labels, isAfter, cancellationToken));
        }

        // The label values end here, so no output can contain them.
        return new(
            history with
            {
                Alerts = [],
            },
            AlertRoute.Combine(routes) with
            {
                LosesAlerts = routes.Exists(route => route.IsUndelivered),
            },
            prediction
        );
    }

    private async Task<RuleHistory> ReplayAsync(RuleChange change, AlertRule rule, AlertRuleSet rules, CancellationToken cancellationToken)
    {
        var history = await change.Replayer.ReplayAsync(rule, rules, _budget, cancellationToken);
        RecordServerError(history.Failure);
        return history;
    }

    private async Task<RuleOutcome> DiagnoseAsync(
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
        var results = rules.Caveats.Select(AlertRoute.CreateUnknown).ToList();
        try
        {
            foreach (var delivery in rules.Deliveries)
            {
                foreach (var (before, after, unknownReason) in findRoutes(delivery.Destination))
                {
                    var routes = isAfter ? after : before;
                    results.Add(
                        routes is null
                            ? AlertRoute.CreateUnknown(unknownReason)
                            : await delivery.RouteAsync(labels, routes, cancellationToken)
                    );
                }
            }
        }
        catch (AlertRoutingException failure)
        {
            results.Add(failure.ToRoute());
        }

        _routingTime += time.GetElapsedTime(startedAt);
        return AlertRoute.Combine(results);
    }
}
