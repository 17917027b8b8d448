using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Monitoring.Health;

/// <summary>
/// Samples a group of replicas at a limited rate, and gives them one result. A group is a single replica, or a whole cluster if
/// <see cref="IHealthProbe.SendsAsCluster"/> is true. A reconcile pass and a plan may observe the group concurrently.
/// </summary>
internal sealed class GroupTracker(IHealthProbe probe, TimeProvider time)
{
    /// <summary>The shortest time between samples. With the default resync interval, every second reconcile pass takes a sample.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(25);

    /// <summary>The shortest time between samples while a rollout may be waiting for the result.</summary>
    private static readonly TimeSpan PendingInterval = TimeSpan.FromSeconds(5);

    /// <summary>How long samples may fail before the results become unknown.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(60);

    /// <summary>The age from which a configuration needs no settling. The margin allows for clock skew between nodes.</summary>
    private static readonly TimeSpan SettledAge = TimeSpan.FromMinutes(5);

    private readonly Lock _gate = new();
    private readonly long _createdAt = time.GetTimestamp();
    private readonly GroupCounters _counters = new();
    private Dictionary<HealthCheck, CheckTracker> _trackersByCheck = [];
    private ImmutableArray<HealthResult> _results = [];
    private string? _configuration;
    private TimeSpan _loadedAt;
    private TimeSpan? _requestedAt;

    /// <summary>The time of each requested pod's last sample, or null if the pod has not responded yet.</summary>
    private Dictionary<string, TimeSpan?> _sampledAtByPodUid = [];
    private bool _hasSample;
    private long _requestCount;

    public TimeSpan IdleTime
    {
        get
        {
            lock (_gate)
            {
                return Now - _requestedAt.GetValueOrDefault();
            }
        }
    }

    private TimeSpan Now => time.GetElapsedTime(_createdAt);

    public static bool IsStopped(ReplicaLive replica) => replica is { Running: false } or { Terminating: true } or { Server.Ready: false };

    public static bool CanSample(ReplicaLive replica) => !IsStopped(replica) && replica is { Server.IsAssumed: false, Address: not null };

    /// <summary>Returns the results of the replicas that can be sampled, by pod UID.</summary>
    public async Task<Dictionary<string, ImmutableArray<HealthResult>>> ObserveAsync(
        List<ReplicaLive> replicas,
        CancellationToken cancellationToken
    )
    {
        var servingReplicas = replicas.FindAll(CanSample);
        if (BeginRequestIfDue(IdentifyConfiguration(servingReplicas), servingReplicas) is { } requestNumber)
        {
            var samplesByPodUid = await SampleReplicasAsync(servingReplicas, cancellationToken);
            RecordSamples(requestNumber, replicas.ConvertAll(replica => replica.PodUid), samplesByPodUid);
        }

        return servingReplicas.ToDictionary(replica => replica.PodUid, replica => ListResults(replica.PodUid));
    }

    private string IdentifyConfiguration(List<ReplicaLive> servingReplicas)
    {
        var configurations = servingReplicas.Select(replica => probe.IdentifyConfiguration(replica.Server!)).Distinct();
        return string.Join('\n', configurations.Order(StringComparer.Ordinal));
    }

    private async Task<Dictionary<string, HealthSample>> SampleReplicasAsync(
        List<ReplicaLive> servingReplicas,
        CancellationToken cancellationToken
    )
    {
        var samples = await Task.WhenAll(
            servingReplicas.Select(replica => probe.SampleAsync(replica.Address!, replica, cancellationToken))
        );
        Dictionary<string, HealthSample> samplesByPodUid = [];
        foreach (var (replica, sample) in servingReplicas.Zip(samples))
        {
            if (sample is not null)
            {
                samplesByPodUid.Add(replica.PodUid, sample);
            }
        }

        return samplesByPodUid;
    }

    /// <summary>Returns the number of a new request, or null if the last sample is recent enough.</summary>
    private long? BeginRequestIfDue(string configuration, List<ReplicaLive> servingReplicas)
    {
        lock (_gate)
        {
            var now = Now;
            var interval = _results.Any(healthResult => healthResult.IsPending) ? PendingInterval : Interval;
            var wasRecentlyRequested = now - _requestedAt < interval;
            var hasNewConfiguration = configuration != _configuration;
            var isDue = hasNewConfiguration || !wasRecentlyRequested || servingReplicas.Exists(IsNewReplica);
            if (!isDue)
            {
                return null;
            }

            if (hasNewConfiguration)
            {
                _configuration = configuration;
                _loadedAt = now;
            }

            _requestedAt = now;
            _sampledAtByPodUid = servingReplicas.ToDictionary(
                replica => replica.PodUid,
                replica => _sampledAtByPodUid.GetValueOrDefault(replica.PodUid)
            );
            return ++_requestCount;
        }
    }

    private bool IsNewReplica(ReplicaLive replica) => !_sampledAtByPodUid.ContainsKey(replica.PodUid);

    private void RecordSamples(long requestNumber, List<string> podUids, Dictionary<string, HealthSample> samplesByPodUid)
    {
        lock (_gate)
        {
            // A response that a later request has overtaken would look like a counter reset.
            if (requestNumber != _requestCount || samplesByPodUid.Count == 0)
            {
                return;
            }

            var now = Now;
            var wasSettledBeforeFirstSample = HasSettledSinceLastReload(samplesByPodUid) && !_hasSample;
            if (wasSettledBeforeFirstSample)
            {
                _loadedAt = now - SettledAge;
            }

            foreach (var podUid in samplesByPodUid.Keys)
            {
                _sampledAtByPodUid[podUid] = now;
            }

            _hasSample = true;
            UpdateCheckResults(_counters.RecordSamples(podUids, samplesByPodUid), now);
        }
    }

    private bool HasSettledSinceLastReload(Dictionary<string, HealthSample> samplesByPodUid)
    {
        var lastReloadUnixSeconds = samplesByPodUid.Values.Max(sample => sample.LoadedAt);
        var secondsSinceReload = time.GetUtcNow().ToUnixTimeSeconds() - lastReloadUnixSeconds;
        return secondsSinceReload >= SettledAge.TotalSeconds;
    }

    private void UpdateCheckResults(ImmutableArray<CheckSample> checkSamples, TimeSpan now)
    {
        _trackersByCheck = checkSamples.ToDictionary(
            sample => sample.Check,
            sample => _trackersByCheck.GetValueOrDefault(sample.Check) ?? new(sample.Check)
        );
        _results =
        [
            .. checkSamples.Select(sample => _trackersByCheck[sample.Check].RecordSample(sample, now, _loadedAt, probe.SettleTime)),
        ];
    }

    private ImmutableArray<HealthResult> ListResults(string podUid)
    {
        lock (_gate)
        {
            var now = Now;
            var isRecentlyLoaded = now - _loadedAt < CheckTracker.MaxEvidenceWait;
            var sampledAt = _sampledAtByPodUid.GetValueOrDefault(podUid);
            if (sampledAt is null || now - sampledAt > MaxAge)
            {
                return [.. probe.Checks.Select(check => new HealthResult(check, []) { IsObserved = false, IsSettling = isRecentlyLoaded })];
            }

            var predatesReload = sampledAt < _loadedAt;
            return predatesReload ? [.. _results.Select(healthResult => healthResult with { IsSettling = true })] : _results;
        }
    }
}
