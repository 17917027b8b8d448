using System.Collections.Concurrent;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Reconcile.Serving;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>Looks at the replicas of a Prometheus: each pod, and what its process says of itself.</summary>
internal sealed class ReplicaObserver(
    KubernetesView view,
    PrometheusEndpoints endpoints,
    ServerCertificates certificates,
    TimeProvider time
)
{
    /// <summary>
    /// After a reload new targets are handed on every five seconds by service discovery, and as often by the scrape manager
    /// (discovery/manager.go and scrape/manager.go of Prometheus); what discovery has to ask first comes on top.
    /// </summary>
    private static readonly TimeSpan Settle = TimeSpan.FromSeconds(15);

    /// <summary>A job that is scraped less often has gaps for its queries anyway, which look back for five minutes.</summary>
    private static readonly TimeSpan MaxScrapeWait = TimeSpan.FromMinutes(2);

    private readonly ReplicaReader _reader = new(view, PrometheusServer.Container, PrometheusNames.DataFolder, certificates, time);

    /// <summary>Since when a pod has been seen to run its configuration.</summary>
    private readonly ConcurrentDictionary<string, (string? Mark, long Since)> _running = [];

    /// <inheritdoc cref="ReplicaReader.Note"/>
    public void Note(string podUid, ReloadError? refusal) => _reader.Note(podUid, refusal);

    /// <param name="pods">In the order of their ordinals.</param>
    /// <param name="published">What a process is taken to run that listens to nobody outside its pod.</param>
    /// <param name="filesWrittenAt">When the configuration was last written. Null if there is none.</param>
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
                    address => AskAsync(desired, entry.Pod.Metadata.Uid, address, cancellationToken),
                    replica => AssumedServer.Infer(entry.Pod, replica, published, time.GetUtcNow()),
                    cancellationToken
                )
            )
        );
        return await WithTargetsAsync(replicas, cancellationToken);
    }

    /// <summary>
    /// Asks what replicas scrape only if some are of another version than others: to see whether the new one does as well.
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

    private async Task<ServerLive?> AskAsync(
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

        // How far history goes back is asked only if some of it is to go.
        return server.Retention is { } kept && desired.Retention.IsShorterThan(kept)
            ? server with
            {
                History = await endpoints.HistoryAsync(address, cancellationToken),
            }
            : server;
    }

    /// <summary>
    /// If targets go from one shard to another, a series goes on without a gap only if the one that gets them has scraped them.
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
