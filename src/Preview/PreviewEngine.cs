namespace GitOpsOperator.Preview;

/// <summary>Follows the existing alerts through a change, and replays the changed rules. Use one instance for each preview.</summary>
public sealed class PreviewEngine(Func<AlertDestination, IReadOnlyList<RouteChange>> findRoutes, PreviewLimits limits, TimeProvider time)
{
    private readonly QueryBudget _budget = new(limits, time);
    private readonly List<AlertLoss> _losses = [];
    private readonly List<string> _relabeledAlerts = [];
    private bool _hasSkippedChecks;
    private string? _serverError;
    private string? _temporaryFailure;

    /// <summary>Receives the number of the current rule and the number of all rules.</summary>
    public Action<int, int>? ReportProgress { get; init; }

    /// <param name="inputNotes">The remarks about inputs that could not be read.</param>
    public async Task<AlertPreview> RunAsync(
        IReadOnlyList<RuleChange> changes,
        IReadOnlyList<string> inputNotes,
        CancellationToken cancellationToken
    )
    {
        // The existing alerts decide the verdict, so their queries come first.
        var impact = await new ImpactAnalysis(changes, findRoutes, _budget).RunAsync(cancellationToken);
        impact.Failures.ForEach(RecordServerError);
        _losses.AddRange(impact.Losses);
        var rulesByIsAffected = changes.SelectMany(ListServerRules).ToLookup(rule => rule.IsAffected);
        var unaffectedRules = rulesByIsAffected[false];

        // The budget may not last for all rules.
        var affectedRules = rulesByIsAffected[true].OrderByDescending(rule => rule.Pair.ChangesEvaluation || !rule.Pair.IsChanged).ToList();

        var rulePreviews = new List<RulePreview>();
        foreach (var (change, rulePair) in affectedRules)
        {
            ReportProgress?.Invoke(rulePreviews.Count + 1, affectedRules.Count);
            rulePreviews.Add(await PreviewRuleAsync(change, rulePair, cancellationToken));
        }

        // The diagnoses come last, so that they use only the budget that the counts have left.
        var diagnosedPreviews = new List<RulePreview>();
        foreach (var (affectedRule, rulePreview) in affectedRules.Zip(rulePreviews))
        {
            diagnosedPreviews.Add(await DiagnoseIfReplayedAsync(affectedRule, rulePreview, cancellationToken));
            AddIfWorse(VersionComparison.FindDoubt(diagnosedPreviews[^1]), affectedRule.Change, affectedRule.Pair);
        }

        var recordingWarnings = await CollectRecordingWarningsAsync(changes, cancellationToken);
        var routeComparisons = unaffectedRules.SelectMany(rule => impact.Routes[rule.Pair]).ToList();
        var reroutedAlerts = routeComparisons.Where(alert => alert.IsRerouted);
        return new([.. diagnosedPreviews], [.. reroutedAlerts], [.. ListNotes(inputNotes, routeComparisons)])
        {
            Losses = [.. _losses],
            Renotified = [.. impact.Renotified.Union(_relabeledAlerts).Except(_losses.Select(loss => loss.Alert))],
            Reworded = [.. unaffectedRules.Where(rule => rule.Pair.IsChanged).Select(DescribeRewordedRule)],
            History = limits.History,
            ServerError = _serverError,
            Failure = _serverError,
            TemporaryFailure = _temporaryFailure,
            RecordingWarnings = [.. recordingWarnings],
            HasSkippedChecks = _hasSkippedChecks,
        };
    }

    private static RulePreview DescribeRewordedRule(ServerRule rule)
    {
        var route = AlertRoute.CreateUnknown("receivers are unknown, because only annotations change");
        var outcome = new RuleOutcome(RuleHistory.CreateUnknown("only annotations change"), route, route);
        return CreateRulePreview(rule.Change, rule.Pair, outcome, outcome);
    }

    private async Task<RulePreview> DiagnoseIfReplayedAsync(ServerRule rule, RulePreview preview, CancellationToken cancellationToken)
    {
        if (preview.After is not { History.Firings: not null } outcome || rule.Change.FindChangedInput(rule.Pair.Rule!) is not null)
        {
            return preview;
        }

        var diagnosedOutcome = await AddDiagnosisAsync(rule.Change, rule.Pair.Rule!, outcome, cancellationToken);
        return preview with { After = diagnosedOutcome };
    }

    private static IEnumerable<ServerRule> ListServerRules(RuleChange change) =>
        change.Pairs.Select(rulePair => new ServerRule(change, rulePair));

    private List<string> ListNotes(IReadOnlyList<string> inputNotes, List<ReroutedAlert> routeComparisons)
    {
        var routingCaveats = routeComparisons.SelectMany(alert => alert.Before.Caveats.Concat(alert.After.Caveats));
        var notes = inputNotes.Union(routingCaveats).ToList();
        var keepsAllReceivers = routeComparisons.Count > 0 && !routeComparisons.Exists(alert => alert.IsRerouted);
        if (keepsAllReceivers && notes.Count == 0)
        {
            notes.Add("the existing alerting rules keep their receivers");
        }

        if (_hasSkippedChecks)
        {
            notes.Add("some checks of the changed rules did not finish, so a warning may be missing");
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
                var history = await ReplayAndRecordServerErrorAsync(change, recording.Rule, change.After, cancellationToken);
                var isCheckInconclusive = history is { Failure: not null, MissingMetrics: [] };
                _hasSkippedChecks |= isCheckInconclusive;
                if (history.Failure is { Kind: ReplayFailureKind.EvaluationError } failure)
                {
                    warnings.Add((recording.Metric, failure.Reason));
                }

                foreach (var missingMetric in change.After.ExpectsNewSeries ? [] : history.MissingMetrics)
                {
                    warnings.Add((recording.Metric, $"no series match {missingMetric}. Check the spelling"));
                }
            }
        }

