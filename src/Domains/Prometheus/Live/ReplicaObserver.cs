using System.Collections.Concurrent;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Monitoring.Live.Observing;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Live;

internal sealed class ReplicaObserver(
    KubernetesView view,
    PrometheusEndpoints endpoints,
    ServerCertificates certificates,
    ReadAlertInputs readInputs,
    TimeProvider time
) : ReplicaReader(view, PrometheusServer.Container, PrometheusNames.DataFolder, certificates, time)
{
    /// <summary>
    /// The time that Prometheus needs to pick up new targets after a reload. Service discovery and the scrape manager each forward targets
    /// every five seconds (discovery/manager.go and scrape/manager.go in Prometheus). The remaining five seconds allow for the initial
    /// discovery requests.
    /// </summary>
    public static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(15);

    /// <summary>
    /// The maximum time to wait for the first scrape. PromQL queries look back only five minutes, so a job with a longer scrape interval
    /// can have gaps even if the operator waits longer.
    /// </summary>
    private static readonly TimeSpan MaxScrapeWait = TimeSpan.FromMinutes(2);

    /// <summary>The time at which each pod was first observed with its current configuration, keyed by pod UID.</summary>
    private readonly ConcurrentDictionary<string, (string? Mark, long Since)> _loadsByPodUid = [];

    private AlertLossCheck LossCheck { get; } = new(endpoints, readInputs, time);

    public override async Task<ServerLive?> GetStatusAsync(ServerAddress server, CancellationToken cancellationToken) =>
        await endpoints.GetStatusAsync(server, cancellationToken);

    public override Task<string?> ReloadAndGetErrorAsync(ServerAddress server, CancellationToken cancellationToken) =>
        endpoints.ReloadAsync(server, cancellationToken);

    public override async Task<ReplicaLive[]> ReadAsync(
        ServersDesired desired,
        IEnumerable<(V1Pod Pod, int Ordinal)> pods,
        DateTime? filesWrittenAt,
        Func<V1Pod, ReplicaLive, ServerLive?> inferStatus,
        CancellationToken cancellationToken
    )
    {
        var replicas = await base.ReadAsync(desired, pods, filesWrittenAt, inferStatus, cancellationToken);
        var shard = replicas.Zip(pods, (replica, item) => new ReplicaAlerts(replica, item.Pod.Name(), GetReadyTime(item.Pod)));
        replicas = await new AlertCatchUp(endpoints, readInputs, LossCheck).AddMissingAlertsAsync([.. shard], cancellationToken);
        return await AddTargetCountsIfVersionsDifferAsync(replicas, cancellationToken);
    }

    /// <summary>Unlike the age of the process, this time excludes the replay of the write-ahead log.</summary>
    private TimeSpan GetReadyTime(V1Pod pod)
    {
        var readySince = pod.Status?.Conditions?.FirstOrDefault(condition => condition.Type == "Ready")?.LastTransitionTime;
        return Time.GetUtcNow().UtcDateTime - (readySince ?? pod.CreationTimestamp()) ?? TimeSpan.Zero;
    }

    /// <summary>
    /// Queries the target counts if the replicas run different versions. The counts show whether the new version scrapes as successfully as
    /// the old version.
    /// </summary>
    private Task<ReplicaLive[]> AddTargetCountsIfVersionsDifferAsync(ReplicaLive[] replicas, CancellationToken cancellationToken)
    {
        var versionCount = replicas.Select(replica => replica.Server?.Version).OfType<string>().Distinct().Count();
        if (versionCount < 2)
        {
            return Task.FromResult(replicas);
        }

        return Task.WhenAll(replicas.Select(replica => AddTargetCountsAsync(replica, cancellationToken)));
    }

    private async Task<ReplicaLive> AddTargetCountsAsync(ReplicaLive replica, CancellationToken cancellationToken)
    {
        if (replica is not { Server: PrometheusProcess server, Address: { } address })
        {
            return replica;
        }

        return replica with
        {
            Server = server with { Targets = await endpoints.CountTargetsAsync(address, cancellationToken) },
        };
    }

    protected override async Task<ServerLive?> QueryServerAsync(
        ServersDesired desired,
        string podUid,
        ServerAddress address,
        CancellationToken cancellationToken
    )
    {
        if (await endpoints.GetStatusAsync(address, cancellationToken) is not { } server)
        {
            return null;
        }

        var isNewPod = !_loadsByPodUid.ContainsKey(podUid);
        if (isNewPod)
        {
            ForgetDeletedPods();
        }

        var loadedAt = GetOrRecordLoadTimestamp(podUid, string.Join(' ', server.JobMarks.Prepend(server.ConfigurationMark)));
        var scrapeWait = server.ScrapeInterval < MaxScrapeWait ? server.ScrapeInterval : MaxScrapeWait;
        var requiredWait = CanTargetsMoveBetweenShards(desired) ? SettleTime + scrapeWait : SettleTime;
        server = server with { HasSettled = Time.GetElapsedTime(loadedAt) >= requiredWait, Work = AnalyzeFiringRules(server.Work) };

        var shortensRetention = server.Retention is { } retention && ((PrometheusDesired)desired).Retention.IsShorterThan(retention);
        return shortensRetention ? server with { History = await endpoints.GetHistoryAsync(address, cancellationToken) } : server;
    }

    private LoadedWork AnalyzeFiringRules(LoadedWork work)
    {
        LoadedAlertRule Analyze(LoadedAlertRule rule) =>
            rule.IsFiring ? rule with { NeedsSeries = readInputs(rule, work).NeedsSeries } : rule;

        return work with
        {
            AlertRules = [.. work.AlertRules.Select(Analyze)],
        };
    }

    /// <summary>
    /// Returns true if targets can move between shards. To avoid a gap in a series, the receiving shard must scrape a target before the old
    /// shard drops it.
    /// </summary>
    private bool CanTargetsMoveBetweenShards(ServersDesired desired) => desired.Shards > 1 || HasSecondShard(desired);

    private bool HasSecondShard(ServersDesired desired) =>
        View.StatefulSets.Find(desired.Cluster.Namespace, desired.Names.GetShardName(1)) is { } secondShard
        && !ShardSets.BelongsToOtherCluster(desired, secondShard);

    private long GetOrRecordLoadTimestamp(string podUid, string? mark)
    {
        var (_, loadedAt) = _loadsByPodUid.AddOrUpdate(
            podUid,
            addValueFactory: _ => (mark, Time.GetTimestamp()),
            updateValueFactory: (_, previousLoad) => previousLoad.Mark == mark ? previousLoad : (mark, Time.GetTimestamp())
        );
        return loadedAt;
    }

    private void ForgetDeletedPods()
    {
        var liveUids = View.Pods.Objects.Values.Select(pod => pod.Metadata.Uid).ToHashSet();
        foreach (var deletedUid in _loadsByPodUid.Keys.Where(uid => !liveUids.Contains(uid)))
        {
            _loadsByPodUid.TryRemove(deletedUid, out _);
            LossCheck.Forget(deletedUid);
        }
    }
}
