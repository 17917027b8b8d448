namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// Finds the alerts that a recently started replica does not fire yet, although its peers do. A new process waits for <c>for</c> again,
/// and Alertmanager resolves an alert that no replica resends, so the peers must keep running until then.
/// </summary>
/// <param name="getReadyTime">Returns the time since a replica's pod became ready.</param>
internal sealed class AlertCatchUp(PrometheusEndpoints endpoints, Func<ReplicaLive, TimeSpan> getReadyTime)
{
    /// <summary>The time to discover the targets and to fill a common range, such as <c>rate(errors[5m])</c>, on an empty volume.</summary>
    private static readonly TimeSpan SampleTime = TimeSpan.FromMinutes(5);

    /// <param name="replicas">The replicas of one shard.</param>
    public async Task<ReplicaLive[]> AddAwaitedAlertsAsync(ReplicaLive[] replicas, CancellationToken cancellationToken)
    {
        // One missed response must not end the wait. The unresponsive replica may fire any alert that is pending on its peers.
        var isAnyUnknown = replicas.Any(HasMissedResponse);
        var rules = replicas.SelectMany(replica => replica.ListAlertRules());
        var firingNames = rules.Where(rule => isAnyUnknown ? rule.IsActive : rule.IsFiring).Select(rule => rule.Name).ToHashSet();

        IEnumerable<LoadedAlertRule> ListRulesInTime(ReplicaLive replica) =>
            from rule in replica.ListAlertRules()
            where firingNames.Contains(rule.Name) && getReadyTime(replica) < GetActivationLimit(rule) + rule.PendingPeriod
            select rule;

        if (replicas.Length < 2 || !replicas.SelectMany(ListRulesInTime).Any())
        {
            return replicas;
        }

        var alertsByReplica = await Task.WhenAll(replicas.Select(replica => ListAlertsAsync(replica, cancellationToken)));
        var hasAllAlerts = !isAnyUnknown && alertsByReplica.All(alerts => alerts is not null);
        var firingAlerts = alertsByReplica.SelectMany(alerts => alerts ?? []).Where(alert => alert.IsFiring).ToLookup(alert => alert.Name);

        ReplicaLive AddAwaitedAlerts(ReplicaLive replica, HashSet<ActiveAlert>? ownAlerts)
        {
            bool IsExpected(ActiveAlert alert, LoadedAlertRule rule) =>
                ownAlerts!.Contains(alert with { IsFiring = false }) || getReadyTime(replica) < GetActivationLimit(rule);

            var awaitedRules = ListRulesInTime(replica)
                .Where(rule =>
                    !hasAllAlerts || firingAlerts[rule.Name].Any(alert => !ownAlerts!.Contains(alert) && IsExpected(alert, rule))
                );
            return replica.GetProcess() is { } process
                ? replica with
                {
                    Server = process with { AwaitedAlerts = [.. awaitedRules.Select(rule => rule.Name)] },
                }
                : replica;
        }

        return [.. replicas.Zip(alertsByReplica, AddAwaitedAlerts)];
    }

    /// <summary>An alert that is not even pending after this time belongs to the peer alone, and must not stop the rollout.</summary>
    private static TimeSpan GetActivationLimit(LoadedAlertRule rule) => SampleTime + (2 * rule.Interval);

    private static bool HasMissedResponse(ReplicaLive replica) =>
        replica is { Ready: true, Terminating: false, Server: null, IsUnreachable: false };

    private async Task<HashSet<ActiveAlert>?> ListAlertsAsync(ReplicaLive replica, CancellationToken cancellationToken) =>
        replica is { Server.Ready: true, Address: { } address } ? await endpoints.ListAlertsAsync(address, cancellationToken) : [];
}
