namespace GitOpsOperator.Domains.Prometheus.Resharding;

/// <summary>A replica that scrapes targets and sends alerts.</summary>
/// <param name="LoadedAt">The timestamp at which the replica was first observed with its current share of the targets.</param>
internal sealed record ShardReplica(int Shard, string PodUid, PrometheusProcess Process, long LoadedAt, List<RecentAlert> Alerts)
{
    /// <inheritdoc cref="PrometheusFiles.NextShardCount"/>
    public int? NextShards { get; init; }

    public IEnumerable<string> ListKeys(RecentAlertState state) => Alerts.Where(alert => alert.State == state).Select(alert => alert.Key);
}

/// <summary>Compares the alerts of all shards during a handover. This class has no side effects.</summary>
internal sealed class ShardAlerts(List<ShardReplica> allReplicas, int desiredShards)
{
    /// <summary>The longest <c>for</c> that delays a handover. The old shards load no new files in the meantime.</summary>
    public static readonly TimeSpan MaxPendingPeriod = TimeSpan.FromHours(1);

    private static readonly TimeSpan MaxInterval = TimeSpan.FromMinutes(2);

    private readonly List<ShardReplica> _replicas = allReplicas;

    /// <summary>The shards on which an alert fires, unless one of their replicas sends it as resolved.</summary>
    private readonly ILookup<string, (double ActiveAt, int Shard)> _sendersByKey = allReplicas
        .SelectMany(replica => replica.Alerts, (replica, alert) => (replica.Shard, Alert: alert))
        .GroupBy(item => (item.Alert.Key, item.Shard), item => item.Alert)
        .Where(copies => copies.Any(alert => alert.State == RecentAlertState.Firing) && copies.All(alert => alert.ActiveAt > 0))
        .ToLookup(copies => copies.Key.Key, copies => (copies.Min(alert => alert.ActiveAt), copies.Key.Shard));

    /// <summary>Returns true if a replica that scrapes its new targets may yet fire an alert that an old shard fires.</summary>
    public bool IsBehind(ShardReplica replica, TimeSpan timeSinceLoad)
    {
        var hasNewTargets = replica.Process.ScrapingShards == desiredShards || replica.NextShards == desiredShards;
        if (!hasNewTargets || replica.Shard >= desiredShards)
        {
            return false;
        }

        var awaitedKeys = ListFiringKeys(
                _replicas.Where(peer => peer.Process.ScrapingShards != desiredShards && peer.Shard != replica.Shard)
            )
            .Except(ListFiringKeys(_replicas.Where(peer => peer.Shard == replica.Shard)))
            .ToHashSet();
        var isPending = awaitedKeys.Overlaps(replica.ListKeys(RecentAlertState.Pending));
        return awaitedKeys.Count > 0 && timeSinceLoad < GetWarmUp(replica.Process) + (isPending ? MaxPendingPeriod : TimeSpan.Zero);
    }

    /// <summary>
    /// Lists the alerts that a shard must not send, because another shard does. Among the shards that fire an alert, the one that started
    /// last has taken over its target, and sends it. A muted alert therefore always has a sender.
    /// </summary>
    public IEnumerable<AlertLabels> ListMuted(int shard)
    {
        var ownAlerts = _replicas.Where(replica => replica.Shard == shard).SelectMany(replica => replica.Alerts).ToList();
        bool IsSentElsewhere(string key, double activeAt) =>
            _sendersByKey[key]
                .Any(sender =>
                    sender.Shard != shard && (activeAt == 0 || (sender.Shard < desiredShards && sender.CompareTo((activeAt, shard)) > 0))
                );

        var labelNamesByAlertName = ownAlerts
            .SelectMany(alert => alert.Labels.KnownValues.Keys, (alert, name) => (Alert: alert.Labels.Find("alertname"), Label: name))
            .Distinct()
            .ToLookup(item => item.Alert, item => item.Label);

        // The empty labels keep a rule from matching an alert that has further labels.
        return ownAlerts
            .GroupBy(alert => alert.Key)
            .Where(copies => IsSentElsewhere(copies.Key, copies.Min(alert => alert.ActiveAt)))
            .Select(copies => copies.First())
            .OrderBy(alert => alert.Key, StringComparer.Ordinal)
            .Select(alert =>
                AlertLabels.From(
                    labelNamesByAlertName[alert.Labels.Find("alertname")]
                        .ToImmutableDictionary(name => name, name => alert.Labels.Find(name)!)
                )
            );
    }

    private static IEnumerable<string> ListFiringKeys(IEnumerable<ShardReplica> peers) =>
        peers.SelectMany(peer => peer.ListKeys(RecentAlertState.Firing));

    /// <summary>The time until an alert is pending. A rate needs two samples, and may pass through a recording rule.</summary>
    private static TimeSpan GetWarmUp(PrometheusProcess process)
    {
        static TimeSpan Limit(TimeSpan interval) => interval < MaxInterval ? interval : MaxInterval;

        var evaluationInterval = process.Work.AlertRules.Select(rule => rule.Interval).DefaultIfEmpty().Max();
        return ReplicaObserver.SettleTime + (2 * (Limit(process.ScrapeInterval) + Limit(evaluationInterval)));
    }
}
