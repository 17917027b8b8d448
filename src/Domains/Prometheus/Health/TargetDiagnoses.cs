using System.Collections.Concurrent;
using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Domains.Prometheus.Health;

/// <summary>Fetches the dropped targets of monitors that have no targets, within limits, and caches the causes that follow.</summary>
internal sealed class TargetDiagnoses(PrometheusEndpoints endpoints, PrometheusProbe probe, TimeProvider time)
{
    /// <summary>The maximum number of requests for one cluster in each <see cref="RoundInterval"/>.</summary>
    private const int MaxRequests = 10;

    /// <summary>A dropped target takes a few kilobytes, so the targets of a job that has discovered more are not fetched.</summary>
    private const int MaxTargets = 2000;

    private static readonly TimeSpan RoundInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan MaxRoundDuration = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Freshness = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<ClusterKey, Round> _lastRoundsByCluster = [];

    /// <summary>Returns the known diagnoses by monitor.</summary>
    public async Task<Dictionary<string, Diagnosis>> RefreshAsync(
        PrometheusDesired desired,
        PrometheusLive live,
        CancellationToken cancellationToken
    )
    {
        var monitorsWithoutTargets = ListMonitorsWithoutTargets(desired, live);
        var replica = FindReplicaWithObservedTargets(live);
        var lastRound = _lastRoundsByCluster.GetValueOrDefault(live.Cluster);
        var diagnosesByMonitor = (lastRound?.Diagnoses ?? [])
            .IntersectBy(monitorsWithoutTargets, diagnosis => diagnosis.Monitor)
            .ToDictionary(diagnosis => diagnosis.Monitor);

        var isRoundDue = lastRound is null || time.GetElapsedTime(lastRound.Timestamp) >= RoundInterval;
        if (monitorsWithoutTargets.Count > 0 && isRoundDue && replica is not null && live.Confirmed is { } files)
        {
            await RefreshOldestDiagnosesAsync(live.Cluster, replica, files, monitorsWithoutTargets, diagnosesByMonitor, cancellationToken);
        }

        return diagnosesByMonitor;
    }

    private static List<string> ListMonitorsWithoutTargets(PrometheusDesired desired, PrometheusLive live)
    {
        var targetHealth = new ClusterHealth(desired, live, [HealthCheck.Targets]);
        return [.. targetHealth.Results.SelectMany(healthResult => healthResult.Problems).Select(problem => problem.Key)];
    }

    private static ReplicaLive? FindReplicaWithObservedTargets(PrometheusLive live) =>
        live.FindShard(0)?.Replicas.FirstOrDefault(replica => replica.FindHealth(HealthCheck.Targets) is { IsObserved: true });

    private async Task RefreshOldestDiagnosesAsync(
        ClusterKey cluster,
        ReplicaLive replica,
        PrometheusFiles files,
        List<string> monitors,
        Dictionary<string, Diagnosis> diagnosesByMonitor,
        CancellationToken cancellationToken
    )
    {
        var monitorsToDiagnose = monitors
            .Where(monitor => IsMissingOrOutdated(diagnosesByMonitor.GetValueOrDefault(monitor), files))
            .OrderBy(monitor => diagnosesByMonitor.GetValueOrDefault(monitor)?.Timestamp)
            .Take(MaxRequests)
            .ToList();

        // Record the round first, so that concurrent observations do not repeat its requests.
        StoreRoundAndEvictStaleRounds(cluster, diagnosesByMonitor.Values);
        foreach (var diagnosis in await DiagnoseAsync(replica, files, monitorsToDiagnose, cancellationToken))
        {
            // Discovery is briefly empty after a reload, so only a settled replica can show a new failure.
            var isSettled = diagnosis.ConfigurationDigest is not null;
            var wasFailing = diagnosesByMonitor.GetValueOrDefault(diagnosis.Monitor) is { IsDiscoveryFailing: true };
            diagnosesByMonitor[diagnosis.Monitor] = isSettled || wasFailing ? diagnosis : diagnosis with { IsDiscoveryFailing = false };
        }

        StoreRoundAndEvictStaleRounds(cluster, diagnosesByMonitor.Values);
    }

    private bool IsMissingOrOutdated(Diagnosis? diagnosis, PrometheusFiles files) =>
        diagnosis is null || diagnosis.IsDiscoveryFailing || diagnosis.ConfigurationDigest != files.Digest || IsStale(diagnosis.Timestamp);

    private bool IsStale(long timestamp) => time.GetElapsedTime(timestamp) >= Freshness;

