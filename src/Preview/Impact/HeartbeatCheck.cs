namespace GitOpsOperator.Preview.Impact;

/// <summary>
/// Finds longer pauses between the notifications of an alert that always fires. A rule that reads no series always fires. Any other rule
/// must never resolve in its replay, and must have a receiver to itself, because a neglected incident does not resolve either.
/// </summary>
internal sealed class HeartbeatCheck(RuleChange change, DeliveryCheck delivery, QueryBudget budget)
{
    private ILookup<string, AlertRule> RulesByReceiver =>
        field ??= change
            .Before.Rules.SelectMany(rule => delivery.Before.Route(rule.Labels).PossibleReceivers, (rule, receiver) => (rule, receiver))
            .ToLookup(item => item.receiver.Name, item => item.rule);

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
            where rule.ReadsNoSeries || RulesByReceiver[pause.Receiver.Name].All(other => ReferenceEquals(other, rule))
            select pause.Loss
        ).ToList();
        if (losses.Count == 0 || rule.ReadsNoSeries)
        {
            return losses;
        }

        var history = await change.Replayer.ReplayAsync(rule, change.Before, budget, cancellationToken);
        if (history.FiringNow is not { } firingAlerts)
        {
            return [AlertLoss.MayNotNotify($"the alert repeats less often, and {history.Failure!.Reason}")];
        }

        var hasResolved = history.Firings?.Count + history.Firings?.AlreadyFiring > firingAlerts.Count;
        return firingAlerts.Count == 0 || hasResolved ? [] : losses;
    }
}
