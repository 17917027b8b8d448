using System.Collections.Concurrent;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Reconcile.Serving;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>Observes the replicas of a Prometheus by reading each pod and querying its process.</summary>
internal sealed class ReplicaObserver(
    KubernetesView view,
    PrometheusEndpoints endpoints,
    ServerCertificates certificates,
    TimeProvider time
)
{
    /// <summary>
    /// The time that Prometheus needs to pick up new targets after a reload. Service discovery and the scrape manager each forward targets
    /// every five seconds (discovery/manager.go and scrape/manager.go in Prometheus). The remaining five seconds allow for the initial
    /// discovery requests.
    /// </summary>
    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(15);

    /// <summary>
    /// The maximum time to wait for the first scrape. PromQL queries look back only five minutes, so a job with a longer scrape interval
    /// can have gaps even if the operator waits longer.
    /// </summary>
    private static readonly TimeSpan MaxScrapeWait = TimeSpan.FromMinutes(2);

    private readonly ReplicaReader _reader = new(view, PrometheusServer.Container, PrometheusNames.DataFolder, certificates, time);

    /// <summary>The time at which each pod was first observed with its current configuration, keyed by pod UID.</summary>
    private readonly ConcurrentDictionary<string, (string? Mark, long Since)> _running = [];

    /// <inheritdoc cref="ReplicaReader.Note"/>
    public void Note(string podUid, ReloadError? refusal) => _reader.Note(podUid, refusal);

    /// <param name="pods">The pods, sorted by ordinal.</param>
    /// <param name="published">
    /// The files that the operator last wrote. A process that listens only on loopback is assumed to have loaded these files.
    /// </param>
    /// <param name="filesWrittenAt">The time at which the configuration was last written, or null if no configuration exists.</param>
    public async Task<ReplicaLive[]> ObserveAsync(
        PrometheusDesired desired,
        IEnumerable<(V1Pod Pod, int Ordinal)> pods,
        PublishedFiles published,
        DateTime? filesWrittenAt,
        CancellationToken cancellationToken
    )
    {
        var replicas = await Task.WhenAll(
            pods.Select(entry =>
                _reader.ReadAsync(
                    desired,
                    entry.Pod,
                    entry.Ordinal,
                    filesWrittenAt,
                    address => QueryAsync(desired, entry.Pod.Metadata.Uid, address, cancellationToken),
                    replica => AssumedServer.Infer(entry.Pod, replica, published, time.GetUtcNow()),
                    cancellationToken
                )
            )
        );
        return await WithTargetsAsync(replicas, cancellationToken);
    }

    /// <summary>
    /// Queries the target counts if the replicas run different versions. The counts show whether the new version scrapes as successfully as
    /// the old version.
    /// </summary>
    private Task<ReplicaLive[]> WithTargetsAsync(ReplicaLive[] replicas, CancellationToken cancellationToken) =>
        replicas.Select(replica => replica.Server?.Version).OfType<string>().Distinct().Count() < 2
            ? Task.FromResult(replicas)
            : Task.WhenAll(
                replicas.Select(async replica =>
                    replica is { Server: PrometheusProcess server, Address: { } address }
                        ? replica with
                        {
                            Server = server with { Targets = await endpoints.TargetsAsync(address, cancellationToken) },
                        }
                        : replica
                )
            );

    private async Task<ServerLive?> QueryAsync(
        PrometheusDesired desired,
        string podUid,
        ServerAddress address,
        CancellationToken cancellationToken
    )
    {
        if (await endpoints.StatusAsync(address, cancellationToken) is not { } server)
        {
            return null;
        }

        var since = RunningSince(podUid, string.Join(' ', server.JobMarks.Prepend(server.ConfigurationMark)));
        var scraped = server.ScrapeInterval < MaxScrapeWait ? server.ScrapeInterval : MaxScrapeWait;
        server = server with { HasSettled = time.GetElapsedTime(since) >= (SharesTargets(desired) ? Settle + scraped : Settle) };

        // Query the stored data only if the retention is about to be shortened.
        return server.Retention is { } kept && desired.Retention.IsShorterThan(kept)
            ? server with
            {
                History = await endpoints.HistoryAsync(address, cancellationToken),
            }
            : server;
    }

    /// <summary>
    /// Returns true if targets can move between shards. To avoid a gap in a series, the receiving shard must scrape a target before the old
    /// shard drops it.
    /// </summary>
    private bool SharesTargets(PrometheusDesired desired) =>
        desired.Shards > 1
        || (
            view.StatefulSets.Find(desired.Cluster.Namespace, new PrometheusNames(desired.Cluster).Shard(1)) is { } second
            && !ShardSets.IsOfAnother(desired, second)
        );

    private long RunningSince(string podUid, string? mark)
    {
        if (!_running.ContainsKey(podUid))
        {
            var there = view.Pods.Objects.Values.Select(pod => pod.Metadata.Uid).ToHashSet();
            foreach (var gone in _running.Keys.Where(known => !there.Contains(known)))
            {
                _running.TryRemove(gone, out _);
            }
        }

        return _running
            .AddOrUpdate(podUid, _ => (mark, time.GetTimestamp()), (_, known) => known.Mark == mark ? known : (mark, time.GetTimestamp()))
            .Since;
    }
}