    private void StoreRoundAndEvictStaleRounds(ClusterKey cluster, IEnumerable<Diagnosis> diagnoses)
    {
        _lastRoundsByCluster[cluster] = new(time.GetTimestamp(), [.. diagnoses]);
        foreach (var staleRound in _lastRoundsByCluster.Where(round => IsStale(round.Value.Timestamp)))
        {
            _lastRoundsByCluster.TryRemove(staleRound);
        }
    }

    private async Task<List<Diagnosis>> DiagnoseAsync(
        ReplicaLive replica,
        PrometheusFiles files,
        List<string> monitors,
        CancellationToken cancellationToken
    )
    {
        if (monitors.Count == 0)
        {
            return [];
        }

        var metrics = await probe.GetDiscoveryMetricsAsync(replica, cancellationToken);
        if (metrics is null)
        {
            return [];
        }

        var jobNamesByMonitor = replica.GetProcess()!.Work.Jobs.ToLookup(RenderingWithValues.FindMonitorName);

        // Discovery may be incomplete shortly after a reload. A CLI command observes only once and needs a result anyway.
        var diagnosedDigest = replica.FindHealth(HealthCheck.Targets)!.IsSettling ? null : files.Digest;
        var startedAt = time.GetTimestamp();
        List<Diagnosis> diagnoses = [];
        foreach (var monitor in monitors)
        {
            if (time.GetElapsedTime(startedAt) >= MaxRoundDuration)
            {
                break;
            }

            // The jobs of a monitor share its selector. No job has targets, so the first job's cause is representative.
            var jobName = jobNamesByMonitor[monitor].FirstOrDefault();
            if (jobName is null || FindJob(files, jobName) is not { } job)
            {
                diagnoses.Add(new(monitor, diagnosedDigest, time.GetTimestamp(), Cause: null, IsDiscoveryFailing: false));
                continue;
            }

            var targetCount = metrics
                .ListSeries(PrometheusProbe.DiscoveredTargetsMetric, $"config=\"{jobName}\"")
                .Sum(series => series.Value);
            var cause = await FindCauseAsync(replica.Address!, jobName, job, targetCount, cancellationToken);
            var isDiscoveryFailing = targetCount == 0 && TargetCause.DiscoversAllPods(job);
            diagnoses.Add(new(monitor, diagnosedDigest, time.GetTimestamp(), cause, isDiscoveryFailing));
        }

        return diagnoses;
    }

    private async Task<string?> FindCauseAsync(
        ServerAddress address,
        string jobName,
        ConfigMapping job,
        double targetCount,
        CancellationToken cancellationToken
    )
    {
        if (targetCount == 0)
        {
            return TargetCause.ExplainEmptyDiscovery(job);
        }

        var droppedTargets =
            targetCount <= MaxTargets ? await endpoints.ListDroppedTargetsAsync(address, jobName, cancellationToken) : null;
        return droppedTargets is null || droppedTargets.Count < targetCount
            ? TargetCause.Unspecific
            : TargetCause.ExplainDroppedTargets(job, droppedTargets);
    }

    /// <summary>Parses only the job's own lines, because a configuration can have several megabytes.</summary>
    private static ConfigMapping? FindJob(PrometheusFiles files, string jobName)
    {
        foreach (var yaml in files.ListJobTexts())
        {
            var jobStart = yaml.IndexOf($"- job_name: {jobName}\n", StringComparison.Ordinal);
            if (jobStart >= 0)
            {
                var jobYaml = yaml[jobStart..FindEndOfListItem(yaml, jobStart)];
                return (ConfigReader.Read(jobYaml) as ConfigSequence)?.FirstOrDefault() as ConfigMapping;
            }
        }

        return null;
    }

    private static int FindEndOfListItem(string yaml, int itemStart)
    {
        var lineEnd = yaml.IndexOf('\n', itemStart);
        while (lineEnd > 0 && IsIndentedOrEmptyLine(yaml, lineStart: lineEnd + 1))
        {
            lineEnd = yaml.IndexOf('\n', lineEnd + 1);
        }

        return lineEnd < 0 ? yaml.Length : lineEnd;
    }

    private static bool IsIndentedOrEmptyLine(string yaml, int lineStart) => lineStart < yaml.Length && yaml[lineStart] is ' ' or '\n';

    private sealed record Round(long Timestamp, List<Diagnosis> Diagnoses);

    /// <param name="ConfigurationDigest">
    /// The digest of the configuration that was diagnosed, or null if the next round must repeat the diagnosis.
    /// </param>
    /// <param name="IsDiscoveryFailing">True if Prometheus cannot list the monitor's pods, so it is unknown whether targets exist.</param>
    public sealed record Diagnosis(string Monitor, string? ConfigurationDigest, long Timestamp, string? Cause, bool IsDiscoveryFailing);
}
