using System.Collections.Concurrent;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Reconcile.Health;

namespace GitOpsOperator.Domains.Prometheus.Health;

/// <summary>Fetches the dropped targets of monitors that have no targets, within limits, and caches the causes that follow.</summary>
internal sealed class TargetDiagnoses(PrometheusEndpoints endpoints, TimeProvider time)
{
    /// <summary>The maximum number of requests for one cluster in each <see cref="RoundInterval"/>.</summary>
    private const int MaxRequests = 10;

    /// <summary>A dropped target takes a few kilobytes, so the targets of a job that has discovered more are not fetched.</summary>
    private const int MaxTargets = 2000;

    private const string Discovered = "prometheus_sd_discovered_targets";

    private static readonly TimeSpan RoundInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan MaxRoundDuration = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Freshness = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<ClusterKey, Round> _rounds = [];

    /// <summary>Returns the likely causes that are known, by monitor.</summary>
    public async Task<Dictionary<string, string>> FindCausesAsync(
        PrometheusDesired desired,
        PrometheusLive live,
        CancellationToken cancellationToken
    )
    {
        var monitors = new ClusterHealth(desired, live, [HealthCheck.Targets]).Results.SelectMany(result => result.Problems).ToList();
        var replica = live.FindShard(0)
            ?.Replicas.FirstOrDefault(candidate => candidate.FindHealth(HealthCheck.Targets) is { IsObserved: true });
        var lastRound = _rounds.GetValueOrDefault(live.Cluster);
        var byMonitor = (lastRound?.Diagnoses ?? [])
            .IntersectBy(monitors.Select(problem => problem.Key), entry => entry.Monitor)
            .ToDictionary(entry => entry.Monitor);
        var isDue = lastRound is null || time.GetElapsedTime(lastRound.Timestamp) >= RoundInterval;
        if (monitors.Count > 0 && isDue && replica is not null && live.Confirmed is { } files)
        {
            bool IsOutdated(Diagnosis? entry) => entry is null || entry.Files != files.Digest || IsStale(entry.Timestamp);
            var outdated = monitors
                .Select(problem => problem.Key)
                .Where(monitor => IsOutdated(byMonitor.GetValueOrDefault(monitor)))
                .OrderBy(monitor => byMonitor.GetValueOrDefault(monitor)?.Timestamp)
                .Take(MaxRequests)
                .ToList();

            // Record the round first, so that concurrent observations do not repeat its requests.
            StoreRound(live.Cluster, byMonitor.Values);
            foreach (var diagnosis in await DiagnoseAsync(replica, files, outdated, cancellationToken))
            {
                byMonitor[diagnosis.Monitor] = diagnosis;
            }

            StoreRound(live.Cluster, byMonitor.Values);
        }

        return byMonitor.Values.Where(entry => entry.Cause is not null).ToDictionary(entry => entry.Monitor, entry => entry.Cause!);
    }

    private bool IsStale(long timestamp) => time.GetElapsedTime(timestamp) >= Freshness;

    private void StoreRound(ClusterKey cluster, IEnumerable<Diagnosis> diagnoses)
    {
        _rounds[cluster] = new(time.GetTimestamp(), [.. diagnoses]);
        foreach (var staleRound in _rounds.Where(round => IsStale(round.Value.Timestamp)))
        {
            _rounds.TryRemove(staleRound);
        }
    }

    private async Task<List<Diagnosis>> DiagnoseAsync(
        ReplicaLive replica,
        PrometheusFiles files,
        List<string> monitors,
        CancellationToken cancellationToken
    )
    {
        List<Diagnosis> diagnoses = [];
        if (monitors.Count == 0 || await endpoints.GetMetricsAsync(replica.Address!, [Discovered], cancellationToken) is not { } metrics)
        {
            return diagnoses;
        }

        var counts = metrics.ListSeries(Discovered).ToLookup(series => series["config"], series => series.Value);
        var jobs = replica.GetProcess()!.Work.Jobs.ToLookup(RenderingWithValues.FindMonitor);

        // Discovery may be incomplete shortly after a reload. A CLI command observes only once and needs a result anyway.
        var digest = replica.FindHealth(HealthCheck.Targets)!.IsSettling ? null : files.Digest;
        var start = time.GetTimestamp();
        foreach (var monitor in monitors.TakeWhile(_ => time.GetElapsedTime(start) < MaxRoundDuration))
        {
            // The jobs of a monitor share its selector. No job has targets, so the first job's cause is representative.
            var cause =
                jobs[monitor].FirstOrDefault() is { } name && FindJob(files, name) is { } job
                    ? await FindCauseAsync(replica.Address!, name, job, counts[name].Sum(), cancellationToken)
                    : null;
            diagnoses.Add(new(monitor, digest, time.GetTimestamp(), cause));
        }

        return diagnoses;
    }

    private async Task<string?> FindCauseAsync(
        ServerAddress address,
        string name,
        ConfigMapping job,
        double targetCount,
        CancellationToken cancellationToken
    )
    {
        if (targetCount == 0)
        {
            return TargetCause.ExplainEmptyDiscovery(job);
        }

        var dropped = targetCount <= MaxTargets ? await endpoints.ListDroppedTargetsAsync(address, name, cancellationToken) : null;
        return dropped is null || dropped.Count < targetCount ? TargetCause.Unspecific : TargetCause.Explain(job, dropped);
    }

    /// <summary>Parses only the job's own lines, because a configuration can have several megabytes.</summary>
    private static ConfigMapping? FindJob(PrometheusFiles files, string name)
    {
        foreach (var text in files.ListJobTexts())
        {
            var start = text.IndexOf($"- job_name: {name}\n", StringComparison.Ordinal);
            if (start < 0)
            {
                continue;
            }

            var end = text.IndexOf('\n', start);
            bool ContinuesJob(int lineStart) => lineStart < text.Length && text[lineStart] is ' ' or '\n';
            while (end > 0 && ContinuesJob(end + 1))
            {
                end = text.IndexOf('\n', end + 1);
            }

            var jobText = end < 0 ? text[start..] : text[start..end];
            return (ConfigReader.Read(jobText) as ConfigSequence)?.FirstOrDefault() as ConfigMapping;
        }

        return null;
    }

    private sealed record Round(long Timestamp, List<Diagnosis> Diagnoses);

    /// <param name="Files">The digest of the configuration that was diagnosed, or null if the next round must repeat the diagnosis.</param>
    private sealed record Diagnosis(string Monitor, string? Files, long Timestamp, string? Cause);
}
