namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// Finds the alerts that a recently started replica does not fire yet, although its peers do. A new process waits for <c>for</c> again,
/// and Alertmanager resolves an alert that no replica resends, so the peers must keep running until then. This wait has a time limit.
/// <see cref="AlertLossCheck"/> finds the alerts for which a rollout waits without a limit.
/// </summary>
internal sealed class AlertCatchUp(PrometheusEndpoints endpoints, ReadAlertInputs readInputs, AlertLossCheck lossCheck)
{
    /// <param name="replicas">The replicas of one shard.</param>
    public async Task<ReplicaLive[]> AddMissingAlertsAsync(ReplicaAlerts[] replicas, CancellationToken cancellationToken)
    {
        // One missed response must not end the wait. The unresponsive replica may fire any alert that is pending on its peers.
        var isAnyUnknown = replicas.Any(replica => replica.HasMissedResponse);
        var rules = replicas.SelectMany(replica => replica.Replica.ListAlertRules()).ToList();
        var firingNames = rules.Where(rule => isAnyUnknown ? rule.IsActive : rule.IsFiring).Select(rule => rule.Name).ToHashSet();

        IEnumerable<LoadedAlertRule> ListRulesInTime(ReplicaAlerts replica) =>
            from rule in replica.Replica.ListAlertRules()
            where firingNames.Contains(rule.Name) && replica.ReadyTime < AlertInputs.CommonRange + (2 * rule.Interval) + rule.PendingPeriod
            select rule;

        var hasCanary = rules.Count > 0 && replicas.Any(replica => replicas.Any(replica.IsCanaryFor));
        if (replicas.Length < 2 || !(hasCanary || replicas.SelectMany(ListRulesInTime).Any()))
        {
            return [.. replicas.Select(replica => replica.Replica)];
        }

        var shard = await Task.WhenAll(replicas.Select(replica => AddAlertsAsync(replica, cancellationToken)));
        var hasAllAlerts = !isAnyUnknown && shard.All(replica => replica.Alerts is not null);
        var allAlerts = shard.SelectMany(replica => replica.Alerts?.Values.ToList() ?? []);
        var firingAlerts = allAlerts.Where(alert => alert.IsFiring).ToLookup(alert => alert.Name);

        async Task<ReplicaLive> AddMissingAsync(ReplicaAlerts replica)
        {
            bool IsExpected(ActiveAlert alert, LoadedAlertRule rule) =>
                replica.Alerts!.TryGetValue(alert.Selector, out var ownAlert)
                    ? !ownAlert.IsFiring
                    : replica.ReadyTime < GetActivationLimit(replica, rule, alert, shard);

            if (replica.Replica.GetProcess() is not { } process)
            {
                return replica.Replica;
            }

            var awaitedRules = ListRulesInTime(replica)
                .Where(rule => !hasAllAlerts || firingAlerts[rule.Name].Any(alert => IsExpected(alert, rule)));
            var lostAlerts = await lossCheck.ListLostAlertsAsync(replica, shard, cancellationToken);
            return replica.Replica with
            {
                Server = process with { AwaitedAlerts = [.. awaitedRules.Select(rule => rule.Name)], LostAlerts = lostAlerts },
            };
        }

        return await Task.WhenAll(shard.Select(AddMissingAsync));
    }

    /// <summary>
    /// Returns the time after which an alert that is not even pending is no longer awaited. A canary needs no margin, because the check for
    /// lost alerts holds its rollout. Neither does an alert about a replica, which may never appear.
    /// </summary>
    private TimeSpan GetActivationLimit(ReplicaAlerts replica, LoadedAlertRule rule, ActiveAlert alert, ReplicaAlerts[] shard)
    {
        var sampleTime = shard.Any(other => replica.IsCanaryFor(other) || other.IsSubjectOf(alert))
            ? replica.ScrapeTime + readInputs(rule, replica.Replica.GetProcess()!.Work).FillTime
            : AlertInputs.CommonRange;
        return new[] { sampleTime, AlertInputs.CommonRange }.Min() + (2 * rule.Interval);
    }

    private async Task<ReplicaAlerts> AddAlertsAsync(ReplicaAlerts replica, CancellationToken cancellationToken) =>
        replica with
        {
            Alerts = replica.Replica is { Server.Ready: true, Address: { } address }
                ? await endpoints.ListAlertsAsync(address, cancellationToken)
                : [],
        };
}
