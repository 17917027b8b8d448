namespace GitOpsOperator.Preview.Impact;

/// <summary>
/// Decides from the replays of both versions whether an existing alert can still fire, and whether it continues if it fires now. The
/// server evaluates both, so no kind of edit needs a rule of its own.
/// </summary>
internal sealed class VersionComparison(RuleChange change, RulePair pair, AlertPath pathBefore, QueryBudget budget)
{
    private readonly string? _editedRecording = pair.Rule is null ? null : change.FindChangedInput(pair.Rule);

    /// <summary>
    /// The old version's replay with computed recording rules, or null if the alert reads no changed one. If it already differs from the
    /// stored samples, as where Thanos adds labels, the change is not the cause of a difference.
    /// </summary>
    public RuleHistory? ComputedBefore { get; init; }

    private bool ChangesExpression => pair.PreviousRule!.NormalizedExpression != pair.Rule!.NormalizedExpression;

    /// <param name="after">Null if the rule is removed.</param>
    public async Task<AlertLoss?> FindLossAsync(RuleHistory before, RuleHistory? after, CancellationToken cancellationToken)
    {
        if (after is null)
        {
            return FindLossOfRemoval(before);
        }

        if (before is { FiringNow: not null, EvaluationProblem: null } && after.EvaluationProblem is { } problem)
        {
            return new(AlertLossKind.AtRisk, "would fail", problem);
        }

        // The stored samples lack the series that the same change adds, so only the analysis of the targets can judge such a rule.
        var newEmptySelector = after.EmptySelectors.Except((ComputedBefore ?? before).EmptySelectors).FirstOrDefault();
        if (newEmptySelector is not null && change.After.ExpectsNewSeries)
        {
            return before.FiringNow?.Any(IsDelivered) == true && !ListNumbers(pair.PreviousRule!).SequenceEqual(ListNumbers(pair.Rule!))
                ? AlertLoss.MayNotFire("the alert fires, and its new threshold applies to series that do not exist yet")
                : null;
        }

        if (!pair.ChangesEvaluation && _editedRecording is null)
        {
            return null;
        }

        if (before.FiringNow is null || after.FiringNow is null || (before.Failure is null && after.Failure?.IsCausedByRule == true))
        {
            return FindLossWithoutReplay(before, after);
        }

        if (before.FiringNow is [] && after.FiringNow is not [] && newEmptySelector is not null)
        {
            return new(AlertLossKind.AtRisk, "would start to fire", $"no series match {newEmptySelector}");
        }

        var mayLackResults = (_editedRecording is not null || ChangesExpression) && after.FiringNow is [];
        AlertLoss?[] losses =
        [
            mayLackResults ? await FindLossOfAllResultsAsync(ComputedBefore ?? before, after, cancellationToken) : null,
            FindResolution(before.FiringNow, after.FiringNow),
            RelabelsFiringAlert(before, after) && pair.HasLongPendingPeriod
                ? AlertLoss.RestartPendingPeriod("its series get other labels, which")
                : null,
        ];
        return losses.MaxBy(loss => loss?.Kind);
    }

    /// <summary>A rule can have results although one of its parts is broken, or although it never resolves.</summary>
    public static AlertLoss? FindDoubt(RulePreview rule) =>
        rule is { Before: { } before, After: { } after } && after.History.Warnings.Except(before.History.Warnings).Any()
            ? AlertLoss.MayNotFire("the alert preview has a warning")
            : null;

    /// <summary>Prometheus and Alertmanager identify an alert by all its labels, so an alert with other labels is a new one.</summary>
    public bool RelabelsFiringAlert(RuleHistory before, RuleHistory? after)
    {
        if (after?.FiringNow is not [_, ..] firingAfter)
        {
            return false;
        }

        string[] ruleLabels = ["alertname", .. pair.PreviousRule!.LabelTemplates.Keys, .. pair.Rule!.LabelTemplates.Keys];
        var oldKeys = ((ComputedBefore ?? before).FiringNow ?? []).Where(IsDelivered).Select(alert => alert.Without(ruleLabels).ToKey());
        return oldKeys.Except(firingAfter.Select(alert => alert.Without(ruleLabels).ToKey())).Any();
    }

    private static IEnumerable<string> ListNumbers(AlertRule rule) =>
        rule.NormalizedExpression.Split(' ').Where(token => token is [>= '0' and <= '9', ..]).Append($"{rule.Evaluation}");

    private AlertLoss? FindLossOfRemoval(RuleHistory before)
    {
        var hasCopy = change.After.Rules.Any(rule => rule.Definition == pair.PreviousRule!.Definition);
        if (hasCopy || before is { FiringNow: null, Failure.IsCausedByRule: true })
        {
            return null;
        }

        if (before.FiringNow is null)
        {
            return new(AlertLossKind.Undecided, "would stop firing", before.Failure!.Reason);
        }

        return before.FiringNow.Any(IsDelivered)
            ? new(AlertLossKind.AtRisk, "would stop firing", "the rule is removed while the alert fires")
            : null;
    }

