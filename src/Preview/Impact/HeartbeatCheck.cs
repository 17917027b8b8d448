namespace GitOpsOperator.Preview.Impact;

/// <summary>
/// Finds longer pauses between the notifications of an alert that always fires. A constant always fires, and any other rule must never
/// resolve in its replay. If it reads series, it must also have a receiver to itself, because a neglected incident does not resolve either.
/// </summary>
internal sealed class HeartbeatCheck(RuleChange change, DeliveryCheck delivery, QueryBudget budget)
{
    /// <summary>An alert resolves during a gap in the server's data, and is pending for a while after it.</summary>
    private const double MinFiringShare = 0.95;

    private static readonly string[] Filters = ["==", "!=", "<", "<=", ">", ">=", "and", "unless"];

    /// <summary>Ignores the labels that only a series can have, because with them most rules might reach any receiver.</summary>
    private ILookup<string, AlertRule> RulesByReceiver =>
        field ??= (
            from rule in change.Before.Rules
            from receiver in delivery.Before.Route(AlertLabels.From(rule.Labels.KnownValues)).PossibleReceivers
            select (receiver.Name, rule)
        ).ToLookup(item => item.Name, item => item.rule);

    public async Task<IEnumerable<AlertLoss>> FindLossesAsync(
        RulePair pair,
        List<ReroutedAlert> routes,
        CancellationToken cancellationToken
    )
    {
        var rule = pair.PreviousRule!;
        var losses = (
            from route in routes
            from pause in TimingComparison.FindLongerPauses(route.Before, route.After)
            where rule.ReadsNoSeries || RulesByReceiver[pause.Receiver.Name].SequenceEqual([rule])
            select pause.Loss
        ).ToList();
        var isConstant = rule.ReadsNoSeries && !rule.NormalizedExpression.Split(' ').Intersect(Filters).Any();
        if (losses.Count == 0 || isConstant)
        {
            return losses;
        }

        var history = await change.Replayer.ReplayAsync(rule, change.Before, budget, cancellationToken);
        if (history.FiringNow is not { } firingAlerts)
        {
            return [AlertLoss.MayNotNotify($"the alert repeats less often, and {history.Failure!.Reason}")];
        }

        var hasResolved =
            history.Firings is { } firings
            && (rule.ReadsNoSeries || firings.Count + firings.AlreadyFiring > firingAlerts.Count)
            && firings.Duration < firings.Covered * firingAlerts.Count * MinFiringShare;
        return firingAlerts.Count == 0 || hasResolved ? [] : losses;
    }
}