        return warnings;
    }

    private async Task<RulePreview> PreviewRuleAsync(RuleChange change, RulePair rulePair, CancellationToken cancellationToken)
    {
        var (_, newRule, oldRule) = rulePair;
        var after = newRule is null ? null : await ReplayNewRuleAsync(change, newRule, cancellationToken);
        var before = oldRule is null ? null : await ReplayAndRecordServerErrorAsync(change, oldRule, change.Before, cancellationToken);
        var pathBefore = AlertPath.Create(change, findRoutes, isAfterChange: false);
        var pathAfter = AlertPath.Create(change, findRoutes, isAfterChange: true);
        if (before is not null)
        {
            var computedBefore =
                newRule is null || change.FindChangedInput(newRule) is null
                    ? null
                    : await ReplayAndRecordServerErrorAsync(change, oldRule!, change.ComputedBefore, cancellationToken);
            var comparison = new VersionComparison(change, rulePair, pathBefore, _budget) { ComputedBefore = computedBefore };
            AddIfWorse(await comparison.FindLossAsync(before, after, cancellationToken), change, rulePair);
            _relabeledAlerts.AddRange(comparison.RelabelsFiringAlert(before, after) ? [rulePair.Title] : []);

            // A warning about the input of a recording rule is new only if the old recording rule does not have it.
            before = before with { Warnings = [.. before.Warnings, .. computedBefore?.Warnings ?? []] };
        }

        return CreateRulePreview(change, rulePair, Route(oldRule, before, pathBefore), Route(newRule, after, pathAfter));
    }

    private async Task<RuleHistory> ReplayNewRuleAsync(RuleChange change, AlertRule rule, CancellationToken cancellationToken)
    {
        var history = await ReplayAndRecordServerErrorAsync(change, rule, change.ComputedAfter, cancellationToken);
        var warnings = change.ListRemovedInputs(rule).Select(input => $"no rule records {input} after this change. Update the alert");
        return history with { Warnings = [.. history.Warnings, .. warnings] };
    }

    /// <summary>The analysis of targets and routes has the more precise cause, and knows whether a removed rule has moved.</summary>
    private void AddIfWorse(AlertLoss? loss, RuleChange change, RulePair rulePair)
    {
        bool IsSameAlert(AlertLoss other) => (other.Cluster, other.Alert) == (change.Cluster, rulePair.Title);

        if (loss is not null && !_losses.Exists(other => IsSameAlert(other) && (other.Kind >= loss.Kind || rulePair.Rule is null)))
        {
            _losses.RemoveAll(other => IsSameAlert(other) && other.Kind == AlertLossKind.Undecided);
            _losses.Add(loss with { Cluster = change.Cluster, Alert = rulePair.Title });
        }
    }

    private static RulePreview CreateRulePreview(RuleChange change, RulePair rulePair, RuleOutcome? before, RuleOutcome? after) =>
        new(change.Cluster, rulePair.Title, before, after)
        {
            Name = (rulePair.Rule ?? rulePair.PreviousRule!).Name,
            Summary = (rulePair.Rule ?? rulePair.PreviousRule!).Summary,
            Location = rulePair.Rule?.Location,
            IsDependent = !rulePair.IsChanged,
            ChangedFields = rulePair.ChangedFields,
        };

    private static RuleOutcome? Route(AlertRule? rule, RuleHistory? history, AlertPath path)
    {
        if (rule is null || history is null)
        {
            return null;
        }

        var predictedRoute = path.Route(rule.Labels);
        var firedRoutes = history.Alerts.Select(path.Route).ToList();
        var routes = firedRoutes.Count > 0 ? firedRoutes : [predictedRoute];

        // The label values end here, so no output can contain them.
        var historyWithoutLabels = history with { Alerts = [], FiringNow = null };
        var combinedRoute = AlertRoute.Combine(routes) with { LosesAlerts = routes.Exists(route => route.IsUndelivered) };
        return new(historyWithoutLabels, combinedRoute, predictedRoute);
    }

    private async Task<RuleHistory> ReplayAndRecordServerErrorAsync(
        RuleChange change,
        AlertRule rule,
        AlertRuleSet ruleSet,
        CancellationToken cancellationToken
    )
    {
        var history = await change.Replayer.ReplayAsync(rule, ruleSet, _budget, cancellationToken);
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
            _temporaryFailure ??= failure.IsRejection ? null : failure.Reason;
        }
    }

    /// <summary>Both versions of an alerting rule, together with the change of the server that evaluates the rule.</summary>
    private sealed record ServerRule(RuleChange Change, RulePair Pair)
    {
        /// <summary>True if more than the rule's annotations, or one of the recording rules that it reads, has changed.</summary>
        public bool IsAffected =>
            (Pair.IsChanged && !RuleFieldChange.AreOnlyAnnotations(Pair.ChangedFields)) || Change.FindChangedInput(Pair.Rule!) is not null;
    }
}