    /// <summary>An alert whose old version fails now has nothing to lose.</summary>
    private static AlertLoss? FindLossWithoutReplay(RuleHistory before, RuleHistory after) =>
        (before, after.Failure) switch
        {
            ({ FiringNow: null, Failure.IsCausedByRule: true }, _) => null,
            (_, { IsCausedByRule: true }) => new(AlertLossKind.AtRisk, "may no longer fire", "the server cannot evaluate the new rule"),
            _ => AlertLoss.MayNotFire((after.FiringNow is null ? after : before).Failure!.Reason),
        };

    private async Task<AlertLoss?> FindLossOfAllResultsAsync(
        RuleHistory oldHistory,
        RuleHistory newHistory,
        CancellationToken cancellationToken
    )
    {
        var after = await change.Replayer.ProbeWithoutThresholdsAsync(pair.Rule!, change.ComputedAfter, budget, cancellationToken);
        if (after is { IsCurrent: true, IsAlwaysExcepted: false })
        {
            return null;
        }

        // A join can need its thresholds, because they remove duplicates. Then neither version can be probed.
        var before = await change.Replayer.ProbeWithoutThresholdsAsync(
            pair.PreviousRule!,
            change.ComputedBefore,
            budget,
            cancellationToken
        );

        // A selector without series may wait for a rare event, unless the edit names a metric that does not exist.
        var unknownMetric = newHistory.MissingMetrics.Except(oldHistory.MissingMetrics).FirstOrDefault();
        var removedInput = newHistory.EmptySelectors is [] ? change.ListRemovedInputs(pair.Rule!).FirstOrDefault() : null;
        var mayAwaitEvent = (unknownMetric ?? removedInput) is null && (after.MayAwaitEvent || newHistory.EmptySelectors is not []);
        var emptySelector = unknownMetric ?? newHistory.EmptySelectors.Except(oldHistory.EmptySelectors).FirstOrDefault();
        var cause = (emptySelector, removedInput) switch
        {
            (not null, _) => $"no series match {emptySelector}",
            (_, not null) => $"no rule records {removedInput}",
            _ => $"{DescribeEdit()}, and the alert has no result at any threshold",
        };
        return (before, after) switch
        {
            ({ Failure: { IsCausedByRule: false } failure }, _) => AlertLoss.MayNotFire(failure.Reason),
            ({ HasResults: false }, _) when removedInput is null => null,
            ({ HasResults: null }, { Failure.IsCausedByRule: true }) => null,
            (_, { Failure: { } failure }) => AlertLoss.MayNotFire(failure.Reason),
            ({ IsCurrent: true }, { HasResults: true, IsCurrent: false }) => AlertLoss.MayNotFire($"{cause} now"),
            (_, { HasResults: true, IsAlwaysExcepted: false }) or ({ IsAlwaysExcepted: true }, { IsAlwaysExcepted: true }) => null,
            ({ HasResults: not null }, { HasResults: false }) when !mayAwaitEvent => AlertLoss.CannotFire(cause),
            _ => AlertLoss.MayNotFire(cause),
        };
    }

    private AlertLoss? FindResolution(IReadOnlyList<AlertLabels> firingBefore, IReadOnlyList<AlertLabels> firingAfter)
    {
        if (!ResolvesAny(firingBefore, firingAfter))
        {
            return null;
        }

        var harm = firingAfter is [] ? "would stop firing" : "would stop firing for some series";
        return ComputedBefore is null || ResolvesAny(ComputedBefore.FiringNow ?? [], firingAfter)
            ? new(AlertLossKind.AtRisk, harm, $"{DescribeEdit()} while the alert fires")
            : AlertLoss.MayNotFire(
                ComputedBefore.Failure?.Reason ?? $"the stored samples of {_editedRecording} differ from the result of its current rule"
            );
    }

    /// <summary>An alert continues if one agrees with it on the labels that both versions get from their series.</summary>
    private bool ResolvesAny(IReadOnlyList<AlertLabels> firingBefore, IReadOnlyList<AlertLabels> firingAfter)
    {
        var deliveredAlerts = firingBefore.Where(IsDelivered).ToList();
        var sharedNames = deliveredAlerts.Take(1).SelectMany(alert => alert.KnownValues.Keys).ToHashSet();
        sharedNames.ExceptWith(["alertname", .. pair.PreviousRule!.LabelTemplates.Keys, .. pair.Rule!.LabelTemplates.Keys]);
        foreach (var alert in deliveredAlerts.Concat(firingAfter))
        {
            sharedNames.IntersectWith(alert.KnownValues.Keys);
        }

        return deliveredAlerts
            .Select(alert => alert.ToKey(sharedNames))
            .Except(firingAfter.Select(alert => alert.ToKey(sharedNames)))
            .Any();
    }

    private bool IsDelivered(AlertLabels alert) => !pathBefore.Route(alert).IsUndelivered;

    private string DescribeEdit()
    {
        if (ChangesExpression)
        {
            return "the expression changes";
        }

        return _editedRecording is null ? "the rule's timing or limit changes" : $"the recording rule {_editedRecording} changes";
    }
}
